package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.client.Caller;
import dev.lockstep.client.ClientSession;
import dev.lockstep.client.ServiceProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Far more calls than a client may have under way keep their order, their timeouts and their ends.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class ManyCallsTest {
  private static final int CALLS = 4500;

  private final LocalCluster<InvocationTest.Journal> cluster =
      LocalCluster.of(4, 1, InvocationTest.Journal::new);
  private final ServiceProxy proxy =
      ServiceProxy.builder(cluster.config(), cluster.newCredentials())
          .maxInFlight(3 * CALLS)
          .build();

  @AfterEach
  void close() {
    proxy.close();
    cluster.close();
  }

  private static List<CompletableFuture<byte[]>> call(Caller caller, int calls) {
    return IntStream.range(0, calls)
        .mapToObj(i -> caller.invokeOrderedAsync(("a" + i).getBytes(UTF_8)))
        .toList();
  }

  private static int position(CompletableFuture<byte[]> call) {
    return Integer.parseInt(new String(call.join(), UTF_8));
  }

  private static void assertNotExecuted(List<CompletableFuture<byte[]>> calls) {
    assertThat(calls)
        .extracting(call ->
            call.handle((result, failure) -> ((InvocationException) failure).outcome()).join())
        .containsOnly(Outcome.NOT_EXECUTED);
  }

  @Test
  void theyAreExecutedInOrderAndAnotherSessionDoesNotWaitForThem() {
    List<CompletableFuture<byte[]>> calls = call(proxy, 2 * CALLS);
    assertThat(position(call(proxy.openSession(), 1).get(0))).isLessThan(CALLS);
    assertThat(calls.stream().map(ManyCallsTest::position).toList()).isSorted();
  }

  @Test
  void callsOfManySessionsTravelTogetherAndOneThatIsRefusedCostsNoOther() {
    Set<String> places = ConcurrentHashMap.newKeySet();
    Set<String> requests = ConcurrentHashMap.newKeySet();
    try (LocalCluster<InvocationTest.Journal> strict =
        LocalCluster.builder(4, 1, InvocationTest.Journal::new)
            .requestVerifier((client, command) -> command.length > 0)
            .replier((context, command, result, outbox) -> {
              places.add(context.instance() + " " + context.position());
              requests.add(context.session() + " " + context.sequence());
              return result;
            })
            .start()) {
      List<List<CompletableFuture<byte[]>>> calls = new ArrayList<>();
      CompletableFuture<byte[]> refused = null;
      for (int i = 0; i < 30; i++) {
        ClientSession session = strict.client().openSession();
        calls.add(new ArrayList<>(call(session, 50)));
        refused = i == 20 ? session.invokeOrderedAsync(new byte[0]) : refused;
        calls.get(i).addAll(call(session, 50));
      }
      List<List<Integer>> positions =
          calls.stream().map(own -> own.stream().map(ManyCallsTest::position).toList()).toList();
      assertThat(positions).allSatisfy(own -> assertThat(own).isSorted());
      assertThat(positions.stream().flatMap(List::stream).sorted().toList())
          .isEqualTo(IntStream.rangeClosed(1, 3000).boxed().toList());
      assertThat(refused.handle((result, e) -> ((InvocationException) e).outcome()).join())
          .isEqualTo(Outcome.REFUSED);
      assertThat(places).hasSize(3000);
      assertThat(requests).hasSizeLessThan(1500);
    }
  }

  @Test
  void withoutAGroupEachEndsByItsOwnTimeoutOrWithItsSession() {
    cluster.close();
    Duration brief = Duration.ofMillis(200);
    Duration endless = Duration.ofHours(1);
    assertNotExecuted(call(proxy.withTimeout(brief), CALLS));

    ClientSession session = proxy.openSession();
    List<CompletableFuture<byte[]>> ofSession = call(session.withTimeout(endless), CALLS);
    assertNotExecuted(call(proxy.withTimeout(brief), 1));
    session.close();
    assertNotExecuted(ofSession);

    List<CompletableFuture<byte[]>> patient = call(proxy.withTimeout(endless), CALLS);
    assertNotExecuted(call(proxy.withTimeout(brief), 1));
    assertThat(patient).noneMatch(CompletableFuture::isDone);
    List<CompletableFuture<byte[]>> last = call(proxy.withTimeout(endless), CALLS);
    proxy.close();
    assertNotExecuted(last);
  }
}
