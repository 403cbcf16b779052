package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.CapacityMetrics;
import dev.lockstep.fabric.deliver.DeliverEvents;
import dev.lockstep.fabric.node.Commands.Verdict;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.HeaderType;
import org.hyperledger.fabric.protos.common.Payload;
import org.jspecify.annotations.NullMarked;

/**
 * Counts Broadcast and Deliver under the names that Fabric's orderer uses. The counts are gauges,
 * because the Prometheus client appends {@code _total} to a counter's name. Thread-safe.
 */
@NullMarked
final class TrafficMetrics implements DeliverEvents {
  /** Stands for what a client made up, which must not become a label. */
  private static final String UNKNOWN = "unknown";

  private static final double[] BUCKETS = {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10};

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<List<Object>, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<Tags, DistributionSummary> durations = new ConcurrentHashMap<>();
  private final Predicate<String> isChannel;

  TrafficMetrics(Predicate<String> isChannel) {
    this.isChannel = isChannel;
  }

  void publish(List<Capacity> capacities) {
    CapacityMetrics.publish(capacities, registry);
  }

  String scrape() {
    return registry.scrape();
  }

  private void count(String name, Tags tags) {
    counts
        .computeIfAbsent(
            List.of(name, tags),
            any -> {
              LongAdder count = new LongAdder();
              Gauge.builder(name, count, LongAdder::sum).tags(tags).register(registry);
              return count;
            })
        .increment();
  }

  /** Passes an envelope on, and counts its answer. */
  CompletableFuture<Verdict> broadcast(
      ByteString envelope, Function<ByteString, CompletableFuture<Verdict>> order) {
    long start = System.nanoTime();
    Tags labels = labels(envelope);
    return order
        .apply(envelope)
        .thenApply(verdict -> {
          Tags tags = labels.and("status", verdict.status().name());
          count("broadcast_processed_count", tags);
          durations.computeIfAbsent(tags, this::duration).record((System.nanoTime() - start) / 1e9);
          return verdict;
        });
  }

  private DistributionSummary duration(Tags tags) {
    return DistributionSummary.builder("broadcast_enqueue_duration")
        .serviceLevelObjectives(BUCKETS)
        .tags(tags)
        .register(registry);
  }

  private Tags labels(ByteString envelope) {
    try {
      Payload payload = Payload.parseFrom(Envelope.parseFrom(envelope).getPayload());
      ChannelHeader header = ChannelHeader.parseFrom(payload.getHeader().getChannelHeader());
      HeaderType type = HeaderType.forNumber(header.getType());
      return Tags.of(
          "channel",
          isChannel.test(header.getChannelId()) ? header.getChannelId() : UNKNOWN,
          "type",
          type == null ? UNKNOWN : type.name());
    } catch (InvalidProtocolBufferException e) {
      return Tags.of("channel", UNKNOWN, "type", UNKNOWN);
    }
  }

  private static Tags deliver(String channel) {
    return Tags.of("channel", channel, "filtered", "false", "data_type", "block");
  }

  @Override
  public void onStreamOpened() {
    count("deliver_streams_opened", Tags.empty());
  }

  @Override
  public void onStreamClosed() {
    count("deliver_streams_closed", Tags.empty());
  }

  @Override
  public void onRequest(String channel) {
    count("deliver_requests_received", deliver(channel));
  }

  @Override
  public void onCompleted(String channel, boolean success) {
    count("deliver_requests_completed", deliver(channel).and("success", String.valueOf(success)));
  }

  @Override
  public void onBlockSent(String channel) {
    count("deliver_blocks_sent", deliver(channel));
  }
}
