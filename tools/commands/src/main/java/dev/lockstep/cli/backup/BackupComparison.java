package dev.lockstep.cli.backup;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.cluster.ChosenService;
import dev.lockstep.cli.cluster.CodeTrial;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.HistoryReplay;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a backup with those of other replicas. Their checkpoints are at different instances, so
 * the backup with the older one is executed up to the newer one.
 */
@NullMarked
final class BackupComparison {
  private final Backup backup;
  private final Path work;
  private final PrintWriter out;

  /** Copies are made below {@code work}. */
  BackupComparison(Backup backup, Path work, PrintWriter out) {
    this.backup = backup;
    this.work = work;
    this.out = out;
  }

  /** Throws unless all lead to the same state. */
  Provenance with(List<Path> others) throws IOException, InterruptedException {
    Set<Integer> replicas = new TreeSet<>(Set.of(backup.log().header().replica()));
    for (Path path : others) {
      Backup other = Backup.open(path);
      if (!other.cluster().configurationDigest().equals(backup.cluster().configurationDigest())) {
        throw new IOException(
            path + " is a backup of another group or generation than " + backup.path());
      } else if (!replicas.add(other.log().header().replica())) {
        throw new IOException(
            path + " is a second backup of the same replica, and so proves nothing");
      }
      Forks.requireNone(backup, other);
      boolean isOlder = backup.checkpoint() < other.checkpoint();
      requireEqual(isOlder ? backup : other, isOlder ? other : backup);
    }
    View view = backup.views().at(backup.instance());
    return !Vouchers.suffice(replicas, view)
        ? Provenance.nobody(
            "the backups of replicas %s agree, but it takes %d members of view %d"
                .formatted(replicas, view.faults() + 1, view.id()))
        : new Provenance(
            true,
            List.of(), // nobody has signed these ids, so they settle no doubt about a later view
            "The backups of replicas " + replicas + " hold the same state.");
  }

  private void requireEqual(Backup older, Backup newer) throws IOException, InterruptedException {
    long instance = newer.checkpoint();
    if (older.instance() < instance) {
      throw new IOException(
          "%s ends at instance %d and %s begins at %d, so they cannot be compared; use backups of about the same time"
              .formatted(older.path(), older.instance(), newer.path(), instance));
    }
    Digest reached =
        older.checkpoint() == instance
            ? storedHash(older)
            : CodeTrial.stateHash(
                HistoryReplay.of(older.path()), instance, service(older, newer), work, out);
    if (!reached.equals(storedHash(newer))) {
      throw new CommandFailure(
          "%s and %s hold different states after instance %d; compare each with the backup of a third replica"
              .formatted(older.path(), newer.path(), instance));
    }
  }

  private static Digest storedHash(Backup of) throws IOException {
    try (CheckpointReader checkpoint =
        CheckpointStore.readNewest(of.path().resolve(Backup.STATE), of.cluster().clusterDigest())) {
      return checkpoint == null ? Digest.ZERO : checkpoint.manifest().stateHash();
    }
  }

  /** One backup alone must not choose the code that runs here. */
  private static ChosenService service(Backup one, Backup other) throws IOException {
    Optional<ServiceRecord> named = ServiceRecord.read(one.path().resolve(Backup.STATE));
    if (named.isEmpty() || !named.equals(ServiceRecord.read(other.path().resolve(Backup.STATE)))) {
      throw new IOException(
          "only backups that name the same service and class path can be compared; those of SQL and Fabric name none");
    }
    ChosenService chosen = new ChosenService(named.get(), false);
    chosen.requireLoadable();
    return chosen;
  }
}
