package dev.lockstep.cli.backup;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.LastBackup;
import dev.lockstep.storage.Recency;
import dev.lockstep.storage.StateCopy;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies and verifies a replica's state, gets vouchers for it, and reports on the backup. */
@NullMarked
final class BackupProcedure {
  /** The options of {@code backup}. */
  record Choices(boolean allowsLoss, boolean skipsVouchers, boolean requiresRecent, boolean json) {}

  private final ReplicaDirectory replica;
  private final Choices choices;
  private final PrintWriter out;
  private final PrintWriter err;

  BackupProcedure(ReplicaDirectory replica, Choices choices, PrintWriter out, PrintWriter err) {
    this.replica = replica;
    this.choices = choices;
    this.out = out;
    this.err = err;
  }

  /** Makes a backup in a new folder of the series, which then keeps this many. */
  void addTo(BackupSeries series, int keep) throws IOException {
    Path target = series.next(Instant.now());
    backUp(target, series, keep);
    series.add(target, keep, this::warn);
  }

  void writeTo(Path target) throws IOException {
    backUp(target, null, 0);
  }

  private void backUp(Path target, @Nullable BackupSeries series, int keep) throws IOException {
    LocalReplica source = new LocalReplica(replica);
    ClusterConfig cluster = replica.cluster();
    Path data = LogCommand.data(replica);
    Divergence found = DivergenceMarks.read(data);
    StateCopy.Result made;
    Provenance provenance;
    Recency recency;
    Instant time;
    Instant began = Instant.now();
    ProvenViews views = LogCommand.views(replica);
    try (BackupFolder folder = new BackupFolder(target);
        VoucherRequest request = new VoucherRequest(data)) {
      Path work = folder.begin(cluster);
      folder.requireNoWorse(found, source);
      recency = GroupPosition.ask(source);
      if (series != null && recency.isKnown() && !found.isFound()) {
        series.makeRoom(cluster.clusterDigest(), keep);
      }
      if (!choices.skipsVouchers() && source.checkpoint() > 0) {
        request.send(views.newest(), err);
      }
      Optional<Vouchers> vouchers = Vouchers.read(data);
      StateCopy copy =
          new StateCopy(data, cluster.storageDigest(), views).reporting(new CopyProgress(err));
      folder.earlierState().ifPresent(copy::reusing);
      vouchers
          .filter(any -> request.isGranted())
          .ifPresent(each -> copy.preferring(each.instance()));
      if (!recency.isKnown()) {
        copy.keepingVotes();
      }
      if (choices.allowsLoss()) {
        copy.allowingLoss(this::warn);
      }
      made = copy.backUpTo(work.resolve(Backup.STATE), replica.settings().id());
      boolean isRecent = recency.isReachedBy(made.lastDecision());
      if (choices.requiresRecent() && !isRecent) {
        throw new CommandFailure(
            "no backup was made, because "
                + staleness(recency, made)
                + (series == null
                    ? "; --no-require-recent makes one that may lack acknowledged writes"
                    : ""));
      }
      if (vouchers.isPresent() && vouchers.get().instance() == made.checkpoint()) {
        vouchers.get().write(work.resolve(Backup.STATE));
      }
      provenance = Provenance.of(work, made.lastDecision(), views);
      if (!provenance.isVouched() && choices.requiresRecent() && !choices.skipsVouchers()) {
        throw new CommandFailure(
            "no backup was made, because nobody vouches for it: "
                + request.reason()
                + "; --no-vouchers makes one that rests on this replica alone");
      }
      provenance = provenance.isVouched() ? provenance : Provenance.nobody(request.reason());
      Backup copied =
          new Backup(
              work, cluster, views, made.lastDecision(), made.checkpoint(), Optional.empty());
      time = copied.orderedTime();
      Backup.copyServiceFiles(work, replica, data, work);
      found = found.and(DivergenceMarks.read(data)); // it may have diverged during the copy
      folder.requireNoWorse(found, source);
      if (series != null && (found.state() > 0 || source.ask().divergence().isPresent())) {
        throw new CommandFailure(
            "no backup was made, because this replica differs from others since instance "
                + found.first());
      }
      DivergenceMarks.write(work.resolve(Backup.STATE), found);
      BackupManifest.write(work, replica.clusterFile(), made.lastDecision(), isRecent);
      folder.commit(made.lastDecision());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the backup was interrupted", e);
    } catch (StateCopy.Incomplete e) {
      throw new IOException(
          e.getMessage() + "; back up another replica, or give --allow-incomplete", e);
    }
    if (found.isFound()) {
      err.printf(
              "WARNING: this replica differs from others since instance %d, and the backup holds its version.%n",
              found.first())
          .flush();
    }
    if (recency.isReachedBy(made.lastDecision())) {
      note(data, began);
    } else {
      warn("this backup may lack acknowledged writes: " + staleness(recency, made));
    }
    report(target, made, provenance, found, recency, time);
  }

  private static String staleness(Recency recency, StateCopy.Result made) {
    return recency.isKnown()
        ? "the replica has only instance %d, and the group is at %d"
            .formatted(made.lastDecision(), recency.groupInstance().getAsLong())
        : "the replica is stopped, does not answer or has no quorum, so it is not known how far the group is";
  }

  private void note(Path data, Instant began) {
    try {
      LastBackup.write(data, began);
    } catch (IOException e) {
      warn(
          "%s cannot be written (%s), so the replica's metrics do not show this backup"
              .formatted(data.resolve(LastBackup.FILE), e));
    }
  }

  private void warn(String clause) {
    err.printf("WARNING: %s.%n", clause).flush();
  }

  private void report(
      Path target,
      StateCopy.Result made,
      Provenance provenance,
      Divergence found,
      Recency recency,
      Instant time) {
    boolean isRecent = recency.isReachedBy(made.lastDecision());
    OptionalLong behind = recency.behind(made.lastDecision());
    if (choices.json()) {
      Json.print(
          out,
          Json.fields(
              "lastDecision",
              made.lastDecision(),
              "checkpoint",
              made.checkpoint(),
              "checkpointBytes",
              made.checkpointBytes(),
              "signatures",
              made.signatures(),
              "vouched",
              provenance.passes(isRecent),
              "vouchedBy",
              provenance.members(),
              "divergedAt",
              found.first(),
              "stateTime",
              time.toString(),
              "recent",
              isRecent,
              "behind",
              behind.isPresent() ? behind.getAsLong() : null));
    } else {
      print(out, made, "Copied to " + target);
    }
    if (!provenance.isVouched()) {
      err.printf("%s%n", provenance.sentence()).flush();
    } else if (!choices.json() && made.checkpoint() > 0) {
      out.printf("%s%n", provenance.sentence()).flush();
    }
  }

  static void print(PrintWriter out, StateCopy.Result made, String what) {
    out.printf(
        "%s: the state after instance %d (%s); %,d signatures checked.%n",
        what,
        made.lastDecision(),
        made.checkpoint() == 0
            ? "all decisions from the first on"
            : String.format(
                "checkpoint at instance %d of %,d bytes, and %d decisions",
                made.checkpoint(), made.checkpointBytes(), made.lastDecision() - made.checkpoint()),
        made.signatures());
    out.flush();
  }
}
