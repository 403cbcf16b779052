package dev.lockstep.apps.gateway;

import dev.lockstep.http.Trace;
import dev.lockstep.http.WebServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Times, traces and logs a gateway's requests. It names a route and never a path, which may hold a
 * key. For the event loop only.
 */
@NullMarked
final class Observer implements WebServer.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Observer.class);

  /** A call this long is slow. An overload makes all slow, so it is also the time between lines. */
  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Series(String route, int status) {}

  private final MeterRegistry meters;
  private final Tracer tracer;
  private final TextMapPropagator propagator;
  private final Map<Series, Timer> timers = new HashMap<>();
  private long loggedAt = System.nanoTime() - SLOW_NANOS;

  Observer(MeterRegistry meters, OpenTelemetry telemetry) {
    this.meters = meters;
    tracer = telemetry.getTracer("dev.lockstep.gateway");
    propagator = telemetry.getPropagators().getTextMapPropagator();
  }

  @Override
  public void answered(String route, int status, long nanos) {
    timers
        .computeIfAbsent(
            new Series(route, status),
            series ->
                Timer.builder("lockstep.gateway.requests")
                    .description("Requests, by route and status")
                    .tags("route", route, "status", Integer.toString(status))
                    .register(meters))
        .record(nanos, TimeUnit.NANOSECONDS);
    if (nanos >= SLOW_NANOS && System.nanoTime() - loggedAt >= SLOW_NANOS) {
      loggedAt = System.nanoTime();
      LOG.warn(
          "slow call: {} took {} ms ({})", route, TimeUnit.NANOSECONDS.toMillis(nanos), status);
    }
  }

  @Override
  public Trace trace(String method, Function<String, @Nullable String> headers) {
    Context parent = propagator.extract(Context.root(), headers, new Headers());
    Span span =
        tracer
            .spanBuilder(method)
            .setParent(parent)
            .setSpanKind(SpanKind.SERVER)
            .setAttribute("http.request.method", method)
            .startSpan();
    return new Served(span);
  }

  private record Served(Span span) implements Trace {
    @Override
    @SuppressWarnings("try") // the scope is only to be closed
    public <T> T within(Supplier<T> handler) {
      try (Scope current = span.makeCurrent()) {
        return handler.get();
      }
    }

    @Override
    public void end(String route, int status) {
      span.updateName(route)
          .setAttribute("http.response.status_code", status)
          .setStatus(status < 500 ? StatusCode.UNSET : StatusCode.ERROR)
          .end();
    }
  }

  private static final class Headers implements TextMapGetter<Function<String, @Nullable String>> {
    @Override
    @SuppressWarnings("deprecation") // it is still abstract
    public Iterable<String> keys(Function<String, @Nullable String> headers) {
      return List.of();
    }

    @Override
    public @Nullable String get(@Nullable Function<String, @Nullable String> headers, String key) {
      return headers == null ? null : headers.apply(key);
    }
  }
}
