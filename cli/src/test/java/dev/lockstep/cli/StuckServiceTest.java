package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command that never ends or exhausts the heap is named, and the operator gets past it. */
@Timeout(120)
@Tag("integration")
class StuckServiceTest extends GroupTest {
  /** The loop ends with the test, so that no thread stays behind. */
  private static final String HOLD = "lockstep.test.stuck";

  private static final String LOOPS =
      "while (x == 666 && Boolean.getBoolean(\""
          + HOLD
          + "\")) java.util.concurrent.locks.LockSupport.parkNanos(50_000_000); "
          + Shop.ANY_STEP;

  @AfterEach
  void release() {
    System.clearProperty(HOLD);
  }

  private void init(int replicas) throws IOException {
    System.setProperty(HOLD, "true");
    group.init("--replicas " + replicas);
    for (int id = 0; id < replicas; id++) {
      group.edit(
          "g/replica-" + id + "/replica.yaml", text -> text + "service:\n  stuck-after: 1s\n");
    }
  }

  /**
   * Returns the instance of the command, once all replicas name it under this key of their status.
   */
  private long poison(String key) throws Exception {
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync("666".getBytes(UTF_8));
      Await.until(
          key,
          () ->
              group
                  .json("status @g")
                  .path("replicas")
                  .valueStream()
                  .allMatch(row -> row.hasNonNull(key)));
      String named = group.json("status @g").at("/replicas/0/" + key).asText();
      assertThat(named).contains("client " + ClientNames.show(proxy.id()));
      return Long.parseLong(named.replaceFirst(".*instance (\\d+).*", "$1"));
    }
  }

  private int get(int portOffset, String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + (group.basePort() + portOffset) + path)
                .toURL()
                .openConnection();
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private void rollAFix(int replicas) throws Exception {
    init(replicas);
    Shop.start(group, LOOPS);
    try (ServingCommand gateway =
        ServingCommand.onThread(
            group.path(""),
            group.arguments("gateway @g/client --listen 127.0.0.1:" + (group.basePort() + 90)))) {
      gateway.await("(listens)");
      Await.until("a healthy gateway", () -> get(90, "/health") == 200);
      poison("stuck");
      Await.until("an unhealthy gateway", () -> get(90, "/health") == 503);
    }
    assertThat(get(2, "/ready")).isEqualTo(503);
    assertThat(get(2, "/live")).isEqualTo(200);
    Commands.Output status = group.run("status @g");
    assertThat(status.code()).isOne();
    assertThat(status.out()).contains("is stuck in", "shop.Shop.execute", "[service_stuck]");
    assertThat(group.log()).content().contains("is stuck in", "shop.Shop.execute");
    Shop.build(group, "v2", Shop.ANY_STEP);
    group.ok("roll @g --classpath @v2");
    assertThat(Shop.highest(group)).isEqualTo(666);
  }

  @Test
  void aStuckReplicaSaysSoAndTakesAFix() throws Exception {
    rollAFix(1);
  }

  @Test
  @Tag("slow")
  void aStuckGroupSaysSoAndTakesAFix() throws Exception {
    rollAFix(4);
  }

  @Test
  void aRestoreCanEndBeforeTheCommand() throws Exception {
    init(1);
    Shop.start(group, LOOPS);
    long instance = poison("stuck");
    assertThat(group.ok("log @g/replica-0 show --commands --from " + instance))
        .containsPattern("position 0, client \\S+, 3 bytes: 666");
    assertThat(group.refused("replay @g")).contains("stuck", "instance " + instance);
    group.ok("backup @g/replica-0 @b --no-require-recent");
    loseData(0);
    assertThat(group.refused("restore @b @g --until 0")).contains("instances 1 to");
    assertThat(group.refused("restore @b @g --until 999")).contains("instances 1 to");
    assertThat(restore("@b", "--until " + (instance - 1)))
        .contains("discards its instances " + instance);
    assertThat(Shop.highest(group)).isEqualTo(105);
    Shop.bid(group, 110);
    assertThat(Shop.highest(group)).isEqualTo(110);
  }

  @Test
  @Tag("slow")
  void aRestoreCanEndAtAnyInstanceAroundChangesOfTheGroup() throws Exception {
    init(1);
    Shop.start(group, Shop.ANY_STEP);
    long before = group.json("status @g").at("/replicas/0/lastDelivered").asLong();
    group.ok("view @g set-limits --request-timeout 3s");
    group.ok("view @g set-limits --request-timeout 4s");
    long after = group.json("status @g").at("/replicas/0/lastDelivered").asLong();
    Shop.bid(group, 200);
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    group.copy("g", "original");
    for (long until = before; until <= after; until++) {
      restore("@b", "--until " + until);
      Shop.bid(group, new long[10]);
      assertThat(Shop.highest(group)).isEqualTo(105);
      group.ok("down @g");
      group.ok("log @g/replica-0 verify");
      group.delete("g");
      group.copy("original", "g");
    }
  }

  @Test
  @Tag("slow")
  void aReplicaThatIsStuckInItsReplayTakesAFix() throws Exception {
    init(1);
    Shop.start(group, LOOPS);
    poison("stuck");
    group.ok("down @g");
    assertThat(group.run("up @g --timeout 5").out()).contains("is stuck in", "shop.Shop.execute");
    Shop.build(group, "v2", Shop.ANY_STEP);
    group.ok("roll @g --classpath @v2");
    assertThat(Shop.highest(group)).isEqualTo(666);
  }

  /** Blocks the protocol thread. */
  public static final class Quick implements Service {
    @Override
    public boolean isQuick() {
      return true;
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return executeUnordered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      while (Boolean.getBoolean(HOLD)) {
        LockSupport.parkNanos(50_000_000);
      }
      return command;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void aQuickCommandAndAReadAreNamedUntilTheyReturn() throws Exception {
    init(1);
    group.ok("up @g --service " + Quick.class.getName());
    poison("stuck");
    assertThat(get(2, "/live")).isEqualTo(200);
    assertThat(group.run("status @g").out()).contains("Quick.executeOrdered");
    release();
    Await.until("ready", () -> get(2, "/ready") == 200);
    System.setProperty(HOLD, "true");
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeUnorderedAsync(new byte[1]);
      Await.until("the read", () -> group.run("status @g").out().contains("stuck in a read"));
      release();
    }
  }

  @Test
  @Tag("slow")
  void aCommandThatExhaustsTheHeapIsNamedAfterTheExit() throws Exception {
    init(1);
    Shop.build(
        group,
        "v1",
        "for (var all = new java.util.ArrayList<byte[]>(); x == 666; all.add(new byte[1 << 20]))"
            + " java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);");
    try (ServingCommand replica =
        ServingCommand.inJvm(
            group.path(""),
            List.of("-Xmx96m"),
            group.arguments("replica @g/replica-0 --service shop.Shop --classpath @v1"))) {
      replica.await("(peers at)");
      poison("endedDuring");
      assertThat(replica.output()).contains("OutOfMemoryError");
    }
    assertThat(group.run("status @g").out()).contains("ended during", "shop.Shop.execute");
    Shop.build(group, "v2", Shop.ANY_STEP);
    group.ok("up @g --classpath @v2");
    assertThat(group.log()).content().contains("ended during", "shop.Shop.execute");
    assertThat(Shop.highest(group)).isEqualTo(666);
  }
}
