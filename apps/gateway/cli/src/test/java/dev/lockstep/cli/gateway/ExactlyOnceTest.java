package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Keyed payments through nginx, which repeats requests by itself, while gateways and replicas are
 * killed.
 */
@Tag("release")
@Timeout(1200)
class ExactlyOnceTest extends GroupTest {
  private static final int PAYMENTS = Integer.getInteger("payments", 2_000);
  private static final int CALLERS = 16;
  private static final int KILLS = 8;
  private static final Path NGINX = Path.of("/usr/sbin/nginx");
  private static final List<String> JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");

  private final ServingCommand[] gateways = new ServingCommand[2];
  private final ServingCommand[] replicas = new ServingCommand[4];
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger replayed = new AtomicInteger();
  private final Semaphore allowed = new Semaphore(0);
  private final Set<Long> results = ConcurrentHashMap.newKeySet();

  @Test
  void eachPaymentIsMadeOnceAndItsCallerLearnsTheResult() throws Exception {
    assumeTrue(Files.isExecutable(NGINX), "nginx is not installed");
    group.init("");
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    Process nginx = nginx();
    try {
      for (int id = 0; id < replicas.length; id++) {
        startReplica(id);
      }
      awaitReplicas();
      startGateway(0);
      startGateway(1);
      List<Future<Void>> callers =
          Stream.generate(() -> threads.submit(this::pay)).limit(CALLERS).toList();
      for (int round = 0; round < KILLS; round++) {
        int target = round * (PAYMENTS / KILLS) + 100;
        allowed.release(PAYMENTS / KILLS);
        while (results.size() < target && callers.stream().noneMatch(Future::isDone)) {
          Thread.sleep(1);
        }
        kill(round);
      }
      allowed.release(PAYMENTS);
      for (Future<Void> caller : callers) {
        caller.get();
      }
      assertThat(results).hasSize(PAYMENTS);
      assertThat(group.ok("call @g total")).isEqualToIgnoringNewLines("" + PAYMENTS);
      assertThat(replayed).as("payments whose first answer was lost").hasPositiveValue();
      System.out.println(
          "[measured] " + PAYMENTS + " payments, " + replayed + " answered from their key");
    } finally {
      threads.shutdownNow();
      Stream.of(gateways, replicas)
          .flatMap(Stream::of)
          .filter(Objects::nonNull)
          .forEach(ServingCommand::close);
      nginx.destroy();
      nginx.waitFor();
    }
  }

  /** A gateway each time, with one replica in four rounds and all of them in one. */
  private void kill(int round) throws Exception {
    gateways[round % 2].close();
    for (int id = 0; id < 4; id++) {
      if (id == round || round == 5) {
        replicas[id].close();
        startReplica(id);
      }
    }
    startGateway(round % 2);
    awaitReplicas();
  }

  private void startReplica(int id) throws IOException {
    replicas[id] =
        ServingCommand.inJvm(
            group.path(""),
            JVM,
            group.arguments(
                "replica @g/replica-" + id + " --service " + Bank.Service.class.getName()));
  }

  private void awaitReplicas() throws Exception {
    Await.until("all replicas", () -> group.run("status @g").code() == 0);
  }

  private int port(int index) {
    return group.basePort() + 5 + index;
  }

  private void startGateway(int index) throws Exception {
    gateways[index] =
        ServingCommand.inJvm(
            group.path(""),
            JVM,
            group.arguments("gateway @g --timeout 3 --host-name bank --listen " + port(index)));
    gateways[index].await("(listens)");
  }

  private Process nginx() throws IOException {
    Files.writeString(
        group.path("nginx.conf"),
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off;
          client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
          upstream bank { server 127.0.0.1:%d max_fails=0; server 127.0.0.1:%d max_fails=0; }
          server {
            listen 127.0.0.1:%d;
            location / { proxy_pass http://bank; proxy_next_upstream error timeout non_idempotent; }
          }
        }
        """
            .formatted(port(0), port(1), port(2)));
    return new ProcessBuilder(
            NGINX.toString(),
            "-p",
            group.path("").toString(),
            "-c",
            "nginx.conf",
            "-e",
            "nginx.log")
        .redirectErrorStream(true)
        .redirectOutput(group.path("nginx.out").toFile())
        .start();
  }

  private Void pay() throws Exception {
    String token = Files.readString(group.path("g/client/gateway.token")).strip();
    for (int id = next.getAndIncrement(); id < PAYMENTS; id = next.getAndIncrement()) {
      allowed.acquire();
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(2) + "/v1/service/pay"))
              .headers("Authorization", "Bearer " + token, "Idempotency-Key", "order-" + id)
              .POST(HttpRequest.BodyPublishers.ofString("{\"amount\":1}"));
      HttpResponse<String> response =
          RunningGateway.send(request, HttpResponse.BodyHandlers.ofString());
      while (response.statusCode() >= 500) {
        assertThat(response.body()).doesNotContain("not_executed", "\"retrySafe\":false");
        Thread.sleep(100);
        response = RunningGateway.send(request, HttpResponse.BodyHandlers.ofString());
      }
      replayed.addAndGet(response.headers().allValues("Idempotent-Replayed").size());
      assertThat(results.add(Long.parseLong(response.body().strip()))).isTrue();
    }
    return null;
  }
}
