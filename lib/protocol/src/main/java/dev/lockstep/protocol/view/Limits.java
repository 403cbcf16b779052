package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.View.RequestAuthentication;

/**
 * Cluster-wide limits.
 *
 * @param batchRequests most requests in a batch; see also {@link #batchCommands}
 * @param batchBytes most bytes of bodies in a batch
 * @param requestBytes most bytes of one operation
 * @param sessionWindow requests that a session may have outstanding
 * @param clientInFlight commands that one identity may have under way, in all of its sessions
 * @param sessionsPerClient live sessions of one identity
 * @param sessions live sessions in total
 * @param replyCacheBytes bytes of held replies in total, and so of the longest single one
 * @param sessionTimeoutMicros ordered time without a request after which a session expires
 * @param openBoundMicros how far ahead of ordered time the deadline of an OPEN may lie
 * @param clockBoundMicros bound within which correct clocks agree (RULES 7)
 * @param requestTimeoutMicros how long replicas wait for a leader (RULES 36); 0 if each has its own
 *     patience
 * @param policy options for wide-area networks
 */
public record Limits(
    int batchRequests,
    int batchBytes,
    int requestBytes,
    int sessionWindow,
    int clientInFlight,
    int sessionsPerClient,
    int sessions,
    int replyCacheBytes,
    long sessionTimeoutMicros,
    long openBoundMicros,
    long clockBoundMicros,
    RequestAuthentication authentication,
    long requestTimeoutMicros,
    Policy policy) {

  private static final int TIMEOUT_VERSION = 3;
  private static final int POLICY_VERSION = 4;

  /** With the default policy. */
  public Limits(
      int batchRequests,
      int batchBytes,
      int requestBytes,
      int sessionWindow,
      int clientInFlight,
      int sessionsPerClient,
      int sessions,
      int replyCacheBytes,
      long sessionTimeoutMicros,
      long openBoundMicros,
      long clockBoundMicros,
      RequestAuthentication authentication,
      long requestTimeoutMicros) {
    this(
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
        Policy.DEFAULT);
  }

  /** Each replica has its own patience. */
  public Limits(
      int batchRequests,
      int batchBytes,
      int requestBytes,
      int sessionWindow,
      int clientInFlight,
      int sessionsPerClient,
      int sessions,
      int replyCacheBytes,
      long sessionTimeoutMicros,
      long openBoundMicros,
      long clockBoundMicros,
      RequestAuthentication authentication) {
    this(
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
        0);
  }

  /** The same with what a group can change while it runs. */
  public Limits with(int bytesOfBatch, long boundOfClocks, long requestTimeout) {
    return new Limits(
        batchRequests,
        bytesOfBatch,
        requestBytes,
        sessionWindow,
        clientInFlight,
        sessionsPerClient,
        sessions,
        replyCacheBytes,
        sessionTimeoutMicros,
        openBoundMicros,
        boundOfClocks,
        authentication,
        requestTimeout,
        policy);
  }

  /** The same with another policy. */
  public Limits with(Policy other) {
    return new Limits(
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
        other);
  }

  /** How long to wait for a leader, in microseconds, where a replica would wait so long. */
  public long requestTimeoutOr(long own) {
    return requestTimeoutMicros == 0 ? own : requestTimeoutMicros;
  }

  /**
   * Bytes of requests, with what holding them costs, that one identity may have under way; one
   * request may always be.
   */
  public long clientInFlightBytes() {
    return Math.max(4L * batchBytes, requestBytes + 1024L);
  }

  /**
   * Most commands in a batch. An instance's votes and signatures cost as much as a thousand empty
   * commands in bundles, and several times that in a larger group.
   */
  public int batchCommands() {
    return 4 * batchRequests;
  }

  /** Limits for a local network. */
  public static Limits defaults(RequestAuthentication authentication) {
    return new Limits(
        1024,
        1 << 20,
        100_000,
        64,
        4096,
        4096,
        100_000,
        64 << 20,
        600_000_000L,
        60_000_000L,
        500_000L,
        authentication);
  }

  /**
   * Whether a result is small enough to be sent to a client. One that is not counts as forgotten
   * from the start: the client hears that the command was executed, and nothing more.
   */
  public boolean isSendable(Bytes result) {
    return result.length() <= replyCacheBytes;
  }

  /** The oldest version of a view or a view change that can hold these limits: 1, 3 or 4. */
  int version() {
    if (!policy.equals(Policy.DEFAULT)) {
      return POLICY_VERSION;
    }
    return requestTimeoutMicros == 0 ? 1 : TIMEOUT_VERSION;
  }

  /** Writes what later versions add to {@link #encodeTo}. */
  void encodeLaterTo(Encoder out, int version) {
    if (version >= TIMEOUT_VERSION) {
      out.i64(requestTimeoutMicros);
    }
    if (version >= POLICY_VERSION) {
      policy.encodeTo(out);
    }
  }

  /** These limits with what {@link #encodeLaterTo} wrote. */
  Limits withLater(Decoder in, int version) throws DecodeException {
    Limits timed = version < TIMEOUT_VERSION ? this : with(batchBytes, clockBoundMicros, in.i64());
    return version < POLICY_VERSION ? timed : timed.with(Policy.decode(in));
  }

  /** What the first version holds. */
  void encodeTo(Encoder out) {
    out.i32(batchRequests).i32(batchBytes).i32(requestBytes).i32(sessionWindow);
    out.i32(clientInFlight)
        .i32(sessionsPerClient)
        .i32(sessions)
        .i32(replyCacheBytes)
        .i64(sessionTimeoutMicros);
    out.i64(openBoundMicros).i64(clockBoundMicros).u8(authentication.ordinal());
  }

  static Limits decode(Decoder in) throws DecodeException {
    return new Limits(
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i32(),
        in.i64(),
        in.i64(),
        in.i64(),
        in.oneOf(RequestAuthentication.values(), "authentication"));
  }
}
