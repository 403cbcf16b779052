package dev.lockstep.cli.cluster;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.backup.BackupState;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The extension of a group in which a ledger is around another application's service. */
@NullMarked
public record LedgeredExtension(GroupExtension ledger, GroupExtension inner)
    implements GroupExtension {
  @Override
  public Optional<String> service() {
    return inner.service();
  }

  @Override
  public Executable wrap(ServiceHost host, Executable service) {
    return ledger.wrap(host, inner.wrap(host, service));
  }

  @Override
  public void checkReplica(ReplicaDirectory replica) {
    ledger.checkReplica(replica);
    inner.checkReplica(replica);
  }

  @Override
  public void checkChange(GroupSession group, ViewChange change) throws InterruptedException {
    inner.checkChange(group, change);
    ledger.checkChange(group, change);
  }

  @Override
  public Optional<ManagerCommand> managerCommand(byte[] statement) {
    return ledger.managerCommand(statement).or(() -> inner.managerCommand(statement));
  }

  @Override
  public List<AccessRule> foundingRules(Map<String, String> parameters) {
    return joined(inner.foundingRules(parameters), ledger.foundingRules(parameters));
  }

  /** Only the service knows who may read and write its data. */
  @Override
  public List<AccessRule> presentRights(GroupSession group) throws IOException {
    List<AccessRule> own =
        ledger.presentRights(group).stream()
            .filter(rule -> !rule.gives(Need.READ) && !rule.gives(Need.WRITE))
            .toList();
    return joined(inner.presentRights(group), own);
  }

  private static List<AccessRule> joined(List<AccessRule> some, List<AccessRule> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }

  @Override
  public Optional<Receipts> receipts(ServiceProxy proxy) {
    return ledger.receipts(proxy);
  }

  @Override
  public void copyFiles(InputStream snapshot, Path from, Path to) throws IOException {
    ledger.copyFiles(snapshot, from, to);
  }

  @Override
  public void copyFilesWithoutCheckpoint(Path from, Path to) throws IOException {
    ledger.copyFilesWithoutCheckpoint(from, to);
  }

  @Override
  public void checkFiles(InputStream snapshot, Path folder) throws IOException {
    ledger.checkFiles(snapshot, folder);
  }

  @Override
  public List<String> restoreWarnings() {
    return Stream.concat(ledger.restoreWarnings().stream(), inner.restoreWarnings().stream())
        .toList();
  }

  @Override
  public boolean canMoveToDisk() {
    return inner.canMoveToDisk();
  }

  @Override
  public void checkCommand(CoreCommand command, Path folder) throws IOException {
    inner.checkCommand(command, folder);
  }

  @Override
  public List<Loss> losses(GroupSession group, ViewChange before, ViewChange after) {
    return inner.losses(group, before, after);
  }

  @Override
  public List<Loss> losses(BackupState backup, ViewChange group) throws IOException {
    return inner.losses(backup, group);
  }

  @Override
  public Optional<String> adviceForNewMembers() {
    return inner.adviceForNewMembers();
  }
}
