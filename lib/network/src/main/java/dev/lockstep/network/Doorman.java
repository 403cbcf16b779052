package dev.lockstep.network;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Takes connections and finds out who is there: TLS, then the greeting, within a deadline. Until
 * then a connection costs a socket and little else: TLS is not set up before it has sent a byte and
 * had its turn, no frame may be longer than a greeting, and their number is bounded by {@link
 * Admission}.
 */
final class Doorman {
  /** What the first record of TLS begins with. */
  private static final byte HANDSHAKE = 22;

  /** Between two looks at the line, while no handshake may begin. */
  private static final long PAUSE_MILLIS = 2;

  /** Decides about who has been found out. Called on the connection's event loop. */
  interface Judge {
    /**
     * Whether this hello is accepted.
     *
     * @param shownOrNull the certificate whose key the other end has proven to hold; null without
     *     TLS
     * @return null, or why not
     */
    Greeting.Reason refuse(Greeting hello, X509Certificate shownOrNull);

    /** Who is let in at all. */
    GroupId group();

    /** Our generation, for those who are refused for their configuration. */
    default Digest generation() {
      return Digest.ZERO;
    }

    /** How its connections are read. */
    default RecvByteBufAllocator readSizes() {
      return Transports.readSizes();
    }

    /** Our own hello. */
    Greeting hello();

    /** The connection is authenticated, greeted, and paused; it is the judge's from now on. */
    void accepted(Connection connection, Greeting hello);

    /** The connection whose hello was accepted has ended before it could be handed over. */
    default void lost(Greeting hello) {}
  }

  private final EventLoopGroup loops;
  private final Tls tls;
  private final NetworkLimits limits;
  private final NetworkCounters counters;
  private final Complaints complaints;
  private final String owner;
  private final AtomicLong held;
  private final Judge judge;
  private final Supplier<WireVersions> spoken;
  private final Admission<Door> strangers;
  private final AtomicBoolean isCalling = new AtomicBoolean();
  private volatile Channel server;
  private volatile boolean closed;

  /**
   * @param loops on which connections are accepted and authenticated
   * @param tls null for plaintext
   * @param held where the connections count what waits to be sent on all of them together
   */
  Doorman(
      EventLoopGroup loops,
      Tls tls,
      NetworkLimits limits,
      NetworkCounters counters,
      Complaints complaints,
      String owner,
      AtomicLong held,
      Judge judge) {
    this(
        loops, tls, limits, counters, complaints, owner, held, judge, () -> WireVersions.SUPPORTED);
  }

  Doorman(
      EventLoopGroup loops,
      Tls tls,
      NetworkLimits limits,
      NetworkCounters counters,
      Complaints complaints,
      String owner,
      AtomicLong held,
      Judge judge,
      Supplier<WireVersions> spoken) {
    this.spoken = spoken;
    this.loops = loops;
    this.tls = tls;
    this.limits = limits;
    this.counters = counters;
    this.complaints = complaints;
    this.owner = owner;
    this.held = held;
    this.judge = judge;
    this.strangers =
        new Admission<>(
            limits.unauthenticated(), limits.unauthenticatedPerAddress(), System.nanoTime());
  }

  CompletableFuture<InetSocketAddress> bind(String host, int port) {
    CompletableFuture<InetSocketAddress> bound = new CompletableFuture<>();
    ChannelFuture binding =
        new ServerBootstrap()
            .group(loops)
            .channel(Transports.serverChannels(loops))
            .handler(new AcceptRate(counters))
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, Admission.KERNEL_QUEUE)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Transports.WATER_MARK)
            .childOption(Transports.READ_SIZES, judge.readSizes())
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    admit(channel);
                  }
                })
            .bind(host, port);
    server = binding.channel();
    binding.addListener(future -> {
      if (future.isSuccess()) {
        bound.complete((InetSocketAddress) server.localAddress());
      } else {
        bound.completeExceptionally(
            new IOException(
                "cannot listen on " + host + ":" + port + ": " + future.cause().getMessage(),
                future.cause()));
      }
    });
    return bound;
  }

  /** Accepts nobody any more; the future is done when the port is free. */
  ChannelFuture close() {
    closed = true;
    return server == null ? null : server.close();
  }

  private void admit(Channel channel) {
    if (closed || !(channel.remoteAddress() instanceof InetSocketAddress remote)) {
      channel.close(); // gone already
      return;
    }
    counters.count(Event.ACCEPTED);
    Door door = new Door(channel, remote.getAddress());
    channel.pipeline().addLast(door.firstBytes, door.connection);
    Door evicted = strangers.enter(remote.getAddress(), door);
    if (evicted != null) {
      complaints.count(
          Event.EVICTED,
          NetworkCounters.NOBODY,
          evicted.channel.remoteAddress(),
          "was dropped to make room for newer connections");
      evicted.channel.close();
    }
  }

  /** A scheduled task runs after the next look at the sockets, which shows who has given up. */
  private void callSoon(EventLoop loop, long millis) {
    if (strangers.isAnyWaiting() && !closed && isCalling.compareAndSet(false, true)) {
      loop.schedule(() -> callNext(loop), millis, TimeUnit.MILLISECONDS);
    }
  }

  /** One in each round of the loop, so that the handshakes that have begun end first. */
  private void callNext(EventLoop loop) {
    isCalling.set(false);
    Door next = strangers.nextOrNull(System.nanoTime());
    if (next != null) {
      next.channel.eventLoop().execute(next.firstBytes::passOn);
    }
    callSoon(loop, next == null ? PAUSE_MILLIS : 0);
  }

  /** A connection of which nobody knows yet whose it is. */
  private final class Door implements Receiver {
    private final InetAddress address;
    private final Channel channel;
    private final Connection connection;
    private final Future<?> deadline;
    private final FirstBytes firstBytes = new FirstBytes();
    private SslHandler ssl;
    private boolean counted;
    private boolean judged;

    /** The hello that was accepted, until the connection is handed over. */
    private Greeting accepted;

    Door(Channel channel, InetAddress address) {
      this.channel = channel;
      this.address = address;
      this.connection = new Connection(owner, channel, limits, counters, held, this);
      this.deadline =
          channel
              .eventLoop()
              .schedule(this::tooLate, limits.handshakeMillis(), TimeUnit.MILLISECONDS);
    }

    /** Holds what arrives until the connection's turn, and then sets up TLS. */
    private final class FirstBytes extends ChannelInboundHandlerAdapter {
      private final List<ByteBuf> kept = new ArrayList<>(1);

      @Override
      public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        kept.add(bytes);
        if (kept.size() > 1) {
          channel.config().setAutoRead(false); // until then, reading shows whether it has given up
        } else if (tls != null && bytes.getByte(bytes.readerIndex()) != HANDSHAKE) {
          end(Event.HANDSHAKE_FAILED, "does not speak TLS");
        } else {
          strangers.talks(address, Door.this);
          callSoon(channel.eventLoop(), 0);
        }
      }

      void passOn() {
        if (connection.isClosed()) {
          return;
        }
        List<ByteBuf> all = List.copyOf(kept);
        kept.clear();
        if (tls == null) {
          channel.pipeline().remove(this);
        } else {
          ssl = tls.handler(channel);
          channel.pipeline().addFirst(ssl).remove(this);
        }
        channel.config().setAutoRead(true);
        all.forEach(channel.pipeline()::fireChannelRead);
        channel.pipeline().fireChannelReadComplete();
      }

      @Override
      public void handlerRemoved(ChannelHandlerContext ctx) {
        kept.forEach(ByteBuf::release);
        kept.clear();
      }
    }

    private String difference(Greeting hello) {
      GroupId theirs =
          hello instanceof Greeting.ReplicaHello replica
              ? replica.group()
              : ((Greeting.ClientHello) hello).group();
      return judge.group().compare(theirs.configuration());
    }

    private void tooLate() {
      if (counted) {
        connection.close();
      } else if (!connection.isClosed()) {
        end(Event.HANDSHAKE_TIMEOUT, "did not authenticate in time");
      }
    }

    private void end(Event event, String what) {
      counted = true;
      complaints.count(event, NetworkCounters.NOBODY, channel.remoteAddress(), what);
      connection.close();
    }

    @Override
    public void onTls(Throwable failure) {
      if (failure == null) {
        return;
      }
      if (Tls.isWrongCertificate(failure)) {
        end(Event.WRONG_CERTIFICATE, Tls.describeWrongCertificate(failure));
      } else {
        end(Event.HANDSHAKE_FAILED, "failed to establish TLS: " + failure.getMessage());
      }
    }

    @Override
    public void onFrame(byte[] payload) {
      if (judged) {
        end(Event.BAD_GREETING, "kept sending after its hello was refused");
        return;
      }
      judged = true;
      WireVersions versions = spoken.get();
      Greeting hello;
      Greeting.Reason reason;
      try {
        hello = Greeting.decode(payload, versions);
        reason =
            hello instanceof Greeting.OtherVersion
                ? Greeting.Reason.VERSION
                : judge.refuse(hello, ssl == null ? null : Tls.peerCertificate(ssl));
      } catch (DecodeException | SSLException e) {
        end(Event.BAD_GREETING, "sent an invalid greeting: " + e.getMessage());
        return;
      }
      int version =
          hello instanceof Greeting.OtherVersion ? versions.newest() : Greeting.version(payload);
      if (reason != null) {
        counted = true;
        complaints.count(
            Event.HELLO_REFUSED,
            NetworkCounters.NOBODY,
            channel.remoteAddress(),
            "was refused: "
                + reason
                + (reason == Greeting.Reason.CONFIGURATION ? ": " + difference(hello) : "")
                + (hello instanceof Greeting.OtherVersion other
                    ? ": it " + versions.mismatch(other.version())
                    : ""));
        // The other end closes when it has read that; until then, or the deadline, we keep still.
        // If
        // we closed at once, what it has sent meanwhile could make TCP throw the refusal away.
        connection.greet(
            reason == Greeting.Reason.CONFIGURATION
                ? new Greeting.Refusal(reason, judge.group().configuration(), judge.generation())
                : new Greeting.Refusal(reason),
            version);
        return;
      }
      deadline.cancel(false);
      strangers.leave(address, this);
      accepted = hello;
      channel.attr(Link.VERSION).set(version);
      connection.pause();
      connection
          .greet(judge.hello(), version)
          .addListener(future -> {
            if (future.isSuccess() && !connection.isClosed()) {
              accepted = null;
              judge.accepted(connection, hello);
            } else {
              connection.close();
            }
          });
    }

    @Override
    public void onClosed() {
      deadline.cancel(false);
      strangers.leave(address, this);
      if (!counted && !judged) {
        counters.count(Event.HANDSHAKE_FAILED);
      }
      if (accepted != null) {
        judge.lost(accepted);
      }
    }
  }
}
