package dev.lockstep.network;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.ssl.SslProvider;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replica's side of client connections, spread over event loops of their own, but for a few
 * {@linkplain #hostOn guests}. The handler is called on the loop of the connection that it is
 * about. As with {@link PeerLinks}, connections are accepted and authenticated on other loops: a
 * TLS handshake takes as much time as thousands of requests.
 */
public final class ClientListener implements AutoCloseable {
  /**
   * What the listener needs to know; the fields as in {@link PeerLinks.Config}.
   *
   * @param self number of this replica
   */
  public record Config(
      int self,
      GroupId group,
      IntSupplier view,
      String host,
      int port,
      TlsIdentity tls,
      Trust trust,
      NetworkLimits limits) {}

  /** What the replica does with its clients. It must not throw. */
  public interface Handler {
    /** The first call for a connection on a loop. */
    void onConnected(ClientConnection connection);

    /**
     * A {@linkplain #hostOn guest} leaves its loop, with nothing lost, and must not be used there
     * any more. The next call is {@link #onConnected} on another loop, or {@link #onDisconnected}.
     */
    default void onLeaving(ClientConnection connection) {}

    /** A message; of each connection they come in the order in which they were sent. */
    void onMessage(ClientConnection connection, byte[] message);

    /** A message of so many bytes begins. It stays unread if reading is turned off now. */
    default void onLongMessage(ClientConnection connection, int bytes) {}

    /** After some messages of one connection. */
    void onReadComplete(ClientConnection connection);

    /** {@link ClientConnection#isWritable} was seen false and is true again. */
    default void onWritable(ClientConnection connection) {}

    /** The last call for a connection. */
    void onDisconnected(ClientConnection connection);
  }

  private static final Logger LOG = LoggerFactory.getLogger(ClientListener.class);

  /** A guest that must go waits for its replies to leave, twice as long each time, up to this. */
  private static final long LEAVE_MILLIS_MOST = 1024;

  private final EventLoopGroup loops;
  private final Config config;
  private final Handler handler;
  private final NetworkCounters counters;
  private final Complaints complaints;
  private final Doorman doorman;
  private final CertificateWatch certificates;
  private final AtomicLong held = new AtomicLong();

  private final Seats seats;
  private final PartialRequests partials;

  // Guarded by clients.
  private final Set<Client> clients = new HashSet<>();
  private boolean closed;

  private volatile Guests guestsOrNull;

  /**
   * @param loops for the clients
   * @param strangers loops on which connections are accepted and authenticated, on the same
   *     transport as {@code loops}; those of {@link PeerLinks} will do
   */
  public ClientListener(
      EventLoopGroup loops,
      EventLoopGroup strangers,
      Config config,
      Handler handler,
      NetworkCounters counters) {
    this(loops, strangers, config, handler, counters, Tls.bestProvider());
  }

  ClientListener(
      EventLoopGroup loops,
      EventLoopGroup strangers,
      Config config,
      Handler handler,
      NetworkCounters counters,
      SslProvider provider) {
    this.loops = loops;
    this.config = config;
    this.handler = handler;
    this.counters = counters;
    String owner = "replica " + config.self;
    complaints = new Complaints(LOG, owner, counters);

    seats = new Seats(config.limits, counters);
    partials = new PartialRequests(config.limits.inboundFrameBytes());
    certificates =
        new CertificateWatch(
            owner,
            strangers,
            config.trust,
            () ->
                connected().stream()
                    .filter(each -> each.certificateOrNull != null)
                    .map(each ->
                        new CertificateWatch.Shown(
                            each.client,
                            each.certificateOrNull,
                            each.certificateEnd(),
                            each::end)));
    Tls tls = null;
    if (config.tls == null) {
      LOG.warn(
          "{}: TLS IS OFF for clients: anybody can speak as any client. For benchmarks only.",
          owner);
    } else {
      tls = Tls.forServer(config.tls, config.trust::isClient, provider);
    }
    doorman =
        new Doorman(
            strangers, tls, config.limits, counters, complaints, owner, held, new ClientJudge());
  }

  /**
   * Has a few connections served by a loop that does something else, as long as they take little of
   * its time; then they move to the clients' loops, for good. Before the start.
   */
  public void hostOn(EventLoop loop) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    if (threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()) {
      host(new Guests(loop, System::nanoTime, threads::getCurrentThreadCpuTime));
    }
  }

  void host(Guests guests) {
    guestsOrNull = guests;
  }

  /**
   * Listens. Any thread, once.
   *
   * @return where it listens; fails if it cannot
   */
  public CompletableFuture<InetSocketAddress> start() {
    certificates.start();
    return doorman.bind(config.host, config.port);
  }

  /** The certificates of the connected clients. */
  public CertificateWatch certificates() {
    return certificates;
  }

  /** Ends the connections of clients that are revoked by now. Any thread. */
  public void endRevoked() {
    end(connected(), client -> config.trust.isRevoked(client.client, client.claimsOrNull));
  }

  /** Ends all connections: whoever may connect does so again. Any thread. */
  void endAll() {
    end(connected(), client -> true);
  }

  private Endorsement claimsOf(X509Certificate certificateOrNull) {
    return certificateOrNull == null ? null : config.trust.claimsOf(certificateOrNull);
  }

  private List<Client> connected() {
    synchronized (clients) {
      return List.copyOf(clients);
    }
  }

  private static void end(List<Client> clients, Predicate<Client> which) {
    for (Client client : clients) {
      if (which.test(client)) {
        client.end();
      }
    }
  }

  /** Ends all connections and listens no more. Any thread. */
  @Override
  public void close() {
    certificates.stop();
    ChannelFuture freed = doorman.close();
    synchronized (clients) {
      closed = true;
    }
    endAll();
    if (freed != null && !freed.channel().eventLoop().inEventLoop()) {
      freed.awaitUninterruptibly();
    }
  }

  /** Where a connection is served. */
  private enum Place {
    GUEST,
    /** A guest that is not read any more, until nothing of it is under way. */
    LEAVING,
    /** Between two loops: neither may touch the connection. */
    MOVING,
    /** On one of the clients' loops. */
    HOME
  }

  private final class Client implements ClientConnection, Receiver {
    private final ClientId client;
    private final Connection connection;
    private final X509Certificate certificateOrNull;
    private final Endorsement claimsOrNull;
    private final PartialRequests.Account partial;
    private final Runnable ending = this::end;
    private volatile Instant certificateEnd;
    private Object attachment;
    private volatile Place place;

    /** The handler wants it read. */
    private boolean isWanted;

    Client(ClientId client, Connection connection, Place place) {
      this.client = client;
      this.connection = connection;
      this.place = place;
      partial = partials.new Account(client, this::evict);
      certificateOrNull = Tls.peerCertificateOrNull(connection.channel());
      claimsOrNull = claimsOf(certificateOrNull);
    }

    @Override
    public Endorsement claimsOrNull() {
      return claimsOrNull;
    }

    /** Found at the first look, which keeps that work out of a burst of connections. */
    private Instant certificateEnd() {
      if (certificateEnd == null) {
        certificateEnd = config.trust.endOf(certificateOrNull);
      }
      return certificateEnd;
    }

    private void evict() {
      counters.count(Event.PARTIAL_REQUEST_CLOSED);
      end();
    }

    @Override
    public void onLongFrame(int bytes) {
      handler.onLongMessage(this, bytes);
    }

    @Override
    public void onSilent() {
      complaints.count(
          Event.IDLE_CLOSED,
          NetworkCounters.NOBODY,
          connection.channel().remoteAddress(),
          "has been silent for too long");
    }

    @Override
    public void onPartial(int bytes) {
      partial.holds(bytes);
    }

    void arrive() {
      isWanted = true;
      handler.onConnected(this);
      setAutoRead(isWanted);
    }

    /** Any thread. */
    void end() {
      EventLoop loop = loop();
      if (!loop.isShuttingDown()) {
        loop.execute(() -> {
          if (loop() == loop && place != Place.MOVING) {
            close();
          } else {
            end();
          }
        });
      }
    }

    /** Does it, at the cost of the guests if it is one. */
    void serve(Runnable work) {
      if (place == Place.HOME) {
        work.run();
        return;
      }
      guestsOrNull.begin();
      try {
        work.run();
      } finally {
        if (guestsOrNull.end() && place == Place.GUEST) {
          place = Place.LEAVING;
          connection.pause();
          loop().execute(() -> leave(1));
        }
      }
    }

    private void leave(long waitMillis) {
      if (connection.isClosed()) {
        return;
      }
      if (!connection.isAtRest()) {
        if (waitMillis > LEAVE_MILLIS_MOST) {
          closeAsSlow();
        } else {
          loop().schedule(() -> leave(2 * waitMillis), waitMillis, TimeUnit.MILLISECONDS);
        }
        return;
      }
      handler.onLeaving(this);
      place = Place.MOVING;
      guestsOrNull.leave();
      counters.count(Event.MOVED);
      connection.moveTo(loops.next(), this::moved, this::moved);
    }

    /** Or it was closed on the way, which is told as always. */
    private void moved() {
      place = Place.HOME;
      if (connection.channel().isOpen()) {
        arrive();
      }
    }

    @Override
    public ClientId client() {
      return client;
    }

    @Override
    public EventLoop loop() {
      return connection.channel().eventLoop();
    }

    @Override
    public boolean isWritable() {
      return connection.isWritable();
    }

    @Override
    public void send(byte[] message) {
      if (!hasRoom() || !connection.send(message)) {
        closeAsSlow();
      }
    }

    private void closeAsSlow() {
      complaints.count(
          Event.SLOW_READER_CLOSED,
          NetworkCounters.NOBODY,
          connection.channel().remoteAddress(),
          "does not read what it is sent");
      connection.close();
    }

    /** When all clients together hold too much, those go that hold more than their share. */
    private boolean hasRoom() {
      long most = config.limits.outboundBytesOfAll();
      return held.get() <= most || connection.pending() <= most / Math.max(1, seats.taken());
    }

    @Override
    public void flush() {
      serve(connection::flush);
    }

    @Override
    public void setAutoRead(boolean on) {
      isWanted = on;
      if (on && place != Place.LEAVING) {
        connection.resume();
      } else {
        connection.pause();
      }
    }

    @Override
    public void close() {
      connection.close();
    }

    @Override
    public Object attachment() {
      return attachment;
    }

    @Override
    public void attach(Object newAttachment) {
      attachment = newAttachment;
    }

    @Override
    public void onFrame(byte[] payload) {
      serve(() -> handler.onMessage(this, payload));
    }

    @Override
    public void onTurnEnd() {
      handler.onReadComplete(this);
    }

    @Override
    public void onWritable() {
      handler.onWritable(this);
    }

    @Override
    public void onClosed() {
      if (place == Place.GUEST || place == Place.LEAVING) {
        guestsOrNull.leave();
      }
      partial.holds(0);
      seats.leave(client, ending);
      synchronized (clients) {
        clients.remove(this);
      }
      counters.count(Event.DISCONNECTED);
      handler.onDisconnected(this);
    }

    @Override
    public String toString() {
      return client + " at " + connection.channel().remoteAddress();
    }
  }

  private final class ClientJudge implements Doorman.Judge {
    @Override
    public Greeting.Reason refuse(Greeting greeting, X509Certificate shownOrNull) {
      if (!(greeting instanceof Greeting.ClientHello hello)) {
        return Greeting.Reason.ROLE;
      }
      Greeting.Reason stranger = config.group.refuse(hello.group());
      if (stranger != null) {
        return stranger;
      }
      if (shownOrNull != null
          && !ClientId.ofKey(shownOrNull.getPublicKey().getEncoded()).equals(hello.client())) {
        return Greeting.Reason.IDENTITY;
      }
      Endorsement claims = claimsOf(shownOrNull);
      if (config.trust.isRevoked(hello.client(), claims)) {
        return Greeting.Reason.REVOKED;
      }
      return seats.take(hello.client(), Seats.Party.of(claims, config.trust))
          ? null
          : Greeting.Reason.FULL;
    }

    @Override
    public RecvByteBufAllocator readSizes() {
      return Transports.smallReadSizes();
    }

    @Override
    public GroupId group() {
      return config.group;
    }

    @Override
    public Greeting hello() {
      return new Greeting.ReplicaHello(config.group, config.view.getAsInt(), config.self);
    }

    @Override
    public void lost(Greeting hello) {
      seats.giveBack(((Greeting.ClientHello) hello).client());
    }

    @Override
    public void accepted(Connection connection, Greeting hello) {
      ClientId id = ((Greeting.ClientHello) hello).client();
      boolean isGuest = guestsOrNull != null && guestsOrNull.admit();
      connection.moveTo(
          isGuest ? guestsOrNull.loop() : loops.next(),
          () -> adopt(new Client(id, connection, isGuest ? Place.GUEST : Place.HOME)),
          () -> {
            if (isGuest) {
              guestsOrNull.leave();
            }
            seats.giveBack(id);
          });
    }
  }

  private void adopt(Client client) {
    synchronized (clients) {
      clients.add(client);
      if (closed) {
        client.close();
      }
    }
    seats.sit(client.client, client.ending);
    counters.count(Event.CONNECTED);
    if (client.place == Place.GUEST) {
      client.connection.channel().pipeline().addFirst(new GuestReading(client::serve));
    }
    client.connection.use(client, NetworkCounters.NOBODY);
    client.arrive();
  }
}
