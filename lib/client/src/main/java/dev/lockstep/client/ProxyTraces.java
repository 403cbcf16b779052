package dev.lockstep.client;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The spans of a proxy. OpenTelemetry is optional, so this class is loaded only when it is used.
 */
@NullMarked
final class ProxyTraces {
  private static final AttributeKey<Long> REPLICA = AttributeKey.longKey("lockstep.replica");

  private final Tracer tracer;
  private final String cluster;

  ProxyTraces(OpenTelemetry telemetry, String cluster) {
    tracer = telemetry.getTracer("dev.lockstep.client");
    this.cluster = cluster;
  }

  /** Continues the trace of this thread, if it has one. */
  @SuppressWarnings("FutureReturnValueIgnored") // the caller has the same future
  void observe(Call call) {
    if (Span.current().getSpanContext().isValid()) {
      Spans spans = new Spans(call.read);
      call.replies = spans::onReply;
      call.future.whenComplete((result, failure) -> spans.end(failure));
    }
  }

  /** One call: the time until the first reply, and from there until enough replies match. */
  private final class Spans {
    private final Span whole;
    private final BitSet replied = new BitSet();
    private Span phase;

    Spans(boolean isRead) {
      whole =
          tracer
              .spanBuilder(isRead ? "lockstep read" : "lockstep command")
              .setSpanKind(SpanKind.CLIENT)
              .setAttribute("lockstep.cluster", cluster)
              .startSpan();
      phase = child(isRead ? "reading" : "ordering");
    }

    private Span child(String name) {
      return tracer.spanBuilder(name).setParent(Context.root().with(whole)).startSpan();
    }

    synchronized void onReply(int replica) {
      if (!whole.isRecording() || replied.get(replica)) {
        return;
      } else if (replied.isEmpty()) {
        phase.end();
        phase = child("replies");
      }
      replied.set(replica);
      phase.addEvent("reply", Attributes.of(REPLICA, (long) replica));
    }

    synchronized void end(@Nullable Throwable failure) {
      phase.end();
      if (failure != null) {
        whole.setStatus(StatusCode.ERROR).setAttribute("error.type", Call.outcome(failure));
      }
      whole.end();
    }
  }
}
