package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.Archives;
import java.util.ArrayList;
import dev.lockstep.api.Executable;
import dev.lockstep.launch.GroupException;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.launch.GroupSession;
import java.io.IOException;
import java.io.InputStream;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerClient;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import java.nio.file.Path;
import java.util.function.Predicate;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import java.util.concurrent.TimeUnit;
import java.util.UUID;
import dev.lockstep.protocol.view.ViewChange;

/** Makes the core commands run, guard, back up and restore a ledger. */
@NullMarked
final class LedgerExtension implements GroupExtension {
  private static final long POLL_MILLIS = 200;

  /** Throws {@link IllegalArgumentException} for parameters with which no replica could start. */
  LedgerExtension(Map<String, String> parameters) {
    Predicate<UUID> unused = Ledger.auditors(parameters);
  }

  @Override
  public Executable wrap(ServiceHost host, Executable service) {
    return Ledger.around(host, (Executable & Recoverable) service);
  }

  /** A member may leave only if a correct one with the whole archive stays. */
  @Override
  public void checkChange(GroupSession group, ViewChange change) throws InterruptedException {
    List<Integer> staying = GroupSession.ids(change.members());
    if (staying.containsAll(GroupSession.ids(group.manager().view().members()))) {
      return;
    }
    LedgerClient client = new LedgerClient(group.proxy());
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(group.timeoutSeconds());
    List<Integer> complete = client.withCompleteArchive(staying);
    if (complete.size() <= change.faults()) {
      group.say("Waiting until %d of the replicas %s have the whole ledger.", change.faults() + 1, staying);
    }
    while (complete.size() <= change.faults()) {
      if (System.nanoTime() - deadline > 0) {
        throw new GroupException(
            ("nothing was changed: %d of the remaining members must have the whole ledger archive,"
                    + " and only %s have; see 'lockstep status', or risk its loss with --force")
                .formatted(change.faults() + 1, complete));
      }
      Thread.sleep(POLL_MILLIS);
      complete = client.withCompleteArchive(staying);
    }
  }

  @Override
  public void copyFiles(InputStream snapshot, Path from, Path to) throws IOException {
    Archives.copy(snapshot, from, to);
  }

  @Override
  public void checkFiles(InputStream snapshot, Path folder) throws IOException {
    Archives.check(snapshot, folder);
  }

  @Override
  public List<String> restoreWarnings() {
    List<String> warnings = new ArrayList<>();
    warnings.add(
        "The ledger gets a new origin. Verifiers need a new trust file, and the old one for earlier receipts.");
    return warnings;
  }
}
