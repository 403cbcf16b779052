package dev.lockstep.protocol.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** RULES 32: what may become of a view; RULES 3 and 33: who leads it. */
class ViewChangeRuleTest {
  private static final ViewChangeRule RULE = ViewChangeRule.STANDARD;
  private static final int W = 3;

  private final View base = Views.managed(Views.byzantine(4, 1, W));
  private final ViewChange same = ViewChange.of(base);

  /** A view in force from instance 13 on, with a learner 4. */
  private final View following = Views.after(base, 10, with -> with.withLearner(new Member(4, 1)));

  private static String refusal(ViewChange change, View base, long instance, Integer... ready) {
    Set<Integer> learnt = Set.of(ready);
    return RULE.refusalOrNull(
        change, new ViewChangeRule.Case(base, instance, 1, learnt::contains, id -> id < 5));
  }

  @Test
  void aViewIsInForceAWindowAfterItWasDecided() {
    View next = RULE.next(same, base, 10, 0);
    assertThat(next.firstInstance()).isEqualTo(10 + W);
    assertThat(next.id()).isEqualTo(1);
    assertThat(refusal(same, base, 10)).isNull();
  }

  @Test
  void tooFewManagersChangeNothing() {
    ViewChangeRule.Case nobody = new ViewChangeRule.Case(base, 10, 0, id -> true, id -> false);
    assertThat(RULE.refusalOrNull(same, nobody)).contains("1 managers and has 0");
    View fixed = Views.byzantine(4, 1, W);
    ViewChangeRule.Case unmanaged = new ViewChangeRule.Case(fixed, 10, 0, id -> true, id -> false);
    assertThat(RULE.refusalOrNull(ViewChange.of(fixed), unmanaged)).contains("0 managers");
  }

  /** T15: the second of two changes in a row finds the first one pending. */
  @Test
  void onlyOneChangeIsPending() {
    assertThat(refusal(ViewChange.of(following), following, 12)).contains("not in force yet");
    assertThat(refusal(ViewChange.of(following), following, 13)).isNull();
  }

  @Test
  void aChangeOfAnOlderViewIsRefused() {
    assertThat(refusal(same, following, 20)).contains("view 0, but view 1 is in force");
  }

  @Test
  void whoBecomesAMemberMustHaveTheState() {
    ViewChange stranger = same.withMember(new Member(9, 1));
    assertThat(refusal(stranger, base, 10, 9)).contains("replica 9 must follow the group first");
    ViewChange learner = ViewChange.of(following).withMember(new Member(4, 1));
    assertThat(refusal(learner, following, 20)).contains("replica 4 must follow the group first");
    assertThat(refusal(learner, following, 20, 4)).isNull();
  }

  @Test
  void anIdIsNeverGivenAgain() {
    assertThat(refusal(same.withLearner(new Member(4, 1)), base, 10)).contains("needs a new id");
    Member other = new Member(2, 1, new Bytes(new byte[] {1}), Bytes.EMPTY);
    assertThat(refusal(same.withMember(other), base, 10)).contains("keeps its key");
  }

  @Test
  void theFaultModelHolds() {
    assertThat(refusal(same.without(3), base, 10)).contains("needs 4 to 64 replicas, not 3");
    assertThat(refusal(same.withFaults(2), base, 10)).contains("needs 7 to 64");
    assertThat(refusal(same.without(3).withFaults(0), base, 10)).isNull();
    assertThat(refusal(same.withMember(new Member(1, 2)), base, 10)).contains("too little");
  }

  @Test
  void someLimitsStay() {
    Limits limits = base.limits();
    assertThat(refusal(same.withLimits(limits(limits, 7, 1)), base, 10)).isNull();
    assertThat(refusal(same.withLimits(limits(limits, 0, 1)), base, 10)).contains("limits");
    assertThat(refusal(same.withLimits(limits(limits, 7, 2)), base, 10)).contains("limits");
    assertThat(refusal(same.withLimits(limits.with(7, 7, 300_000)), base, 10)).isNull();
    assertThat(refusal(same.withLimits(limits.with(7, 7, 99_999)), base, 10)).contains("100 ms");
    assertThat(refusal(same.withLimits(limits.with(7, 7, -1)), base, 10)).contains("100 ms");
    assertThat(refusal(same.withManagers(View.Managers.NOBODY), base, 10)).contains("repaired");
  }

  private static Limits limits(Limits old, int batchBytes, int factor) {
    return new Limits(
        old.batchRequests(),
        batchBytes,
        factor * old.requestBytes(),
        old.sessionWindow(),
        old.clientInFlight(),
        old.sessionsPerClient(),
        old.sessions(),
        old.replyCacheBytes(),
        old.sessionTimeoutMicros(),
        old.openBoundMicros(),
        7,
        RequestAuthentication.VOUCHED);
  }

  @Test
  void theLeaderStaysWhoeverElseGoes() {
    View next = RULE.next(ViewChange.of(following).withMember(new Member(4, 1)), following, 20, 6);
    assertThat(base.leader(6)).isEqualTo(2);
    assertThat(next.leaderOrder()).isEqualTo(List.of(2, 3, 0, 1, 4));
    assertThat(next.leader(6)).isEqualTo(2);
    assertThat(next.leader(7)).isEqualTo(3);
  }

  @Test
  void theNextOneLeadsIfTheLeaderGoes() {
    View next = RULE.next(same.without(2).withFaults(0), base, 20, 6);
    assertThat(next.leader(6)).isEqualTo(3);
  }

  @Test
  void noMoreViewsThanACheckpointHolds() {
    View last =
        new View(
                ViewHistory.MOST - 1,
                5,
                base.mode(),
                W,
                base.members(),
                base.faults(),
                base.leaderOrder(),
                0,
                base.limits())
            .managedBy(base.managers());
    assertThat(refusal(ViewChange.of(last), last, 10)).contains("65536 views");
  }
}
