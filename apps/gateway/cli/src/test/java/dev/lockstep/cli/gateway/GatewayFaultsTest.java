package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.histories.History;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A history through two gateway processes, with a liar, a killed leader and a killed gateway. */
@Tag("slow")
@Timeout(300)
class GatewayFaultsTest {
  private static final List<String> JAVA =
      List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
  private static final int CALLERS = 6;
  private static final int REGISTERS = 4;

  private final History history = new History();
  private final AtomicReferenceArray<RunningGateway> gateways = new AtomicReferenceArray<>(2);
  private final AtomicLong values = new AtomicLong();
  private final Map<String, AtomicInteger> outcomes = new ConcurrentHashMap<>();

  /** Keys that are written once, with the outcome of that write. */
  private final Map<String, String> marks = new ConcurrentHashMap<>();

  private volatile boolean isOver;

  @Test
  void theHistoryIsLinearizableAndOutcomesAreTrue(@TempDir Path folder) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder.resolve("g"), KeyValueService.class)
            .javaOptions(JAVA.toArray(String[]::new))
            .start()) {
      cluster.kill(3);
      cluster.startMisbehaving(3, "false-replies");
      cluster.awaitHealthy(3, Duration.ofSeconds(60));
      Callable<RunningGateway> start =
          () ->
              RunningGateway.inJvm(
                  cluster.directory().path(), JAVA, "--service", "kv", "--timeout", "2");
      gateways.set(0, start.call());
      gateways.set(1, start.call());
      List<Future<Void>> callers =
          IntStream.range(0, CALLERS).mapToObj(id -> threads.submit(() -> run(id))).toList();
      await("done", 300);
      gateways.get(0).close();
      gateways.set(0, start.call());
      await("done", 300);
      // With the liar this is one fault too many, so calls fail until the leader is back.
      int leader = cluster.leader();
      cluster.kill(leader);
      await("failed", 2 * CALLERS);
      cluster.start(leader);
      await("done", 600);
      isOver = true;
      for (Future<Void> caller : callers) {
        caller.get();
      }
      for (Map.Entry<String, String> mark : marks.entrySet()) {
        if (Set.of("done", "not_executed").contains(mark.getValue())) {
          assertThat(gateways.get(1).ask("GET", mark.getKey(), null))
              .as("%s", mark)
              .startsWith(mark.getValue().equals("done") ? "200" : "404");
        }
      }
      assertThat(history.violation()).isEmpty();
      assertThat(outcomes).containsKeys("not_executed", "no answer");
      System.out.println("[measured] outcomes " + outcomes);
    } finally {
      isOver = true;
      threads.shutdownNow();
      Stream.of(gateways.get(0), gateways.get(1))
          .filter(Objects::nonNull)
          .forEach(RunningGateway::close);
    }
  }

  private AtomicInteger counter(String outcome) {
    return outcomes.computeIfAbsent(outcome, key -> new AtomicInteger());
  }

  private void await(String outcome, int more) throws Exception {
    Await.more("calls " + outcome, more, counter(outcome)::get);
  }

  private Void run(int id) throws Exception {
    Random random = new Random(id);
    while (!isOver) {
      RunningGateway gateway = gateways.get(id % 2);
      long value = values.incrementAndGet();
      int key = random.nextInt(REGISTERS);
      int kind = random.nextInt(3);
      String[] body = new String[1];
      if (kind == 0) {
        marks.put("/v1/kv/mark" + value, outcome(gateway, "PUT", "/v1/kv/mark" + value, "x", body));
        continue;
      }
      History.Call call =
          history.invoked(kind == 1 ? KvOperation.get(key) : KvOperation.put(key, value));
      String outcome =
          outcome(
              gateway,
              kind == 1 ? "GET" : "PUT",
              "/v1/kv/" + key,
              kind == 1 ? null : "" + value,
              body);
      if (outcome.equals("done") && kind == 1) {
        history.returned(call, Long.parseLong(body[0]));
      } else if (outcome.equals("done") || outcome.equals("executed")) {
        history.acknowledged(call);
      } else if (outcome.equals("not_executed") || outcome.equals("unsent")) {
        history.notExecuted(call);
      } else {
        history.unknown(call);
      }
    }
    return null;
  }

  private String outcome(
      RunningGateway gateway, String method, String path, String sent, String[] body)
      throws InterruptedException {
    String outcome;
    try {
      HttpResponse<String> response = gateway.call(method, path, sent);
      body[0] = response.statusCode() == 404 ? "0" : response.body();
      outcome =
          response.statusCode() == 200 || response.statusCode() == 404
              ? "done"
              : new ObjectMapper().readTree(response.body()).get("outcome").asText();
      counter("failed").addAndGet(outcome.equals("done") ? 0 : 1);
    } catch (IOException e) {
      outcome = e instanceof ConnectException ? "unsent" : "no answer";
      Thread.sleep(100);
    }
    counter(outcome).incrementAndGet();
    return outcome;
  }
}
