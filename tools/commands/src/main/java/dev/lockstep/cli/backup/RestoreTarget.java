package dev.lockstep.cli.backup;

import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CarriedValues;
import dev.lockstep.storage.RestoreRequest;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A stopped replica on this machine, which a restore gives the state of a backup. */
@NullMarked
record RestoreTarget(ReplicaDirectory replica, Path data) {
  private static final String ROOT = "root";

  /** Throws if the replica runs. */
  static RestoreTarget open(Path folder, View view) throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openAsOf(folder, view);
    LocalReplica local = new LocalReplica(replica);
    if (local.process().isPresent()
        || local.isInUse()
        || AdminClient.statusOfAnyCopy(replica).statusOrNull() != null) {
      throw new IOException(
          "replica " + local.id() + " is running; stop all replicas of the group first");
    }
    return new RestoreTarget(
        replica,
        replica
            .settings()
            .data()
            .orElseThrow(() -> new IOException(replica.path() + " keeps nothing on disk")));
  }

  static boolean isRunByRoot() {
    return ROOT.equals(System.getProperty("user.name"));
  }

  int id() {
    return replica.settings().id();
  }

  boolean hasData() throws IOException {
    return !StateCopy.isUnused(data);
  }

  /** Whether it has the generation that its {@code cluster.yaml} names. */
  boolean isRestored() throws IOException {
    return RestoreRequest.isDone(
        data, replica.cluster().storageDigest(), LogCommand.views(replica));
  }

  /** From now on it does not start without the restored state. */
  void announce() throws IOException {
    if (!Files.exists(data)) {
      ClusterDirectory.createPrivate(data);
    }
    RestoreRequest.announce(data);
  }

  /** Carries the request out at once, so that other commands see the state before a start. */
  StateCopy.Result restore(Backup kept, CarriedValues carried, PrintWriter err) throws IOException {
    List<StateCopy.Result> made = new ArrayList<>();
    RestoreRequest.submit(data, owner(), folder -> made.add(copy(kept, carried, folder, err)));
    RestoreRequest.carryOut(data);
    return made.get(0);
  }

  private StateCopy.Result copy(Backup kept, CarriedValues carried, Path folder, PrintWriter err)
      throws IOException {
    StateCopy.Result made =
        new StateCopy(kept.state(), replica.cluster().storageDigest(), LogCommand.views(replica))
            .reporting(new CopyProgress(err))
            .until(kept.instance())
            .carrying(carried)
            .to(folder, id());
    if (made.checkpoint() != kept.checkpoint() || made.lastDecision() != kept.instance()) {
      throw new IOException(
          "the keys in %s do not confirm all of %s; restore another backup"
              .formatted(replica.clusterFile(), kept.path()));
    }
    Backup.copyServiceFiles(kept.path(), replica, kept.path(), folder);
    return made;
  }

  /** The replica's user, if root restores on its behalf. A new volume still belongs to root. */
  private @Nullable UserPrincipal owner() throws IOException {
    if (isRunByRoot()) {
      for (Path own : List.of(data, replica.path().resolve("signing-key.pem"), replica.path())) {
        if (!Files.getOwner(own).getName().equals(ROOT)) {
          return Files.getOwner(own);
        }
      }
    }
    return null;
  }
}
