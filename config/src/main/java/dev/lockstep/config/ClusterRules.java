package dev.lockstep.config;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What the values of a cluster must be, each and together; in sentences. */
final class ClusterRules {
  private static final int MAX_BATCH_REQUESTS = 1 << 16;
  private static final int MAX_BYTES = 1 << 30;
  private static final int MAX_OPERATION = 64 << 20;
  private static final int MAX_SESSIONS = 10_000_000;
  private static final int MAX_SESSION_WINDOW = 4096;
  private static final int MAX_IN_FLIGHT = 1 << 20;

  /** What a request takes in a decision beside its operation: reference, header, signature. */
  private static final int REQUEST_OVERHEAD = 512;

  /** What else a decision has: its certificate above all. */
  private static final int OTHER_BYTES = 1 << 20;

  private static final long MILLISECOND = 1000L;
  private static final long YEAR = 365L * 24 * 3600 * 1_000_000;

  private ClusterRules() {}

  static void check(Limits limits) {
    Rule.range("limits.batch-requests", limits.batchRequests(), 1, MAX_BATCH_REQUESTS);
    Rule.range("limits.batch-bytes", limits.batchBytes(), 1, MAX_BYTES);
    Rule.range("limits.request-bytes", limits.requestBytes(), 1, MAX_OPERATION);
    Rule.range("limits.session-window", limits.sessionWindow(), 1, MAX_SESSION_WINDOW);
    Rule.range("limits.client-in-flight", limits.clientInFlight(), 1, MAX_IN_FLIGHT);
    Rule.range("limits.sessions", limits.sessions(), 1, MAX_SESSIONS);
    Rule.require(
        limits.sessionsPerClient() >= 2 && limits.sessionsPerClient() <= limits.sessions(),
        "limits.sessions-per-client is "
            + limits.sessionsPerClient()
            + " but must be 2 to limits.sessions, which is "
            + limits.sessions());
    Rule.range("limits.reply-cache-bytes", limits.replyCacheBytes(), 1, MAX_BYTES);
    long decision =
        (long) Math.max(limits.batchBytes(), limits.requestBytes())
            + (long) REQUEST_OVERHEAD * limits.batchRequests();
    Rule.require(
        decision <= CodecLimits.MESSAGE_BYTES - OTHER_BYTES,
        "limits.batch-bytes, limits.request-bytes and limits.batch-requests allow batches of "
            + decision
            + " bytes, but a message between replicas has room for "
            + (CodecLimits.MESSAGE_BYTES - OTHER_BYTES)
            + ": make them smaller");
    micros("limits.session-timeout", limits.sessionTimeoutMicros());
    micros("limits.open-bound", limits.openBoundMicros());
    micros("limits.clock-bound", limits.clockBoundMicros());
    if (limits.requestTimeoutMicros() != 0) {
      micros("limits.request-timeout", limits.requestTimeoutMicros());
    }
  }

  private static void micros(String key, long value) {
    Rule.require(
        value >= MILLISECOND && value <= YEAR,
        key + " is " + value + " us but must be 1 ms to 365 days");
  }

  static void check(View.Mode mode, int faults, List<ClusterConfig.Member> members) {
    Rule.range("faults", faults, 0, members.size());
    int most = ClusterConfig.mostFaults(mode, members.size());
    Rule.require(
        faults <= most,
        "faults is "
            + faults
            + " but "
            + members.size()
            + " replicas tolerate at most "
            + most
            + " in mode "
            + mode.name().toLowerCase(Locale.ROOT)
            + " ("
            + (mode == View.Mode.BYZANTINE ? 3 : 2)
            + " faults + 1 replicas are needed)");
  }

  /** Refuses replicas that share what each must have of its own. */
  static void checkDistinct(List<ClusterConfig.Member> members) {
    Set<Integer> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    Set<Object> keys = new HashSet<>();
    for (ClusterConfig.Member member : members) {
      String which = "replicas[" + member.id() + "]";
      Rule.require(ids.add(member.id()), "replicas.id " + member.id() + " is there twice");
      for (int port : new int[] {member.peerPort(), member.clientPort()}) {
        Rule.require(
            port == 0 || addresses.add(member.host().toLowerCase(Locale.ROOT) + " port " + port),
            which
                + " uses "
                + member.host()
                + " port "
                + port
                + " but each replica needs two ports of its own");
      }
      Rule.require(
          keys.add(member.tlsPin()), which + ".tls-pin must not be that of another replica");
      Rule.require(
          keys.add(member.signingKey()),
          which + ".signing-key must not be that of another replica");
    }
  }
}
