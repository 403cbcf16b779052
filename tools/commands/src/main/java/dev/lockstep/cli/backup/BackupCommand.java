package dev.lockstep.cli.backup;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.StateCopy;
import dev.lockstep.storage.Vouchers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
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
          + " chain of views, but no keys or votes. All certificates and the chain of"
          + " decisions are verified. A running replica first has f+1 members sign its checkpoint; otherwise nobody vouches for the backup. 'lockstep log verify OUT' checks a backup at any time."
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

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
    LocalReplica source = new LocalReplica(replica);
    ClusterConfig cluster = replica.cluster();
    Path data = LogCommand.data(replica);
    Divergence found = DivergenceMarks.read(data);
    StateCopy.Result made;
    Provenance provenance;
    ProvenViews views = LogCommand.views(replica);
    try (BackupFolder out = new BackupFolder(target);
        VoucherRequest request = new VoucherRequest(data)) {
      Path work = out.begin(cluster);
      out.requireNoWorse(found, source);
      if (!skipsVouchers && source.checkpoint() > 0) {
        request.send(spec.commandLine().getErr());
      }
      Optional<Vouchers> vouchers = Vouchers.read(data);
      StateCopy copy =
          new StateCopy(data, cluster.storageDigest(), views)
              .reporting(new CopyProgress(spec.commandLine().getErr()));
      out.earlierState().ifPresent(copy::reusing);
      vouchers
          .filter(any -> request.isGranted())
          .ifPresent(each -> copy.preferring(each.instance()));
      if (allowsLoss) {
        copy.allowingLoss(
            loss -> spec.commandLine().getErr().printf("WARNING: %s.%n", loss).flush());
      }
      made = copy.backUpTo(work.resolve(Backup.STATE), replica.settings().id());
      if (vouchers.isPresent() && vouchers.get().instance() == made.checkpoint()) {
        vouchers.get().write(work.resolve(Backup.STATE));
      }
      provenance = Provenance.of(work, views);
      provenance = provenance.isVouched() ? provenance : Provenance.nobody(request.reason());
      Backup.copyServiceFiles(work, replica, data, work);
      found = found.and(DivergenceMarks.read(data)); // it may have diverged during the copy
      out.requireNoWorse(found, source);
      DivergenceMarks.write(work.resolve(Backup.STATE), found);
      BackupManifest.write(work, replica.clusterFile(), made.lastDecision());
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
    report(made, provenance, found);
    return 0;
  }

  private void report(StateCopy.Result made, Provenance provenance, Divergence found) {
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
              provenance.isVouched(),
              "vouchedBy",
              provenance.members(),
              "divergedAt",
              found.first()));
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
