package dev.lockstep.replica.execution;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceMeters;
import dev.lockstep.protocol.message.ClientId;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The meters of a replica's service. Counters and timers begin when they are bound. */
@NullMarked
public final class HostMeters implements ServiceMeters {
  /** The limit on counters and gauges together, and separately on methods with their outcomes. */
  static final int MOST = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(HostMeters.class);
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String PREFIX = "lockstep.app.";

  /** Prometheus gives these endings a meaning, so two names could become one. */
  private static final Pattern NAME =
      Pattern.compile("[a-z][a-z0-9_]{0,99}(?<!_total|_created|_info|_bucket)");

  private record Series(String method, String outcome) {}

  private record Declared(boolean isCounter, LongConsumer meter) {}

  private final int replica;
  private final CompositeMeterRegistry registry = new CompositeMeterRegistry();
  private final Map<String, Declared> declared = new ConcurrentHashMap<>();
  private final Map<Series, Timer> timers = new ConcurrentHashMap<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  HostMeters(int replica) {
    this.replica = replica;
  }

  public void bindTo(MeterRegistry target) {
    registry.add(target);
  }

  @Override
  public LongConsumer counter(String name, String description) {
    return declare(
        name,
        true,
        () ->
            Counter.builder(PREFIX + name).description(description).register(registry)::increment);
  }

  @Override
  public LongConsumer gauge(String name, String description) {
    return declare(
        name,
        false,
        () -> {
          AtomicReference<Number> last = new AtomicReference<>(Double.NaN);
          Gauge.builder(PREFIX + name, last::get).description(description).register(registry);
          return last::set;
        });
  }

  private LongConsumer declare(String name, boolean isCounter, Supplier<LongConsumer> register) {
    Declared known =
        NAME.matcher(String.valueOf(name)).matches() && declared.size() < MOST
            ? declared.computeIfAbsent(name, any -> new Declared(isCounter, register.get()))
            : declared.get(String.valueOf(name));
    if (known != null && known.isCounter == isCounter) {
      return known.meter;
    }
    if (!hasWarned.getAndSet(true)) {
      LOG.warn(
          "replica {}: the service's meter '{}' is not published: it may have {} meters, each with a name of its own such as open_orders",
          replica,
          name,
          MOST);
    }
    return value -> {};
  }

  @Override
  public Consumer<String> beginCall(String method, MessageContext context) {
    long began = registry.config().clock().monotonicTime();
    return outcome -> {
      long nanos = registry.config().clock().monotonicTime() - began;
      Series series = new Series(String.valueOf(method), String.valueOf(outcome));
      Timer timer =
          timers.size() < MOST ? timers.computeIfAbsent(series, this::timer) : timers.get(series);
      if (timer != null) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
      }
      if (nanos >= SLOW_NANOS) {
        LOG.warn(
            "replica {}: slow call: {} took {} ms ({}), at instance {} for client {}",
            replica,
            method,
            TimeUnit.NANOSECONDS.toMillis(nanos),
            outcome,
            context.instance(),
            new ClientId(
                context.client().getMostSignificantBits(),
                context.client().getLeastSignificantBits()));
      }
    };
  }

  private Timer timer(Series series) {
    return Timer.builder("lockstep.service.calls")
        .description("Calls that the service has executed, by method and outcome")
        .tags("method", series.method, "outcome", series.outcome)
        .register(registry);
  }
}
