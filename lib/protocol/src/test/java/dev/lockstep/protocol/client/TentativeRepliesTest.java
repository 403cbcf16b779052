package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 42: how a client counts tentative replies. */
class TentativeRepliesTest {
  private ClientHarness harness;
  private Request request;

  private void invoke(Policy.Replies replies, Integer... weights) {
    harness = EarlyRepliesTest.open(View.Mode.BYZANTINE, List.of(weights), replies);
    harness.invoke(1);
    request = harness.request();
  }

  private void tentative(int replica, long regency, long instance, String result) {
    Bytes bytes = ClientHarness.bytes(result);
    Digest digest = ResultDigest.of(Outcome.EXECUTED, bytes);
    harness.client.onReply(
        replica,
        new TentativeReply(
            regency,
            new Message.Reply(
                0,
                request.session(),
                request.sequence(),
                request.digest(),
                Outcome.EXECUTED,
                digest,
                bytes,
                instance)));
  }

  @Test
  void quorumIsCountedByWeight() {
    invoke(Policy.Replies.TENTATIVE, 2, 1, 1, 1, 2);
    List.of(1, 2, 3).forEach(replica -> tentative(replica, 0, 5, "a"));
    assertThat(harness.status(1)).isNull();

    tentative(0, 0, 5, "a");

    assertThat(harness.value(1)).isEqualTo("a");
  }

  @Test
  void regenciesInstancesAndResultsDoNotMix() {
    invoke(Policy.Replies.TENTATIVE, 1, 1, 1, 1);
    tentative(0, 0, 5, "a");
    tentative(1, 0, 5, "a");
    tentative(2, 1, 5, "a");
    tentative(3, 0, 6, "a");
    tentative(2, 0, 5, "b");

    assertThat(harness.status(1)).isNull();
  }

  @Test
  void finalReplyCountsWithAnyRegencyButTentativeOnesNeverMakeAnEarlyAnswer() {
    invoke(Policy.Replies.TENTATIVE, 1, 1, 1, 1);
    tentative(0, 3, 5, "a");
    harness.digestOnly(1, request, "a");
    assertThat(harness.status(1)).isNull();

    tentative(2, 3, 5, "a");

    assertThat(harness.value(1)).isEqualTo("a");
  }

  @Test
  void finalReplyOverridesTheTentativeOneOfItsSender() {
    invoke(Policy.Replies.TENTATIVE, 1, 1, 1, 1);
    harness.digestOnly(0, request, "b");
    List.of(0, 1, 2).forEach(replica -> tentative(replica, 0, 5, "a"));
    assertThat(harness.status(1)).isNull();

    harness.executed(3, request, "b");

    assertThat(harness.value(1)).isEqualTo("b");
  }

  @Test
  void ignoredUnlessTheViewAllowsThem() {
    invoke(Policy.Replies.EARLY, 1, 1, 1, 1);

    List.of(0, 1, 2, 3).forEach(replica -> tentative(replica, 0, 5, "a"));

    assertThat(harness.status(1)).isNull();
  }
}
