package dev.lockstep.protocol.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.TestCrypto;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.Managers;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Views;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** RULES 32 and 34: what a RECONFIGURE does, wherever it comes from. */
class MembershipTest implements ViewListener {
  private static final Bytes ANN = key("ann");
  private static final Bytes BOB = key("bob");
  private static final Bytes CAT = key("cat");

  private final View first =
      Views.byzantine(4, 1, PartFixture.W).managedBy(new Managers(List.of(ANN, BOB, CAT), 2));
  private final PartFixture facts = new PartFixture(0, first);
  private final List<Long> displaced = new ArrayList<>();
  private Membership membership =
      new Membership(
          facts.genesis,
          facts.views,
          facts.out,
          facts.voice,
          facts.crypto,
          ViewChangeRule.STANDARD,
          TuningRule.STANDARD,
          ProgressRule.STANDARD,
          this,
          displaced::add);
  private final ViewChange addFour = ViewChange.of(first).withLearner(new Member(4, 1));
  private final List<String> told = new ArrayList<>();

  private static Bytes key(String name) {
    return new Bytes(name.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void onKnown(View view) {
    told.add("known " + view.id());
  }

  @Override
  public void onEntered(View view) {
    told.add("entered " + view.id());
  }

  private Signed approval(ViewChange change, int position, Bytes key) {
    byte[] statement = Statements.viewChange(facts.genesis.cluster(), change.hash());
    return new Signed(position, TestCrypto.signWith(key, statement));
  }

  private ViewChange.Request approved(ViewChange change, Signed... ready) {
    return new ViewChange.Request(
        change, List.of(approval(change, 0, ANN), approval(change, 2, CAT)), List.of(ready));
  }

  private Signed ready(int replica, int view) {
    byte[] statement = Statements.ready(facts.genesis.cluster(), replica, view);
    return new Signed(replica, facts.crypto.signer(replica).sign(statement));
  }

  private static Request request(long client, long session, Bytes operation) {
    return new Request(
        Request.Kind.RECONFIGURE, new ClientId(1, client), session, 1, operation, Bytes.EMPTY);
  }

  private ViewChange.Result execute(long instance, Bytes operation) {
    return execute(instance, request(1, 1, operation));
  }

  private ViewChange.Result execute(long instance, Request request) {
    Batch.Header header = new Batch.Header(0, instance, 1, Digest.ZERO, 5, Digest.ZERO);
    return ViewChange.Result.decodeOrNull(membership.execute(request, header, 1));
  }

  private ViewChange.Result execute(long instance, ViewChange.Request request) {
    return execute(instance, request.encode());
  }

  private void deliver(long instance) {
    facts.views.onDelivered(instance);
    membership.onInstance(instance);
  }

  @Test
  void whatEnoughManagersSignedHappensAWindowLater() {
    deliver(9);
    assertThat(execute(10, approved(addFour))).isEqualTo(new ViewChange.Result("", 1, 13));
    deliver(10);
    assertThat(told).containsExactly("known 1");
    assertThat(facts.views.at(12)).isEqualTo(first);
    assertThat(facts.views.at(13).anyOrNull(4)).isNotNull();
    assertThat(facts.views.at(13).leader(5)).isEqualTo(first.leader(5));
    deliver(11);
    deliver(12);
    assertThat(told).containsExactly("known 1", "entered 1");
  }

  /** The log of a backup was signed before the restore gave the group another name. */
  @Test
  void aChangeInARestoredLogHappensAgain() {
    Genesis old = facts.genesis;
    Genesis restored =
        new Genesis(old.domains().restoredAfter(20, Digest.ZERO), old.mode(), old.window());
    membership =
        new Membership(
            restored,
            facts.views,
            facts.out,
            facts.voice,
            facts.crypto,
            ViewChangeRule.STANDARD,
            TuningRule.STANDARD,
            ProgressRule.STANDARD,
            this,
            displaced::add);

    assertThat(execute(10, approved(addFour)).isDone()).isTrue();
    deliver(12);
    ViewChange join = ViewChange.of(facts.views.newest()).withMember(new Member(4, 1));
    assertThat(execute(21, approved(join, ready(4, 1))).refusal()).contains("signatures");
    assertThat(execute(20, approved(join, ready(4, 1))).isDone()).isTrue();
  }

  @Test
  void nothingElseDoesAnything() {
    Signed ann = approval(addFour, 0, ANN);
    ViewChange other = addFour.withFaults(0);
    List<List<Signed>> tooFew =
        List.of(
            List.of(),
            List.of(ann),
            List.of(ann, ann),
            List.of(ann, approval(addFour, 1, CAT)),
            List.of(ann, approval(other, 1, BOB)),
            List.of(ann, approval(addFour, 3, BOB), approval(addFour, -1, BOB)));
    long instance = 10;
    for (List<Signed> approvals : tooFew) {
      ViewChange.Result result =
          execute(instance++, new ViewChange.Request(addFour, approvals, List.of()));
      assertThat(result.refusal()).startsWith("it needs the signatures of 2 managers");
      assertThat(result.view()).isZero();
    }
    assertThat(execute(instance, Bytes.EMPTY).refusal()).isEqualTo("it is no change of a view");
    assertThat(facts.views.newest()).isEqualTo(first);
  }

  /** RULES 34: a joiner says itself, signed, that it has the state of the view in force. */
  @Test
  void aFollowerBecomesAMemberByItsOwnWord() {
    execute(10, approved(addFour));
    deliver(12);
    View second = facts.views.newest();
    ViewChange join = ViewChange.of(second).withMember(new Member(4, 1));
    assertThat(execute(13, approved(join)).refusal()).contains("must follow the group first");
    assertThat(execute(14, approved(join, ready(4, 0))).refusal()).contains("must follow");
    assertThat(execute(15, approved(join, new Signed(4, ready(3, 1).signature()))).refusal())
        .contains("must follow");
    assertThat(execute(16, approved(join, ready(4, 1))).isDone()).isTrue();
  }

  /** T15: replayed, or two at a time. */
  @Test
  void aChangeHappensOnceAndOneAtATime() {
    deliver(9);
    execute(10, approved(addFour));
    assertThat(execute(10, approved(addFour)).refusal()).contains("not in force yet");
    deliver(12);
    assertThat(execute(13, approved(addFour)).refusal()).contains("made for view 0");
  }

  /** Anybody can send one, and each costs checks of signatures. */
  @Test
  void ofOneInstanceOnlyAFewAreLookedAt() {
    ViewChange.Request forged = new ViewChange.Request(addFour, List.of(), List.of());
    for (int i = 0; i < 4; i++) {
      assertThat(execute(10, forged).refusal()).startsWith("it needs");
    }
    assertThat(execute(10, approved(addFour)).refusal()).contains("too many");
    assertThat(execute(11, approved(addFour)).isDone()).isTrue();
  }

  @Test
  void leaderThatDisplacesAnAcceptableChangeIsReported() {
    for (long instance = 10; instance <= 11; instance++) {
      for (int i = 0; i < 4; i++) {
        execute(instance, Bytes.EMPTY);
      }
      // No leader can move a change before the junk of its own session.
      execute(instance, request(1, instance == 10 ? 1 : 2, approved(addFour).encode()));
      execute(instance, request(1, 3, Bytes.EMPTY));
      deliver(instance);
      assertThat(displaced).isEqualTo(instance == 10 ? List.of() : List.of(5L));
    }
  }

  @Test
  void leaderMovesAnAcceptableChangeWithItsPredecessorsToTheFront() {
    Request junk = request(2, 2, Bytes.EMPTY);
    Request copy = request(2, 2, approved(addFour).encode());
    Request predecessor = request(1, 1, Bytes.EMPTY);
    Request change = request(1, 1, approved(addFour).encode());

    assertThat(
            membership.inSafeOrder(List.of(junk, junk, junk, junk, copy, predecessor, change), 10))
        .containsExactly(predecessor, change, junk, junk, junk, junk, copy);
  }

  @Test
  void secondRulesDoNotRationTheManagersChanges() {
    execute(10, approved(ViewChange.of(first).withUpgradedRules()));
    deliver(12);
    for (int i = 0; i < 20; i++) {
      assertThat(execute(13, approved(addFour)).refusal()).startsWith("it was made for view 0");
    }

    assertThat(execute(13, approved(ViewChange.of(facts.views.newest()))).isDone()).isTrue();
  }

  @Test
  void theServiceSwitchesWithTheViewAndNeverGoesBack() {
    execute(10, approved(ViewChange.of(first).withServiceVersion(3).withLeader(2)));
    deliver(12);
    ViewChange bare =
        new ViewChange(
            1, first.members(), List.of(), 1, first.limits(), first.managers(), 2, List.of());
    assertThat(execute(13, approved(bare.withServiceVersion(2))).isDone()).isTrue();

    assertThat(LongStream.of(12, 13, 16).mapToObj(facts.views::at).map(View::serviceVersion))
        .containsExactly(1, 3, 3);
    assertThat(facts.views.newest().rulesVersion()).isEqualTo(3);
    assertThat(facts.views.newest().revokedIdentities()).isEmpty();
    assertThat(facts.views.newest().revoked())
        .as("as stored, and as release 0.4 reads it")
        .containsExactly(key("rules=2"), key("rules=\0\0\0\3"), key("service=\0\0\0\3"));
  }

  @Test
  void anUnapprovedSwitchGetsTheAnswerOfReplicasThatCannotReadIt() {
    execute(10, approved(ViewChange.of(first).withUpgradedRules()));
    deliver(12);
    for (View base : List.of(first, facts.views.newest())) {
      ViewChange change = ViewChange.of(base).withServiceVersion(2);
      assertThat(execute(13, new ViewChange.Request(change, List.of(), List.of())))
          .isEqualTo(execute(13, Bytes.EMPTY));
    }
  }

  @Test
  void fourthRulesComeLikeTheThirdAndStayThroughASwitchOfTheService() {
    execute(10, approved(ViewChange.of(first).withThirdRules()));
    deliver(12);
    ViewChange fourth = ViewChange.of(facts.views.newest()).withRules(RulesVersion.FOURTH);
    ViewChange stale = ViewChange.of(first).withRules(RulesVersion.FOURTH);
    for (ViewChange change : List.of(fourth, stale)) {
      assertThat(execute(13, new ViewChange.Request(change, List.of(), List.of())))
          .as("the answer of release 0.5")
          .isEqualTo(execute(13, Bytes.EMPTY));
    }
    assertThat(execute(13, approved(fourth)).isDone()).isTrue();
    deliver(15);
    assertThat(
            execute(16, approved(ViewChange.of(facts.views.newest()).withServiceVersion(2)))
                .isDone())
        .isTrue();
    assertThat(facts.views.newest().rulesVersion()).isEqualTo(RulesVersion.FOURTH);
  }

  @Test
  void itHaltsAtApprovedRulesThatItDoesNotKnow() {
    Extensions later = new Extensions(Map.of(Extensions.Key.RULES, RulesVersion.NEWEST + 1));
    execute(
        10,
        approved(
            new ViewChange(
                0,
                first.members(),
                List.of(),
                1,
                first.limits(),
                first.managers(),
                2,
                List.of(),
                List.of(),
                true,
                later)));
    assertThat(facts.halted).contains("start this replica with a newer one");
  }

  @Test
  void secondRulesRationTuningByClient() {
    ViewChange tuned = ViewChange.of(first).withPolicy(Policy.DEFAULT.withTuning(true));
    execute(10, approved(tuned.withUpgradedRules()));
    deliver(12);
    Bytes tuning = new TuningRequest(List.of(1, 1, 1, 1), 0, List.of()).encode();

    assertThat(
            LongStream.of(1, 1, 2, 3, 4, 5)
                .mapToObj(client -> execute(13, request(client, client, tuning)).refusal())
                .map(ViewChange.Result.TOO_MANY::equals))
        .containsExactly(false, true, false, false, false, true);
  }

  @Test
  void itStopsIfOthersCertifiedAnotherView() {
    View other = Views.after(first, 10, all -> all);
    facts.views.certify(new CertifiedView(other, List.of()));
    execute(10, approved(addFour));
    assertThat(facts.halted).contains("view 1 is certified as another one");
  }

  @Test
  void managersChooseTheLeader() {
    assertThat(execute(10, approved(ViewChange.of(first).withLeader(9))).refusal())
        .isEqualTo("replica 9 is no member, so it cannot lead");
    assertThat(execute(10, approved(ViewChange.of(first).withLeader(3))).isDone()).isTrue();
    assertThat(facts.views.newest().leader(5)).isEqualTo(3);
    assertThat(facts.views.newest().leaderOrder()).containsExactly(3, 0, 1, 2);
  }

  /** Others may know what it means. Whoever has no managers behind him stops nobody. */
  @Test
  void aChangeOfALaterVersionStopsAReplicaInsteadOfParting() {
    Bytes body = new Bytes(new byte[] {1, 2, 3});
    Digest hash = new Encoder().label("LOCKSTEP-VIEW-CHANGE").u8(99).bytes(body).hash();
    byte[] statement = Statements.viewChange(facts.genesis.cluster(), hash);
    Signed ann = new Signed(0, TestCrypto.signWith(ANN, statement));
    Signed bob = new Signed(1, TestCrypto.signWith(BOB, statement));

    assertThat(execute(10, later(body, ann)).refusal()).isEqualTo("it is no change of a view");
    assertThat(facts.halted).isNull();
    execute(11, later(body, ann, bob));
    assertThat(facts.halted).contains("version 99").contains("start this replica with a newer one");
  }

  @Test
  void upgradedRulesBeginWithTheViewAndNeverGoBack() {
    ViewChange upgrade = ViewChange.of(first).withUpgradedRules();
    assertThat(upgrade.isKnownToAllReleases()).isFalse();
    assertThat(approved(upgrade).encode().array()[0]).as("version").isEqualTo((byte) 5);
    assertThat(execute(9, new ViewChange.Request(upgrade, List.of(), List.of())))
        .isEqualTo(execute(9, Bytes.EMPTY));

    assertThat(execute(10, approved(upgrade)).isDone()).isTrue();
    deliver(12);
    View second = facts.views.newest();
    ViewChange withoutMark =
        new ViewChange(
            1, first.members(), List.of(), 1, first.limits(), first.managers(), 2, List.of());
    assertThat(execute(13, approved(withoutMark)).isDone()).isTrue();

    assertThat(facts.views.at(12).rulesVersion()).isEqualTo(1);
    assertThat(facts.views.at(13).rulesVersion()).isEqualTo(2);
    assertThat(facts.views.newest().rulesVersion()).isEqualTo(2);
    assertThat(second.revokedIdentities()).isEmpty();
    Encoder bytes = new Encoder();
    second.encodeTo(bytes);
    assertThat(bytes.toByteArray()[0]).as("a version that old clients read").isEqualTo((byte) 2);
  }

  private static Bytes later(Bytes change, Signed... approvals) {
    Encoder out = new Encoder().u8(99).bytes(change).i32(approvals.length);
    List.of(approvals).forEach(each -> out.i32(each.by()).bytes(each.signature()));
    return new Bytes(out.i64(7).toByteArray()); // and something new after that
  }

  /** A state that came from others may be wrong: nobody is to be connected because of it. */
  @Test
  void aStateThatIsNotProvedTellsNothing() {
    facts.voice.setTentative(true);
    execute(10, approved(addFour));
    deliver(10);
    assertThat(told).isEmpty();
    facts.voice.setTentative(false);
    membership.onProved();
    assertThat(told).containsExactly("known 1");
  }

  /** Any client can submit one, and replicas of both releases must store the same answer. */
  @Test
  void unapprovedChangeOfTheNewestVersionIsRefusedAsOlderReplicasRefuseIt() {
    ViewChange change = ViewChange.of(first).withLeaderOrder(List.of(3, 2, 1, 0));

    assertThat(execute(10, new ViewChange.Request(change, List.of(), List.of())))
        .isEqualTo(execute(10, Bytes.EMPTY));
    assertThat(execute(10, approved(change)).isDone()).isTrue();
  }
}
