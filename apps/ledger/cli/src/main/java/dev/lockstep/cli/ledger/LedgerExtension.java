package dev.lockstep.cli.ledger;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.Need;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.ledger.Archives;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerAuditors;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.LedgerQuota;
import dev.lockstep.apps.ledger.notary.NotaryChange;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.NotaryParameters;
import dev.lockstep.apps.ledger.notary.NotaryService;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Makes the core commands run, guard, back up and restore a ledger. */
@NullMarked
final class LedgerExtension implements GroupExtension {
  private static final long POLL_MILLIS = 200;

  private final boolean isNotary;

  /** Throws {@link IllegalArgumentException} for parameters with which no replica could start. */
  LedgerExtension(Map<String, String> parameters) {
    Ledger.checkParameters(parameters);
    isNotary = parameters.containsKey(NotaryApplication.PARAMETER);
    if (isNotary) {
      NotaryParameters.of(parameters);
    }
  }

  @Override
  public Optional<String> service() {
    return isNotary ? Optional.of(NotaryService.class.getName()) : Optional.empty();
  }

  @Override
  public Executable wrap(ServiceHost host, Executable service) {
    return Ledger.around(host, (Executable & Recoverable) service);
  }

  @Override
  public void checkReplica(ReplicaDirectory replica) {
    if (replica.settings().durability() != Durability.DURABLE) {
      throw new IllegalArgumentException(
          "a ledger needs 'durability: durable' in replica.yaml: any other replica would execute commands and sign no receipts");
    }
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
    long size = client.size();
    List<Integer> complete = client.withCompleteArchive(staying, size);
    if (complete.size() <= change.faults()) {
      group.say(
          "Waiting until %d of the replicas %s have the whole ledger.",
          change.faults() + 1, staying);
    }
    while (complete.size() <= change.faults()) {
      if (System.nanoTime() - deadline > 0) {
        throw new GroupException(
            ("nothing was changed: %d of the remaining members must have the whole ledger archive,"
                    + " and only %s have; see 'lockstep status', or risk its loss with --force")
                .formatted(change.faults() + 1, complete));
      }
      Thread.sleep(POLL_MILLIS);
      complete = client.withCompleteArchive(staying, size);
    }
  }

  @Override
  public Optional<ManagerCommand> managerCommand(byte[] statement) {
    return LedgerQuota.proposedBy(statement)
        .<ManagerCommand>map(LedgerQuotaCommand.SetQuota::new)
        .or(() -> NotaryChange.of(statement).filter(any -> isNotary).map(NotaryChangeCommand::new));
  }

  @Override
  public List<AccessRule> foundingRules(Map<String, String> parameters) {
    List<AccessRule> rules = new ArrayList<>(LedgerAuditors.initial(parameters).asRules());
    if (isNotary) {
      rules.addAll(NotaryParameters.of(parameters).asRules(AccessRule.role(Access.WRITER)));
    }
    return rules;
  }

  @Override
  public List<AccessRule> presentRights(GroupSession group) throws IOException {
    Map<String, String> parameters = group.directory().cluster().parameters();
    List<AccessRule> rules = new ArrayList<>();
    if (isNotary) {
      rules.add(AccessRule.of(AccessRule.EVERYBODY, Need.READ));
      NotaryParameters limits =
          ExecutionRule.MANAGED_LEDGER.holdsUnder(group.manager().view().rulesVersion())
              ? new NotaryClient(new LedgerClient(group.proxy())).status().limits()
              : NotaryParameters.of(parameters);
      rules.addAll(limits.asRules(AccessRule.EVERYBODY));
    } else {
      rules.addAll(GroupExtension.super.presentRights(group));
      rules.add(AccessRule.of(AccessRule.EVERYBODY, Ledger.RECEIPT));
    }
    rules.addAll(LedgerAuditors.read(group.proxy(), parameters).asRules());
    return rules;
  }

  @Override
  public Optional<Receipts> receipts(ServiceProxy proxy) {
    return Optional.of(new LedgerReceipts(proxy, proxy));
  }

  @Override
  public void copyFiles(InputStream snapshot, Path from, Path to) throws IOException {
    Archives.copy(snapshot, from, to);
  }

  @Override
  public void copyFilesWithoutCheckpoint(Path from, Path to) throws IOException {
    Archives.copy(InputStream.nullInputStream(), from, to);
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
    warnings.add("The quotas go back to those of the backup.");
    if (isNotary) {
      warnings.add(
          "So do the notary's limits. Under rules version 2 it commits nothing until 'lockstep notary resume'; keep the mirror and the trust file for that.");
    }
    return warnings;
  }

  @Override
  public boolean canMoveToDisk() {
    return true;
  }
}
