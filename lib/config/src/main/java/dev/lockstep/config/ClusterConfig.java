package dev.lockstep.config;

import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything about a cluster that all its replicas and clients know, and nothing secret. Immutable.
 *
 * @param name for people; letters, digits, dot, dash and underscore, at most 40
 * @param id 128 random bits as 32 hexadecimal digits, made when the cluster is; never changes
 * @param mode what faulty replicas may do; never changes
 * @param faults replicas that may be faulty at the same time (f)
 * @param window number of instances that may be open at a time (W); never changes
 * @param limits cluster-wide limits, and how requests are authenticated
 * @param checkpointPeriod instances between two checkpoints of one replica
 * @param tls whether connections are protected; without, nobody is who he says: for experiments
 * @param clientAuthorities whose clients are let in; none if the cluster is open to everybody. They
 *     may change while the cluster lives
 * @param members ascending by id
 * @param restored how often the group was given the state of a backup, and where; each is a
 *     generation with a name of its own in what is signed
 * @param managers who may change the group while it runs; if nobody, {@code members} is what it is
 * @param joined replicas that became members or learners later, ascending by id: where they are;
 *     what they may do, the group has decided
 * @param legacyRules whether release 7ce7ce7 made the cluster, whose delivery rules it keeps
 * @param parameters for the service, which reads them from its host, and the {@link
 *     ReservedParameters}; never change
 * @param foundingAuthorities with signed requests, those that the configuration's digest covers;
 *     empty until they are replaced
 * @param access the organisations and the access policy of the first view; null in a group that an
 *     earlier release has founded
 */
public record ClusterConfig(
    String name,
    String id,
    View.Mode mode,
    int faults,
    int window,
    Limits limits,
    long checkpointPeriod,
    boolean tls,
    List<X509Certificate> clientAuthorities,
    List<Member> members,
    List<Domains.Restored> restored,
    View.Managers managers,
    List<Member> joined,
    boolean legacyRules,
    SortedMap<String, String> parameters,
    List<X509Certificate> foundingAuthorities,
    Access access) {

  private static final int ID_BYTES = 16;

  /** The names that clusters and clients may have. */
  static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,40}");

  /**
   * One replica, as others see it.
   *
   * @param host a name or an address at which others reach it
   * @param peerPort where it listens to the other replicas; 0, in code only, if it is not known yet
   * @param clientPort where it listens to clients; 0, in code only, if it is not known yet
   * @param weight of its vote; 1 unless votes are weighted
   * @param tlsPin {@linkplain ReplicaCredentials#tlsPin digest} of the key of its certificate
   * @param signingKey what its signatures are checked with
   */
  public record Member(
      int id,
      String host,
      int peerPort,
      int clientPort,
      int weight,
      Digest tlsPin,
      SigningPublicKey signingKey) {

    /** What others are told of whoever has these credentials; its vote weighs 1. */
    static Member of(
        int id, ReplicaCredentials credentials, String host, int peerPort, int clientPort) {
      return new Member(
          id, host, peerPort, clientPort, 1, credentials.tlsPin(), credentials.signingPublicKey());
    }

    /** The same replica at another place. */
    Member at(String otherHost, int otherPeerPort, int otherClientPort) {
      return new Member(id, otherHost, otherPeerPort, otherClientPort, weight, tlsPin, signingKey);
    }

    /** Refuses values that make no sense, with a sentence that says which. */
    public Member {
      ClusterRules.checkMember(id, host, peerPort, clientPort, weight);
    }
  }

  /** Refuses a configuration that does not hold together, with a sentence that says why. */
  public ClusterConfig {
    members = members.stream().sorted(Comparator.comparingInt(Member::id)).toList();
    ClusterRules.check(name, id, mode, window, limits, checkpointPeriod);
    ClusterRules.check(mode, faults, members);
    restored = List.copyOf(restored);
    joined = joined.stream().sorted(Comparator.comparingInt(Member::id)).toList();
    ClusterRules.checkDistinct(Stream.concat(members.stream(), joined.stream()).toList());
    clientAuthorities = List.copyOf(clientAuthorities);
    foundingAuthorities = List.copyOf(foundingAuthorities);
    ClusterRules.checkAuthorities(clientAuthorities);
    parameters = ServiceParameters.checked(parameters, legacyRules);
    ClusterRules.checkAccess(access, parameters, tls && !clientAuthorities.isEmpty());
    // What follows has rules of its own, on weights for one.
    new Domains(Digest.ZERO, restored);
    ClusterRules.firstView(mode, faults, window, limits, members);
  }

  /** A cluster that was founded without an access policy. */
  public ClusterConfig(
      String name,
      String id,
      View.Mode mode,
      int faults,
      int window,
      Limits limits,
      long checkpointPeriod,
      boolean tls,
      List<X509Certificate> clientAuthorities,
      List<Member> members,
      List<Domains.Restored> restored,
      View.Managers managers,
      List<Member> joined,
      boolean legacyRules,
      SortedMap<String, String> parameters,
      List<X509Certificate> foundingAuthorities) {
    this(
        name,
        id,
        mode,
        faults,
        window,
        limits,
        checkpointPeriod,
        tls,
        clientAuthorities,
        members,
        restored,
        managers,
        joined,
        legacyRules,
        parameters,
        foundingAuthorities,
        null);
  }

  /** A cluster whose authorities were never replaced. */
  public ClusterConfig(
      String name,
      String id,
      View.Mode mode,
      int faults,
      int window,
      Limits limits,
      long checkpointPeriod,
      boolean tls,
      List<X509Certificate> clientAuthorities,
      List<Member> members,
      List<Domains.Restored> restored,
      View.Managers managers,
      List<Member> joined,
      boolean legacyRules,
      SortedMap<String, String> parameters) {
    this(
        name,
        id,
        mode,
        faults,
        window,
        limits,
        checkpointPeriod,
        tls,
        clientAuthorities,
        members,
        restored,
        managers,
        joined,
        legacyRules,
        parameters,
        List.of());
  }

  /** A cluster with the current rules. */
  public ClusterConfig(
      String name,
      String id,
      View.Mode mode,
      int faults,
      int window,
      Limits limits,
      long checkpointPeriod,
      boolean tls,
      List<X509Certificate> clientAuthorities,
      List<Member> members,
      List<Domains.Restored> restored,
      View.Managers managers,
      List<Member> joined) {
    this(
        name,
        id,
        mode,
        faults,
        window,
        limits,
        checkpointPeriod,
        tls,
        clientAuthorities,
        members,
        restored,
        managers,
        joined,
        false,
        new TreeMap<>());
  }

  /** The most faults that this many replicas tolerate. */
  public static int mostFaults(View.Mode mode, int replicas) {
    return Math.max(0, (replicas - 1) / (mode == View.Mode.BYZANTINE ? 3 : 2));
  }

  /**
   * Names the cluster. Covers what never changes, and only that; what is signed names the
   * {@linkplain #domains generation} too, but for endorsements of clients, which outlive it.
   */
  public Digest clusterDigest() {
    return ConfigurationDigest.ofCluster(this);
  }

  /** Names the generations of the cluster in what is signed. */
  public Domains domains() {
    return new Domains(clusterDigest(), restored);
  }

  /** The same cluster in its next generation, which begins after this instance. */
  public ClusterConfig restoredAfter(long instance) {
    return withRestored(
        domains().restoredAfter(instance, Generations.newId(domains().now())).restored());
  }

  /** The same cluster in another of its generations. */
  public ClusterConfig withRestored(List<Domains.Restored> generations) {
    return ClusterCopies.with(this, members, generations, clientAuthorities, joined);
  }

  /** The same cluster with another replica that joins it. */
  public ClusterConfig withJoined(Member joiner) {
    List<Member> joiners = Stream.concat(joined.stream(), Stream.of(joiner)).toList();
    return ClusterCopies.with(this, members, restored, clientAuthorities, joiners);
  }

  /** The same cluster, where one replica has another TLS key. */
  ClusterConfig withTlsPin(int replica, Digest pin) {
    Member old = member(replica);
    return ClusterCopies.withMember(
        this,
        new Member(
            old.id, old.host, old.peerPort, old.clientPort, old.weight, pin, old.signingKey));
  }

  /** The same cluster, where one replica is at another place. */
  public ClusterConfig withAddress(int replica, String host, int peerPort, int clientPort) {
    return ClusterCopies.withMember(this, member(replica).at(host, peerPort, clientPort));
  }

  /**
   * Names everything that decides what is valid: replicas and clients that know it otherwise do not
   * talk to each other, and a log is not continued under another one. All of this file but names,
   * addresses, ports, TLS keys and client authorities, except a signed group's founding ones.
   */
  public Digest configurationDigest() {
    return ConfigurationDigest.of(this);
  }

  /** What log headers name. A log that release 7ce7ce7 began keeps naming the cluster only. */
  public Digest storageDigest() {
    return legacyRules && restored.isEmpty() ? clusterDigest() : configurationDigest();
  }

  /** The first view. */
  public View view() {
    View first =
        ClusterRules.firstView(mode, faults, window, limits, members)
            .managedBy(managers)
            .withRulesVersion(
                Math.min(RulesVersion.NEWEST, ReservedParameters.rulesVersion(parameters)))
            .raisedTo(Extensions.ofService(ReservedParameters.serviceVersion(parameters)));
    return access == null ? first : first.withAccess(access);
  }

  /**
   * The replica with this id.
   *
   * @throws IllegalArgumentException if there is none
   */
  public Member member(int replica) {
    return everybody()
        .filter(member -> member.id == replica)
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("cluster " + name + " has no replica " + replica));
  }

  /** All replicas that ever were, as far as this file knows. */
  public Stream<Member> everybody() {
    return Stream.concat(members.stream(), joined.stream());
  }

  /** Whether anybody may be a client. */
  public boolean isOpen() {
    return clientAuthorities.isEmpty();
  }

  /** The same cluster with one replica at other ports. */
  public ClusterConfig withPorts(int replica, int peerPort, int clientPort) {
    return withAddress(replica, member(replica).host, peerPort, clientPort);
  }

  /** Checks this cluster's signatures; a new one each time, to be shared by all who check. */
  public ClusterVerifier verifier() {
    return new ClusterVerifier(clusterDigest(), byId(Member::signingKey), clientAuthorities);
  }

  /** Knows this cluster's replicas and clients; a new one each time. */
  public ClusterTrust trust() {
    return new ClusterTrust(byId(Member::tlsPin), clientAuthorities);
  }

  private <T> Map<Integer, T> byId(Function<Member, T> property) {
    return everybody().collect(Collectors.toMap(Member::id, property));
  }

  /** Begins a configuration with the defaults. */
  public static Builder builder(String name) {
    return new Builder(name);
  }

  /**
   * Puts a new cluster together. Unless told otherwise it is Byzantine, tolerates as many faults as
   * its members allow, has a window of 8, vouched requests, and a checkpoint every 10,000
   * instances. It runs under the newest rules, with a state quota of a quarter of this JVM's heap.
   * Not thread-safe.
   */
  public static final class Builder {
    private static final int DEFAULT_WINDOW = 8;
    private static final long DEFAULT_CHECKPOINT_PERIOD = 10_000;

    private final String name;
    private final List<Member> members = new ArrayList<>();
    private final SortedMap<String, String> parameters = new TreeMap<>();
    private View.Mode mode = View.Mode.BYZANTINE;
    private Integer faults;
    private int window = DEFAULT_WINDOW;
    private Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    private long checkpointPeriod = DEFAULT_CHECKPOINT_PERIOD;
    private boolean tls = true;
    private X509Certificate authority;
    private X509Certificate authorityOfKeys;
    private boolean isOpen;
    private View.Managers managers;
    private View.Managers managerOfKeys;
    private final List<Organisation> organisations = new ArrayList<>();
    private final List<X509Certificate> authoritiesOfOrganisations = new ArrayList<>();
    private final List<AccessRule> rules = new ArrayList<>();

    private Builder(String name) {
      this.name = name;
      ReservedParameters.setRulesVersion(parameters, RulesVersion.NEWEST);
      quota(Runtime.getRuntime().maxMemory() / ReservedParameters.HEAP_PER_QUOTA >> 20 << 20);
    }

    /** Byzantine, or crash. */
    public Builder mode(View.Mode mode) {
      this.mode = mode;
      return this;
    }

    /** How many replicas may be faulty at the same time. */
    public Builder faults(int faults) {
      this.faults = faults;
      return this;
    }

    /** How many instances may be open at a time. */
    public Builder window(int window) {
      this.window = window;
      return this;
    }

    /** Sets the cluster-wide limits, and how requests are authenticated. */
    public Builder limits(Limits limits) {
      this.limits = limits;
      return this;
    }

    /**
     * How many instances are decided between two checkpoints of one replica; the replicas take
     * theirs in turn. A replica that is behind by more may need the state of others.
     */
    public Builder checkpointPeriod(long instances) {
      checkpointPeriod = instances;
      return this;
    }

    /** Gives the service a parameter. */
    public Builder parameter(String key, String value) {
      parameters.put(key, value);
      return this;
    }

    /**
     * The first state quota. A quarter of the smallest replica's heap is safe.
     *
     * @param bytes 0 for none
     */
    public Builder quota(long bytes) {
      parameters.compute(ReservedParameters.QUOTA, (key, old) -> bytes == 0 ? null : "" + bytes);
      return this;
    }

    /**
     * Checks that this release has the rules that the program needs. Every group starts under the
     * newest ones.
     *
     * @throws IllegalArgumentException for a version that differs from those in what programs see
     */
    public Builder rulesVersion(int version) {
      if (!GroupRule.STEADY_TIME.holdsUnder(version) || !RulesVersion.isKnown(version)) {
        throw new IllegalArgumentException(
            "a new group starts under rules version "
                + RulesVersion.NEWEST
                + ", and cannot have "
                + version);
      }
      return this;
    }

    /** Whether connections are protected. */
    public Builder tls(boolean tls) {
      this.tls = tls;
      return this;
    }

    /**
     * Lets in this authority's clients only. By default it is the authority of the keys that {@link
     * #hosts} or {@link #local} was given.
     */
    public Builder clientAuthority(X509Certificate certificate) {
      authority = Objects.requireNonNull(certificate, "certificate");
      return this;
    }

    /** Adds the replica with the next id, with a weight of 1. */
    public Builder replica(
        ReplicaCredentials credentials, String host, int peerPort, int clientPort) {
      members.add(Member.of(members.size(), credentials, host, peerPort, clientPort));
      return this;
    }

    /** Adds replicas that others have made, each with a key that only they hold. */
    public Builder members(List<Member> others) {
      members.addAll(others);
      return this;
    }

    /** Gives the replicas that were added these weights, in the order of their ids. */
    public Builder weights(List<Integer> weights) {
      ClusterRules.weigh(members, weights);
      return this;
    }

    /** Adds all replicas of these keys on the loopback interface, at ports that follow later. */
    public Builder local(ClusterKeys keys) {
      keys.replicas().forEach(credentials -> replica(credentials, "127.0.0.1", 0, 0));
      return ownedBy(keys);
    }

    /**
     * Adds all replicas of these keys, one at each of as many hosts. The first replica of a host
     * gets the ports {@code basePort} (peers), the one after it (clients) and the one after that
     * (admin, see {@link ReplicaSettings#defaults}); further ones on the same host, ten more each.
     */
    public Builder hosts(ClusterKeys keys, List<String> hosts, int basePort) {
      List<Integer> ports = Placement.ports(hosts, keys.replicas().size(), basePort);
      for (int i = 0; i < hosts.size(); i++) {
        replica(keys.replicas().get(i), hosts.get(i), ports.get(i), ports.get(i) + 1);
      }
      return ownedBy(keys);
    }

    private Builder ownedBy(ClusterKeys keys) {
      managerOfKeys = new View.Managers(List.of(keys.manager().publicKey()), 1);
      authorityOfKeys = keys.authority().certificate();
      return this;
    }

    /**
     * These keys change the group while it runs, if so many of them agree. By default it is the
     * manager of the keys that {@link #hosts} or {@link #local} was given.
     */
    public Builder managers(List<ManagerKey> keys, int needed) {
      managers = new View.Managers(keys.stream().map(ManagerKey::publicKey).toList(), needed);
      return this;
    }

    /**
     * The same for managers whose private keys are elsewhere. With {@link View.Managers#NOBODY}
     * only a restore can change or upgrade the group.
     */
    public Builder managers(View.Managers others) {
      managers = others;
      return this;
    }

    /**
     * Adds an organisation. A group without any has one that owns everything, and has the group's
     * name.
     *
     * @param authorities certify its clients
     * @param roles that it may give to them
     */
    public Builder organisation(
        String named,
        List<X509Certificate> authorities,
        List<Integer> replicas,
        List<String> roles) {
      organisations.add(
          new Organisation(
              named, authorities.stream().map(ClientAuthority::inView).toList(), replicas, roles));
      authoritiesOfOrganisations.addAll(authorities);
      return this;
    }

    /** Gives an {@link #organisation} the sealing key of its owner, unless it has one. */
    public Builder sealingKeyOf(Owner owner) {
      organisations.replaceAll(each ->
          each.name().equals(owner.name()) && each.sealingKey().length() == 0
              ? each.withSealingKey(owner.sealingKey())
              : each);
      return this;
    }

    /** Adds access rules to those of the built-in roles. */
    public Builder accessRules(List<AccessRule> more) {
      rules.addAll(more);
      return this;
    }

    /** Without certificates and TLS, nobody can be told from another. */
    private Access access(X509Certificate admitting) {
      if (isOpen || !tls) {
        Rule.require(
            rules.stream().noneMatch(rule -> rule.subject().startsWith("client ")),
            "everybody has all rights in a group that is open or has no TLS, so a list of clients would restrict nobody");
        return Access.OPEN.and(rules);
      } else if (!organisations.isEmpty()) {
        return new Access(organisations, Access.BUILT_IN).and(rules);
      }
      List<Organisation.Authority> own = List.of(ClientAuthority.inView(admitting));
      List<Integer> all = members.stream().map(Member::id).toList();
      String owner = NAME.matcher(name).matches() ? name : "owner"; // the name has its own refusal
      return new Access(
              List.of(new Organisation(owner, own, all, List.of(Names.ALL))), Access.BUILT_IN)
          .and(rules);
    }

    /** Lets in everybody. It cannot be combined with {@link #clientAuthority}. */
    public Builder open() {
      isOpen = true;
      return this;
    }

    /**
     * Makes the configuration, with a new random id.
     *
     * @throws IllegalArgumentException with a sentence that says what does not hold together
     */
    public ClusterConfig build() {
      Rule.require(
          authority == null || !isOpen,
          "open() and clientAuthority() contradict each other; call only one of them");
      X509Certificate admitting = authority == null ? authorityOfKeys : authority;
      Rule.require(
          admitting != null || isOpen || !authoritiesOfOrganisations.isEmpty(),
          "the group has no client authority; name one with clientAuthority(), or admit everybody with open()");
      Rule.require(
          managers != null || managerOfKeys != null,
          "the group has no managers; name them with managers(keys, needed), or found a group that can neither change nor upgrade without a restore with managers(View.Managers.NOBODY)");
      byte[] id = new byte[ID_BYTES];
      new SecureRandom().nextBytes(id);
      return new ClusterConfig(
          name,
          HexFormat.of().formatHex(id),
          mode,
          faults == null ? mostFaults(mode, members.size()) : faults,
          window,
          limits,
          checkpointPeriod,
          tls,
          isOpen
              ? List.of()
              : organisations.isEmpty() || (!tls && admitting != null)
                  ? List.of(admitting)
                  : authoritiesOfOrganisations,
          members,
          List.of(),
          managers == null ? managerOfKeys : managers,
          List.of(),
          false,
          parameters,
          List.of(),
          access(admitting));
    }
  }
}
