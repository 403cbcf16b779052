package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryChange;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.NotaryParameters;
import dev.lockstep.apps.ledger.notary.NotaryService;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Digest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A {@link NotaryChange} as the managers see and submit it. */
@NullMarked
record NotaryChangeCommand(NotaryChange change) implements ManagerCommand {
  @Override
  public byte[] statement() {
    return change.statement();
  }

  @Override
  public List<String> describe() {
    if (change instanceof NotaryChange.Resume resume) {
      return resume.firstPart().equals(Digest.ZERO)
          ? List.of(
              "resume at once, and import nothing: states consumed since the backup can be SPENT AGAIN",
              resume.source())
          : List.of(
              "resume once 'lockstep notary resume --mirror' has sent these commits:",
              resume.source());
    }
    return describe(((NotaryChange.Limits) change).limits());
  }

  static List<String> describe(NotaryParameters limits) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "quota %d states, for which each replica needs a heap of %d MiB"
            .formatted(
                limits.states(),
                (limits.states() * NotaryService.BYTES_PER_STATE * NotaryInitCommand.HEAP_PER_STATE
                        >> 20)
                    + 1));
    limits
        .clients()
        .forEach((id, quota) -> lines.add("client " + ClientNames.show(id) + " may use " + quota));
    return lines;
  }

  @Override
  public void submit(ServiceProxy proxy, byte[] approval) {
    new NotaryClient(new LedgerClient(proxy)).change(change, approval);
  }
}
