package dev.lockstep.config;

import static dev.lockstep.config.Yaml.line;
import static dev.lockstep.config.Yaml.quoted;

import dev.lockstep.config.ClusterConfig.Member;
import dev.lockstep.crypto.Pem;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A {@link ClusterConfig} as YAML. All keys must be there: a default could differ by version. */
final class ClusterFile {
  private static final Map<String, View.Mode> MODES =
      new TreeMap<>(Map.of("byzantine", View.Mode.BYZANTINE, "crash", View.Mode.CRASH));

  private static final Map<String, View.RequestAuthentication> AUTHENTICATION =
      new TreeMap<>(
          Map.of(
              "vouched",
              View.RequestAuthentication.VOUCHED,
              "signed",
              View.RequestAuthentication.SIGNED));

  private static final String CERTIFIED = "certified";
  private static final Map<String, Boolean> ACCESS =
      new TreeMap<>(Map.of(CERTIFIED, true, "open", false));

  /**
   * Version 2 adds {@code restored[].view} and {@code parameters}, 3 {@code
   * clients.founding-authority}, and 4 {@code access}. The oldest that suffices is written.
   */
  private static final int VERSION = 4;

  /** Stands for {@code limits.client-in-flight} in a cluster of release 7ce7ce7; never changes. */
  private static final int LEGACY_IN_FLIGHT = 4096;

  private ClusterFile() {}

  static ClusterConfig read(Path file) throws IOException {
    Section top = Section.read(file, VERSION);
    String name = top.string("name");
    String id = top.string("id");
    View.Mode mode = top.oneOf("mode", MODES);
    int faults = top.integer("faults");
    int window = top.integer("window");
    View.RequestAuthentication authentication = top.oneOf("requests", AUTHENTICATION);
    boolean tls = top.flag("tls");
    Section clients = top.section("clients");
    List<X509Certificate> founding =
        clients.has("founding-authority")
            ? clients.parsed("founding-authority", Pem::certificates)
            : List.of();
    List<X509Certificate> authorities = authorities(clients);
    List<Member> members = new ArrayList<>();
    for (Section replica : top.sections("replicas")) {
      members.add(member(replica));
    }
    Section limitKeys = top.section("limits");
    // Release 7ce7ce7 had neither key. Every later 'init' writes both.
    boolean legacy = !limitKeys.names("client-in-flight") && !top.names("managers");
    Limits limits = limits(limitKeys, authentication, legacy);
    Section checkpoints = top.section("checkpoints");
    long period = checkpoints.integer("period");
    checkpoints.end();
    List<Domains.Restored> restored = new ArrayList<>();
    if (top.has("restored")) {
      for (Section each : top.sections("restored")) {
        restored.add(restored(each));
      }
    }
    View.Managers managers = View.Managers.NOBODY;
    if (top.has("managers")) {
      managers = managers(top.section("managers"));
    }
    List<Member> joined = new ArrayList<>();
    if (top.has("joined")) {
      for (Section each : top.sections("joined")) {
        joined.add(member(each));
      }
    }
    SortedMap<String, String> parameters = ServiceParameters.read(top);
    Access access = top.has("access") ? AccessSection.read(top.section("access")) : null;
    top.end();
    View.Managers agreed = managers;
    return top.checked(() ->
        new ClusterConfig(
            name,
            id,
            mode,
            faults,
            window,
            limits,
            period,
            tls,
            authorities,
            members,
            restored,
            agreed,
            joined,
            legacy,
            parameters,
            founding,
            access));
  }

  private static View.Managers managers(Section section) throws IOException {
    int needed = section.integer("needed");
    List<Bytes> keys = new ArrayList<>();
    for (Section each : section.sections("keys")) {
      keys.add(each.parsed("key", ClusterFile::publicKey).raw());
      each.end();
    }
    section.end();
    return section.checked(() -> new View.Managers(keys, needed));
  }

  /** Reads what {@link #write(Member)} wrote; some of them may be in one file. */
  static List<Owner> readOwners(Path file) throws IOException {
    Section top = Section.read(file, RulesVersion.NEWEST);
    List<Owner> owners = new ArrayList<>();
    for (Section replica : top.sections("replicas")) {
      boolean hasKey = replica.has(Owner.MANAGER_KEY);
      Bytes key = hasKey ? replica.parsed(Owner.MANAGER_KEY, ClusterFile::publicKey).raw() : null;
      boolean isNamed = replica.has(Owner.ORGANISATION) || replica.has(Owner.AUTHORITY);
      String name = isNamed ? replica.text(Owner.ORGANISATION) : null;
      X509Certificate authority =
          isNamed ? replica.parsed(Owner.AUTHORITY, Pem::certificate) : null;
      Bytes sealingKey = Owner.sealingKeyIn(replica);
      Member member = member(replica);
      owners.add(replica.checked(() -> new Owner(member, key, name, authority, sealingKey)));
    }
    top.end();
    return owners;
  }

  /** What a replica tells those who make a cluster with it. */
  static String write(Member member) {
    return "# One replica of a cluster. Public: for 'lockstep init --join'.\n\nreplicas:\n"
        + replicas(List.of(member));
  }

  private static Domains.Restored restored(Section each) throws IOException {
    long after = each.number("after");
    Digest id = each.parsed("id", ClusterFile::digest);
    View view = each.has("view") ? each.parsed("view", ClusterFile::view) : null;
    each.end();
    return each.checked(() -> new Domains.Restored(after, id, view));
  }

  private static View view(String base64) {
    try {
      Decoder in =
          new Decoder(Base64.getDecoder().decode(Section.unwrap(base64)), CodecLimits.DEFAULTS);
      View view = View.decode(in);
      in.end();
      return view;
    } catch (DecodeException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "it is not the view that 'lockstep restore' wrote (" + e.getMessage() + ")", e);
    }
  }

  private static List<X509Certificate> authorities(Section clients) throws IOException {
    List<X509Certificate> authorities = List.of();
    if (clients.oneOf("access", ACCESS)) {
      authorities = clients.parsed("authority", Pem::certificates);
    }
    clients.end();
    return authorities;
  }

  private static Member member(Section replica) throws IOException {
    int id = replica.integer("id");
    String host = replica.string("host");
    int peerPort = replica.port("peer-port");
    int clientPort = replica.port("client-port");
    int weight = replica.integer("weight");
    Digest pin = replica.parsed("tls-pin", ClusterFile::digest);
    SigningPublicKey key = replica.parsed("signing-key", ClusterFile::publicKey);
    replica.end();
    return replica.checked(() -> new Member(id, host, peerPort, clientPort, weight, pin, key));
  }

  static SigningPublicKey publicKey(String hex) {
    return SigningPublicKey.parse(Section.unwrap(hex));
  }

  private static Digest digest(String hex) {
    byte[] bytes = HexFormat.of().parseHex(Section.unwrap(hex));
    if (bytes.length != Digest.BYTES) {
      throw new IllegalArgumentException("a pin is 64 hexadecimal digits");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  private static Limits limits(
      Section limits, View.RequestAuthentication authentication, boolean legacy)
      throws IOException {
    Limits read =
        new Limits(
            limits.integer("batch-requests"),
            limits.size("batch-bytes"),
            limits.size("request-bytes"),
            limits.integer("session-window"),
            legacy ? LEGACY_IN_FLIGHT : limits.integer("client-in-flight"),
            limits.integer("sessions-per-client"),
            limits.integer("sessions"),
            limits.size("reply-cache-bytes"),
            limits.quantity("session-timeout", Units.DURATION),
            limits.quantity("open-bound", Units.DURATION),
            limits.quantity("clock-bound", Units.DURATION),
            authentication,
            limits.has("request-timeout") ? limits.quantity("request-timeout", Units.DURATION) : 0);
    limits.end();
    return read;
  }

  static String write(ClusterConfig cluster) {
    Limits limits = cluster.limits();
    return """
    # A Lockstep cluster. Public; every replica and every client must have this same file.

    %s
    %s
    %s
    %s
    %s
    %s
    %s

    clients:
    %s
    replicas:
    %s
    limits:
    %s
    %s
    %s
    %s
    %s
    %s
    %s
    %s
    %s
    %s
    %s
    checkpoints:
    %s
    %s\
    """
        .formatted(
            version(cluster) + line("name", quoted(cluster.name()), ""),
            line("id", quoted(cluster.id()), "random; never change it"),
            line(
                "mode",
                key(MODES, cluster.mode()),
                "what faulty replicas may do: byzantine (anything), crash (only stop); never change"
                    + " it"),
            line("faults", cluster.faults(), "replicas that may be faulty at the same time"),
            line("window", cluster.window(), "instances open at a time; never change it"),
            line(
                "requests",
                key(AUTHENTICATION, limits.authentication()),
                "forwarded requests count when signed by their clients, or vouched for by"
                    + " faults + 1 replicas"),
            line(
                "tls",
                cluster.tls(),
                "false: no authentication and no encryption; for experiments"),
            clients(cluster),
            replicas(cluster.members()),
            line(
                "  batch-requests",
                limits.batchRequests(),
                "maximum requests in a batch; in bundles, four times as many commands"),
            line(
                "  batch-bytes", Units.SIZE.format(limits.batchBytes()), "maximum size of a batch"),
            line(
                "  request-bytes",
                Units.SIZE.format(limits.requestBytes()),
                "maximum size of one command"),
            line(
                "  session-window",
                limits.sessionWindow(),
                "requests that a session may have in flight"),
            cluster.legacyRules()
                ? "  # No client-in-flight: this cluster was made by release 7ce7ce7, and keeps its rules."
                : line(
                    "  client-in-flight",
                    limits.clientInFlight(),
                    "commands that a client may have in flight"),
            line(
                "  sessions-per-client", limits.sessionsPerClient(), "live sessions of one client"),
            line("  sessions", limits.sessions(), "live sessions in total"),
            line(
                "  reply-cache-bytes",
                Units.SIZE.format(limits.replyCacheBytes()),
                "replies kept for clients that ask again"),
            line(
                "  session-timeout",
                Units.DURATION.format(limits.sessionTimeoutMicros()),
                "a session that is silent for this long expires"),
            line(
                "  open-bound",
                Units.DURATION.format(limits.openBoundMicros()),
                "how far ahead the deadline for opening a session may lie"),
            line(
                    "  clock-bound",
                    Units.DURATION.format(limits.clockBoundMicros()),
                    "clocks of correct replicas agree within this")
                + patience(limits),
            line(
                "  period",
                cluster.checkpointPeriod(),
                "instances between two checkpoints of one replica; what is older is dropped from the"
                    + " logs"),
            ServiceParameters.write(cluster.parameters())
                + restored(cluster.restored())
                + managers(cluster.managers())
                + (cluster.access() == null ? "" : AccessSection.write(cluster.access()))
                + joined(cluster.joined()));
  }

  private static String version(ClusterConfig cluster) {
    boolean replaced = !cluster.foundingAuthorities().isEmpty();
    return !replaced
            && cluster.parameters().isEmpty()
            && cluster.restored().stream().allMatch(each -> each.view() == null)
        ? ""
        : line(
                "version",
                cluster.access() != null ? VERSION : replaced ? 3 : 2,
                "of this file's format")
            + "\n";
  }

  /** Nothing if each replica has its own. */
  private static String patience(Limits limits) {
    return limits.requestTimeoutMicros() == 0
        ? ""
        : "\n"
            + line(
                "  request-timeout",
                Units.DURATION.format(limits.requestTimeoutMicros()),
                "how long all replicas wait for a leader");
  }

  /** Nothing for a group that never was. */
  private static String restored(List<Domains.Restored> all) {
    if (all.isEmpty()) {
      return "";
    }
    StringBuilder out =
        new StringBuilder(
            "\n# By 'lockstep restore': signatures of the discarded history are invalid.\n");
    out.append("restored:\n");
    for (Domains.Restored each : all) {
      out.append("  - after: %d%n    id: \"%s\"%n".formatted(each.after(), hex(each.id())));
      View view = each.view();
      if (view != null) {
        Encoder bytes = new Encoder(512);
        view.encodeTo(bytes);
        out.append(
            "    # The group continues in view %d with replicas %s.%n    view: \"%s\"%n"
                .formatted(
                    view.id(),
                    view.members().stream().map(View.Member::replica).toList(),
                    Base64.getEncoder().encodeToString(bytes.toByteArray())));
      }
    }
    return out.toString();
  }

  /** Nothing for a group that nobody can change. */
  private static String managers(View.Managers managers) {
    if (managers.needed() == 0) {
      return "";
    }
    StringBuilder out =
        new StringBuilder("\n# A view change needs this many signatures by these keys.\n");
    out.append("managers:\n  needed: %d%n  keys:%n".formatted(managers.needed()));
    managers
        .keys()
        .forEach(key -> out.append("    - key: \"%s\"%n".formatted(new SigningPublicKey(key))));
    return out.toString();
  }

  private static String joined(List<Member> members) {
    return members.isEmpty()
        ? ""
        : "\n# Replicas that joined later.\njoined:\n" + replicas(members);
  }

  private static String clients(ClusterConfig cluster) {
    if (cluster.isOpen()) {
      return "  access: open                # ANYBODY may be a client; for experiments\n";
    }
    return "  access: certified           # by one of these; open: anybody, for experiments\n"
        + certificates("authority", cluster.clientAuthorities())
        + certificates("founding-authority", cluster.foundingAuthorities());
  }

  private static String certificates(String key, List<X509Certificate> all) {
    return all.isEmpty()
        ? ""
        : "  "
            + key
            + ": |\n"
            + all.stream().map(Pem::text).collect(Collectors.joining()).indent(4);
  }

  private static String replicas(List<Member> members) {
    StringBuilder out = new StringBuilder();
    for (Member member : members) {
      out.append(
          """
            - id: %d
              host: %s
              peer-port: %d
              client-port: %d
              weight: %d
              tls-pin: "%s"
              signing-key: "%s"
          """
              .formatted(
                  member.id(),
                  quoted(member.host()),
                  member.peerPort(),
                  member.clientPort(),
                  member.weight(),
                  hex(member.tlsPin()),
                  member.signingKey()));
    }
    return out.toString();
  }

  private static String hex(Digest digest) {
    return HexFormat.of().formatHex(new Encoder(Digest.BYTES).digest(digest).toByteArray());
  }

  private static <T extends Enum<T>> String key(Map<String, T> names, T value) {
    return names.entrySet().stream()
        .filter(entry -> entry.getValue() == value)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(value.name().toLowerCase(Locale.ROOT)));
  }
}
