package dev.lockstep.apps.gateway.console;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.gateway.console.Picture.State;
import dev.lockstep.apps.gateway.console.Picture.Verdict;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Puts what the replicas say, and what the {@link GroupSurvey} concludes, into a picture. */
@NullMarked
final class Painter {
  private static final Set<String> REFUSING = Set.of("quota_full", "disk_full", "service_degraded");

  private final Roster roster;
  private final View view;
  private final Map<Integer, Report> reports;
  private final Set<Integer> convicted;
  private final Lasting lasting;
  private final GroupSurvey survey;

  /**
   * @param convicted replicas that have broken the protocol, and whose word counts for nothing
   */
  Painter(Roster roster, Map<Integer, Report> reports, Set<Integer> convicted, Lasting lasting) {
    this.roster = roster;
    this.reports = reports;
    this.convicted = convicted;
    this.lasting = lasting;
    view = roster.view();
    SortedMap<Integer, ObjectNode> statuses = new TreeMap<>();
    reports.forEach((id, report) -> statuses.put(id, (ObjectNode) report.status()));
    statuses.keySet().removeAll(convicted);
    survey = new GroupSurvey(view, statuses);
  }

  Picture picture() {
    List<Picture.Replica> replicas = view.everybody().map(this::replica).toList();
    Integer leader = survey.leader().stream().boxed().findFirst().orElse(null);
    Integer spare = spare();
    Verdict verdict = verdict(replicas, leader, spare);
    return new Picture(
        roster.name(),
        view.byzantine(),
        view.id(),
        view.faults(),
        verdict,
        leader,
        verdict == Verdict.UNKNOWN ? null : spare,
        new QuorumSystem(view, QuorumRule.STANDARD).spare(GroupSession.ids(view.members())),
        survey.everybody().stream().filter(this::isHealthy).count(),
        replicas);
  }

  /** Without a client the witnesses cannot be asked, so a replica's word stands. */
  private boolean isHealthy(int id) {
    return roster.hasClient() ? survey.isHealthy(id) : state(id) == State.HEALTHY;
  }

  /** Null if the silence of too many may be the fault of this machine's network. */
  private @Nullable Integer spare() {
    int spare =
        roster.hasClient()
            ? survey.spare()
            : GroupSurvey.spareByOwnWord(List.copyOf(survey.statuses().values())).orElse(-1);
    boolean isAdmitted =
        survey.statuses().values().stream().anyMatch(each -> each.path("spare").asInt() < 0);
    return spare >= 0 || isAdmitted ? spare : null;
  }

  private Verdict verdict(
      List<Picture.Replica> replicas, @Nullable Integer leader, @Nullable Integer spare) {
    if (survey.isShared(Set.of("service_stuck"))) {
      return Verdict.STUCK;
    } else if (survey.isShared(Set.of("diverged"))) {
      return Verdict.DIVERGED;
    } else if (spare == null || spare < 0) {
      return spare != null && lasting.sees("no quorum") ? Verdict.NO_QUORUM : Verdict.UNKNOWN;
    } else if (survey.isShared(Set.of("changing_leader"))) {
      return Verdict.CHANGING_LEADER;
    } else if (survey.isShared(REFUSING)) {
      return Verdict.REFUSING;
    } else if (leader != null && state(leader) == State.SILENT) {
      return Verdict.LEADER_DOWN;
    } else if (replicas.stream().allMatch(each -> each.state() == State.HEALTHY)) {
      return Verdict.HEALTHY;
    }
    return replicas.stream()
            .allMatch(each -> each.state() == State.HEALTHY || each.state() == State.UNASKED)
        ? Verdict.PARTLY_KNOWN
        : Verdict.DEGRADED;
  }

  private Picture.Replica replica(View.Member member) {
    int id = member.replica();
    Report report = reports.get(id);
    return new Picture.Replica(
        id,
        view.contains(id),
        member.weight(),
        roster.sites().getOrDefault(id, ""),
        state(id),
        report == null ? null : says(report));
  }

  private State state(int id) {
    Report own = reports.get(id);
    if (own == null) {
      return !roster.hasClient() && !roster.admins().containsKey(id)
          ? State.UNASKED
          : survey.isSeenVoting(id) ? State.OUT_OF_REACH : State.SILENT;
    } else if (convicted.contains(id)) {
      return State.FAULTY;
    }
    State state =
        Arrays.stream(State.values())
            .filter(each -> each.condition != null && own.has(each.condition))
            .findFirst()
            .orElse(unconditioned(id, own));
    boolean mayPass = state == State.ISOLATED || state == State.UNCONFIRMED;
    return mayPass && !lasting.sees("replica " + id + " is apart") ? State.CONNECTING : state;
  }

  private State unconditioned(int id, Report own) {
    if (!own.status().path("healthy").asBoolean()) {
      return State.UNREADY;
    } else if (roster.hasClient() && !survey.isConfirmed(id)) {
      return State.UNCONFIRMED;
    }
    return own.status().path("degraded").asBoolean() ? State.DEGRADED : State.HEALTHY;
  }

  private Picture.Says says(Report own) {
    long leader = own.number("leader");
    boolean differs =
        own.isRunning()
            && (own.number("view") != view.id()
                || survey.leader().stream().anyMatch(agreed -> agreed != leader));
    return new Picture.Says(
        own.number("view"),
        leader,
        own.number("lastDelivered"),
        Math.max(0, own.number("lag")),
        own.number("clients"),
        own.text("version"),
        own.ids("connected"),
        differs && lasting.sees("replica " + own.number("replica") + " disagrees"));
  }
}
