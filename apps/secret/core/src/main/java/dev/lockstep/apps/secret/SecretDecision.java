package dev.lockstep.apps.secret;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Remote;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A command of the managers. None lets anybody new read a value.
 *
 * @param serial one more than that of the {@link CreationRules}, so that an approval counts once
 * @param name of a secret, or a prefix
 * @param version that the secret must still have; 0 for a prefix
 */
@NullMarked
public record SecretDecision(
    long serial, Kind kind, String name, long version, List<UUID> clients) {
  /** By their number in a command. */
  public enum Kind {
    /** The clients, which are readers of the secret, become owners. */
    PROMOTE,
    /** The secret is deleted, and its name is free. Its history stays. */
    DISCARD,
    /** Only the clients may create names with the prefix. An access policy refuses it. */
    RESERVE,
    /** The prefix has no rule of its own any more. An access policy refuses it. */
    RELEASE
  }

  /** Throws {@link SecretException} for an invalid name or too many clients. */
  public SecretDecision {
    clients = clients.stream().distinct().sorted().toList();
    if (!name.isEmpty() && !SecretInfo.isName(name)) {
      throw new SecretException(name, SecretException.Reason.INVALID_NAME);
    } else if (clients.size() > SecretInfo.MAX_CLIENTS) {
      throw new SecretException(name, SecretException.Reason.TOO_MANY_CLIENTS);
    }
  }

  /** What the managers sign. */
  public byte[] statement() {
    return command().toByteArray();
  }

  /** Empty unless the bytes are a {@link #statement}. */
  public static Optional<SecretDecision> proposedBy(byte[] statement) {
    try {
      ByteReader in = new ByteReader(statement);
      in.u8();
      in.u8();
      return Optional.of(read(in.string(SecretInfo.MAX_NAME_BYTES), in))
          .filter(read -> Arrays.equals(read.statement(), statement));
    } catch (RefusedException | SecretException e) {
      return Optional.empty();
    }
  }

  ByteWriter command() {
    return SecretInfo.writeClients(
        Remote.command(Operation.FORMAT, Operation.DECIDE)
            .text(name)
            .i64(serial)
            .u8(kind.ordinal())
            .i64(version),
        clients);
  }

  static SecretDecision read(String name, ByteReader in) throws RefusedException {
    return new SecretDecision(
        in.i64(), in.constant(Kind.values()), name, in.i64(), SecretInfo.readClients(in));
  }
}
