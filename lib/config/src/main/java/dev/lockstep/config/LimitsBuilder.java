package dev.lockstep.config;

import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Makes the cluster-wide {@link Limits}. Not thread-safe. */
@NullMarked
public final class LimitsBuilder {
  private int batchRequests;
  private int batchBytes;
  private int requestBytes;
  private int sessionWindow;
  private int clientInFlight;
  private int sessionsPerClient;
  private int sessions;
  private int replyCacheBytes;
  private long sessionTimeoutMicros;
  private long openBoundMicros;
  private long clockBoundMicros;
  private RequestAuthentication authentication;
  private long requestTimeoutMicros;
  private final Policy policy;

  private LimitsBuilder(Limits from) {
    batchRequests = from.batchRequests();
    batchBytes = from.batchBytes();
    requestBytes = from.requestBytes();
    sessionWindow = from.sessionWindow();
    clientInFlight = from.clientInFlight();
    sessionsPerClient = from.sessionsPerClient();
    sessions = from.sessions();
    replyCacheBytes = from.replyCacheBytes();
    sessionTimeoutMicros = from.sessionTimeoutMicros();
    openBoundMicros = from.openBoundMicros();
    clockBoundMicros = from.clockBoundMicros();
    authentication = from.authentication();
    requestTimeoutMicros = from.requestTimeoutMicros();
    policy = from.policy();
  }

  /** Begins with the limits for a local network and vouched requests. */
  public static LimitsBuilder defaults() {
    return from(Limits.defaults(RequestAuthentication.VOUCHED));
  }

  /** Begins with these limits. */
  public static LimitsBuilder from(Limits limits) {
    return new LimitsBuilder(limits);
  }

  /** Most requests in a batch. */
  public LimitsBuilder batchRequests(int value) {
    batchRequests = value;
    return this;
  }

  /** Most bytes of operations in a batch. */
  public LimitsBuilder batchBytes(int value) {
    batchBytes = value;
    return this;
  }

  /** Most bytes of one operation. */
  public LimitsBuilder requestBytes(int value) {
    requestBytes = value;
    return this;
  }

  /** Requests that a session may have in flight. */
  public LimitsBuilder sessionWindow(int value) {
    sessionWindow = value;
    return this;
  }

  /** Commands that one identity may have in flight. */
  public LimitsBuilder clientInFlight(int value) {
    clientInFlight = value;
    return this;
  }

  /** Live sessions of one identity. */
  public LimitsBuilder sessionsPerClient(int value) {
    sessionsPerClient = value;
    return this;
  }

  /** Live sessions in total. */
  public LimitsBuilder sessions(int value) {
    sessions = value;
    return this;
  }

  /** Bytes of replies kept for clients that ask again, and so of the longest reply. */
  public LimitsBuilder replyCacheBytes(int value) {
    replyCacheBytes = value;
    return this;
  }

  /** A session that is silent for this long expires. */
  public LimitsBuilder sessionTimeout(Duration duration) {
    sessionTimeoutMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** How far ahead the deadline for opening a session may lie. */
  public LimitsBuilder openBound(Duration duration) {
    openBoundMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** The clocks of correct replicas agree within this. */
  public LimitsBuilder clockBound(Duration duration) {
    clockBoundMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /** Whether clients sign their requests, or replicas vouch for them. */
  public LimitsBuilder authentication(RequestAuthentication value) {
    authentication = value;
    return this;
  }

  /** How long all replicas wait for a leader; zero leaves it to each replica. */
  public LimitsBuilder requestTimeout(Duration duration) {
    requestTimeoutMicros = TimeUnit.MICROSECONDS.convert(duration);
    return this;
  }

  /**
   * Makes the limits.
   *
   * @throws IllegalArgumentException with a sentence if a value is out of range
   */
  public Limits build() {
    Limits limits =
        new Limits(
            batchRequests,
            batchBytes,
            requestBytes,
            sessionWindow,
            clientInFlight,
            sessionsPerClient,
            sessions,
            replyCacheBytes,
            sessionTimeoutMicros,
            openBoundMicros,
            clockBoundMicros,
            authentication,
            requestTimeoutMicros,
            policy);
    ClusterRules.check(limits);
    return limits;
  }
}
