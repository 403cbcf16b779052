package dev.lockstep.apps.etcd.http;

import com.google.protobuf.Message;
import dev.lockstep.grpc.Arrival;
import dev.lockstep.grpc.CallResets;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents one HTTP request to a gRPC service as a call, with flow control in both directions. The
 * service may use it from any thread. Its state is confined to the request's event loop.
 */
@NullMarked
final class JsonCall<Q, R> extends ServerCall<Q, R> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonCall.class);
  private static final int READY_BYTES = 256 << 10;
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final MethodDescriptor<Q, R> method;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final io.vertx.core.Context loop = Vertx.currentContext();
  private final Context.CancellableContext context;
  private final Runnable disconnect;
  private final Metadata headers;
  private final Arrival arrival;
  private final Attributes attributes;
  private final MethodDescriptor.PrototypeMarshaller<Q> marshaller;
  private final JsonRequests parser;
  private final ArrayDeque<Message> inbox = new ArrayDeque<>();
  private final ArrayDeque<Message> outbox = new ArrayDeque<>();
  private final AtomicLong unsentBytes = new AtomicLong();
  private Listener<Q> listener = new Listener<>() {};
  private @Nullable JsonResponse printing;
  private @Nullable Status outcome;
  private long resetTimer = -1;
  private long demand;
  private long receivedBytes;
  private long reservedBytes;
  private boolean hasRequest;
  private boolean bodyHasEnded;
  private boolean isHalfClosed;
  private boolean isOver;

  private JsonCall(
      MethodDescriptor<Q, R> method,
      HttpServerRequest request,
      HttpApi http,
      HttpApi.Source source) {
    disconnect = source.disconnect();
    attributes = source.peer().addTo(Attributes.EMPTY);
    headers = headersOf(request);
    arrival =
        new Arrival(
            http.intake,
            source.ticket(),
            http.identity(source.peer(), source.address(), headers),
            method.getFullMethodName(),
            step -> loop.runOnContext(now -> step.run()));
    context = arrival.addTo(CallResets.with(Context.ROOT, disconnect)).withCancellation();
    this.method = method;
    this.request = request;
    response = request.response().putHeader("Content-Type", "application/json");
    marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
    parser = new JsonRequests(prototype(), http.intake.maxMessageBytes());
  }

  static <Q, R> void start(
      ServerMethodDefinition<Q, R> method,
      HttpServerRequest request,
      HttpApi http,
      HttpApi.Source source) {
    new JsonCall<>(method.getMethodDescriptor(), request, http, source)
        .start(method.getServerCallHandler());
  }

  private static Metadata headersOf(HttpServerRequest request) {
    Metadata headers = new Metadata();
    if ("true".equals(request.getHeader("Grpc-Metadata-" + HAS_LEADER.name()))) {
      headers.put(HAS_LEADER, "true");
    }
    request
        .headers()
        .getAll(AUTHORIZATION.name())
        .forEach(each -> headers.put(AUTHORIZATION, each));
    return headers;
  }

  private void start(ServerCallHandler<Q, R> handler) {
    String length = request.getHeader("Content-Length");
    if (length != null && method.getType().clientSendsOneMessage()) {
      reserve(Math.min(Long.parseLong(length.strip()), parser.maxTextBytes()));
    }
    arrival.whenRefused(this::disconnectSoon);
    response.closeHandler(closed -> finish(false)).drainHandler(drained -> run(this::flush));
    request
        .handler(bytes -> run(() -> take(bytes)))
        .endHandler(end -> run(this::endBody))
        .exceptionHandler(failure -> finish(false));
    run(() -> {
      listener = handler.startCall(this, headers);
      listener.onReady();
    });
  }

  /** Whether there is room for the body up to here. */
  private boolean reserve(long bodyBytes) {
    long more = bodyBytes - reservedBytes;
    reservedBytes = Math.max(reservedBytes, bodyBytes);
    return more > 0 ? arrival.expect(more) : !arrival.isRefused();
  }

  /** A client that does not read its refusal would keep what the call holds. */
  private void disconnectSoon() {
    resetTimer = loop.owner().setTimer(Arrival.REFUSAL_MILLIS, id -> run(disconnect));
  }

  private Message prototype() {
    return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
  }

  private void later(Runnable step) {
    loop.runOnContext(now -> run(step));
  }

  private void run(Runnable step) {
    if (isOver) {
      return;
    }
    try {
      context.run(step);
    } catch (StatusRuntimeException e) {
      endWith(() -> JsonErrors.end(response, e.getStatus(), response.headWritten()));
      finish(false);
    } catch (RuntimeException e) {
      LOG.warn("A request failed unexpectedly", e);
      disconnect.run();
      finish(false);
    }
  }

  private void take(Buffer bytes) {
    receivedBytes += bytes.length();
    if (!reserve(receivedBytes)) {
      return;
    }
    for (Message message : parser.feed(bytes.getBytes())) {
      if (!method.getType().clientSendsOneMessage()) {
        arrival.complete();
      }
      // etcd ignores what follows the only request of a call.
      if (!hasRequest || !method.getType().clientSendsOneMessage()) {
        inbox.add(message);
      }
      hasRequest = true;
    }
    deliver();
  }

  private void endBody() {
    if (arrival.isRefused()) {
      return;
    }
    parser.end();
    arrival.complete();
    if (!hasRequest && method.getType().clientSendsOneMessage()) {
      inbox.add(prototype());
    }
    bodyHasEnded = true;
    deliver();
  }

  private void deliver() {
    for (; demand > 0 && !inbox.isEmpty(); demand--) {
      listener.onMessage(marshaller.getMessageClass().cast(inbox.remove()));
    }
    if (bodyHasEnded) {
      if (inbox.isEmpty() && !isHalfClosed) {
        isHalfClosed = true;
        listener.onHalfClose();
      }
    } else if (inbox.isEmpty()) {
      request.resume();
    } else {
      request.pause();
    }
  }

  @Override
  public void request(int count) {
    later(() -> {
      demand += count;
      deliver();
    });
  }

  /** The status of the response is known only with the first message. */
  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R sent) {
    Message message = (Message) sent;
    unsentBytes.addAndGet(message.getSerializedSize());
    later(() -> {
      outbox.add(message);
      flush();
    });
  }

  @Override
  public void close(Status status, Metadata trailers) {
    later(() -> {
      outcome = status;
      flush();
    });
  }

  private void flush() {
    boolean isStream = !method.getType().serverSendsOneMessage();
    if (response.ended() || (!isStream && outcome == null)) {
      return;
    }
    if (outbox.isEmpty()) {
      Status status = outcome;
      if (status != null) {
        endWith(() -> status.isOk() ? response.end() : JsonErrors.end(response, status, isStream));
      }
    } else if (!response.writeQueueFull()) {
      try {
        writePiece(isStream);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      later(this::flush);
    }
  }

  private void writePiece(boolean isStream) throws IOException {
    JsonResponse json = printing != null ? printing : new JsonResponse(outbox.getFirst(), isStream);
    Buffer piece = Buffer.buffer(json.nextPiece());
    printing = json.isDone() ? null : json;
    if (json.isDone() && !isStream) {
      endWith(() -> response.end(piece));
      return;
    } else if (!response.headWritten()) {
      response.setChunked(true);
    }
    response.write(piece);
    if (json.isDone()) {
      int size = outbox.remove().getSerializedSize();
      long left = unsentBytes.addAndGet(-size);
      if (left < READY_BYTES && left + size >= READY_BYTES) {
        listener.onReady();
      }
    }
  }

  private void endWith(Supplier<Future<Void>> lastWrite) {
    if (!response.ended()) {
      lastWrite.get().onComplete(written -> finish(written.succeeded() && outcome != null));
    }
  }

  private void finish(boolean isComplete) {
    if (!isOver) {
      isOver = true;
      outbox.clear();
      printing = null;
      if (!request.isEnded()) {
        request.resume(); // the rest of the body is discarded
      }
      arrival.close();
      loop.owner().cancelTimer(resetTimer);
      context.close();
      if (isComplete) {
        listener.onComplete();
      } else {
        listener.onCancel();
      }
    }
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public boolean isReady() {
    return unsentBytes.get() < READY_BYTES;
  }

  @Override
  public boolean isCancelled() {
    return context.isCancelled();
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method;
  }
}
