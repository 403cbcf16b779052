package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.RawClient;
import dev.lockstep.simulator.script.SimCluster;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A correct client keeps as many calls under way as it may, in many sessions. One replica hears of
 * decisions later than the others, so it holds what is under way and what was answered long ago. It
 * refuses nothing, greylists nobody, and nobody asks for another leader.
 */
class ManyCallsAtALaggardTest {
  private static final int SESSIONS = 20;
  private static final int EACH = 4;
  private static final int CALLS = 4_000;

  /**
   * How late it hears, in microseconds; others deliver several times what it may hold meanwhile.
   */
  private static final long LATE = 60_000;

  private static final long STEP = 1_000;

  private final SimCluster cluster =
      SimCluster.withReplicas(4)
          .unsigned()
          .window(8)
          .unchecked()
          .withoutCodec()
          .limits(ManyCallsAtALaggardTest::limits)
          .start();
  private final RawClient client = cluster.rawClient();
  private final long[] sessions = new long[SESSIONS];
  private final long[] sent = new long[SESSIONS];
  private final long[] answered = new long[SESSIONS];
  private final Map<Long, Integer> place = new HashMap<>();
  private final Map<List<Long>, Integer> repliers = new HashMap<>();
  private final int[] seen = new int[4];
  private int done;

  private static Limits limits(Limits l) {
    return new Limits(
        l.batchRequests(),
        l.batchBytes(),
        l.requestBytes(),
        l.sessionWindow(),
        SESSIONS * EACH,
        SESSIONS,
        4 * SESSIONS,
        l.replyCacheBytes(),
        l.sessionTimeoutMicros(),
        l.openBoundMicros(),
        l.clockBoundMicros(),
        l.authentication());
  }

  private void open() {
    for (int i = 0; i < SESSIONS; i++) {
      Bytes operation = new OpenSession(i, cluster.wallClock() + 20_000_000, 0).encode();
      client.sendToAll(client.request(Request.Kind.OPEN, 0, 0, operation));
      cluster.runFor(5_000);
    }
    List<Message.Reply> opened =
        client.repliesOf(1).stream().filter(r -> r.outcome() == Outcome.OPENED).distinct().toList();
    for (int i = 0; i < SESSIONS; i++) {
      sessions[i] = ByteBuffer.wrap(opened.get(i).result().array()).getLong();
      place.put(sessions[i], i);
    }
    for (int replica = 0; replica < 4; replica++) {
      seen[replica] = client.repliesOf(replica).size();
    }
  }

  private void call() {
    for (int i = 0; i < SESSIONS; i++) {
      while (sent[i] - answered[i] < EACH) {
        Request request =
            client.request(
                Request.Kind.ORDERED, sessions[i], ++sent[i], KvOperation.add(i, 1).encode());
        for (int replica = 0; replica < 4; replica++) {
          client.send(replica, request, answered[i]);
        }
      }
    }
  }

  private void hear() {
    for (int replica = 0; replica < 4; replica++) {
      List<Message.Reply> replies = client.repliesOf(replica);
      for (Message.Reply reply : replies.subList(seen[replica], replies.size())) {
        assertThat(reply.outcome()).isEqualTo(Outcome.EXECUTED);
        if (repliers.merge(List.of(reply.session(), reply.sequence()), 1, Integer::sum) == 3) {
          answered[place.get(reply.session())] = reply.sequence();
          done++;
        }
      }
      seen[replica] = replies.size();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void isNotRefused(int laggard) {
    open();
    MessageRule late = cluster.hold(said -> said.isTo(laggard) && said.is(Message.Accept.class));
    List<Integer> held = new ArrayList<>();
    while (done < CALLS) {
      call();
      cluster.runFor(STEP);
      long due = cluster.now() - LATE;
      late.release(said -> said.at() < due);
      hear();
      held.add(cluster.replica(laggard).pendingRequests());
    }
    assertThat(held).as("what the laggard holds").anyMatch(count -> count > SESSIONS * EACH);
    assertThat(cluster.count(Event.OVER_BUDGET)).isZero();
    assertThat(cluster.count(Event.GREYLISTED_CLIENT)).isZero();
    assertThat(cluster.count(Event.LATE_CLIENT)).isZero();
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).as("changes of regency").isZero();
  }
}
