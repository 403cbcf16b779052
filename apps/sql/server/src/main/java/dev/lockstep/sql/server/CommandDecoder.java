package dev.lockstep.sql.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.sql.message.SqlCommand;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the commands that the group's version of the SQL rules has. Until the upgrade, a replica
 * must know no more commands than one of an older release beside it.
 */
@NullMarked
final class CommandDecoder {
  private final Verification verification;
  private final int replicas;

  CommandDecoder(Verification verification, int replicas) {
    this.verification = verification;
    this.replicas = replicas;
  }

  /** Reads the command of an instance; an upgrade counts only with enough signatures. */
  SqlCommand decode(byte[] bytes, long instance, ReplicatedState state) throws RefusedException {
    SqlCommand command = SqlCommand.decode(bytes);
    if (state.version2OrNull == null
        && command.needsVersion2()
        && !(command instanceof SqlCommand.Upgrade upgrade
            && verification.allowsUpgrade(
                upgrade, replicas, state.definitions().isEmpty(), instance))) {
      // In the words of older releases, because replies are compared.
      throw new RefusedException(Status.MALFORMED, "There is no command " + bytes[1] + ".");
    }
    return command;
  }
}
