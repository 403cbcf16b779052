package dev.lockstep.replica.health;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.config.StopCheck;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.runtime.FailStop;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The administrator's view of one replica over HTTP: {@code /live} (503: only a restart helps),
 * {@code /ready} and {@code /health} (503: it does not take part now), {@code /may-stop} (503: the
 * group needs it now), {@code /status} (JSON), {@code /metrics} (Prometheus). Reads only. Binds to
 * loopback unless told otherwise.
 */
public final class AdminServer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final AdminHttp server;
  private final Supplier<ReplicaStatus> status;
  private final Supplier<GroupStanding> group;
  private final StatusPage statusPage;
  private final Supplier<String> metrics;

  /**
   * @param failStop is told when one of its threads fails
   * @param address port 0 takes a free one
   * @throws IOException if the address cannot be bound
   */
  public AdminServer(
      FailStop failStop,
      String name,
      InetSocketAddress address,
      Collection<String> hosts,
      Supplier<ReplicaStatus> status,
      Supplier<GroupStanding> group,
      StatusPage statusPage,
      Supplier<String> metrics)
      throws IOException {
    this.status = status;
    this.group = group;
    this.statusPage = statusPage;
    this.metrics = metrics;

    server = new AdminHttp(failStop.threads(name), failStop::failed, address, hosts, this::page);
  }

  public InetSocketAddress address() {
    return server.address();
  }

  public void bindTo(MeterRegistry registry) {
    for (AdminHttp.Event event : AdminHttp.Event.values()) {
      FunctionCounter.builder("lockstep.admin.events", server, counts -> counts.count(event))
          .description("Events at the admin endpoint, by kind")
          .tag("event", event.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }

  private AdminHttp.Answer page(String path) {
    return switch (path) {
      case "/live" -> health(ReplicaStatus::isLive);
      case "/ready", "/health" -> health(ReplicaStatus::isHealthy);
      case "/may-stop" -> mayStop();
      case "/status" ->
          new AdminHttp.Answer(
              200, "application/json", text(statusPage.whole(status.get(), group)));
      case "/metrics" ->
          new AdminHttp.Answer(200, "text/plain; version=0.0.4; charset=utf-8", metrics.get());
      default -> null;
    };
  }

  private AdminHttp.Answer health(Predicate<ReplicaStatus> isWell) {
    ReplicaStatus now = status.get();
    ObjectNode json = JSON.createObjectNode();
    json.put("live", now.isLive())
        .put("healthy", now.isHealthy())
        .put("state", StatusPage.name(now))
        .put("reason", now.stopReasonOrNull())
        .put("stuck", now.stuckOrNull())
        .put("diverged", now.divergedOrNull())
        .put("clock", now.clockRemarkOrNull());
    StatusPage.addConditions(json, now);
    return new AdminHttp.Answer(isWell.test(now) ? 200 : 503, "application/json", text(json));
  }

  private AdminHttp.Answer mayStop() {
    GroupStanding now = group.get();
    StopCheck check = new StopCheck(now.self(), now.view(), now.voters().working());
    ObjectNode json =
        JSON.createObjectNode()
            .put("mayStop", check.mayStop())
            .put("essential", check.isEssential());
    check.unavailable().forEach(json.putArray("unavailable")::add);
    return new AdminHttp.Answer(check.mayStop() ? 200 : 503, "application/json", text(json));
  }

  private static String text(ObjectNode json) {
    try {
      return JSON.writeValueAsString(json) + "\n";
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a tree of plain values is always JSON", e);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
