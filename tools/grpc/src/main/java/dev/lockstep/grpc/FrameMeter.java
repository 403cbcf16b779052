package dev.lockstep.grpc;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the length of each message in a connection's frames, before gRPC keeps them. No interceptor
 * or tracer can: gRPC tells them of no length in advance, and nothing of the bytes that the service
 * has not asked for, which may be 8 MiB in each call. Confined to the connection's event loop.
 */
@NullMarked
final class FrameMeter extends Http2FrameListenerDecorator {
  /** One byte that tells of compression, and four for the length. */
  private static final int PREFIX_BYTES = 5;

  /** The stream whose headers gRPC is reading. It makes the tracers meanwhile. */
  private static final ThreadLocal<Stream> OPENING = new ThreadLocal<>();

  private final Intake intake;
  private final GrpcHttp2ConnectionHandler grpc;
  private final Http2Connection.PropertyKey key;

  FrameMeter(Intake intake, GrpcHttp2ConnectionHandler grpc) {
    super(grpc.decoder().frameListener());
    this.intake = intake;
    this.grpc = grpc;
    key = grpc.connection().newKey();
    grpc.connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream closed) {
                Stream stream = closed.getProperty(key);
                if (stream != null && stream.reset != null) {
                  stream.reset.cancel(false);
                }
              }
            });
  }

  static ServerStreamTracer open(String method, Function<Channel, Object> identity) {
    return Objects.requireNonNull(OPENING.get()).open(method, identity);
  }

  /** Netty's decoder calls only this form. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    Http2Stream http2 = grpc.connection().stream(id);
    if (http2.getProperty(key) != null) {
      // gRPC would take them for a second call, and never end the first.
      throw Http2Exception.streamError(id, Http2Error.PROTOCOL_ERROR, "a request has trailers");
    }
    Stream stream = new Stream(context, id);
    http2.setProperty(key, stream);
    OPENING.set(stream);
    try {
      super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
    } finally {
      OPENING.remove();
    }
  }

  /** Returns how many bytes the client may replace at once. gRPC gives back those that it keeps. */
  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    Stream stream = grpc.connection().stream(id).getProperty(key);
    int length = data.readableBytes();
    int kept = stream == null ? 0 : stream.admit(data);
    boolean ends = isLast && stream != null && stream.isOpen();
    if (kept == 0 && !ends) {
      return length + padding; // an empty part would still hold on to the frame's buffer
    }
    ByteBuf part = kept == length ? data : data.slice(data.readerIndex(), kept);
    return length - kept + super.onDataRead(context, id, part, padding, ends);
  }

  private final class Stream {
    private final ChannelHandlerContext context;
    private final int id;
    private @Nullable Arrival arrival;
    private @Nullable Future<?> reset;
    private long prefix;
    private int prefixBytes;
    private long missing;
    private boolean isTooLarge;

    Stream(ChannelHandlerContext context, int id) {
      this.context = context;
      this.id = id;
    }

    ServerStreamTracer open(String method, Function<Channel, Object> identity) {
      Channel channel = context.channel();
      Arrival call =
          new Arrival(
              intake, Intake.ticket(channel), identity.apply(channel), method, context.executor());
      arrival = call;
      call.whenRefused(this::resetSoon);
      return new ServerStreamTracer() {
        @Override
        public Context filterContext(Context parent) {
          return call.addTo(parent);
        }

        /** Its last messages may still be in the executor's queue. */
        @Override
        public void streamClosed(Status status) {
          intake.executor().execute(call::close);
          if (isIn(Http2Stream.State::remoteSideOpen)) {
            resetSoon();
          }
        }
      };
    }

    boolean isOpen() {
      return arrival != null && !isTooLarge && !arrival.isRefused();
    }

    /** How many of these bytes gRPC may have. It gets no part of a message without room. */
    int admit(ByteBuf data) {
      Arrival call = arrival;
      if (call == null || !isOpen()) {
        return 0;
      }
      int at = 0;
      while (at < data.readableBytes()) {
        if (prefixBytes < PREFIX_BYTES) {
          prefix = prefix << Byte.SIZE | data.getUnsignedByte(data.readerIndex() + at++);
          if (++prefixBytes < PREFIX_BYTES) {
            continue;
          }
          missing = Integer.toUnsignedLong((int) prefix);
          isTooLarge = missing > intake.maxMessageBytes();
          boolean isCompressed = prefix != missing;
          if (isTooLarge) {
            return at; // gRPC fails the call when it reads this prefix
          } else if (!call.expect(isCompressed ? intake.maxMessageBytes() : missing)) {
            return Math.max(0, at - PREFIX_BYTES);
          }
        }
        int step = (int) Math.min(missing, data.readableBytes() - at);
        at += step;
        missing -= step;
        if (missing == 0) {
          call.complete();
          prefix = 0;
          prefixBytes = 0;
        }
      }
      return at;
    }

    private boolean isIn(Predicate<Http2Stream.State> wanted) {
      Http2Stream http2 = grpc.connection().stream(id);
      return http2 != null && wanted.test(http2.state());
    }

    /** A client that neither reads nor ends its side would keep the stream forever. */
    private void resetSoon() {
      if (reset == null && isIn(state -> state != Http2Stream.State.CLOSED)) {
        reset =
            context.executor().schedule(this::reset, Arrival.REFUSAL_MILLIS, TimeUnit.MILLISECONDS);
      }
    }

    /** gRPC's clients report this code as RESOURCE_EXHAUSTED. */
    private void reset() {
      long code = Http2Error.ENHANCE_YOUR_CALM.code();
      try {
        onRstStreamRead(context, id, code);
      } catch (Http2Exception e) {
        grpc.onError(context, false, e);
      }
      grpc.resetStream(context, id, code, context.newPromise());
      context.channel().flush();
    }
  }
}
