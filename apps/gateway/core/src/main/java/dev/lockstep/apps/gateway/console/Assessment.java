package dev.lockstep.apps.gateway.console;

import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Quorum;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes one picture of the replicas' reports. It believes what f+1 of them say, or all where fewer
 * answer.
 */
@NullMarked
final class Assessment {
  private static final long FAR_BEHIND = 1000;

  private record Leadership(long view, long regency, long leader) {}

  private final Roster roster;
  private final Map<Integer, Report> reports;
  private final Map<Integer, SortedMap<Integer, String>> accusations;
  private final View view;
  private final @Nullable Leadership leadership;
  private final long decided;

  Assessment(
      Roster roster,
      Map<Integer, Report> all,
      Map<Integer, SortedMap<Integer, String>> accusations) {
    this.roster = roster;
    this.accusations = accusations;
    view = newestView(roster, all);
    reports = new TreeMap<>(all);
    reports.keySet().removeIf(id -> view.anyOrNull(id) == null);
    List<Report> members = reportsOfMembers(view, reports);
    int needed = witnesses(roster, view);
    leadership =
        agreed(
                members.stream()
                    .filter(Report::isRunning)
                    .map(
                        each ->
                            new Leadership(
                                each.number("view"),
                                each.number("regency"),
                                each.number("leader"))),
                needed)
            .max(Comparator.comparingLong(Leadership::view).thenComparingLong(Leadership::regency))
            .orElse(null);
    decided =
        members.stream()
            .map(each -> each.number("lastDelivered"))
            .sorted(Comparator.reverseOrder())
            .skip(needed - 1)
            .findFirst()
            .orElse(0L);
  }

  /** f+1, unless fewer members can be asked at all. */
  private static int witnesses(Roster roster, View view) {
    long watched = roster.admins().keySet().stream().filter(view::contains).count();
    return view.byzantine() ? (int) Math.max(1, Math.min(view.faults() + 1, watched)) : 1;
  }

  private static List<Report> reportsOfMembers(View view, Map<Integer, Report> reports) {
    return reports.entrySet().stream()
        .filter(each -> view.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static <T> Stream<T> agreed(Stream<T> claims, int needed) {
    return claims
        .collect(Collectors.groupingBy(claim -> claim, Collectors.counting()))
        .entrySet()
        .stream()
        .filter(each -> each.getValue() >= needed)
        .map(Map.Entry::getKey);
  }

  /** The folder's file of views is behind on a machine without clients. */
  private static View newestView(Roster roster, Map<Integer, Report> reports) {
    View known = roster.view();
    Stream<View> claimed =
        reports.values().stream()
            .filter(each -> each.number("view") > known.id())
            .flatMap(each -> viewOf(each, known).stream());
    return agreed(claimed, witnesses(roster, known))
        .max(Comparator.comparingInt(View::id))
        .orElse(known);
  }

  private static Optional<View> viewOf(Report report, View known) {
    try {
      List<View.Member> members =
          report
              .items("members")
              .map(
                  each ->
                      new View.Member(each.path("replica").asInt(), each.path("weight").asInt()))
              .toList();
      List<View.Member> learners =
          report.ids("learners").stream().map(id -> new View.Member(id, 1)).toList();
      View view =
          new View(
              (int) report.number("view"),
              known.firstInstance(),
              known.mode(),
              known.window(),
              members,
              (int) report.number("faults"),
              GroupSession.ids(members),
              known.regencyBase(),
              known.limits(),
              learners,
              known.managers(),
              known.revoked());
      return Quorum.isFormed(view, GroupSession.ids(members))
          ? Optional.of(view)
          : Optional.empty();
    } catch (IllegalArgumentException notAView) {
      return Optional.empty();
    }
  }

  Picture picture() {
    Map<Integer, Picture.State> states = new TreeMap<>();
    view.everybody().forEach(each -> states.put(each.replica(), state(each.replica())));
    List<Integer> voting =
        GroupSession.ids(view.members()).stream()
            .filter(id -> Objects.requireNonNull(states.get(id)).counts)
            .toList();
    long liars =
        view.members().stream()
            .map(each -> states.get(each.replica()))
            .filter(state -> state == Picture.State.FAULTY || state == Picture.State.DIVERGED)
            .count();
    int margin = Math.min(margin(voting, liars), reportedSpare());
    List<Picture.Replica> replicas =
        view.everybody()
            .map(
                each -> {
                  int id = each.replica();
                  boolean essential =
                      margin >= 0
                          && !Quorum.isFormed(
                              view, voting.stream().filter(other -> other != id).toList());
                  Report report = reports.get(id);
                  return new Picture.Replica(
                      id,
                      view.contains(id),
                      each.weight(),
                      roster.sites().getOrDefault(id, ""),
                      Objects.requireNonNull(states.get(id)),
                      essential,
                      report == null ? null : says(report));
                })
            .toList();
    int named = leadership == null ? -1 : (int) leadership.leader;
    Integer leader =
        states.getOrDefault(named, Picture.State.DOWN) == Picture.State.DOWN ? null : named;
    return new Picture(
        roster.name(),
        view.byzantine(),
        view.id(),
        view.faults(),
        leader,
        margin,
        margin(GroupSession.ids(view.members()), 0),
        replicas);
  }

  /** No more than f may lie, however large the quorum is. */
  private int margin(List<Integer> voting, long liars) {
    int margin = new QuorumSystem(view, QuorumRule.STANDARD).spare(voting);
    return view.byzantine() ? (int) Math.min(margin, Math.max(0, view.faults() - liars)) : margin;
  }

  private Picture.State state(int id) {
    Report own = reports.get(id);
    List<Report> others =
        reports.entrySet().stream()
            .filter(
                each ->
                    each.getKey() != id
                        && view.contains(each.getKey())
                        && each.getValue().isRunning())
            .map(Map.Entry::getValue)
            .toList();
    long seeing =
        others.stream()
            .filter(
                each ->
                    view.contains(id)
                        ? each.available().contains(id)
                        : each.ids("connected").contains(id))
            .count();
    if (own == null
        && (roster.admins().containsKey(id)
            || seeing < Math.max(1, Math.min(witnesses(roster, view), others.size())))) {
      return Picture.State.DOWN;
    } else if (accusations.getOrDefault(id, new TreeMap<>()).keySet().stream()
            .filter(view::contains)
            .count()
        > view.faults()) {
      return Picture.State.FAULTY;
    } else if (own == null) {
      return Picture.State.VOUCHED;
    } else if (own.hasDiverged()) {
      return Picture.State.DIVERGED;
    } else if (!own.text("stuck").isEmpty()) {
      return Picture.State.STUCK;
    } else if (own.has("disk_stalled")) {
      return Picture.State.DISK_STALLED;
    } else if (own.has("not_executing")) {
      return Picture.State.NOT_EXECUTING;
    }
    return switch (own.text("state")) {
      case "running" ->
          running(own, view.contains(id) && seeing == 0 && others.size() > view.faults());
      case "changing_leader" ->
          own.ids("connected").isEmpty() || own.has("no_quorum")
              ? Picture.State.ISOLATED
              : Picture.State.CHANGING_LEADER;
      case "transferring" -> Picture.State.TRANSFERRING;
      case "learning" -> Picture.State.RECOVERING;
      default -> Picture.State.STOPPED;
    };
  }

  private Picture.State running(Report own, boolean isUnseen) {
    if (lag(own) >= FAR_BEHIND || own.has("behind")) {
      return Picture.State.BEHIND;
    } else if (own.has("wrong_clock")
        || (!own.status().has("conditions")
            && own.metrics().getOrDefault("lockstep_clock_right", 1.0) == 0)) {
      return Picture.State.WRONG_CLOCK;
    } else if (!own.status().path("healthy").asBoolean()) {
      return Picture.State.ISOLATED;
    } else if (isUnseen) {
      return own.status().has("conditions") ? Picture.State.NOT_VOTING : Picture.State.ISOLATED;
    }
    return own.status().path("degraded").asBoolean()
        ? Picture.State.DEGRADED
        : Picture.State.HEALTHY;
  }

  /** The members also know of broken links between them. The f lowest figures may be lies. */
  private int reportedSpare() {
    return reportsOfMembers(view, reports).stream()
        .filter(each -> each.status().path("counts").asBoolean() && each.status().has("spare"))
        .mapToInt(each -> Math.max(0, each.status().path("spare").asInt()))
        .sorted()
        .skip(witnesses(roster, view) - 1)
        .findFirst()
        .orElse(Integer.MAX_VALUE);
  }

  private long lag(Report own) {
    return Math.max(0, Math.max(own.number("lag"), decided - own.number("lastDelivered")));
  }

  private Picture.Says says(Report own) {
    boolean disagrees =
        own.isRunning()
            && (own.number("view") != view.id()
                || (leadership != null && own.number("leader") != leadership.leader));
    return new Picture.Says(
        own.number("view"),
        own.number("leader"),
        own.number("lastDelivered"),
        lag(own),
        own.number("clients"),
        own.text("version"),
        own.ids("connected"),
        disagrees);
  }
}
