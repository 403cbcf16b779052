package dev.lockstep.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Encrypts and decrypts the sealed values of one client. Typed clients get it from their {@link
 * Invoker}. Safe for any number of threads. Its methods may wait for a disk or for the group.
 */
@NullMarked
public interface Sealer {
  /** The sealer of an invoker without keys. It opens nothing, and refuses to seal. */
  Sealer NONE =
      new Sealer() {
        @Override
        public Box seal(byte[] plain, Audience audience) {
          throw refusal("this client has no keys");
        }

        @Override
        public byte[] keyedHash(byte[] message, Audience audience) {
          throw refusal("this client has no keys");
        }

        @Override
        public Optional<byte[]> open(Box box) {
          return Optional.empty();
        }
      };

  /**
   * For whom a value is sealed. The author's organisation is always among its readers.
   *
   * @param readers further organisations; none if there is a subject
   * @param subject whose key seals it, in the author's key ring
   */
  record Audience(List<String> readers, Optional<String> subject) {
    /** The most organisations that can read one value. */
    public static final int MAX_READERS = 128;

    /** The names of all readers, ascending. */
    public List<String> with(String author) {
      return Stream.concat(readers.stream(), Stream.of(author)).distinct().sorted().toList();
    }
  }

  /**
   * An encrypted value. It opens only with this author and these readers, and in its own group.
   *
   * @param ciphertext in Base64
   */
  record Box(String author, List<String> readers, String ciphertext) {}

  /** Encrypts with fresh randomness, or throws a {@link #refusal}. */
  Box seal(byte[] plain, Audience audience);

  /**
   * A hash that the group cannot compute, and nobody can after the subject's erasure. It lets the
   * group recognize a repeated call.
   */
  byte[] keyedHash(byte[] message, Audience audience);

  /** Empty if this client has no key for it, or if it is damaged or forged. */
  Optional<byte[]> open(Box box);

  /** The failure of a call that was not sent. */
  static InvocationException refusal(String reason) {
    return new InvocationException(
        InvocationException.Outcome.REFUSED, "the value cannot be sealed: " + reason);
  }
}
