package dev.lockstep.cli;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep restore} command. */
@Command(
    name = "restore",
    description = {
      "Restore a stopped group from a backup.",
      "THIS DISCARDS everything decided after the backup, including acknowledged"
          + " writes. Stop all replicas and restore the same backup on each before you"
          + " start any: a replica with its old data can split the group. A group that"
          + " lost at most f disks needs no restore, only a restart.",
      "The restore adds a new generation to cluster.yaml, in which the discarded"
          + " history's signatures are invalid. Copy the new file to every machine and"
          + " client. The backup's certificates are verified, but its checkpoint"
          + " cannot be, so use a backup from a replica that you trust.",
      "The group continues with the members, limits and revocations of the newest view in"
          + " DIR/views, also when the backup is older than that view.",
      "Data folders must be new or absent: move old ones away first, and keep them."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class RestoreCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "OUT",
      description = "The folder that 'lockstep backup' wrote.")
  private Path backup;

  @Parameters(
      index = "1",
      paramLabel = "DIR",
      description = "The folder of the cluster; all replicas whose folders are in it are restored.")
  private Path directory;

  @Option(
      names = "--forget-later-decisions",
      description = "Perform the restore. Without this option the command is a dry run.")
  private boolean confirmed;

  @Option(
      names = "--replace",
      paramLabel = "ID[=HOST]",
      split = ",",
      mapFallbackValue = "",
      description =
          "Replicas that are lost with their keys. Each gets a successor with a new id and new keys,"
              + " for HOST (default: the same host). Its folder is made in DIR.")
  private Map<Integer, String> lost = new LinkedHashMap<>();

  @Option(
      names = "--new-generation",
      description =
          "Begin a new restore, even if cluster.yaml names one that this machine has no record of"
              + " having finished.")
  private boolean newGeneration;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  RestoreCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Backup saved = Backup.open(backup);
    ClusterDirectory target = ClusterDirectory.open(directory);
    RestorePlan plan = new RestorePlan(saved, target, newGeneration);
    plan.checkLost(lost.keySet());
    View today = plan.today();
    List<ReplicaDirectory> here = replicasHere(target, today);
    if (here.isEmpty() && lost.isEmpty()) {
      throw new IOException(
          directory
              + " holds no folder of replicas "
              + today.everybody().map(View.Member::replica).toList()
              + "; put them there, or use --replace for those that are lost with their keys");
    }
    if (!plan.isBegun() && !plan.unknownReplicas().isEmpty()) {
      out.printf(
          "Replicas %s of cluster.yaml are in no view that is known here, and are left out. If they"
              + " belong to the group, the file 'views' here is out of date.%n",
          plan.unknownReplicas());
    }
    Applications.extension(target.cluster())
        .restoreWarnings()
        .forEach(each -> out.println("WARNING: " + each));
    if (!confirmed) {
      out.printf(
          "Would give replicas %s the state in %s, in a group of %s%s. Everything"
              + " decided after it would be discarded, including acknowledged writes. Add"
              + " --forget-later-decisions to restore.%n",
          here.stream().map(each -> each.settings().id()).toList(),
          backup,
          describe(today),
          lost.isEmpty() ? "" : ", with successors for " + lost.keySet());
      out.flush();
      return Main.BAD_INPUT;
    }
    // First: what follows is for a group that forgets, and signs under another name.
    target =
        plan.begin(lost, here.isEmpty() ? Durability.DURABLE : here.get(0).settings().durability());
    here = replicasHere(target, target.view());
    for (ReplicaDirectory replica : here) {
      restore(out, replica);
    }
    for (ReplicaDirectory replica : here) {
      plan.finish(replica.path());
    }
    sayWhatIsLeft(out, plan, target);
    out.flush();
    return 0;
  }

  /** The replicas of the view whose folders are here; all must be stopped and without data. */
  private List<ReplicaDirectory> replicasHere(ClusterDirectory target, View view)
      throws IOException {
    List<ReplicaDirectory> here = new ArrayList<>();
    for (int id : view.everybody().map(View.Member::replica).toList()) {
      if (lost.containsKey(id) || !Files.isDirectory(target.replica(id))) {
        continue;
      }
      ReplicaDirectory replica = ReplicaDirectory.open(target.replica(id));
      LocalReplica local = new LocalReplica(replica);
      if (local.process().isPresent() || local.isInUse()) {
        throw new IOException(
            "replica " + id + " is running; stop all replicas of the group first");
      }
      if (!StateCopy.isUnused(data(replica))) {
        throw new IOException(
            data(replica) + " holds data of replica " + id + "; move it away first, and keep it");
      }
      here.add(replica);
    }
    return here;
  }

  private static Path data(ReplicaDirectory replica) throws IOException {
    return replica
        .settings()
        .data()
        .orElseThrow(() -> new IOException(replica.path() + " keeps nothing on disk"));
  }

  private void restore(PrintWriter out, ReplicaDirectory replica) throws IOException {
    Path data = data(replica);
    if (!Files.exists(data)) {
      ClusterDirectory.createPrivate(data);
    }
    int id = replica.settings().id();
    StateCopy.Result made =
        new StateCopy(
                backup.resolve(Backup.STATE),
                replica.cluster().storageDigest(),
                LogCommand.views(replica))
            .to(data, id);
    Backup.withSnapshot(
        backup,
        replica.cluster(),
        (extension, in) ->
            extension.copyFiles(in, backup.resolve(Backup.SERVICE), data.resolve(Backup.SERVICE)));
    BackupCommand.print(out, false, made, "Restored replica " + id);
  }

  private static String describe(View view) {
    return "replicas "
        + GroupSession.ids(view.members())
        + (view.learners().isEmpty() ? "" : " and learners " + GroupSession.ids(view.learners()))
        + (view.revokedIdentities().isEmpty()
            ? ""
            : " (revocations: " + view.revokedIdentities().size() + ")");
  }

  private void sayWhatIsLeft(PrintWriter out, RestorePlan plan, ClusterDirectory target) {
    View view = target.view();
    out.printf("The group continues in view %d with %s.%n", view.id(), describe(view));
    if (plan.isBegun()) {
      out.printf("This machine joined the restore that %s names.%n", target.clusterFile());
    } else {
      out.printf(
          "%s names a new generation of the group, in which the discarded history is"
              + " invalid: give it%s to every client.%n",
          target.clusterFile(), view.id() == 0 ? "" : ", and the file 'views' beside it,");
    }
    List<Integer> elsewhere = new ArrayList<>();
    for (ClusterConfig.Member member : target.group()) {
      if (!Files.isDirectory(target.replica(member.id()))) {
        elsewhere.add(member.id());
      } else if (!lost.isEmpty() && plan.today().anyOrNull(member.id()) == null) {
        out.printf(
            "Replica %d is new: %s belongs on %s, beside cluster.yaml and views.%n",
            member.id(), target.replica(member.id()), member.host());
      }
    }
    if (!elsewhere.isEmpty()) {
      out.printf(
          "Replicas %s are elsewhere: put this cluster.yaml there, and restore this same backup,"
              + " before any replica is started.%n",
          elsewhere);
    }
  }
}
