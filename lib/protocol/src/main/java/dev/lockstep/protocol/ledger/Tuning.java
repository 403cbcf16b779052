package dev.lockstep.protocol.ledger;

import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.rules.Placement;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the reports of a view's members say about its weights and its leader (RULES 44). A client
 * searches with {@link #best}, and each replica checks the result with {@link #refusalOrNull}.
 * Pure.
 */
@NullMarked
public final class Tuning {
  /** The check of a request takes time in the fifth power of the group's size. */
  public static final int MAX_MEMBERS = 16;

  static final int GAIN_PERCENT = 10;
  static final long GAIN_MICROS = 5_000;

  /** Weights by position, the leader's position, and the forecast mean latency with them. */
  private record Assignment(List<Integer> weights, int leader, long meanMicros) {}

  private final View view;
  private final List<LatencyReport> reports;

  /** Each member is a site of its own, at its position in the view. */
  private final SiteMatrix matrix;

  private final List<Integer> positions;
  private final Set<Integer> silent;

  /** A new assignment may not rely on these: the silent members and those without a report. */
  private final Set<Integer> unusable = new TreeSet<>();

  /** There is one client beside each usable member. */
  private final List<Integer> clients;

  /**
   * Evaluates reports.
   *
   * @param reports for which {@link #areEnough} holds
   */
  public Tuning(View view, List<LatencyReport> reports, TuningRule rule) {
    this.view = view;
    this.reports = List.copyOf(reports);
    positions = IntStream.range(0, view.size()).boxed().toList();
    matrix = ReportedSites.matrix(view, reports, rule);
    silent =
        positions.stream()
            .filter(this::isAccused)
            .sorted(Comparator.comparingLong(member -> -complaints(member)))
            .limit(view.faults())
            .collect(Collectors.toCollection(TreeSet::new));
    unusable.addAll(positions);
    reports.forEach(report -> unusable.remove(view.indexOf(report.replica())));
    unusable.addAll(silent);
    clients = positions.stream().filter(member -> !unusable.contains(member)).toList();
  }

  /** Whether they are of this view, each of another member, and of at least n-f. */
  public static boolean areEnough(View view, List<LatencyReport> reports) {
    return reports.size() >= view.size() - view.faults()
        && reports.stream()
                .filter(report -> report.isOf(view))
                .map(LatencyReport::replica)
                .distinct()
                .count()
            == reports.size();
  }

  /** Whether the view's budget allows a change at this ordered time. */
  public static boolean hasBudget(View view, long timeMicros) {
    return TuningRule.STANDARD.hasBudget(view.limits().policy().tunedUntilMicros(), timeMicros);
  }

  private boolean isAccused(int member) {
    return complaints(member) > view.faults();
  }

  private long complaints(int member) {
    return reports.stream()
        .filter(report ->
            (report.objections() >>> member & 1) != 0 || report.roundTripMicros().get(member) < 0)
        .count();
  }

  private boolean mayLead(int member) {
    return !unusable.contains(member) && !isAccused(member);
  }

  private int id(int position) {
    return view.members().get(position).replica();
  }

  /** The leader of the median of the reported regencies. */
  public int leader() {
    return view.leader(
        reports.stream().mapToLong(LatencyReport::regency).sorted().toArray()[reports.size() / 2]);
  }

  /** The ids of the members that count as silent: f+1 others cannot reach them, or object. */
  public List<Integer> silent() {
    return silent.stream().map(this::id).toList();
  }

  /** The best assignment that a local search finds. It need not be a gain. */
  public TuningRequest best() {
    Placement found = Placement.best(view, matrix, positions, clients, unusable);
    Assignment best =
        assignment(
            positions.stream()
                .map(site -> view.members().get(found.sites().indexOf(site)).weight())
                .toList(),
            found.sites().get(found.leaderOrder().get(0)));
    // The replicas' check must find nothing better.
    while (view.size() <= MAX_MEMBERS && !bestNear(best).equals(best)) {
      best = bestNear(best);
    }
    return new TuningRequest(best.weights(), id(best.leader()), reports);
  }

  /** The best of itself, of all other leaders, and of all exchanges of two weights. */
  private Assignment bestNear(Assignment start) {
    List<Assignment> near = new ArrayList<>(List.of(start));
    for (int member : positions) {
      near.add(assignment(start.weights(), member));
      for (int other = 0; other < member; other++) {
        if (!start.weights().get(member).equals(start.weights().get(other))) {
          List<Integer> weights = new ArrayList<>(start.weights());
          Collections.swap(weights, member, other);
          near.add(assignment(weights, start.leader()));
        }
      }
    }
    return near.stream()
        .reduce(start, (best, next) -> next.meanMicros() < best.meanMicros() ? next : best);
  }

  private Assignment assignment(List<Integer> weights, int leader) {
    return new Assignment(
        weights,
        leader,
        mayLead(leader) ? forecast(weights, unusable).meanMicros(leader, clients) : Forecast.NEVER);
  }

  private Assignment assignment(TuningRequest request) {
    return assignment(request.weights(), view.indexOf(request.leader()));
  }

  private static List<Integer> weights(View view) {
    return view.members().stream().map(View.Member::weight).toList();
  }

  /** The forecast mean latency as things are, under the leader with this id. */
  public long meanMicros(int leader) {
    return forecast(weights(view), silent).meanMicros(view.indexOf(leader), clients);
  }

  /** The forecast mean latency after a request. */
  public long meanMicros(TuningRequest request) {
    return assignment(request).meanMicros();
  }

  /**
   * Whether a request lowers the mean latency enough, compared with this leader and the view's
   * weights. The percentage ignores the f slowest clients. Otherwise a member could block all
   * tuning by reporting that it is very far away.
   */
  private boolean isGain(TuningRequest request, int leader) {
    long after = meanMicros(request);
    if (after >= Forecast.NEVER) {
      return false;
    }
    Forecast now = forecast(weights(view), silent);
    long[] micros =
        clients.stream()
            .mapToLong(client -> now.writeMicros(view.indexOf(leader), client))
            .sorted()
            .toArray();
    int counted = Math.max(1, micros.length - view.faults());
    long needed = Arrays.stream(micros, 0, counted).sum() / counted * GAIN_PERCENT / 100;
    return Arrays.stream(micros).sum() / micros.length - after >= Math.max(GAIN_MICROS, needed);
  }

  private Forecast forecast(List<Integer> weights, Set<Integer> mute) {
    View weighted = View.genesis(view.mode(), view.window(), weights, view.faults(), view.limits());
    return new Forecast(
        weighted, matrix, positions, mute.stream().mapToLong(member -> 1L << member).sum());
  }

  /** The request's leader, and then the ids of the others by their latency once it has failed. */
  public List<Integer> leaderOrder(TuningRequest request) {
    int first = view.indexOf(request.leader());
    Forecast without = forecast(request.weights(), Set.of(first));
    long[] means =
        positions.stream()
            .mapToLong(each -> mayLead(each) ? without.meanMicros(each, clients) : Long.MAX_VALUE)
            .toArray();
    means[first] = -1;
    return positions.stream()
        .sorted(Comparator.comparingLong(member -> means[member]))
        .map(this::id)
        .toList();
  }

  /**
   * Why a request is refused at delivery, as a sentence, or null if it is accepted.
   *
   * @param leader the id of the one that proposed it
   * @param isGenuine checks a report's signature
   */
  public static @Nullable String refusalOrNull(
      View base,
      TuningRequest request,
      int leader,
      long timeMicros,
      Predicate<LatencyReport> isGenuine,
      TuningRule rule) {
    List<LatencyReport> reports = request.reports();
    if (base.size() > MAX_MEMBERS) {
      return "only groups of up to " + MAX_MEMBERS + " members are tuned";
    } else if (!rule.isPermutation(weights(base), request.weights())
        || !base.contains(request.leader())) {
      return "tuning may only permute the weights and choose a member as the leader";
    } else if (!rule.hasBudget(base.limits().policy().tunedUntilMicros(), timeMicros)) {
      return "the group was tuned too often; it allows one change per hour";
    } else if (!areEnough(base, reports)
        || !reports.stream().allMatch(report -> rule.isFresh(report.timeMicros(), timeMicros))
        || !reports.stream().allMatch(isGenuine)) {
      return "tuning needs signed reports of all but f members, for this view and at most a minute old";
    }
    Tuning tuning = new Tuning(base, reports, rule);
    if (!tuning.isGain(request, leader)) {
      return "the reports show too little gain";
    }
    Assignment asked = tuning.assignment(request);
    return tuning.bestNear(asked).equals(asked)
        ? null
        : "the reports show that another leader or an exchange of two weights is better";
  }

  /** The change that an accepted request makes, which spends the budget. */
  public ViewChange change(TuningRequest request, long timeMicros) {
    Policy policy = view.limits().policy();
    long fullAt = Math.max(policy.tunedUntilMicros(), timeMicros) + TuningRule.PER_CHANGE_MICROS;
    ViewChange change =
        ViewChange.of(view)
            .withLeaderOrder(leaderOrder(request))
            .withPolicy(policy.tunedUntil(fullAt));
    for (int member : positions) {
      change =
          change.withMember(view.members().get(member).withWeight(request.weights().get(member)));
    }
    return change;
  }

  /**
   * What a client should submit, or null if the group would refuse everything.
   *
   * @param reports genuine ones, at most one per member
   * @param timeMicros the client's wall clock
   */
  public static @Nullable TuningRequest proposalOrNull(
      View view, Collection<LatencyReport> reports, long timeMicros) {
    List<LatencyReport> usable = usable(view, reports, timeMicros);
    if (!view.limits().policy().tuning()
        || !hasBudget(view, timeMicros)
        || !areEnough(view, usable)) {
      return null;
    }
    Tuning tuning = new Tuning(view, usable, TuningRule.STANDARD);
    TuningRequest best = tuning.best();
    return tuning.isGain(best, tuning.leader()) ? best : null;
  }

  /** The reports of this view that will still be fresh when a request is delivered. */
  public static List<LatencyReport> usable(
      View view, Collection<LatencyReport> reports, long timeMicros) {
    long within = TuningRule.FRESH_MICROS / 2;
    return reports.stream()
        .filter(report -> report.isOf(view))
        .filter(report -> report.timeMicros() >= timeMicros - within)
        .filter(report -> report.timeMicros() <= timeMicros + within)
        .toList();
  }
}
