package dev.lockstep.apps.secret;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The managers' consent to reads after one restore. The restored access lists come from a single
 * replica, so no share is given until the managers have checked them. That replica could not put
 * the consent into its backup, because it did not know the generation.
 */
@NullMarked
public final class Resumption {
  private final byte[] generation;

  Resumption(byte[] generation) {
    this.generation = generation;
  }

  /** Empty unless the bytes are a {@link #statement}. */
  public static Optional<Resumption> proposedBy(byte[] statement) {
    try {
      ByteReader in = new ByteReader(statement);
      if (in.u8() != Operation.FORMAT || in.u8() != Operation.RESUME.ordinal()) {
        return Optional.empty();
      }
      in.string(0);
      Resumption proposed = read(in);
      in.end();
      return Optional.of(proposed);
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }

  static Resumption read(ByteReader in) throws RefusedException {
    return new Resumption(in.bytes(Digest.BYTES));
  }

  /** What the managers sign. */
  public byte[] statement() {
    return command().toByteArray();
  }

  ByteWriter command() {
    return Remote.command(Operation.FORMAT, Operation.RESUME).text("").bytes(generation);
  }

  /** The id of the restore. */
  public byte[] generation() {
    return generation.clone();
  }
}
