package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.notary.NotaryParameters;
import dev.lockstep.apps.ledger.notary.NotaryService;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.InitCommand;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep notary init} command. */
@Command(
    name = "init",
    description = {
      "Create a notary's cluster, as 'lockstep init --ledger' does. 'lockstep up' starts it.",
      "--parameter notary.states=N sets its quota (default: what fits the heap or the disk), and --parameter"
          + " notary.clients=ID,ID:QUOTA the clients that may commit (default: the role writer)."
          + " --request-bytes defaults to 512KiB, which holds the largest transaction."
    })
@NullMarked
final class NotaryInitCommand extends InitCommand {
  static final int HEAP_PER_STATE = 3;

  /** Made by picocli. */
  NotaryInitCommand() {
    super(Map.of(GroupExtension.LEDGER, "1", NotaryApplication.PARAMETER, "1"), "512KiB");
  }

  @Override
  protected boolean canStoreOnDisk() {
    return true;
  }

  @Override
  protected Map<String, String> firstQuotaOnDisk(long stateBytes) {
    return Map.of(
        NotaryParameters.STATES,
        "" + Math.min(stateBytes / NotaryService.BYTES_PER_STATE, NotaryParameters.MAX_STATES));
  }

  @Override
  protected Map<String, String> firstQuota(OptionalLong heapBytes) {
    long fitting =
        heapBytes.orElse(Runtime.getRuntime().maxMemory())
            / HEAP_PER_STATE
            / NotaryService.BYTES_PER_STATE;
    long most =
        heapBytes.isPresent() ? NotaryParameters.MAX_STATES : NotaryParameters.DEFAULT_STATES;
    return Map.of(NotaryParameters.STATES, "" + Math.min(fitting, most));
  }
}
