package dev.lockstep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A replicated service with one process on each host, and a client that writes up to 20 times a
 * second.
 */
abstract class HostedGroup {
  private static final ObjectMapper JSON = new ObjectMapper();

  final Hosts hosts;
  private final Map<Integer, Process> processes = new HashMap<>();
  private final NavigableSet<Long> writes = new ConcurrentSkipListSet<>();

  HostedGroup(Hosts hosts) {
    this.hosts = hosts;
  }

  abstract List<String> command(int host);

  /** Returns whether the write was acknowledged. */
  abstract boolean write();

  /** A missing node if the host does not answer. */
  abstract JsonNode status(int host);

  abstract boolean isReady(int host);

  abstract int leader();

  abstract long term();

  List<Integer> ids() {
    return IntStream.range(0, hosts.count()).boxed().toList();
  }

  void startAll() throws Exception {
    for (int host : ids()) {
      start(host);
    }
    awaitReady();
  }

  void awaitReady() throws Exception {
    Await.until("all are ready", () -> ids().stream().allMatch(this::isReady));
  }

  void start(int host) throws IOException {
    processes.put(host, hosts.start(host, command(host)));
  }

  Process process(int host) {
    return processes.get(host);
  }

  void startWriting() throws Exception {
    Thread writer =
        new Thread(() -> {
          while (true) {
            if (write()) {
              writes.add(now());
            }
            LockSupport.parkNanos(50_000_000);
          }
        });
    writer.setDaemon(true);
    writer.start();
    Await.until("writes", () -> writes.size() > 40);
  }

  static long now() {
    return System.nanoTime() / 1_000_000;
  }

  /** The milliseconds between the writes since that time, and up to now. */
  LongStream pausesSince(long since) {
    List<Long> times = new ArrayList<>(writes.tailSet(since, false));
    times.add(0, since);
    times.add(now());
    return IntStream.range(1, times.size()).mapToLong(i -> times.get(i) - times.get(i - 1));
  }

  /** The first may have been decided earlier. Gives up after 30 s. */
  long millisToTwoWrites() throws InterruptedException {
    long since = now();
    while (writes.tailSet(since, false).size() < 2 && now() - since < 30_000) {
      Thread.sleep(10);
    }
    return now() - since;
  }

  /** A POST if there is a body. A missing node after any failure. */
  static JsonNode http(String url, String body, int timeoutMillis) {
    try {
      URLConnection call = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      call.setConnectTimeout(timeoutMillis);
      call.setReadTimeout(timeoutMillis);
      if (!body.isEmpty()) {
        call.setDoOutput(true);
        call.getOutputStream().write(body.getBytes(UTF_8));
      }
      return JSON.readTree(call.getInputStream());
    } catch (IOException e) {
      return JSON.missingNode();
    }
  }
}
