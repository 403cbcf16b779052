package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the commands that the group's version of the SQL rules has. Until the upgrade, a replica
 * must know no more commands than one of an older release beside it.
 */
@NullMarked
final class CommandDecoder {
  private final Verification verification;

  CommandDecoder(Verification verification) {
    this.verification = verification;
  }

  /**
   * Reads the command of an instance; an upgrade counts only with the signatures of its members.
   */
  SqlCommand decode(byte[] bytes, long instance, ReplicatedState state, Members members)
      throws RefusedException {
    SqlCommand command = SqlCommand.decode(bytes);
    int version = state.rulesVersion();
    int needed = command.rulesVersion();
    if (needed > version
        && !(needed == version + 1
            && verification.allowsUpgrade(
                command, members, state.definitions().isEmpty(), instance))) {
      // In the words of older releases, because replies are compared.
      throw new RefusedException(Status.MALFORMED, "There is no command " + bytes[1] + ".");
    }
    return command;
  }
}
