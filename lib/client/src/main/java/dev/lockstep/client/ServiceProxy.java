package dev.lockstep.client;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.Need;
import dev.lockstep.api.PushListener;
import dev.lockstep.api.Sealer;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.config.KnownViews;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClientSigner;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.network.NetworkLimits;
import dev.lockstep.network.ReplicaLinks;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.network.Transports;
import dev.lockstep.network.Trust;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.Lane;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.View;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.opentelemetry.api.OpenTelemetry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client of a replicated service (the papers' ServiceProxy): one identity, one connection to each
 * replica, any number of sessions. May be made before any replica runs; calls wait for enough of
 * them within their time. Safe for any number of threads.
 *
 * <p>The proxy is a {@link Caller} itself, with a session that is opened by its first call. Whoever
 * needs orders that do not wait for one another opens more of them with {@link #openSession}.
 *
 * <p>A proxy keeps the JVM alive only while it has calls in flight or a push listener.
 *
 * <pre>{@code
 * ClientDirectory directory = ClientDirectory.open(Path.of("cluster/client"));
 * try (ServiceProxy proxy = ServiceProxy.builder(directory).build()) {
 *   byte[] reply = proxy.invokeOrdered(command);
 * }
 * }</pre>
 */
public final class ServiceProxy extends Caller implements AutoCloseable {
  /** How long replicas have to confirm that sessions are closed. */
  private static final long CLOSE_MILLIS = 1000;

  private final ProxyLoop proxyLoop;
  private final DirectCalls direct;
  private final OwnAccess access;
  private final Sealer sealer;
  private final ReadWatches watches;
  private final Object proving = new Object();
  private dev.lockstep.config.Trust trust;
  private int trustedViews;
  private final ConnectionFaults connectionFaults;
  private final Future<?> reminder;
  private final ClusterConfig cluster;
  private final Map<Integer, Long> silentSince = new HashMap<>();
  private final EventLoopGroup ownGroup;
  private final Semaphore inFlight;

  /** Null if the loops are the application's. */
  private final KeepAlive keepAlive;

  /** Null unless the application gave a registry. */
  private final ProxyMetrics metrics;

  /** Null unless the application gave an OpenTelemetry. */
  private final ProxyTraces traces;

  private final long callTimeoutMicros;
  private final UUID id;
  private final ClientCredentials credentials;
  private final NetworkCounters networkCounters;
  private final AtomicLong nextHandle = new AtomicLong(ProxyLoop.SHARED_HANDLE + 1);
  private final Lane lane = new Lane(nextHandle.getAndIncrement());

  private ServiceProxy(Builder builder) {
    cluster = builder.cluster;
    credentials = builder.credentials;
    View view = cluster.view();
    callTimeoutMicros = builder.settings.timing().callTimeoutMicros();
    inFlight = new Semaphore(builder.maxInFlight);
    id = new UUID(credentials.id().high(), credentials.id().low());
    ownGroup = builder.group == null ? Transports.daemonLoops(1, "lockstep-client") : null;
    EventLoop loop = (ownGroup == null ? builder.group : ownGroup).next();
    networkCounters = new NetworkCounters();
    ClusterTrust known = cluster.trust();
    ClusterVerifier verifier = cluster.verifier();
    Bytes presented = credentials.certified().presented(known);
    access = new OwnAccess(credentials.id(), presented, builder.views.newest(view));
    sealer = builder.sealer != null ? builder.sealer : new RingSealer(this, builder.keyRings);
    Contacts contacts = new Contacts(cluster, known, verifier);
    proxyLoop =
        new ProxyLoop(
            loop, new KnownGroup(view, contacts, builder.views), builder.clock, inFlight::release);
    int room = builder.maxInFlight;
    keepAlive =
        ownGroup == null
            ? null
            : new KeepAlive(loop, () -> inFlight.availablePermits() < room || isWaiting());
    metrics =
        builder.meters == null
            ? null
            : new ProxyMetrics(
                builder.meters,
                cluster.name(),
                id,
                () -> room - inFlight.availablePermits(),
                networkCounters);
    traces = builder.telemetry == null ? null : new ProxyTraces(builder.telemetry, cluster.name());
    ReplicaLinks links =
        new ReplicaLinks(
            loop,
            new ReplicaLinks.Config(
                credentials.id(),
                new GroupId(cluster.clusterDigest(), cluster.configurationDigest()),
                () -> proxyLoop.group().view().id(),
                cluster.members().stream().map(KnownGroup::endpoint).toList(),
                cluster.tls()
                    ? new TlsIdentity(credentials.key(), List.of(credentials.certificate()))
                    : null,
                trust(known),
                NetworkLimits.forReplicas(view.limits())),
            proxyLoop,
            networkCounters);
    boolean signed = view.requestsAreSigned();
    Signer signer = signed ? new ClientSigner(credentials) : null;
    ClientConfig config =
        new ClientConfig(
            credentials.id(),
            cluster.domains().now(),
            view,
            builder.settings.timing(),
            randomDigest(),
            Math.max(builder.maxInFlight, builder.settings.queuedCalls()),
            presented);
    CertificateEnd certificateEnd = new CertificateEnd(cluster, credentials);
    certificateEnd.warn();
    reminder = loop.scheduleWithFixedDelay(certificateEnd::warn, 1, 1, TimeUnit.DAYS);
    connectionFaults = new ConnectionFaults(links, certificateEnd);
    direct = new DirectCalls(proxyLoop, links, connectionFaults);
    watches = new ReadWatches(direct);
    proxyLoop.start(
        actions -> new Client(config, Rules.standard().quorum(), signer, verifier, actions),
        config.timing().retransmitMicros(),
        links,
        direct);
  }

  private boolean isWaiting() {
    return proxyLoop.isListening() || direct.isBusy();
  }

  private static Trust trust(ClusterTrust trust) {
    return new Trust() {
      @Override
      public int replicaOf(byte[] subjectPublicKeyInfo) {
        return trust.replicaOf(subjectPublicKeyInfo);
      }

      @Override
      public boolean isClient(X509Certificate[] chain) {
        return trust.isClient(chain);
      }
    };
  }

  private static Digest randomDigest() {
    byte[] seed = new byte[Digest.BYTES];
    new SecureRandom().nextBytes(seed);
    return Digest.hash(seed);
  }

  /** Begins a proxy for a cluster. */
  public static Builder builder(ClusterConfig cluster, ClientCredentials credentials) {
    return new Builder(cluster, credentials);
  }

  /**
   * Begins the proxy of a folder that {@code lockstep init} or {@code lockstep client-cert} made,
   * with the folder's settings. It follows changes of the group and notes them for the next start.
   */
  public static Builder builder(ClientDirectory directory) {
    Builder builder = builder(directory.cluster(), directory.credentials());
    builder.keyRings = directory.clusterFile().toAbsolutePath().getParent();
    return builder.settings(directory.settings()).views(directory.views());
  }

  /** Settings of a proxy. Not thread-safe. */
  public static final class Builder {
    private final ClusterConfig cluster;
    private final ClientCredentials credentials;
    private ClientSettings settings = ClientSettings.defaults();
    private int maxInFlight = 4096;
    private KnownViews views = KnownViews.of(List.of());
    private EventLoopGroup group;
    private InstantSource clock = InstantSource.system();
    private MeterRegistry meters;
    private OpenTelemetry telemetry;
    private Path keyRings;
    private Sealer sealer;

    private Builder(ClusterConfig cluster, ClientCredentials credentials) {
      this.cluster = Objects.requireNonNull(cluster, "cluster");
      this.credentials = Objects.requireNonNull(credentials, "credentials");
    }

    /** Patience and queues; by default those for a local network. */
    public Builder settings(ClientSettings settings) {
      this.settings = settings;
      return this;
    }

    /**
     * Calls that may be under way or queued at a time, 4096 by default. Beyond that, calls that do
     * not block fail with BUSY, and calls that block wait.
     */
    public Builder maxInFlight(int calls) {
      if (calls < 1) {
        throw new IllegalArgumentException("maxInFlight is " + calls + " but must be at least 1");
      }
      maxInFlight = calls;
      return this;
    }

    /**
     * How the group is known to have changed since it was made. The proxy finds out by itself as
     * long as it reaches anybody whom the configuration names; and keeps this up to date.
     */
    public Builder views(KnownViews known) {
      views = known;
      return this;
    }

    /** Uses these loops, which stay the caller's to close, instead of one of its own. */
    public Builder eventLoops(EventLoopGroup loops) {
      group = loops;
      return this;
    }

    /**
     * Registers the {@code lockstep.proxy} meters there. The application brings Micrometer, and
     * closes the registry.
     */
    public Builder meterRegistry(MeterRegistry registry) {
      meters = Objects.requireNonNull(registry, "registry");
      return this;
    }

    /**
     * Each call continues the trace of the thread that makes it. The application brings
     * OpenTelemetry, and closes it.
     */
    public Builder openTelemetry(OpenTelemetry openTelemetry) {
      telemetry = Objects.requireNonNull(openTelemetry, "openTelemetry");
      return this;
    }

    /** The wall clock, for tests that move the replicas' clocks. Timeouts do not follow it. */
    public Builder clock(InstantSource source) {
      clock = Objects.requireNonNull(source, "source");
      return this;
    }

    /** Seals values with this, in place of the key ring beside {@code cluster.yaml}. */
    public Builder sealer(Sealer other) {
      sealer = Objects.requireNonNull(other, "other");
      return this;
    }

    /** Makes the proxy, which begins to connect. */
    public ServiceProxy build() {
      return new ServiceProxy(this);
    }
  }

  /** The identity under which services see this client. */
  public UUID id() {
    return id;
  }

  /** See {@link ClientCredentials#keyedHash}. */
  public byte[] keyedHash(byte[] message) {
    return credentials.keyedHash(message);
  }

  /** The digest with which the group was founded, as {@code ServiceHost.cluster} gives it. */
  public byte[] cluster() {
    return new Encoder().digest(cluster.clusterDigest()).toByteArray();
  }

  /** The longest operation that the group accepts: {@code limits.request-bytes}. */
  public int maxOperationBytes() {
    return loop().group().view().limits().requestBytes();
  }

  /**
   * The view in force, for which it asks the group. In a callback it is the {@link #view}.
   *
   * @throws InvocationException if too few replicas answer in time
   */
  public View currentView() {
    if (proxyLoop.loop().inEventLoop() || view().managers().needed() == 0) {
      return view();
    }
    try {
      int seconds = (int) Math.max(1, TimeUnit.MICROSECONDS.toSeconds(callTimeoutMicros));
      return new GroupManager(cluster, this, List.of()).refresh(seconds);
    } catch (TimeoutException e) {
      throw new InvocationTimeoutException(Outcome.NOT_EXECUTED, e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvocationException(Outcome.NOT_EXECUTED, "interrupted");
    }
  }

  /** The newest view that was proved to this client. */
  public View view() {
    return loop().group().view();
  }

  /**
   * Asks the service of one replica, see {@link dev.lockstep.api.DirectQueries}. That replica may
   * lie, so check the answer against a hash or a signature.
   *
   * @param query at most 64 KiB
   * @return completes on the client's network thread, or fails with an {@link InvocationException}
   */
  public CompletableFuture<byte[]> askOne(int replica, byte[] query) {
    if (view().anyOrNull(replica) == null) {
      return CompletableFuture.failedFuture(
          DirectCalls.refusal("there is no replica " + replica + " in view " + view().id()));
    }
    return ask(query, new DirectCalls.OneAnswer(replica, access));
  }

  /**
   * Has f+1 members of the current view sign the same statement, see {@link
   * dev.lockstep.api.Attesting}. {@link dev.lockstep.config.Trust} verifies the note offline.
   *
   * @param query at most 64 KiB
   * @return completes on the client's network thread, or fails with an {@link InvocationException}
   */
  public CompletableFuture<SignedNote> attest(byte[] query) {
    return attest(query, Duration.ZERO);
  }

  /**
   * As {@link #attest(byte[])}, but then waits so long for the other members. Their signatures keep
   * the note valid when signers leave. A member that stays silent is not awaited for a minute.
   */
  public CompletableFuture<SignedNote> attest(byte[] query, Duration patience) {
    return ask(query, new Attestation(loop().group(), patience, silentSince, access));
  }

  /** Verifies the group's notes, with the views that were proved to this client. */
  public dev.lockstep.config.Trust trust() {
    // Proving a long chain of views is slow, so it is done once for each view.
    synchronized (proving) {
      var chain = loop().group().chain();
      if (trust == null || trustedViews != chain.size()) {
        trust = dev.lockstep.config.Trust.of(cluster, chain);
        trustedViews = chain.size();
      }
      return trust;
    }
  }

  ReadWatches watches() {
    return watches;
  }

  private <T> CompletableFuture<T> ask(byte[] query, DirectCalls.Goal<T> goal) {
    CompletableFuture<T> result = direct.start(query, goal, callTimeoutMicros);
    holdJvm();
    return result;
  }

  /** What its connections came to. */
  public NetworkCounters networkCounters() {
    return networkCounters;
  }

  /** A session of its own within this proxy. */
  public ClientSession openSession() {
    return new ClientSession(this, nextHandle.getAndIncrement());
  }

  /** Takes what repliers push to this client from now on; replaces an earlier listener. */
  public void onPush(PushListener listener) {
    proxyLoop.onPush(listener);
    holdJvm();
  }

  private void holdJvm() {
    if (keepAlive != null) {
      keepAlive.hold();
    }
  }

  private void observe(Call call) {
    if (metrics != null) {
      metrics.observe(call);
    }
    if (traces != null) {
      traces.observe(call);
    }
  }

  @Override
  ServiceProxy proxy() {
    return this;
  }

  @Override
  Lane lane() {
    return lane;
  }

  /** The loop knows. */
  @Override
  boolean isOver() {
    return false;
  }

  @Override
  long timeoutMicros() {
    return callTimeoutMicros;
  }

  /** Asks for another view, see {@link GroupManager}. */
  CompletableFuture<byte[]> reconfigure(byte[] change) {
    return submit(new Call(this, change, Request.Kind.RECONFIGURE, null, null, null));
  }

  /**
   * Whether the access policy of the newest {@linkplain #view known view} gives this client that.
   * Only the replicas decide; they also know of revocations.
   */
  public boolean allows(Need need) {
    return access.foreseenRefusal(view(), need) == null;
  }

  /**
   * Throws the {@link ForbiddenException} that names the remedy, unless it {@link #allows} that.
   */
  public void require(Need need) {
    byte[] refusal = access.foreseenRefusal(view(), need);
    if (refusal != null) {
      throw Objects.requireNonNull(access.refusalIn(refusal));
    }
  }

  Sealer ownSealer() {
    return sealer;
  }

  OwnAccess access() {
    return access;
  }

  /** The thread of this proxy, for what is no call. */
  ProxyLoop loop() {
    return proxyLoop;
  }

  /** Takes a call; one for which there is no room fails at once. */
  CompletableFuture<byte[]> submit(Call call) {
    observe(call);
    if (call.session.isOver()) {
      call.fail(sessionIsOver());
    } else if (inFlight.tryAcquire()) {
      holdJvm();
      proxyLoop.submit(call);
    } else {
      call.fail(
          new InvocationException(
              Outcome.BUSY, "too much is in flight; the operation was not sent"));
    }
    return call.future;
  }

  private static InvocationException sessionIsOver() {
    return new InvocationException(
        Outcome.NOT_EXECUTED, "the session is closed; the operation was not executed");
  }

  /** Takes a call, waits for room, and for its result. */
  byte[] await(Call call) {
    if (proxyLoop.loop().inEventLoop()) {
      throw new IllegalStateException(
          "a call that waits would block the thread that has to answer it; use the Async form in"
              + " callbacks");
    }
    observe(call);
    try {
      if (call.session.isOver()) {
        throw sessionIsOver();
      }
      awaitRoom(call.session.timeoutMicros());
    } catch (InvocationException e) {
      call.fail(e);
      throw e;
    }
    proxyLoop.submit(call);
    try {
      return call.future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvocationException(
          Outcome.MAY_EXECUTE, "interrupted; the operation may still be executed");
    } catch (ExecutionException e) {
      InvocationException failure = (InvocationException) e.getCause();
      // With the caller's stack, which is the one that helps.
      failure.setStackTrace(new Throwable().getStackTrace());
      throw failure;
    }
  }

  private void awaitRoom(long timeoutMicros) {
    try {
      if (!inFlight.tryAcquire(timeoutMicros, TimeUnit.MICROSECONDS)) {
        throw new InvocationTimeoutException(
            Outcome.NOT_EXECUTED,
            "too much was in flight for too long; the operation was not sent");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvocationException(
          Outcome.NOT_EXECUTED, "interrupted before the operation was sent");
    }
  }

  /**
   * Ends all sessions and connections; waits for that, for a second at most. Calls under way fail,
   * with what is then known of them; later ones fail as not executed. Closing again does nothing.
   */
  @Override
  public void close() {
    reminder.cancel(false);
    CompletableFuture<Void> over = proxyLoop.close(CLOSE_MILLIS);
    if (metrics != null) {
      metrics.close();
    }
    if (ownGroup != null) {
      over.thenRun(() -> ownGroup.shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }
    if (!proxyLoop.loop().inEventLoop()) {
      over.join();
    }
  }

  /**
   * Completes the message of a caller that has stopped waiting with the causes that this client
   * knows: refused connections, full disks or its expired certificate.
   */
  public String explainTimeout(String message) {
    return connectionFaults.explain(proxyLoop.fullDisks.explain(message));
  }

  String explainTimeout() {
    return explainTimeout("no quorum of replicas answered in time");
  }
}
