package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AuctionTest {
  private final BlockingQueue<Auction.Lot> won = new LinkedBlockingQueue<>();

  @Test
  void theManualShowsThisAuction() throws IOException {
    for (String name : List.of("Auction", "AuctionService")) {
      String source = Files.readString(Path.of("src/test/java/dev/lockstep/typed", name + ".java"));
      assertThat(Path.of("../../docs/program/typed-services.md"))
          .content(UTF_8)
          .contains(source.substring(source.indexOf("public ")));
    }
  }

  private Auction open(LocalCluster<AuctionService> cluster, String lot, Duration time) {
    cluster.client().onPush(new TypedPushes().on("won", Auction.Lot.class, won::add));
    TypedClient<Auction> client = TypedClient.of(Auction.class, cluster.client());
    client
        .runAsync(auction ->
            auction.offer(
                new Auction.Offer(lot, time, List.of(new ClientIdentity(cluster.client().id())))))
        .join();
    client.service().bid(new Auction.Bid(lot, 5));
    assertThat(client.callAsync(auction -> auction.lot(lot)).join().price()).isEqualTo(5);
    return client.service();
  }

  private static void restartAll(LocalCluster<?> cluster) {
    IntStream.range(0, 4).forEach(cluster::kill);
    IntStream.range(0, 4).forEach(cluster::restart);
  }

  @Test
  @Tag("integration")
  void closesByItselfAfterARestartOfAllAndWithoutItsLeader(@TempDir Path folder) throws Exception {
    TestClock clock = new TestClock();
    try (LocalCluster<AuctionService> cluster =
        LocalCluster.hosting(4, 1, AuctionService::new)
            .clock(clock)
            .onDisk(folder)
            .checkpointPeriod(10)
            .checked()
            .start()) {
      Auction auction = open(cluster, "vase", Duration.ofHours(1));
      assertThatThrownBy(() ->
              TypedClient.of(Auction.class, cluster.newClient())
                  .service()
                  .bid(new Auction.Bid("vase", 9)))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.code()).isEqualTo("forbidden"));
      restartAll(cluster);
      auction.bid(new Auction.Bid("vase", 6));
      cluster.kill(cluster.replica(0).status().leader());
      assertThat(won).isEmpty();
      clock.advance(Duration.ofMinutes(61));
      assertThat(won.take().price()).isEqualTo(6);
      assertThatThrownBy(() -> auction.bid(new Auction.Bid("vase", 7)))
          .hasMessage("the auction is over");
    }
  }

  @Test
  @Tag("slow")
  void aDeadlineOnRealTimeOutlivesRestarts(@TempDir Path folder) throws Exception {
    try (LocalCluster<AuctionService> cluster =
        LocalCluster.hosting(4, 1, AuctionService::new).onDisk(folder).start()) {
      open(cluster, "warm-up", Duration.ofDays(1));
      Map<String, Runnable> faults = new LinkedHashMap<>();

      faults.put("all restarted", () -> restartAll(cluster));
      faults.put("leader killed", () -> cluster.kill(cluster.replica(0).status().leader()));
      for (Map.Entry<String, Runnable> fault : faults.entrySet()) {

        open(cluster, fault.getKey(), Duration.ofSeconds(6));
        fault.getValue().run();
        assertThat(won.take().offer().lot()).isEqualTo(fault.getKey());
      }
    }
  }
}
