package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.Sealer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A value that the replicas cannot read. The client encrypts it before a call, and decrypts it in a
 * result or an event if its organisation has the key. A service stores and returns it, and sees
 * only its author and its readers.
 *
 * @param <T> any type of a typed service that has no sealed value in it
 */
@NullMarked
public final class Sealed<T> {
  final @Nullable T plain;
  final Sealer.Audience audience;

  /** Null until a client has encrypted it. */
  final Sealer.@Nullable Box box;

  Sealed(@Nullable T plain, Sealer.Audience audience, Sealer.@Nullable Box box) {
    this.plain = plain;
    this.audience = audience;
    this.box = box;
  }

  /** A value for the caller's own organisation and for these. */
  public static <T> Sealed<T> forOrganisations(T value, String... readers) {
    return new Sealed<>(
        requireNonNull(value), new Sealer.Audience(List.of(readers), Optional.empty()), null);
  }

  /**
   * A value for the caller's own organisation, until that runs {@code lockstep erase} for the
   * subject.
   *
   * @param subject such as a customer's number. It does not reach the group
   */
  public static <T> Sealed<T> forSubject(T value, String subject) {
    return new Sealed<>(
        requireNonNull(value), new Sealer.Audience(List.of(), Optional.of(subject)), null);
  }

  /** Empty in a service, for a client that is no reader, and after an erasure. */
  public Optional<T> value() {
    return Optional.ofNullable(plain);
  }

  /** The organisation whose client gave it to the group. Empty until it comes from the group. */
  public String author() {
    return box == null ? "" : box.author();
  }

  /**
   * The organisations for which its author says that it is sealed. The group sees the author among
   * them.
   */
  public List<String> readers() {
    return audience.readers();
  }

  /** Two that come from the group are equal if their ciphertexts are. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Sealed<?> that
        && Objects.equals(box, that.box)
        && (box != null || (Objects.equals(plain, that.plain) && audience.equals(that.audience)));
  }

  @Override
  public int hashCode() {
    return box == null ? Objects.hash(plain, audience) : box.ciphertext().hashCode();
  }

  /** Never shows the value. */
  @Override
  public String toString() {
    return "Sealed" + readers();
  }
}
