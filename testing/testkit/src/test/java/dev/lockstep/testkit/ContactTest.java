package dev.lockstep.testkit;

import static dev.lockstep.testkit.LocalClusterTest.add;
import static dev.lockstep.testkit.LocalClusterTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testkit.LocalClusterTest.Adder;
import dev.lockstep.testsupport.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls through contacts, on real connections. */
@Tag("integration")
@Timeout(180)
class ContactTest {
  private static final int CLIENTS = 24;

  private final List<Long> sums = new ArrayList<>();

  private static double taken(LocalCluster<?> cluster, int replica) {
    return cluster
        .replica(replica)
        .metrics()
        .get("lockstep.contact.calls")
        .tag("event", "taken")
        .functionCounter()
        .count();
  }

  private void callOnce(List<ServiceProxy> clients) {
    List<CompletableFuture<byte[]>> calls =
        clients.stream().map(client -> client.invokeOrderedAsync(add(1))).toList();
    calls.forEach(call -> sums.add(value(call.join())));
  }

  private void callUntilCarried(LocalCluster<?> cluster, List<ServiceProxy> clients) {
    double before = taken(cluster, 3);
    Await.until(
        "calls go through contacts",
        () -> {
          for (int round = 0; round < 20; round++) {
            callOnce(clients);
          }
          return taken(cluster, 3) > before + CLIENTS;
        });
  }

  @Test
  void aCrowdUsesContactsBeforeAndAfterItsLeaderDies() {
    try (LocalCluster<Adder> cluster = LocalCluster.of(4, 1, Adder::new)) {
      List<ServiceProxy> clients = Stream.generate(cluster::newClient).limit(CLIENTS).toList();
      callUntilCarried(cluster, clients);
      cluster.kill(0);
      callOnce(clients);
      callUntilCarried(cluster, clients);

      assertThat(sums.stream().sorted())
          .containsExactlyElementsOf(LongStream.rangeClosed(1, sums.size()).boxed().toList());
    }
  }

  @Test
  void readsAndSignedRequestsUseThemToo() {
    try (LocalCluster<Adder> cluster =
        LocalCluster.builder(4, 1, Adder::new)
            .limits(Limits.defaults(View.RequestAuthentication.SIGNED))
            .start()) {
      List<ServiceProxy> clients = Stream.generate(cluster::newClient).limit(CLIENTS).toList();
      callUntilCarried(cluster, clients);
      double before = taken(cluster, 3);

      Await.until(
          "reads go through contacts",
          () -> {
            clients.stream()
                .map(client -> client.invokeUnorderedAsync(add(0)))
                .toList()
                .forEach(read -> assertThat(value(read.join())).isEqualTo(sums.size()));
            return taken(cluster, 3) > before + 2 * CLIENTS;
          });
    }
  }

  @Test
  void noCallPassesByTheServicesVerifier() {
    try (LocalCluster<Adder> cluster =
        LocalCluster.builder(1, 0, Adder::new).requestVerifier((client, command) -> true).start()) {
      List<ServiceProxy> clients = Stream.generate(cluster::newClient).limit(CLIENTS).toList();
      for (int round = 0; round < 200; round++) {
        callOnce(clients);
      }
      assertThat(taken(cluster, 0)).isZero();
    }
  }
}
