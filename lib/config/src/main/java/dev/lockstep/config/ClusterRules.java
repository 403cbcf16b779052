package dev.lockstep.config;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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

  private static final int MAX_WINDOW = 1024;
  private static final long MIN_CHECKPOINT_PERIOD = 10;
  private static final long MAX_CHECKPOINT_PERIOD = 1_000_000_000;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

  /** Each organisation that founds a Fabric service brings one. */
  private static final int MAX_AUTHORITIES = 128;

  private static final int MAX_PORT = 65_535;
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%-]{1,253}");

  private ClusterRules() {}

  static void check(
      String name, String id, View.Mode mode, int window, Limits limits, long checkpointPeriod) {
    Rule.require(
        ClusterConfig.NAME.matcher(name).matches(),
        "name is '" + name + "' but must be 1 to 40 letters, digits, dots, dashes, underscores");
    Rule.require(
        ID.matcher(id).matches(),
        "id is '" + id + "' but must be the 32 hexadecimal digits that 'lockstep init' made");
    Rule.range("window", window, 1, MAX_WINDOW);
    check(limits);
    Rule.range(
        "checkpoints.period", checkpointPeriod, MIN_CHECKPOINT_PERIOD, MAX_CHECKPOINT_PERIOD);
    Rule.require(
        mode == View.Mode.BYZANTINE
            || limits.authentication() == View.RequestAuthentication.VOUCHED,
        "requests is signed but must be vouched in mode crash, where nothing is signed");
  }

  static void checkAuthorities(List<X509Certificate> clientAuthorities) {
    Rule.require(
        clientAuthorities.size() <= MAX_AUTHORITIES,
        "clients.authority holds "
            + clientAuthorities.size()
            + " certificates but may hold at most "
            + MAX_AUTHORITIES);
  }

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
      Rule.require(ids.add(member.id()), "replicas.id " + member.id() + " appears twice");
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

  static void requireAuthority(ClusterConfig cluster, Path file) throws ConfigException {
    if (cluster.isOpen()) {
      throw new ConfigException(file + " is open to everybody; it has no authority");
    }
  }

  static void checkMember(int id, String host, int peerPort, int clientPort, int weight) {
    String key = "replicas[" + id + "].";
    Rule.range("replicas.id", id, 0, Integer.MAX_VALUE);
    Rule.require(
        HOST.matcher(host).matches(),
        key + "host is '" + host + "' but must be a host name or an address without a port");
    Rule.range(key + "peer-port", peerPort, 0, MAX_PORT);
    Rule.range(key + "client-port", clientPort, 0, MAX_PORT);
    Rule.range(key + "weight", weight, 1, 1_000_000);
  }

  static View firstView(
      View.Mode mode, int faults, int window, Limits limits, List<ClusterConfig.Member> members) {
    Rule.require(
        limits.policy().equals(Policy.DEFAULT),
        "a new cluster has the default policy; set another with a view change");
    return new View(
        0,
        1,
        mode,
        window,
        members.stream().map(member -> new View.Member(member.id(), member.weight())).toList(),
        faults,
        members.stream().map(ClusterConfig.Member::id).toList(),
        0,
        limits);
  }

  /** Sorts the members by id, and gives them these weights. */
  static void weigh(List<ClusterConfig.Member> members, List<Integer> weights) {
    Rule.require(
        weights.size() == members.size(),
        "there are " + weights.size() + " weights for " + members.size() + " replicas");
    members.sort(Comparator.comparingInt(ClusterConfig.Member::id));
    Iterator<Integer> next = weights.iterator();
    members.replaceAll(m ->
        new ClusterConfig.Member(
            m.id(),
            m.host(),
            m.peerPort(),
            m.clientPort(),
            next.next(),
            m.tlsPin(),
            m.signingKey()));
  }

  /** The access policy is null in a group that an earlier release has founded. */
  static void checkAccess(
      @Nullable Access access, Map<String, String> parameters, boolean knowsClients) {
    if (access != null) {
      access.encode();
      Rule.require(
          GroupRule.ORGANISATIONS.holdsUnder(ReservedParameters.rulesVersion(parameters)),
          "access needs the parameter "
              + ReservedParameters.RULES_VERSION
              + " that 'lockstep init' wrote");
      Rule.require(
          knowsClients || access.organisations().isEmpty(),
          "organisations need tls and certified clients; found a group without those with 'lockstep init'");
    }
  }
}
