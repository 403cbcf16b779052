package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 47: where a client sends its reads, and when one reply is enough. */
class LeasedReadsTest {
  private ClientHarness harness = open(View.Mode.CRASH, List.of(1, 1, 1));

  private static ClientHarness open(View.Mode mode, List<Integer> weights) {
    View view = ClientHarness.view(mode, weights, 1, 4).withRulesVersion(RulesVersion.SECOND);
    return ClientHarness.open(LeasePolicy.with(view, 1_000_000));
  }

  private void leased(int replica, Request request) {
    Bytes result = ClientHarness.bytes("leased");
    harness.client.onReply(
        replica,
        new LeasedReply(
            ClientHarness.reply(
                request, 0, Outcome.EXECUTED, ResultDigest.of(Outcome.EXECUTED, result), result)));
  }

  private Request read(long call, Integer... receivers) {
    harness.read(call);
    assertThat(harness.receivers()).containsExactly(receivers);
    return harness.request();
  }

  @Test
  void readsGoToTheLeaderAloneForOneSecondAfterItsReplyWasFirst() {
    leased(1, read(1, 0, 1, 2));
    harness.at(999);
    leased(1, read(2, 1));
    assertThat(List.of(harness.value(1), harness.value(2))).containsOnly("leased");
    harness.at(1_000);
    read(3, 0, 1, 2);
  }

  @Test
  void clientNearerToQuorumKeepsAskingAll() {
    Request first = read(1, 0, 1, 2);
    harness.executedFrom(List.of(0, 2), first, "quorum");
    leased(1, first);
    assertThat(harness.value(1)).isEqualTo("quorum");
    read(2, 0, 1, 2);
  }

  @Test
  void plainReplyOfTheLeaderSendsTheReadToAll() {
    leased(1, read(1, 0, 1, 2));
    Request second = read(2, 1);
    harness.executed(1, second, "plain");
    assertThat(harness.status(2)).isNull();
    assertThat(harness.receivers()).contains(0, 2);
    harness.executed(0, second, "plain");
    assertThat(harness.value(2)).isEqualTo("plain");
  }

  @Test
  void silentLeaderSendsTheReadToAllBeforeItIsOrdered() {
    leased(1, read(1, 0, 1, 2));
    Request second = read(2, 1);
    harness.at(50);
    assertThat(harness.receivers()).containsExactly(0, 1, 2);
    assertThat(harness.request()).isEqualTo(second);
    read(3, 0, 1, 2);
  }

  @Test
  void oneReplyNeverCompletesWritesComparedReadsOrByzantineReads() {
    harness.invoke(1);
    leased(0, harness.request());
    harness.client.invokeUnordered(
        ClientHarness.HANDLE, 2, Bytes.EMPTY, Bytes::equals, null, ClientHarness.PATIENCE);
    leased(0, harness.request());
    assertThat(harness.results).isEmpty();
    harness = open(View.Mode.BYZANTINE, List.of(1, 1, 1, 1));
    leased(0, read(1, 0, 1, 2, 3));
    assertThat(harness.results).isEmpty();
  }
}
