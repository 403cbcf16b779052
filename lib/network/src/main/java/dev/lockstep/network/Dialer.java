package dev.lockstep.network;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.bytes.DecodeException;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection to one replica: resolves its name, connects, does TLS and the greeting, and
 * begins again when the connection ends or does not come about. {@link Backoff} gives the pauses
 * between attempts. Runs on one event loop.
 */
final class Dialer {
  /** What several dialers of one process share. */
  record Setup(
      EventLoop loop,
      Resolver resolver,
      Tls tls,
      Trust trust,
      GroupId group,
      Supplier<Greeting> hello,
      NetworkLimits limits,
      NetworkCounters counters,
      Complaints complaints,
      AtomicLong held,
      String owner) {}

  /** Gets connections that are authenticated, greeted, and paused; on the dialer's loop. */
  interface Listener {
    void dialled(Connection connection);
  }

  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

  /**
   * TCP repeats its SYN after one second, and then more rarely. A new attempt finds a healed link
   * sooner.
   */
  private static final int QUICK_CONNECT_MILLIS = 1_500;

  /** One of so many attempts waits in full, for a link that is merely slow. */
  private static final int PATIENT_ATTEMPT = 5;

  private final Setup setup;
  private final Endpoint endpoint;
  private final Listener listener;
  private final Supplier<WireVersions> spoken;
  private long delayMicros;
  private BooleanSupplier isQuiet = () -> false;
  private Consumer<Greeting> witness = answer -> {};
  private boolean isOnce;
  private Backoff backoff;
  private int attempts;
  private long beganAt;
  private boolean closed;
  private Future<?> pause;
  private Channel current;
  private volatile Greeting.Reason refusalOrNull;

  /** Whether the last attempt ended as one does whose certificate the replica does not trust. */
  private volatile boolean seemsUntrusted;

  /** The version of the next hello: the newest, except directly after that was refused. */
  private int offer;

  Dialer(Setup setup, Endpoint endpoint, Listener listener) {
    this(setup, endpoint, listener, () -> WireVersions.SUPPORTED);
  }

  Dialer(Setup setup, Endpoint endpoint, Listener listener, Supplier<WireVersions> spoken) {
    this.spoken = spoken;
    offer = spoken.get().newest();
    this.setup = setup;
    this.endpoint = endpoint;
    this.listener = listener;
    backoff = new Backoff(setup.limits, false);
  }

  /** Emulates a distance: both directions take so much longer. Before {@link #start}. */
  Dialer delayedBy(long oneWayMicros) {
    delayMicros = oneWayMicros;
    return this;
  }

  /** It is one of a crowd, and gives way to a replica that has too many. Before {@link #start}. */
  Dialer givingWay() {
    backoff = new Backoff(setup.limits, true);
    return this;
  }

  /** While this holds, failures are not logged and pauses grow longer. Before {@link #start}. */
  Dialer quietWhile(BooleanSupplier condition) {
    isQuiet = condition;
    return this;
  }

  /** Shows it each answer that came with the replica's own TLS key. Before {@link #start}. */
  Dialer witnessedBy(Consumer<Greeting> each) {
    witness = each;
    return this;
  }

  /** It makes one attempt, and logs no failure. Before {@link #start}. */
  Dialer once() {
    isOnce = true;
    return quietWhile(() -> true);
  }

  /** Why the replica refused the last attempt that has ended, if it did. Any thread. */
  Optional<String> refusal() {
    return seemsUntrusted
        ? Optional.of(
            "hangs up after TLS, as it does if our certificate is of no organisation in the group")
        : Optional.ofNullable(refusalOrNull).map(Greeting.Reason::text);
  }

  private void complain(Event event, String what) {
    if (closed || setup.loop.isShuttingDown()) {
      return; // this end has hung up
    }
    seemsUntrusted = false;
    if (event != Event.REFUSED_BY_OTHER) {
      refusalOrNull = null;
    }
    if (isQuiet.getAsBoolean()) {
      LOG.debug("{}: {} {}", setup.owner, endpoint, what);
    } else {
      setup.complaints.count(event, endpoint.replica(), endpoint, what);
    }
  }

  Endpoint endpoint() {
    return endpoint;
  }

  /** Any thread. */
  void start() {
    setup.loop.execute(this::resolve);
  }

  /** Any thread. Also closes the connection that the dialer has made. */
  void close() {
    Runnable close =
        () -> {
          closed = true;
          if (pause != null) {
            pause.cancel(false);
          }
          if (current != null) {
            current.close();
          }
        };
    if (setup.loop.inEventLoop()) {
      close.run();
    } else {
      setup.loop.execute(close);
    }
  }

  private void resolve() {
    if (closed) {
      return;
    }
    beganAt = System.nanoTime();
    // The first redial asks no name server, which may be part of the outage.
    if (backoff.failures() < 2) {
      setup.resolver.resolve(endpoint.host(), this::resolved);
    } else {
      setup.resolver.resolveAfresh(endpoint.host(), this::resolved);
    }
  }

  private void resolved(InetAddress[] addresses) {
    try {
      setup.loop.execute(() -> connect(addresses));
    } catch (RejectedExecutionException e) {
      LOG.debug("{}: {} was resolved when the event loop had gone", setup.owner, endpoint);
    }
  }

  private void unreachable(String what) {
    if (!closed) {
      complain(Event.DIAL_FAILED, what);
      again((System.nanoTime() - beganAt) / 1000);
    }
  }

  private void again(long waitedMicros) {
    if (closed || isOnce) {
      return;
    }
    long micros = backoff.nextMicros(ThreadLocalRandom.current(), isQuiet.getAsBoolean());
    pause =
        setup.loop.schedule(
            this::resolve, Math.max(0, micros - waitedMicros), TimeUnit.MICROSECONDS);
  }

  private int connectMillis() {
    int full = setup.limits.handshakeMillis();
    return (backoff.failures() + 1) % PATIENT_ATTEMPT == 0
        ? full
        : Math.min(full, QUICK_CONNECT_MILLIS);
  }

  private void connect(InetAddress[] addresses) {
    if (closed) {
      return;
    }
    if (addresses.length == 0) {
      unreachable("has an unknown host name");
      return;
    }
    InetAddress address = addresses[Math.floorMod(attempts++, addresses.length)];
    new Bootstrap()
        .group(setup.loop)
        .channel(Transports.channels(setup.loop))
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, Transports.WATER_MARK)
        .option(Transports.READ_SIZES, Transports.readSizes())
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis())
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                Attempt attempt = new Attempt(channel);
                if (delayMicros > 0) {
                  channel.pipeline().addLast(new DelayLine(delayMicros));
                }
                if (attempt.ssl != null) {
                  channel.pipeline().addLast(attempt.ssl);
                }
                channel.pipeline().addLast(attempt.connection);
              }
            })
        .connect(new InetSocketAddress(FreshNames.named(endpoint.host(), address), endpoint.port()))
        .addListener(future -> {
          if (!future.isSuccess()) {
            if (!(future.cause() instanceof ConnectTimeoutException)) {
              backoff.onNobodyThere();
            }
            unreachable("cannot be reached: " + future.cause().getMessage());
          }
        });
  }

  /** From TCP being connected to the end of the connection. */
  private final class Attempt implements Receiver {
    private final Channel channel;
    private final Connection connection;
    private final SslHandler ssl;
    private final WireVersions versions = spoken.get();
    private final int version;
    private Future<?> deadline;
    private boolean counted;
    private boolean dialled;
    private long dialledAt;

    Attempt(Channel channel) {
      this.channel = channel;
      version = offer;
      offer = versions.newest();
      this.ssl = setup.tls == null ? null : setup.tls.handler(channel);
      this.connection =
          new Connection(setup.owner, channel, setup.limits, setup.counters, setup.held, this);
    }

    @Override
    public void onConnected() {
      current = channel;
      deadline =
          setup.loop.schedule(this::tooLate, setup.limits.handshakeMillis(), TimeUnit.MILLISECONDS);
      // Not only onClosed: the receiver changes when the connection is dialled.
      channel.closeFuture().addListener(future -> setup.loop.execute(this::ended));
      if (closed) {
        channel.close();
      } else if (ssl == null) {
        connection.greet(setup.hello.get(), version);
      }
    }

    private void tooLate() {
      if (!dialled && !connection.isClosed()) {
        end(Event.HANDSHAKE_TIMEOUT, "did not answer in time");
      }
    }

    private void end(Event event, String what) {
      counted = true;
      complain(event, what);
      connection.close();
    }

    @Override
    public void onTls(Throwable failure) {
      if (failure == null) {
        connection.greet(setup.hello.get(), version);
      } else if (Tls.isWrongCertificate(failure)) {
        end(Event.WRONG_CERTIFICATE, "showed a certificate that we do not trust");
      } else {
        end(Event.HANDSHAKE_FAILED, "failed to establish TLS: " + failure.getMessage());
      }
    }

    @Override
    public void onFrame(byte[] payload) {
      Greeting answer;
      int certified;
      try {
        answer = Greeting.decode(payload, versions);
        certified = ssl == null ? endpoint.replica() : setup.trust.replicaOf(Tls.peerKey(ssl));
      } catch (DecodeException | SSLException e) {
        end(Event.BAD_GREETING, "sent an invalid greeting: " + e.getMessage());
        return;
      }
      if (ssl != null && certified == endpoint.replica()) {
        witness.accept(answer);
      }
      int answered = Greeting.version(payload);
      if (answer.equals(new Greeting.Refusal(Greeting.Reason.VERSION)) && answered < version) {
        offer = answered;
        counted = true;
        connection.close();
      } else if (answer instanceof Greeting.Refusal refusal) {
        refusalOrNull = refusal.reason();
        end(
            Event.REFUSED_BY_OTHER,
            refusal.reason().text()
                + (refusal.configurationOrNull() == null
                    ? ""
                    : ": "
                        + setup.group.compare(refusal.configurationOrNull())
                        + ". If the group was restored, copy its new cluster.yaml and views"));
      } else if (answer instanceof Greeting.OtherVersion other) {
        end(Event.HELLO_REFUSED, versions.mismatch(other.version()));
      } else if (answered != version) {
        end(Event.HELLO_REFUSED, "answered a hello of version " + version + " in " + answered);
      } else if (!(answer instanceof Greeting.ReplicaHello hello)) {
        end(Event.HELLO_REFUSED, "is a client");
      } else if (setup.group.refuse(hello.group()) != null) {
        end(Event.HELLO_REFUSED, setup.group.refuse(hello.group()).text());
      } else if (hello.replica() != endpoint.replica() || certified != endpoint.replica()) {
        end(
            Event.HELLO_REFUSED,
            "says that it is replica "
                + hello.replica()
                + ", with the certificate of "
                + certified);
      } else {
        dialled = true;
        seemsUntrusted = false;
        refusalOrNull = null;
        channel.attr(Link.VERSION).set(version);
        dialledAt = System.nanoTime();
        deadline.cancel(false);
        StalledSockets.watch(connection);
        connection.pause();
        listener.dialled(connection);
      }
    }

    @Override
    public void onClosed() {
      // ended() sees to everything
    }

    private void ended() {
      current = null;
      deadline.cancel(false);
      if (dialled) {
        backoff.onEnded(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - dialledAt));
      } else if (!counted) {
        complain(
            Event.HANDSHAKE_FAILED,
            "hung up instead of answering our hello, as it does when it stops."
                + " If this goes on, check that it trusts our certificate");
        seemsUntrusted = ssl != null;
      }
      if (offer < version) {
        resolve();
      } else {
        if (!dialled && (refusalOrNull == null || refusalOrNull == Greeting.Reason.FULL)) {
          backoff.onTurnedAway();
        }
        again(0);
      }
    }
  }
}
