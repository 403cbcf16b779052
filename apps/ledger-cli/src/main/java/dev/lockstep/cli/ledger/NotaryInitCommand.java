package dev.lockstep.cli.ledger;

import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.InitCommand;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep notary init} command. */
@Command(
    name = "init",
    description = {
      "Create a notary's cluster, as 'lockstep init --ledger' does. 'lockstep up' starts it.",
      "--parameter notary.states=N sets its quota (default: 5000000), and --parameter"
          + " notary.clients=ID,ID:QUOTA the clients that may commit (default: all)."
          + " --request-bytes defaults to 512KiB, which holds the largest transaction."
    })
@NullMarked
final class NotaryInitCommand extends InitCommand {
  /** Made by picocli. */
  NotaryInitCommand() {
    super(Map.of(GroupExtension.LEDGER, "1", NotaryApplication.PARAMETER, "1"), "512KiB");
  }
}
