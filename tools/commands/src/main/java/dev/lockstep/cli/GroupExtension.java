package dev.lockstep.cli;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Need;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.backup.BackupState;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.cli.cluster.NodeProcesses;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.cli.upgrade.ApplicationUpgrade;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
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
import org.jspecify.annotations.NullMarked;

/** What an {@link Application} adds to the core commands, for one of its groups. */
@NullMarked
public interface GroupExtension {
  /** The parameter that {@code init --ledger} sets to 1. */
  String LEDGER = "lockstep.ledger";

  /** Adds nothing. */
  GroupExtension NONE = new GroupExtension() {};

  /** The class of the one service that the group may run, if there is no choice. */
  default Optional<String> service() {
    return Optional.empty();
  }

  /** Empty if its replicas are those of {@code lockstep replica}. */
  default Optional<NodeProcesses> nodes() {
    return Optional.empty();
  }

  /**
   * Called before a core command works on one of the group's folders.
   *
   * @throws IOException to refuse, with a message that names what to do instead
   */
  default void checkCommand(CoreCommand command, Path folder) throws IOException {}

  /** Throws if {@code view add} and {@code view replace} cannot make and start a replica. */
  default void checkJoin() throws IOException {}

  /** Whether {@code repair} may discard a replica's data and start it with the group's service. */
  default boolean canRepair() {
    return nodes().isEmpty();
  }

  /** A restore raises the service's version to at least this. */
  default int serviceVersionAfterRestore() {
    return 1;
  }

  /**
   * Whether a backup of its state on the heap can be read into a store on disk. A service of the
   * user's choice must be able to as well.
   */
  default boolean canMoveToDisk() {
    return nodes().isEmpty() && service().orElse("kv").equals("kv");
  }

  /**
   * What a replica runs in place of the chosen service. Both are {@link
   * dev.lockstep.api.Recoverable} too.
   */
  default Executable wrap(ServiceHost host, Executable service) {
    return service;
  }

  /**
   * Whether {@code init --ledger} may put a ledger around its service, which then keeps no files.
   */
  default boolean fitsInLedger() {
    return false;
  }

  /** Empty unless the group has a ledger. */
  default Optional<Receipts> receipts(ServiceProxy proxy) {
    return Optional.empty();
  }

  /** Throws {@link IllegalArgumentException} with one sentence if the replica must not start. */
  default void checkReplica(ReplicaDirectory replica) {}

  /**
   * Called before a view change is submitted. It may wait for a while.
   *
   * @throws dev.lockstep.launch.GroupException to refuse the change
   */
  default void checkChange(GroupSession group, ViewChange change) throws InterruptedException {}

  /**
   * What a view change would lose. It is refused unless the operator gives up each by name. A
   * change that raised f is examined again afterwards, for what was written meanwhile.
   */
  default List<Loss> losses(GroupSession group, ViewChange before, ViewChange after) {
    return List.of();
  }

  /** The same for a restore into this group, which lacks the successors of lost members. */
  default List<Loss> losses(BackupState backup, ViewChange group) throws IOException {
    return List.of();
  }

  /** What an operator must do once the group has a new member, as a sentence. */
  default Optional<String> adviceForNewMembers() {
    return Optional.empty();
  }

  /**
   * Whether its nodes hold the managers' keys, so that an operator cannot switch the group's rules.
   */
  default boolean isManagedByNodes() {
    return false;
  }

  /**
   * The switches to this release's rules that the application has still to make. Changes nothing.
   */
  default List<ApplicationUpgrade> upgrades(ClusterDirectory directory) throws IOException {
    return List.of();
  }

  /** The access rules of a new group with these parameters, besides those of the built-in roles. */
  default List<AccessRule> foundingRules(Map<String, String> parameters) {
    return List.of();
  }

  /** What the clients of a group without an access policy may do now, as the rules that keep it. */
  default List<AccessRule> presentRights(GroupSession group) throws IOException {
    return List.of(AccessRule.of(AccessRule.EVERYBODY, Need.READ, Need.WRITE));
  }

  /** The application's command with this statement, if it has one. */
  default Optional<ManagerCommand> managerCommand(byte[] statement) {
    return Optional.empty();
  }

  /**
   * Copies what belongs to a checkpoint from one {@linkplain ServiceHost#directory service folder}
   * to another, for a backup or a restore.
   */
  default void copyFiles(InputStream snapshot, Path from, Path to) throws IOException {}

  /**
   * Called instead of {@link #copyFiles} if there is no checkpoint, for the files that a replay of
   * the whole log does not write again.
   */
  default void copyFilesWithoutCheckpoint(Path from, Path to) throws IOException {}

  /** Checks a backup's service folder before a restore changes anything. */
  default void checkFiles(InputStream snapshot, Path folder) throws IOException {}

  /** Whether its replicas keep their store on disk although {@code cluster.yaml} may not say so. */
  default boolean needsStoreOnDisk() {
    return false;
  }

  /** What an operator must know before a restore, one sentence each. */
  default List<String> restoreWarnings() {
    return List.of();
  }
}
