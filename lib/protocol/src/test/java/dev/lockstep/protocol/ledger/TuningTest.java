package dev.lockstep.protocol.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** RULES 44, with replica i at site i of the EC2 matrix. */
class TuningTest {
  private static final long NOW = 1_000_000_000_000L;
  private static final TuningRule RULE = TuningRule.STANDARD;
  private static final int SYDNEY = 2;
  private static final int VIRGINIA = 4;
  private static final List<Integer> ALL = List.of(0, 1, 2, 3, 4);
  private static final Limits LIMITS =
      Limits.defaults(View.RequestAuthentication.VOUCHED)
          .with(Policy.DEFAULT.withReplies(Policy.Replies.TENTATIVE).withTuning(true));
  private static final View BAD =
      View.genesis(View.Mode.BYZANTINE, 8, List.of(1, 1, 2, 2, 1), 1, LIMITS);

  private static LatencyReport report(
      int replica, long time, long objections, IntUnaryOperator lie) {
    return new LatencyReport(
        replica,
        0,
        time,
        SYDNEY,
        ALL.stream()
            .map(to -> lie.applyAsInt(2 * (int) SiteMatrix.ec2().oneWayMicros(replica, to)))
            .toList(),
        objections,
        Bytes.EMPTY);
  }

  private static List<LatencyReport> reports() {
    return new ArrayList<>(ALL.stream().map(id -> report(id, NOW, 0, micros -> micros)).toList());
  }

  private static String refusal(View base, TuningRequest request) {
    return Tuning.refusalOrNull(
        base, request, SYDNEY, NOW, report -> report.signature().length() == 0, RULE);
  }

  private static TuningRequest bestWith(List<LatencyReport> reports) {
    return new TuningRequest(List.of(2, 1, 1, 1, 2), VIRGINIA, reports);
  }

  @Test
  void proposesTheBestAssignmentWhichIsAccepted() {
    TuningRequest proposal = Tuning.proposalOrNull(BAD, reports(), NOW);

    assertThat(proposal.weights()).containsExactly(2, 1, 1, 1, 2);
    assertThat(order(proposal)).startsWith(VIRGINIA, 0);
    assertThat(TuningRequest.decodeOrNull(proposal.encode())).isEqualTo(proposal);
    assertThat(refusal(BAD, proposal)).isNull();
  }

  @Test
  void reportsMustBeFreshGenuineDistinctAndOfThisView() {
    LatencyReport good = reports().get(3);
    for (LatencyReport bad :
        List.of(
            report(3, NOW - TuningRule.FRESH_MICROS - 1, 0, micros -> micros),
            report(3, Long.MAX_VALUE, 0, micros -> micros),
            good.signed(new Bytes(new byte[1])),
            reports().get(0),
            new LatencyReport(3, 1, NOW, 0, good.roundTripMicros(), 0, Bytes.EMPTY),
            new LatencyReport(3, 0, NOW, 0, List.of(0), 0, Bytes.EMPTY),
            new LatencyReport(9, 0, NOW, 0, good.roundTripMicros(), 0, Bytes.EMPTY))) {
      List<LatencyReport> reports = reports();
      reports.set(3, bad);
      assertThat(refusal(BAD, bestWith(reports))).as("%s", bad).contains("signed reports");
    }
    assertThat(refusal(BAD, bestWith(reports().subList(0, 3)))).contains("signed reports");
    assertThat(refusal(BAD, Tuning.proposalOrNull(BAD, reports().subList(1, 5), NOW))).isNull();
  }

  @Test
  void onlyPermutationsWithAGainAreAccepted() {
    assertThat(refusal(BAD, new TuningRequest(List.of(2, 2, 1, 1, 2), 0, reports())))
        .contains("permute");
    assertThat(refusal(BAD, new TuningRequest(List.of(2, 1, 1, 1, 2), 9, reports())))
        .contains("permute");
    assertThat(refusal(BAD, new TuningRequest(List.of(1, 1, 2, 2, 1), SYDNEY, reports())))
        .contains("gain");
  }

  @Test
  void budgetAllowsThreeChangesAndThenOnePerHour() {
    View view = BAD;
    for (int change = 0; change < 3; change++) {
      assertThat(Tuning.hasBudget(view, NOW)).isTrue();
      view =
          View.genesis(
              view.mode(),
              8,
              List.of(1, 1, 2, 2, 1),
              1,
              new Tuning(view, reports(), RULE).change(bestWith(reports()), NOW).limits());
    }

    assertThat(refusal(view, bestWith(reports()))).contains("too often");
    assertThat(Tuning.hasBudget(view, NOW + TuningRule.PER_CHANGE_MICROS)).isTrue();
  }

  @Test
  void memberCannotSeemNearerAndCannotBlockTuningBySeemingFar() {
    for (int told : new int[] {0, 9_000_000, LatencyReport.UNREACHABLE}) {
      List<LatencyReport> reports = reports();
      reports.set(3, report(3, NOW, -1, micros -> told));

      TuningRequest proposal = Tuning.proposalOrNull(BAD, reports, NOW);

      assertThat(proposal.weights().get(3)).isEqualTo(1);
      assertThat(proposal.leader()).isNotEqualTo(3);
      assertThat(new Tuning(BAD, reports, RULE).silent()).isEmpty();
    }
  }

  @Test
  void memberWithMoreThanFObjectionsNeitherLeadsNorIsHeavy() {
    List<LatencyReport> reports = reports();
    List.of(0, 1).forEach(id -> reports.set(id, report(id, NOW, 1L << VIRGINIA, micros -> micros)));

    TuningRequest proposal = Tuning.proposalOrNull(BAD, reports, NOW);

    assertThat(proposal.weights().get(VIRGINIA)).isEqualTo(1);
    assertThat(order(proposal)).endsWith(VIRGINIA);
  }

  private static List<Integer> order(TuningRequest request) {
    return new Tuning(BAD, request.reports(), RULE).leaderOrder(request);
  }

  /** Each pair of heavy members with each leader. */
  private static List<TuningRequest> assignments(List<LatencyReport> reports) {
    List<TuningRequest> all = new ArrayList<>();
    for (int heavy = 0; heavy < 32; heavy++) {
      int mask = heavy;
      if (Integer.bitCount(mask) == 2) {
        List<Integer> weights = ALL.stream().map(id -> 1 + (mask >> id & 1)).toList();
        ALL.forEach(leader -> all.add(new TuningRequest(weights, leader, reports)));
      }
    }
    return all;
  }

  private static View viewOf(List<Integer> weights) {
    return View.genesis(View.Mode.BYZANTINE, 8, weights, 1, LIMITS);
  }

  private static long trueMillis(TuningRequest request, long silent) {
    return new Forecast(viewOf(request.weights()), SiteMatrix.ec2(), ALL, silent)
            .meanMicros(request.leader(), ALL)
        / 1_000;
  }

  private static LatencyReport reportOf(int replica, List<Integer> roundTrips) {
    return new LatencyReport(replica, 0, NOW, SYDNEY, roundTrips, 0, Bytes.EMPTY);
  }

  @Test
  void aGainIsRefusedIfABetterAssignmentIsNear() {
    assertThat(refusal(BAD, new TuningRequest(List.of(2, 1, 1, 1, 2), 0, reports())))
        .contains("another leader");
  }

  @Test
  void oneEndlessLinkDoesNotUnseatTheBestAssignment() {
    View best = viewOf(List.of(2, 1, 1, 1, 2));
    for (int liar = 1; liar < VIRGINIA; liar++) {
      List<LatencyReport> reports = reports();
      List<Integer> told = new ArrayList<>(reports.get(liar).roundTripMicros());
      told.set(VIRGINIA, 10_000_000);
      reports.set(liar, reportOf(liar, told));

      assertThat(assignments(reports))
          .noneMatch(request ->
              Tuning.refusalOrNull(best, request, VIRGINIA, NOW, any -> true, RULE) == null);
    }
  }

  @Test
  void memberThatReportsNoDistanceGainsNothingUnlessTheFasterEndCounts() {
    List<LatencyReport> reports = reports();
    reports.set(SYDNEY, reportOf(SYDNEY, Collections.nCopies(5, 0)));
    TuningRule fasterEnd =
        new TuningRule() {
          @Override
          public long link(long oneEnd, long otherEnd) {
            return Math.min(oneEnd, otherEnd);
          }
        };

    assertThat(new Tuning(BAD, reports, RULE).best().leader()).isEqualTo(VIRGINIA);
    assertThat(new Tuning(BAD, reports, fasterEnd).best().leader()).isEqualTo(SYDNEY);
  }

  /** With f = 2, a client omits the reports of the leader and of one other member. */
  @Test
  void omittedReportsShowNoGain() {
    View equal = View.genesis(View.Mode.BYZANTINE, 8, Collections.nCopies(7, 1), 2, LIMITS);
    List<LatencyReport> reports =
        IntStream.range(2, 7)
            .mapToObj(id -> reportOf(id, Collections.nCopies(7, 100_000)))
            .toList();

    for (int leader = 0; leader < 7; leader++) {
      TuningRequest request = new TuningRequest(Collections.nCopies(7, 1), leader, reports);
      assertThat(Tuning.refusalOrNull(equal, request, 0, NOW, any -> true, RULE)).contains("gain");
    }
  }

  @Test
  void largeGroupsAreRefusedBeforeAnyWork() {
    List<Integer> weights = Collections.nCopies(Tuning.MAX_MEMBERS + 1, 1);

    assertThat(refusal(viewOf(weights), new TuningRequest(weights, 0, List.of())))
        .contains("up to 16");
  }

  /**
   * Each member reports each of its links as true, 200 ms slower or endless, and the submitter
   * omits any report or none. The group starts in a slow assignment, so nearly anything is a gain.
   */
  @Test
  @Tag("slow")
  void noFalseReportInstallsASlowAssignment() {
    Set<TuningRequest> accepted = new HashSet<>();
    for (int liar : ALL) {
      for (int lie = 0; lie < 81; lie++) {
        for (int omitted = -1; omitted < 5; omitted++) {
          List<LatencyReport> reports = reports();
          reports.set(liar, lying(reports.get(liar), lie));
          if (omitted >= 0) {
            reports.remove(omitted);
          }
          assignments(reports).stream()
              .filter(request -> refusal(BAD, request) == null)
              .forEach(each ->
                  accepted.add(new TuningRequest(each.weights(), each.leader(), List.of())));
        }
      }
    }
    long worst = accepted.stream().mapToLong(each -> trueMillis(each, 0)).max().orElseThrow();
    System.out.printf("[measured] %d assignments, the slowest %d ms%n", accepted.size(), worst);

    assertThat(worst).isLessThan(410);
  }

  /** The digits of the lie, to the base 3, say what is added to the links. */
  private static LatencyReport lying(LatencyReport honest, int lie) {
    List<Integer> told = new ArrayList<>(honest.roundTripMicros());
    int digits = lie;
    for (int to : ALL) {
      if (to != honest.replica()) {
        told.set(to, told.get(to) + List.of(0, 200_000, 9_000_000).get(digits % 3));
        digits /= 3;
      }
    }
    return reportOf(honest.replica(), told);
  }

  @Test
  void noAssignmentWithASilentFollowerIsSlowerThanTheBound() {
    for (TuningRequest request : assignments(List.of())) {
      for (int silent : ALL) {
        if (silent != request.leader()) {
          assertThat(trueMillis(request, 1L << silent)).isLessThanOrEqualTo(609);
        }
      }
    }
  }
}
