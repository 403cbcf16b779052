package dev.lockstep.cli.backup;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.options.BuildVersion;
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
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep backup} command. */
@Command(
    name = "backup",
    description = {
      "Back up the group's state from one replica's folder. The replica may be running.",
      "The backup holds the newest checkpoint, the decisions after it and the"
          + " chain of views, but no keys. All certificates and the chain of"
          + " decisions are verified. A running replica first has f+1 members sign its checkpoint; otherwise nobody vouches for the backup. 'lockstep log verify OUT' checks a backup at any time.",
      "A backup is recent if it reaches the instance at which the group was when it began. Otherwise the command warns. That includes a group that is stopped or has lost its quorum."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class BackupCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "The folder of a replica.")
  private Path folder;

  @Parameters(
      index = "1",
      paramLabel = "OUT",
      description =
          "A folder that does not exist yet. If the service uses the sorted store, it may hold an earlier backup of the group: only what has changed is copied, and that backup is replaced.")
  private Path target;

  @Option(
      names = "--allow-incomplete",
      description =
          "If the replica's data is damaged, copy it up to the damage. The backup then LACKS ACKNOWLEDGED WRITES.")
  private boolean allowsLoss;

  @Option(
      names = "--no-vouchers",
      description =
          "Do not ask the members for signatures. They need a new checkpoint, behind which 'restore --until' cannot go.")
  private boolean skipsVouchers;

  @Option(
      names = "--require-recent",
      description = "Fail, and keep an earlier backup in OUT, unless the new one is recent.")
  private boolean requiresRecent;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "For scheduled jobs: make the backup in a new folder inside OUT, point OUT/latest to it, and delete all but the newest N. Implies --require-recent, and fails if the replica has diverged.")
  private Integer keep;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
    if (keep == null) {
      backUp(replica, Optional.empty());
      return 0;
    } else if (keep < 1) {
      throw new IOException("--keep is " + keep + " but must be at least 1");
    }
    BackupSeries series = new BackupSeries(target);
    target = series.next(Instant.now());
    requiresRecent = true;
    backUp(replica, Optional.of(series));
    series.add(target, keep, this::warn);
    return 0;
  }

  private void backUp(ReplicaDirectory replica, Optional<BackupSeries> series) throws IOException {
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
    try (BackupFolder out = new BackupFolder(target);
        VoucherRequest request = new VoucherRequest(data)) {
      Path work = out.begin(cluster);
      out.requireNoWorse(found, source);
      recency = GroupPosition.ask(source);
      if (series.isPresent() && recency.isKnown() && !found.isFound()) {
        series.get().makeRoom(cluster.clusterDigest(), keep);
      }
      if (!skipsVouchers && source.checkpoint() > 0) {
        request.send(views.newest(), spec.commandLine().getErr());
      }
      Optional<Vouchers> vouchers = Vouchers.read(data);
      StateCopy copy =
          new StateCopy(data, cluster.storageDigest(), views)
              .reporting(new CopyProgress(spec.commandLine().getErr()));
      out.earlierState().ifPresent(copy::reusing);
      vouchers
          .filter(any -> request.isGranted())
          .ifPresent(each -> copy.preferring(each.instance()));
      if (!recency.isKnown()) {
        copy.keepingVotes();
      }
      if (allowsLoss) {
        copy.allowingLoss(this::warn);
      }
      made = copy.backUpTo(work.resolve(Backup.STATE), replica.settings().id());
      boolean isRecent = recency.isReachedBy(made.lastDecision());
      if (requiresRecent && !isRecent) {
        throw new CommandFailure("no backup was made, because " + staleness(recency, made));
      }
      if (vouchers.isPresent() && vouchers.get().instance() == made.checkpoint()) {
        vouchers.get().write(work.resolve(Backup.STATE));
      }
      provenance = Provenance.of(work, made.lastDecision(), views);
      provenance = provenance.isVouched() ? provenance : Provenance.nobody(request.reason());
      Backup copied =
          new Backup(
              work, cluster, views, made.lastDecision(), made.checkpoint(), Optional.empty());
      provenance = provenance.with(copied.carried(List.of()));
      time = copied.orderedTime();
      Backup.copyServiceFiles(work, replica, data, work);
      found = found.and(DivergenceMarks.read(data)); // it may have diverged during the copy
      out.requireNoWorse(found, source);
      if (keep != null && (found.state() > 0 || source.ask().divergence().isPresent())) {
        throw new CommandFailure(
            "no backup was made, because this replica differs from others since instance "
                + found.first());
      }
      DivergenceMarks.write(work.resolve(Backup.STATE), found);
      BackupManifest.write(work, replica.clusterFile(), made.lastDecision(), isRecent);
      out.commit(made.lastDecision());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the backup was interrupted", e);
    } catch (StateCopy.Incomplete e) {
      throw new IOException(
          e.getMessage() + "; back up another replica, or give --allow-incomplete", e);
    }
    if (found.isFound()) {
      spec.commandLine()
          .getErr()
          .printf(
              "WARNING: this replica differs from others since instance %d, and the backup holds its version.%n",
              found.first())
          .flush();
    }
    if (recency.isReachedBy(made.lastDecision())) {
      note(data, began);
    } else {
      warn("this backup may lack acknowledged writes: " + staleness(recency, made));
    }
    report(made, provenance, found, recency, time);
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
    spec.commandLine().getErr().printf("WARNING: %s.%n", clause).flush();
  }

  private void report(
      StateCopy.Result made,
      Provenance provenance,
      Divergence found,
      Recency recency,
      Instant time) {
    boolean isRecent = recency.isReachedBy(made.lastDecision());
    OptionalLong behind = recency.behind(made.lastDecision());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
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
      spec.commandLine().getErr().printf("%s%n", provenance.sentence()).flush();
    } else if (!json && made.checkpoint() > 0) {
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
