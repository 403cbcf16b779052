package dev.lockstep.apps.gateway.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.launch.GroupSurveyor;
import dev.lockstep.protocol.view.View;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks all replicas at once: on their admin endpoints, which say more, and on their client ports.
 * One that is slow or answers without end delays no other. For one thread.
 */
@NullMarked
final class Poller implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 1500;
  private static final long ROUND_MILLIS = 400;
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int PAGE_BYTES_MAX = 256 << 10;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("lockstep-console-poll", true));
  private final @Nullable GroupSurveyor surveyor;
  private final Port adminPorts = new Port();
  private final Port clientPorts = new Port();

  /** The open questions and the latest answers on one kind of port. */
  private static final class Port {
    final Map<Integer, CompletableFuture<Void>> asking = new HashMap<>();
    final Map<Integer, Report> latest = new ConcurrentHashMap<>();

    /** Returns the new question. One that is still open from an earlier round is not awaited. */
    CompletableFuture<Void> ask(int id, Supplier<CompletableFuture<Optional<Report>>> question) {
      asking.values().removeIf(CompletableFuture::isDone);
      return asking.containsKey(id)
          ? CompletableFuture.completedFuture(null)
          : asking.computeIfAbsent(
              id,
              any ->
                  question
                      .get()
                      .thenAccept(answer -> latest.compute(id, (key, old) -> answer.orElse(null))));
    }

    Map<Integer, Report> fresh() {
      latest.values().removeIf(report -> System.nanoTime() - report.nanos() > STALE_NANOS);
      return latest;
    }
  }

  Poller(@Nullable GroupSurveyor surveyor) {
    this.surveyor = surveyor;
  }

  /** The fresh reports of the view's replicas. */
  Map<Integer, Report> poll(Roster roster) {
    List<Integer> ids = roster.view().everybody().map(View.Member::replica).toList();
    List<CompletableFuture<Void>> asked = new ArrayList<>();
    GroupSurveyor client = surveyor;
    for (int id : ids) {
      InetSocketAddress address = roster.admins().get(id);
      if (address != null) {
        asked.add(
            adminPorts.ask(
                id,
                () ->
                    CompletableFuture.supplyAsync(
                        () -> ask(roster.clusterId(), id, address), threads)));
      }
      if (client != null) {
        asked.add(
            clientPorts.ask(id, () -> client.status(id, roster.view()).thenApply(Poller::report)));
      }
    }
    CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, ROUND_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    Map<Integer, Report> reports = new TreeMap<>(clientPorts.fresh());
    reports.putAll(adminPorts.fresh());
    reports.keySet().retainAll(ids);
    return reports;
  }

  private static Optional<Report> report(Optional<ObjectNode> status) {
    return status.map(each -> new Report(each, Map.of(), System.nanoTime()));
  }

  private static Optional<Report> ask(String cluster, int id, InetSocketAddress address) {
    try {
      JsonNode status = JSON.readTree(page(address, "/status"));
      if (status.path("replica").asInt(-1) != id
          || !status.path("cluster").asText().equals(cluster)) {
        throw new IOException("another program answers");
      }
      return Optional.of(
          new Report(status, Report.parseMetrics(page(address, "/metrics")), System.nanoTime()));
    } catch (IOException | URISyntaxException | RuntimeException e) {
      return Optional.empty();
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
