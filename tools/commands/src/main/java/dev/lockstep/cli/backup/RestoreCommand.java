package dev.lockstep.cli.backup;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.view.ViewDifference;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.KeptKey;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ReleaseMark;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.storage.CarriedValues;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.RestoreRequest;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
          + " client, and restore there with the --join option that this command prints. The backup's certificates and vouchers are verified with the keys in DIR.",
      "The group continues with the members, managers, limits and revocations of the newest view in"
          + " DIR/views, also when the backup is older than that view.",
      "Data folders must be new or absent, unless --set-aside is given. If the command is interrupted, run it again. Until then, a replica that lacks the restored state does not start."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class RestoreCommand implements Callable<Integer> {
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
      description =
          "Perform the restore. Without this option the command is a dry run that exits with 2.")
  private boolean confirmed;

  @Option(
      names = "--dry-run",
      description = "Check everything, change nothing, and exit with 0 if the restore can begin.")
  private boolean isDryRun;

  @Option(
      names = "--set-aside",
      description =
          "Restore replicas that still have data. It is kept in their data folders, as before-restore-N.")
  private boolean setsAside;

  @Option(
      names = "--survivors",
      paramLabel = "BACKUP",
      split = ",",
      description =
          "After a lost quorum: the backups of the other surviving replicas. The furthest backup gives the state, and the writes that any has voted for are kept too. Give it on every machine.")
  private List<Path> survivors = new ArrayList<>();

  @Option(
      names = "--until",
      paramLabel = "INSTANCE",
      description =
          "Also discard the backup's decisions after this instance, to get rid of a command that never ends. Give it on every machine.")
  private Long until;

  @Option(
      names = "--compare-with",
      paramLabel = "BACKUP",
      description =
          "For a backup without vouchers: check that this backup of another replica holds the same state. Give f of them.")
  private List<Path> others = new ArrayList<>();

  @Mixin private RestoreOptions changes;

  @Option(
      names = "--join",
      paramLabel = "CODE",
      description = "Join the restore that another machine has begun, and that printed this code.")
  private String joinCode;

  @Option(
      names = "--new-generation",
      description = "Begin a new restore, although cluster.yaml names one that could be joined.")
  private boolean newGeneration;

  @Option(names = "--accept-loss", description = "Give up every secret that the restore endangers.")
  private boolean acceptsLoss;

  @Option(names = "--give-up", paramLabel = "NAME", split = ",", description = Loss.HELP)
  private List<String> givenUp = new ArrayList<>();

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  RestoreCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    List<Backup> given = Backup.openSurvivors(backup, survivors);
    Backup saved = given.get(0);
    ClusterDirectory target = ClusterDirectory.open(directory);
    if (joinCode != null && newGeneration) {
      throw new IOException("--join cannot be combined with --new-generation");
    }
    if (Provenance.followsUnknownRestore(saved, target)) {
      out.printf(
              "WARNING: the backup was made after a restore that %s does not know. Use the cluster.yaml that this restore wrote. The backup has a copy; compare its members and managers with your records.%n",
              target.clusterFile())
          .flush();
    }
    Backup kept = until == null ? saved : saved.until(until);
    CarriedValues carried =
        until == null ? saved.carried(given.subList(1, given.size())) : CarriedValues.NONE;
    RestorePlan plan = new RestorePlan(kept, carried, target, changes, joinCode);
    boolean begins = joinCode == null && !plan.resumes();
    List<Integer> lost = plan.resumes() ? List.of() : changes.leaving();
    View today = plan.today();
    List<RestoreTarget> here = replicasHere(target, today);
    checkData(out, here, plan);
    List<KeptKey> bare = KeptKey.find(target, today, lost);
    if (!plan.resumes() && here.isEmpty() && bare.isEmpty() && lost.isEmpty()) {
      throw new IOException(
          directory
              + " holds no folder of replicas "
              + today.everybody().map(View.Member::replica).toList()
              + "; put them there, or use --replace for those that are lost with their keys");
    }
    if (begins
        && !newGeneration
        && plan.couldJoin()
        && here.size() + bare.size() + lost.size() < today.everybody().count()) {
      throw new IOException(
          target.clusterFile()
              + " already names a restore of this backup. To join it, add the --join option"
              + " that its first machine printed; to begin another one, add --new-generation");
    }
    if (!plan.resumes()) {
      plan.requireNothingUndone();
    }
    GroupExtension extension = Applications.extensionOf(target);
    if (!lost.isEmpty() || !bare.isEmpty()) {
      extension.checkJoin();
    }

    Provenance provenance = provenance(kept, target, out);
    if (begins) {
      requireNoLoss(out, extension, kept, plan.group());
    }
    out.println(saved.describe());
    saved.warnIfStale(out);
    sayOrigin(out, kept, provenance);
    provenance.doubt(kept.views().at(kept.instance()), today).ifPresent(out::println);
    sayCarried(out, given, kept, carried);
    Backup.warnOf(DivergenceMarks.read(saved.state()), out);
    if (kept.instance() < saved.instance()) {
      out.printf(
          "WARNING: --until discards its instances %d to %d.%n", until + 1, saved.instance());
    }
    out.printf(
        "The restore cannot know what was decided after that. The newest view known here is %d:"
            + " any later change of members, managers or revocations is undone.%n",
        today.id());
    if (begins && !plan.unknownReplicas().isEmpty()) {
      out.printf(
          "Replicas %s of cluster.yaml are in no view that is known here, and are left out. If they"
              + " belong to the group, the file 'views' here is out of date.%n",
          plan.unknownReplicas());
    }
    if (plan.movesToDisk()) {
      out.println(
          "The state moves to disk when the replicas start. Its quota stays as it is, until the managers raise it.");
    }
    if (extension.serviceVersionAfterRestore() == 1) {
      out.println(
          "The service's counters go back too, such as the versions of keys and SQL sequences. Programs must drop those that they got after the backup.");
    }
    extension.restoreWarnings().forEach(each -> out.println("WARNING: " + each));
    if (isDryRun || !confirmed) {
      out.printf(
          "Would give replicas %s%s the state in %s, in a group of %s%s. Everything"
              + " decided after it would be discarded, including acknowledged writes. %s"
              + " to restore.%n",
          Stream.concat(here.stream().map(RestoreTarget::id), bare.stream().map(KeptKey::id))
              .sorted()
              .toList(),
          lost.isEmpty() ? "" : " and the successors in this folder",
          saved.path(),
          describe(plan.group()),
          lost.isEmpty() ? "" : ", with successors for " + lost,
          isDryRun
              ? "Give --forget-later-decisions without --dry-run"
              : "Add --forget-later-decisions");
      sayManagers(out, plan.group().managers().needed(), plan.plannedManagers());
      out.flush();
      return isDryRun ? 0 : ExitCodes.BAD_INPUT;
    }
    target = restore(out, plan, here, bare, kept, carried);
    if (provenance.with(carried).isVouched()) {
      VouchedRestore.record(target);
    }
    sayWhatIsLeft(out, plan, target);
    out.flush();
    plan.end();
    return 0;
  }

  private ClusterDirectory restore(
      PrintWriter out,
      RestorePlan plan,
      List<RestoreTarget> before,
      List<KeptKey> bare,
      Backup kept,
      CarriedValues carried)
      throws IOException {
    // What follows is for a group that forgets, and signs under another name.
    ClusterDirectory target =
        plan.begin(
            before.isEmpty() ? Durability.DURABLE : before.get(0).replica().settings().durability(),
            before);
    for (KeptKey each : bare) {
      target = each.rebuild(target);
      out.printf(
          "Rebuilt %s from its signing key. It has a new TLS key, so every machine and client needs this cluster.yaml, also those that are restored already.%n",
          each.folder());
    }
    List<RestoreTarget> here = replicasHere(target, target.view());
    List<RestoreTarget> lacking = new ArrayList<>();
    for (RestoreTarget replica : here) {
      if (plan.resumes() && replica.isRestored()) {
        out.printf("Replica %d is restored already.%n", replica.id());
        plan.finish(replica.replica().path());
      } else {
        replica.announce();
        lacking.add(replica);
      }
    }
    for (RestoreTarget replica : lacking) {
      ReleaseMark.addTo(replica.replica().path(), target.view().rulesVersion());
      StateCopy.Result made = replica.restore(kept, carried, spec.commandLine().getErr());
      plan.finish(replica.replica().path());
      BackupCommand.print(out, made, "Restored replica " + replica.id());
    }
    return target;
  }

  /** A job that restores at every boot relies on the refusal, so it stays the default. */
  private void checkData(PrintWriter out, List<RestoreTarget> here, RestorePlan plan)
      throws IOException {
    if (plan.resumes()) {
      out.println("The same restore was interrupted here, and goes on where it stopped.");
      return;
    }
    for (RestoreTarget replica : here) {
      if (replica.hasData() && !setsAside) {
        throw new IOException(
            "%s holds data of replica %d; add --set-aside, or move it away first, and keep it"
                .formatted(replica.data(), replica.id()));
      } else if (replica.hasData()) {
        out.printf(
            "The present data of replica %d goes to %sN.%n",
            replica.id(), replica.data().resolve(RestoreRequest.OLD_DATA));
      }
    }
  }

  private static void sayCarried(
      PrintWriter out, List<Backup> given, Backup kept, CarriedValues carried) throws IOException {
    if (!carried.values().isEmpty()) {
      out.printf(
          "The survivors have voted up to instance %d. The restored group orders those requests first, because they may have been acknowledged; --until %d leaves them out.%n",
          kept.instance() + carried.values().size(), kept.instance());
    }
    if (!carried.values().isEmpty() && Backup.othersAreQuorum(given)) {
      out.println(
          "WARNING: the other replicas were a quorum. If they went on after these had stopped, they may have decided other requests there; then give that --until.");
    }
    if (!carried.unproven().isEmpty()) {
      out.println(
          "WARNING: too few of the given backups have those votes to rule out that a faulty replica made them up. --survivors adds the backups of other replicas.");
    }
  }

  private Provenance provenance(Backup kept, ClusterDirectory target, PrintWriter out)
      throws IOException {
    Provenance own = Provenance.of(kept, target);
    try {
      Provenance compared =
          others.isEmpty() ? own : new BackupComparison(kept, directory, out).with(others);
      return own.isVouched() ? own : compared;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the comparison was interrupted", e);
    }
  }

  private void sayOrigin(PrintWriter out, Backup kept, Provenance provenance) throws IOException {
    out.println(
        provenance.sentence()
            + (provenance.isVouched()
                ? ""
                : " --compare-with checks it against the backups of other replicas."));
    out.printf("By the group's clock, the state is that of %s.%n", kept.orderedTime());
    ServiceRecord.read(kept.state())
        .filter(named -> !named.classpath().isEmpty())
        .ifPresent(
            named ->
                out.printf(
                    "Its replica alone says that the code is %s in %s; 'up' runs that unless you name other code.%n",
                    TextNode.valueOf(named.service()), TextNode.valueOf(named.classpath())));
  }

  private void requireNoLoss(
      PrintWriter out, GroupExtension extension, Backup kept, ViewChange group) throws IOException {
    ViewChange staying = group;
    for (int id : changes.leaving()) {
      staying = staying.without(id);
    }
    Optional<String> refusal =
        Loss.refusal(
            extension.losses(new BackupState(kept), staying),
            name -> acceptsLoss || givenUp.contains(name),
            out);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
  }

  private static void sayManagers(PrintWriter out, int needed, List<String> managers) {
    if (needed == 0) {
      out.println("The group has no managers; --managers gives it some.");
      return;
    }
    out.printf(
        "A change needs %d of these managers; --managers replaces keys that are lost:%n", needed);
    managers.forEach(line -> out.println("  " + line));
  }

  /** The replicas of the view whose folders are here; all must be stopped. */
  private List<RestoreTarget> replicasHere(ClusterDirectory target, View view) throws IOException {
    List<RestoreTarget> here = new ArrayList<>();
    for (int id : view.everybody().map(View.Member::replica).toList()) {
      if (!changes.leaving().contains(id)
          && Files.isDirectory(target.replica(id))
          && !KeptKey.isIn(target.replica(id))) {
        here.add(RestoreTarget.open(target.replica(id), view));
      }
    }
    return here;
  }

  private static String describe(ViewChange view) {
    return "replicas "
        + GroupSession.ids(view.members())
        + (view.learners().isEmpty() ? "" : " and learners " + GroupSession.ids(view.learners()))
        + (view.revokedIdentities().isEmpty()
            ? ""
            : " (revocations: " + view.revokedIdentities().size() + ")")
        + ", under rules version "
        + view.rulesVersion()
        + " and service version "
        + view.serviceVersion();
  }

  /** A resumed restore has lost the view before it, but successors get the highest ids. */
  private boolean isSuccessor(int id, RestorePlan plan, View view) {
    return plan.resumes()
        ? view.everybody().filter(each -> each.replica() >= id).count() <= changes.leaving().size()
        : plan.today().anyOrNull(id) == null;
  }

  private void sayWhatIsLeft(PrintWriter out, RestorePlan plan, ClusterDirectory target) {
    View view = target.view();
    out.printf(
        "The group continues in view %d with %s.%n", view.id(), describe(ViewChange.of(view)));
    sayManagers(out, view.managers().needed(), ViewDifference.managers(ViewChange.of(view)));
    if (joinCode != null) {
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
      } else if (joinCode == null && isSuccessor(member.id(), plan, view)) {
        if (Files.exists(Owner.folder(target.path(), member.id()))) {
          out.printf(
              "%s is the manager key of the owner of replica %d.%n",
              Owner.folder(target.path(), member.id()), member.id());
        }
        out.printf(
            "Replica %d is new: %s belongs on %s, beside cluster.yaml and views. It uses the ports %d and %d.%n",
            member.id(),
            target.replica(member.id()),
            member.host(),
            member.peerPort(),
            member.clientPort());
      }
    }
    if (!elsewhere.isEmpty() && joinCode == null) {
      out.printf(
          "Replicas %s are elsewhere: put this cluster.yaml there, and restore this same backup"
              + " with --forget-later-decisions --join %s, before any replica is started.%n",
          elsewhere,
          plan.joinCode()
              + (setsAside ? " --set-aside" : "")
              + (until == null ? "" : " --until " + until)
              + (survivors.isEmpty() ? "" : " and the same --survivors"));
    }
  }
}
