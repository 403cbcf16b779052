package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.adversary.follower.FaultyContact;
import dev.lockstep.simulator.adversary.follower.FaultyContact.Trick;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls through contacts (RULES 61). Client k begins with replica k as its contact. */
class FaultyContactTest {
  private static final long RETRANSMISSION = TIMEOUT * 5 / 4;

  /** A call that nobody disturbs takes less. */
  private static final long QUICK = 5_000;

  /** More than go directly after a recall. */
  private static final int CALLS = 12;

  private static SimClusterBuilder group() {
    return SimCluster.withReplicas(4).unsigned().withContacts();
  }

  /** The clients of replicas 0 and 1, which have their offers. */
  private static List<ScriptedClient> clients(SimCluster cluster) {
    List<ScriptedClient> clients =
        List.of(Scenario.client(cluster, "alice"), Scenario.client(cluster, "bob"));
    clients.forEach(client -> Scenario.serve(cluster, client, 1));
    cluster.runFor(QUICK);
    return clients;
  }

  private static long timeOfACall(SimCluster cluster, ScriptedClient client) {
    long began = cluster.now();
    cluster.runUntil(client.submit(KvOperation.put(1, began))::hasResult);
    return cluster.now() - began;
  }

  private static long[] times(SimCluster cluster, ScriptedClient client) {
    return LongStream.range(0, CALLS).map(any -> timeOfACall(cluster, client)).toArray();
  }

  private static long directMessages(SimCluster cluster) {
    return cluster
        .sent(each -> each.is(Message.ClientRequest.class) || each.is(Message.Reply.class))
        .size();
  }

  private static void assertThatNoMessageIsDirect(SimCluster cluster, ScriptedClient client) {
    long before = directMessages(cluster);
    assertThat(LongStream.of(times(cluster, client))).allMatch(time -> time < QUICK);
    cluster.runFor(QUICK);
    assertThat(directMessages(cluster)).isEqualTo(before);
  }

  /** Bob's contact plays the trick. Returns the times of his calls. */
  private static long[] suffer(Trick trick, Variant variant) {
    SimCluster cluster = group().variant(variant).behaves(1, new FaultyContact(trick)).start();
    ScriptedClient bob = clients(cluster).get(1);
    long[] times = times(cluster, bob);
    cluster.runFor(4 * TIMEOUT);
    cluster.finish();
    assertThat(cluster.count(Event.GREYLISTED_CLIENT) + cluster.count(Event.LATE_CLIENT)).isZero();
    assertThat(cluster.sent(each -> each.is(Message.Missing.class)))
        .as("requests missed")
        .isEmpty();
    assertThat(Scenario.regency(cluster)).isZero();
    return times;
  }

  @Test
  void theLeaderAndAFollowerCarryCallsAndNothingElseIsSent() {
    for (SimClusterBuilder group : List.of(group(), group().crashMode())) {
      SimCluster cluster = group.start();
      clients(cluster).forEach(client -> assertThatNoMessageIsDirect(cluster, client));
      cluster.finish();
    }
  }

  @Test
  void signedRequestsAreCarriedUnderTheNewestRules() {
    SimCluster cluster =
        SimCluster.withReplicas(4).withContacts().rules(RulesVersion.NEWEST).start();
    List<ScriptedClient> clients = clients(cluster);
    long since = cluster.now();

    clients.forEach(
        client -> assertThat(LongStream.of(times(cluster, client))).allMatch(time -> time < QUICK));

    assertThat(cluster.sent(each -> each.at() >= since && each.is(Message.ClientRequest.class)))
        .isEmpty();
    cluster.finish();
  }

  private static long read(SimCluster cluster, ScriptedClient client) {
    Call read = client.read(1);
    cluster.runUntil(read::hasResult);
    return read.result();
  }

  @Test
  void readsAreCarriedUnderTheNewestRulesOnly() {
    for (int rules : List.of(RulesVersion.FOURTH, RulesVersion.NEWEST)) {
      SimCluster cluster = group().rules(rules).start();
      ScriptedClient bob = clients(cluster).get(1);
      read(cluster, bob);
      cluster.runFor(QUICK);
      long before = directMessages(cluster);

      IntStream.range(0, CALLS).forEach(_ -> read(cluster, bob));

      assertThat(directMessages(cluster) == before).isEqualTo(rules == RulesVersion.NEWEST);
      cluster.finish();
    }
  }

  /** Bob's contact plays the trick, while he reads each value that Alice has just written. */
  private static void readAfterWrites(Trick trick, Variant variant) {
    SimCluster cluster =
        group()
            .rules(RulesVersion.NEWEST)
            .variant(variant)
            .behaves(1, new FaultyContact(trick))
            .start();
    List<ScriptedClient> clients = clients(cluster);
    for (int value = 1; value <= CALLS; value++) {
      cluster.runUntil(clients.get(0).submit(KvOperation.put(1, value))::hasResult);
      long began = cluster.now();
      assertThat(read(cluster, clients.get(1))).isEqualTo(value);
      assertThat(cluster.now() - began).isLessThan(RETRANSMISSION / 2);
    }
    assertThat(cluster.happened("contact-read")).isPositive();
    cluster.finish();
  }

  @ParameterizedTest
  @EnumSource(Trick.class)
  void aReadSeesTheLastWriteWhateverItsContactDoes(Trick trick) {
    readAfterWrites(trick, Variant.standard());
  }

  @Test
  void aContactCouldForgeAReadIfTheTagsLeftOutItsResult() {
    assertThatThrownBy(
            () -> readAfterWrites(Trick.ALTER_RESULT, Broken.mutant("read-result-not-covered")))
        .isInstanceOfAny(AssertionError.class, Violation.class);
  }

  @Test
  void aQuorumIsEnoughToCarryThem() {
    SimCluster cluster = group().start();
    ScriptedClient bob = clients(cluster).get(1);
    cluster.closeLinksOnFaults();
    cluster.replica(3).crash();
    cluster.runFor(QUICK);
    assertThatNoMessageIsDirect(cluster, bob);
  }

  @Test
  void groupsThatContactsDoNotSuitMakeNoOffer() {
    List<SimClusterBuilder> groups =
        List.of(
            SimCluster.withReplicas(4).withContacts(),
            group().limits(all -> all.with(Policy.DEFAULT.withReplies(Policy.Replies.EARLY))),
            group().limits(all -> all.with(Policy.DEFAULT.withLeaders(true, 0))));
    for (SimClusterBuilder group : groups) {
      SimCluster cluster = group.start();
      ScriptedClient bob = clients(cluster).get(1);
      times(cluster, bob);
      assertThat(cluster.happened("contact-taken")).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource(Trick.class)
  void aFaultyContactDelaysOneCallByLessThanARetransmission(Trick trick) {
    long[] times = suffer(trick, Variant.standard());
    assertThat(times[0]).isLessThan(RETRANSMISSION / 2);
    assertThat(LongStream.of(times).skip(1)).allMatch(time -> time < QUICK);
  }

  @Test
  void aContactCouldForgeCallsAndResultsIfTagsWereNotChecked() {
    assertThatThrownBy(
            () -> suffer(Trick.ALTER_OPERATION, Broken.mutant("carried-call-not-checked")))
        .hasMessageContaining("I3");
    assertThatThrownBy(() -> suffer(Trick.ALTER_RESULT, Broken.mutant("witness-not-checked")))
        .hasMessageContaining("I9");
  }

  @Test
  void aContactCouldHoldUpTheGroupIfTheLeadersTagLeftOutTheOthers() {
    assertThatThrownBy(() -> suffer(Trick.SPOIL_STAMPS, Broken.mutant("stamps-not-covered")))
        .hasMessageContaining("requests missed");
  }

  @Test
  void aContactWouldDelayCallsAgainAndAgainIfItWereNotAvoided() {
    long[] times = suffer(Trick.DROP_ANSWERS, Broken.mutant("contact-not-avoided"));
    assertThat(LongStream.of(times).skip(1)).anyMatch(time -> time > QUICK);
  }

  /** The call is recalled while it waits for votes, and its contact withholds the answer. */
  private static long recalledBeforeItsExecution(Variant variant) {
    SimCluster cluster =
        group().variant(variant).behaves(1, new FaultyContact(Trick.DROP_ANSWERS)).start();
    ScriptedClient bob = clients(cluster).get(1);
    MessageRule votes = cluster.hold(each -> each.is(Message.Accept.class));
    long began = cluster.now();
    Call call = bob.submit(KvOperation.put(1, 5));
    cluster.runFor(RETRANSMISSION / 2);
    votes.release();
    cluster.runUntil(call::hasResult);
    return cluster.now() - began;
  }

  @Test
  void theRepliesToARecalledCallComeDirectly() {
    assertThat(recalledBeforeItsExecution(Variant.standard())).isLessThan(RETRANSMISSION);
    assertThat(recalledBeforeItsExecution(Broken.mutant("recall-ignored")))
        .isGreaterThan(RETRANSMISSION);
  }

  @Test
  void aSilentLeaderIsReplacedAndContactsAreUsedAgain() {
    SimCluster cluster = group().start();
    ScriptedClient bob = clients(cluster).get(1);
    cluster.replica(0).pause();
    assertThat(timeOfACall(cluster, bob)).isLessThan(2 * TIMEOUT + RETRANSMISSION / 2);
    cluster.replica(0).resume();
    cluster.runFor(2 * TIMEOUT);
    times(cluster, bob);
    assertThatNoMessageIsDirect(cluster, bob);
    cluster.finish();
  }
}
