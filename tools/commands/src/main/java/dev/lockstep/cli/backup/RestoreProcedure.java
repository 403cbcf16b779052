package dev.lockstep.cli.backup;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.cluster.Loss;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.view.ViewDifference;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Generations;
import dev.lockstep.config.KeptKey;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ReleaseMark;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks a backup, says what its restore would do, and restores the replicas of one folder. */
@NullMarked
final class RestoreProcedure {
  /** The options of {@code restore} that decide what is checked and whether anything changes. */
  record Choices(
      boolean confirmed,
      boolean isDryRun,
      boolean setsAside,
      boolean newGeneration,
      List<Path> survivors,
      List<Path> others,
      boolean acceptsUnvouched,
      List<Path> trusted,
      boolean forgetsRevocations,
      boolean acceptsLoss,
      List<String> givenUp) {}

  private final Path backup;
  private final Path directory;
  private final @Nullable Long until;
  private final @Nullable String joinCode;
  private final RestoreOptions changes;
  private final Choices choices;
  private final PrintWriter out;
  private final PrintWriter err;

  RestoreProcedure(
      Path backup,
      Path directory,
      @Nullable Long until,
      @Nullable String joinCode,
      RestoreOptions changes,
      Choices choices,
      PrintWriter out,
      PrintWriter err) {
    this.backup = backup;
    this.directory = directory;
    this.until = until;
    this.joinCode = joinCode;
    this.changes = changes;
    this.choices = choices;
    this.out = out;
    this.err = err;
  }

  /** Returns the exit code. */
  int run() throws IOException {
    List<Backup> given = Backup.openSurvivors(backup, choices.survivors());
    Backup saved = given.get(0);
    List<Path> trusted = trustedStates(given);
    ClusterDirectory target = ClusterDirectory.open(directory);
    if (Provenance.followsUnknownRestore(saved, target)) {
      out.printf(
              "WARNING: the backup was made after a restore that %s does not know. Use the cluster.yaml that this restore wrote. The backup has a copy; compare its members and managers with your records.%n",
              target.clusterFile())
          .flush();
    }
    CarriedValues voted =
        saved.carried(given.subList(1, given.size()), new Testimony(trusted, saved, target));
    boolean endsInVotes =
        until != null && until > saved.instance() && until <= lastCarriable(saved, voted);
    Backup kept = until == null || endsInVotes ? saved : saved.until(until);
    CarriedValues carried = until == null ? voted : voted.until(until);
    requireNoObstacle(carried);
    RestorePlan plan = new RestorePlan(kept, carried, target, changes, joinCode);
    boolean begins = joinCode == null && !plan.resumes();
    List<Integer> lost = plan.resumes() ? List.of() : changes.leaving();
    View today = plan.today();
    List<RestoreTarget> here = replicasHere(target, today);
    checkData(here, plan);
    List<KeptKey> bare = KeptKey.find(target, today, lost);
    if (!plan.resumes() && here.isEmpty() && bare.isEmpty() && lost.isEmpty()) {
      throw new IOException(
          directory
              + " holds no folder of replicas "
              + today.everybody().map(View.Member::replica).toList()
              + "; put them there, or use --replace for those that are lost with their keys");
    }
    if (begins
        && !choices.newGeneration()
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

    Provenance provenance = provenance(kept, target);
    if (begins) {
      requireNoLoss(extension, kept, plan.group());
    }
    out.println(saved.describe());
    saved.warnIfStale(out);
    sayOrigin(kept, provenance);
    provenance.doubt(kept.views().at(kept.instance()), today).ifPresent(out::println);
    sayCarried(given, kept, carried);
    Backup.warnOf(DivergenceMarks.read(saved.state()), out);
    sayDiscarded(saved, kept, !voted.equals(carried));
    sayPlan(plan, begins);
    extension.restoreWarnings().forEach(each -> out.println("WARNING: " + each));
    out.flush();
    requireVouched(provenance, saved);
    if (begins && !choices.forgetsRevocations()) {
      LaterRevocations.requireKnown(target, today, given, here);
    }
    if (choices.isDryRun() || !choices.confirmed()) {
      sayData(here, plan, "would go");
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
          choices.isDryRun()
              ? "Give --forget-later-decisions without --dry-run"
              : "Add --forget-later-decisions");
      sayManagers(plan.group().managers().needed(), plan.plannedManagers());
      out.flush();
      return choices.isDryRun() ? 0 : ExitCodes.BAD_INPUT;
    }
    sayData(here, plan, "goes");
    target = restore(plan, here, bare, kept, carried);
    if (provenance.isVouched() && choices.trusted().isEmpty()) {
      VouchedRestore.record(target);
    }
    sayWhatIsLeft(plan, target);
    out.flush();
    plan.end();
    return 0;
  }

  /** The operator's word, and the clients' keys as the restored folder knows them. */
  private record Testimony(List<Path> trusted, Backup backup, ClusterDirectory target)
      implements CarriedValues.Witnesses {
    @Override
    public boolean isTrusted(Path copy) {
      return trusted.contains(copy);
    }

    @Override
    public boolean isSigned(Request request, long instance) {
      Digest name = Generations.nameOfRequests(backup.cluster().domains(), instance);
      ClusterVerifier verifier = target.cluster().verifier();
      verifier.addAuthoritiesOf(backup.views().at(instance));
      return verifier.client(
          request.client(), Statements.request(name, request.digest()), request.signature());
    }
  }

  /** The operator names a backup by its folder, because the replica id in it is its own word. */
  private List<Path> trustedStates(List<Backup> given) throws IOException {
    Map<Path, Path> states = new HashMap<>();
    for (Backup each : given) {
      states.put(each.path().toRealPath(), each.state());
    }
    List<Path> trusted = new ArrayList<>();
    for (Path named : choices.trusted()) {
      Path state = Files.exists(named) ? states.get(named.toRealPath()) : null;
      if (state == null) {
        throw new IOException(
            "--trust names %s, but takes one of the backups %s"
                .formatted(named, given.stream().map(Backup::path).toList()));
      }
      trusted.add(state);
    }
    return trusted;
  }

  private static long lastCarriable(Backup saved, CarriedValues voted) {
    CarriedValues.Obstacle obstacle = voted.obstacle();
    return obstacle == null ? saved.instance() + voted.values().size() : obstacle.instance() - 1;
  }

  private void requireVouched(Provenance provenance, Backup saved) throws IOException {
    if (!provenance.isVouched() && !choices.acceptsUnvouched()) {
      throw new IOException(
          "nothing was restored, because nobody vouches for "
              + saved.path()
              + "; check it with --compare-with, or give --accept-unvouched");
    }
  }

  private static void requireNoObstacle(CarriedValues carried) throws IOException {
    CarriedValues.Obstacle obstacle = carried.obstacle();
    if (obstacle != null) {
      throw new IOException(
          "nothing was restored: instance %d may have been acknowledged, but %s. Add the backups of other replicas with --survivors, %sor give up that instance and all later ones with --until %d"
              .formatted(
                  obstacle.instance(),
                  (obstacle.isWhole()
                          ? "only the backups %s have a vote for it, so it may be made up"
                          : "the votes in %s lack its authentic requests, or do not continue this backup")
                      .formatted(obstacle.holders().stream().map(Path::getParent).toList()),
                  obstacle.isWhole() ? "or name one that you trust with --trust BACKUP, " : "",
                  obstacle.instance() - 1));
    }
  }

  private ClusterDirectory restore(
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
      StateCopy.Result made = replica.restore(kept, carried, err);
      plan.finish(replica.replica().path());
      BackupProcedure.print(out, made, "Restored replica " + replica.id());
    }
    return target;
  }

  /** A job that restores at every boot relies on the refusal, so it stays the default. */
  private void checkData(List<RestoreTarget> here, RestorePlan plan) throws IOException {
    for (RestoreTarget replica : here) {
      if (!plan.resumes() && replica.hasData() && !choices.setsAside()) {
        throw new IOException(
            "%s holds data of replica %d; add --set-aside, or move it away first, and keep it"
                .formatted(replica.data(), replica.id()));
      }
    }
  }

  /** Only after all checks have passed. */
  private void sayData(List<RestoreTarget> here, RestorePlan plan, String verb) throws IOException {
    if (plan.resumes()) {
      out.printf("The same restore was interrupted here, and %s on where it stopped.%n", verb);
      return;
    }
    for (RestoreTarget replica : here) {
      if (replica.hasData()) {
        out.printf(
            "The present data of replica %d %s to %sN.%n",
            replica.id(), verb, replica.data().resolve(RestoreRequest.OLD_DATA));
      }
    }
  }

  private void sayDiscarded(Backup saved, Backup kept, boolean discardsVotes) {
    if (until != null && until >= saved.instance() && discardsVotes) {
      out.printf(
          "WARNING: --until discards the votes after instance %d, which may have been acknowledged.%n",
          until);
    }
    if (kept.instance() < saved.instance()) {
      out.printf(
          "WARNING: --until discards its instances %d to %d.%n",
          kept.instance() + 1, saved.instance());
    }
  }

  private void sayPlan(RestorePlan plan, boolean begins) {
    out.printf(
        "The restore cannot know what was decided after that. The newest view known here is %d:"
            + " any later change of members, managers, access rules or revocations is undone.%n",
        plan.today().id());
    if (plan.revocationsLeft() > 0) {
      out.printf(
          "WARNING: the view has no room for %d of the clients in revoked-clients. Keep that file beside each replica, so that they cannot connect, and revoke them again.%n",
          plan.revocationsLeft());
    }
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
  }

  private void sayCarried(List<Backup> given, Backup kept, CarriedValues carried)
      throws IOException {
    if (!carried.values().isEmpty()) {
      out.printf(
          "The survivors have voted up to instance %d. The restored group orders those requests first, because they may have been acknowledged; --until %d leaves them out.%n",
          kept.instance() + carried.values().size(), kept.instance());
    }
    if (!carried.values().isEmpty() && Backup.othersAreQuorum(given)) {
      out.println(
          "WARNING: the other replicas may have been a quorum. If they went on after these had stopped, they may have decided other requests there; then give that --until.");
    }
  }

  private Provenance provenance(Backup kept, ClusterDirectory target) throws IOException {
    Provenance own = Provenance.of(kept, target);
    try {
      Provenance compared =
          choices.others().isEmpty()
              ? own
              : new BackupComparison(kept, directory, out).with(choices.others());
      return own.isVouched() ? own : compared;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the comparison was interrupted", e);
    }
  }

  private void sayOrigin(Backup kept, Provenance provenance) throws IOException {
    out.println(
        provenance.sentence()
            + (provenance.isVouched()
                ? ""
                : " --compare-with checks it against the backups of other replicas."));
    out.printf("By the group's clock, the state is that of %s.%n", kept.orderedTime());
    ServiceRecord.read(kept.state())
        .filter(named -> !named.classpath().isEmpty())
        .ifPresent(named ->
            out.printf(
                "Its replica alone says that the code is %s in %s; 'up' runs that unless you name other code.%n",
                TextNode.valueOf(named.service()), TextNode.valueOf(named.classpath())));
  }

  private void requireNoLoss(GroupExtension extension, Backup kept, ViewChange group)
      throws IOException {
    ViewChange staying = group;
    for (int id : changes.leaving()) {
      staying = staying.without(id);
    }
    Optional<String> refusal =
        Loss.refusal(
            extension.losses(new ReplayedBackup(kept), staying),
            name -> choices.acceptsLoss() || choices.givenUp().contains(name),
            out);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
  }

  private void sayManagers(int needed, List<String> managers) {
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

  private void sayWhatIsLeft(RestorePlan plan, ClusterDirectory target) {
    View view = target.view();
    out.printf(
        "The group continues in view %d with %s.%n", view.id(), describe(ViewChange.of(view)));
    sayManagers(view.managers().needed(), ViewDifference.managers(ViewChange.of(view)));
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
              + (choices.setsAside() ? " --set-aside" : "")
              + (choices.acceptsUnvouched() ? " --accept-unvouched" : "")
              + (until == null ? "" : " --until " + until)
              + (choices.survivors().isEmpty() ? "" : " and the same --survivors")
              + (choices.trusted().isEmpty() ? "" : " and the same --trust"));
    }
  }
}
