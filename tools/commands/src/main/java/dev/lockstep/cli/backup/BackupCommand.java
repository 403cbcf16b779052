package dev.lockstep.cli.backup;

import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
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
          + " decisions are verified. The checkpoint's content cannot be verified, so"
          + " use a replica that you trust. 'lockstep log OUT verify' checks a backup at any time."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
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

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  BackupCommand() {}

  @Override
  public Integer call() throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
    ClusterConfig cluster = replica.cluster();
    Path data = LogCommand.data(replica);
    Divergence found = DivergenceMarks.read(data);
    StateCopy.Result made;
    try (BackupFolder out = new BackupFolder(target)) {
      Path work = out.begin(cluster);
      StateCopy copy =
          new StateCopy(data, cluster.storageDigest(), LogCommand.views(replica))
              .reporting(new CopyProgress(spec.commandLine().getErr()));
      out.earlierState().ifPresent(copy::reusing);
      if (allowsLoss) {
        copy.allowingLoss(
            loss -> spec.commandLine().getErr().printf("WARNING: %s.%n", loss).flush());
      }
      made = copy.backUpTo(work.resolve(Backup.STATE), replica.settings().id());
      Backup.copyServiceFiles(work, cluster, data, work);
      DivergenceMarks.write(work.resolve(Backup.STATE), found);
      BackupManifest.write(work, replica.clusterFile(), made.lastDecision());
      out.commit(made.lastDecision());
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
    print(spec.commandLine().getOut(), json, made, "Copied to " + target);
    return 0;
  }

  static void print(PrintWriter out, boolean json, StateCopy.Result made, String what) {
    if (json) {
      Map<String, Object> all = new LinkedHashMap<>();
      all.put("lastDecision", made.lastDecision());
      all.put("checkpoint", made.checkpoint());
      all.put("checkpointBytes", made.checkpointBytes());
      all.put("signatures", made.signatures());
      Json.print(out, all);
    } else {
      out.printf(
          "%s: the state after instance %d (%s); %,d signatures checked.%n",
          what,
          made.lastDecision(),
          made.checkpoint() == 0
              ? "all decisions from the first on"
              : String.format(
                  "checkpoint at instance %d of %,d bytes, and %d decisions",
                  made.checkpoint(),
                  made.checkpointBytes(),
                  made.lastDecision() - made.checkpoint()),
          made.signatures());
      out.flush();
    }
  }
}
