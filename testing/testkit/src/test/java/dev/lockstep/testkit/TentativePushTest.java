package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real replicas, n = 4. The state of the Byzantine replica says that something is to be pushed; the
 * true state does not. A correct replica installs the forged checkpoint and executes decisions on
 * it to verify it. A push that it sent meanwhile would be the second vote that a client needs.
 */
@Tag("integration")
class TentativePushTest {
  private static final int RETURNS = 1;
  private static final int OTHER = 2;
  private static final int LIAR = 3;
  private static final int PERIOD = 40;

  private final List<String> told = new CopyOnWriteArrayList<>();
  private volatile UUID subscriber;

  /** Pushes each command that is not empty, and after each command the news in its state. */
  private final class News implements Service, Replier {
    private volatile byte[] news = {};
    private volatile boolean hasPushedNews;

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return null;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return null;
    }

    @Override
    public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
      if (command.length > 0) {
        outbox.push(subscriber, command);
      }
      if (news.length > 0) {
        outbox.push(subscriber, news);
        hasPushedNews = true;
      }
      return result;
    }

    @Override
    public Snapshot snapshot() {
      byte[] fixed = news;
      return out -> out.write(fixed);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      news = in.readAllBytes();
    }
  }

  @Test
  void whoseStateIsNotProvedPushesNothing() throws Exception {
    Budgets usual = Budgets.defaults();
    try (LocalCluster<News> cluster =
        LocalCluster.builder(4, 1, News::new)
            .checkpointPeriod(PERIOD)
            .budgets(
                new Budgets(usual.peerRequests(), usual.peerBytes(), 80_000, usual.transferBytes()))
            .start()) {
      cluster.service(LIAR).news = "invented".getBytes(UTF_8);
      ServiceProxy listening = cluster.newClient();
      subscriber = listening.id();
      listening.onPush((instance, position, index, news) -> told.add(new String(news, UTF_8)));
      // The forged checkpoint is then the second newest, which is tried first.
      while (cluster.replica(0).status().lastDelivered() < 4 * PERIOD + PERIOD / 2) {
        listening.invokeOrdered(new byte[0]);
      }

      cluster.kill(RETURNS);
      cluster.restart(RETURNS);
      Await.until("it has caught up", () -> isCaughtUp(cluster.replica(RETURNS).status()));
      assertThat(cluster.service(RETURNS).hasPushedNews).as("executed on the forgery").isTrue();

      // Now each call needs the reply of the returned replica, which follows all that it pushed.
      cluster.kill(OTHER);
      listening.invokeOrdered("genuine".getBytes(UTF_8));
      Await.until("the genuine push", () -> told.contains("genuine"));
      assertThat(told).containsExactly("genuine");
    }
  }

  private static boolean isCaughtUp(ReplicaStatus status) {
    return status.state() == ReplicaStatus.State.RUNNING && status.lastDelivered() > 4 * PERIOD;
  }
}
