package dev.lockstep.apps.gateway.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Asks all admin endpoints at once. One that is slow or answers without end delays no other. For
 * one thread.
 */
@NullMarked
final class AdminPoller implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 1500;
  private static final long ROUND_MILLIS = 400;
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int PAGE_BYTES_MAX = 256 << 10;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("lockstep-console-poll", true));
  private final Map<Integer, CompletableFuture<Void>> asking = new HashMap<>();
  private final Map<Integer, Report> latest = new ConcurrentHashMap<>();

  /** The fresh reports, by replica. */
  Map<Integer, Report> poll(Roster roster) {
    asking.values().removeIf(CompletableFuture::isDone);
    roster
        .admins()
        .forEach(
            (id, address) ->
                asking.computeIfAbsent(
                    id,
                    key ->
                        CompletableFuture.runAsync(
                            () -> ask(roster.clusterId(), id, address), threads)));
    CompletableFuture.allOf(asking.values().toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, ROUND_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    latest.values().removeIf(report -> System.nanoTime() - report.nanos() > STALE_NANOS);
    return new TreeMap<>(latest);
  }

  private void ask(String cluster, int id, InetSocketAddress address) {
    try {
      JsonNode status = JSON.readTree(page(address, "/status"));
      if (status.path("replica").asInt(-1) != id
          || !status.path("cluster").asText().equals(cluster)) {
        throw new IOException("another program answers");
      }
      latest.put(
          id,
          new Report(status, Report.parseMetrics(page(address, "/metrics")), System.nanoTime()));
    } catch (IOException | URISyntaxException | RuntimeException e) {
      latest.remove(id);
    }
  }

  private static String page(InetSocketAddress address, String path)
      throws IOException, URISyntaxException {
    HttpURLConnection connection =
        (HttpURLConnection)
            new URI("http", null, address.getHostString(), address.getPort(), path, null, null)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
    // A faulty replica must not send the console elsewhere.
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readNBytes(PAGE_BYTES_MAX), UTF_8);
    } finally {
      connection.disconnect();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
