package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The membership and everything that changes what is valid (RULES 1). Nothing of this is ever read
 * from a local file of one replica. Immutable.
 *
 * @param id number of the view, from 0
 * @param firstInstance first instance that it orders
 * @param mode fixed at genesis
 * @param window number of instances that may be open at a time (W); fixed at genesis
 * @param members ascending by id
 * @param faults replicas that may fail at the same time (f)
 * @param leaderOrder ids of all members in the order in which they lead
 * @param regencyBase regency in which the first of {@code leaderOrder} leads
 * @param learners replicas that follow without a vote, ascending by id; members of a later view
 *     come from here (RULES 34). Their weights say nothing
 * @param managers who may change the group
 * @param revoked identities of clients that may do nothing any more, and of authorities that make
 *     none any more, as the host writes them; also carries the {@link Extensions}
 */
public record View(
    int id,
    long firstInstance,
    Mode mode,
    int window,
    List<Member> members,
    int faults,
    List<Integer> leaderOrder,
    long regencyBase,
    dev.lockstep.protocol.view.Limits limits,
    List<Member> learners,
    Managers managers,
    List<Bytes> revoked) {
  /** What needs no later version is written in this one. */
  private static final int FIRST_VERSION = 1;

  /** Somebody is revoked. */
  private static final int REVOKING_VERSION = 2;

  /** Version 3 says how long to wait for a leader, and this one has a policy. */
  private static final int VERSION = 4;

  /** Most identities that are revoked, and most bytes of one. */
  private static final int REVOKED = 1024;

  private static final int IDENTITY_BYTES = 64;

  /** Most replicas that follow without a vote, most managers. */
  private static final int OTHERS = 64;

  /** Most bytes of a key and of an address. */
  private static final int CONTACT_BYTES = 1024;

  private static final int MEMBER_LEAST = 4 + 4 + 4 + 4;

  /** What faulty replicas may do. */
  public enum Mode {
    /** Anything; n >= 3f+1. */
    BYZANTINE,
    /** Only stop; n >= 2f+1. No signatures and no certificates (RULES 4). */
    CRASH
  }

  /** How a request becomes authentic at a replica that did not get it from the client itself. */
  public enum RequestAuthentication {
    /** By the client's signature. */
    SIGNED,
    /** By the word of f+1 replicas for which it is authentic (RULES 12, 13). */
    VOUCHED
  }

  /**
   * A replica, as others see it. An id has one key for ever: whoever wants another key comes back
   * under another id (RULES 28).
   *
   * @param key with which its signatures are checked, as the host writes it
   * @param address where it is reached, as the host writes it
   */
  public record Member(int replica, int weight, Bytes key, Bytes address) {
    /** Of a group whose host knows its replicas by their ids. */
    public Member(int replica, int weight) {
      this(replica, weight, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** The same replica with another weight. */
    public Member withWeight(int other) {
      return new Member(replica, other, key, address);
    }

    /** The same replica at another address. */
    Member at(Bytes other) {
      return new Member(replica, weight, key, other);
    }

    void encodeTo(Encoder out) {
      out.i32(replica).i32(weight).bytes(key).bytes(address);
    }

    static Member decode(Decoder in) throws DecodeException {
      return new Member(
          in.i32(), in.i32(), in.bytes(CONTACT_BYTES, "key"), in.bytes(CONTACT_BYTES, "address"));
    }
  }

  /**
   * Those whose signatures change the group (RULES 32).
   *
   * @param keys public ones
   * @param needed so many of them must sign; 0 if there are none, and the view never changes
   */
  public record Managers(List<Bytes> keys, int needed) {
    /** Nobody may change the group. */
    public static final Managers NOBODY = new Managers(List.of(), 0);

    /** Refuses numbers that do not fit. */
    public Managers {
      keys = List.copyOf(keys);
      if (keys.size() > OTHERS
          || needed > keys.size()
          || needed < (keys.isEmpty() ? 0 : 1)
          || new HashSet<>(keys).size() != keys.size()) {
        throw new IllegalArgumentException(
            needed + " of " + keys.size() + " managers cannot change a group");
      }
    }

    void encodeTo(Encoder out) {
      out.i32(needed).i32(keys.size());
      keys.forEach(out::bytes);
    }

    static Managers decode(Decoder in) throws DecodeException {
      int needed = in.i32();
      List<Bytes> keys = in.list(OTHERS, 4, "managers", each -> each.bytes(CONTACT_BYTES, "key"));
      try {
        return new Managers(keys, needed);
      } catch (IllegalArgumentException e) {
        throw in.refuse(e.getMessage());
      }
    }
  }

  /** Of a group that nobody may change. */
  public View(
      int id,
      long firstInstance,
      Mode mode,
      int window,
      List<Member> members,
      int faults,
      List<Integer> leaderOrder,
      long regencyBase,
      dev.lockstep.protocol.view.Limits limits) {
    this(
        id,
        firstInstance,
        mode,
        window,
        members,
        faults,
        leaderOrder,
        regencyBase,
        limits,
        List.of(),
        Managers.NOBODY,
        List.of());
  }

  /** Refuses a view that does not satisfy the fault model, with a sentence that says why. */
  public View {
    members = List.copyOf(members);
    leaderOrder = List.copyOf(leaderOrder);
    learners = List.copyOf(learners);
    revoked = List.copyOf(revoked);
    if (revoked.size() > REVOKED || new HashSet<>(revoked).size() != revoked.size()) {
      throw new IllegalArgumentException(
          "at most "
              + REVOKED
              + " clients can be revoked, each once; every 55 bytes of the access policy count as one");
    }
    if (faults < 0) {
      throw new IllegalArgumentException("faults is " + faults + " but must not be negative");
    }
    if (window < 1 || window > 1024) {
      throw new IllegalArgumentException("window is " + window + " but must be 1 to 1024");
    }
    long least = (mode == Mode.BYZANTINE ? 3L : 2L) * faults + 1;
    if (members.size() < least || members.size() > 64) {
      throw new IllegalArgumentException(
          "a group that tolerates "
              + faults
              + (mode == Mode.BYZANTINE ? " Byzantine" : " crash")
              + " faults needs "
              + least
              + " to 64 replicas, not "
              + members.size());
    }
    long total = 0;
    int previous = Integer.MIN_VALUE;
    List<Integer> weights = new ArrayList<>();
    Set<Integer> ids = new HashSet<>();
    for (Member member : members) {
      if (member.replica <= previous || member.replica < 0) {
        throw new IllegalArgumentException("replica ids must be ascending, distinct, from 0");
      }
      if (member.weight < 1 || member.weight > 1_000_000) {
        throw new IllegalArgumentException(
            "weight of replica " + member.replica + " is " + member.weight + ", not 1 to 1000000");
      }
      previous = member.replica;
      total += member.weight;
      weights.add(member.weight);
      ids.add(member.replica);
    }
    weights.sort(null);
    long heaviest = 0;
    for (int i = 0; i < faults; i++) {
      heaviest += weights.get(weights.size() - 1 - i);
    }
    if (total <= (mode == Mode.BYZANTINE ? 3 : 2) * heaviest) {
      throw new IllegalArgumentException(
          "total weight "
              + total
              + " is too little: the "
              + faults
              + " heaviest replicas hold "
              + heaviest);
    }
    if (leaderOrder.size() != members.size() || !ids.equals(new HashSet<>(leaderOrder))) {
      throw new IllegalArgumentException("leaderOrder must name every member once");
    }
    previous = -1;
    for (Member learner : learners) {
      if (learner.replica <= previous || !ids.add(learner.replica) || learners.size() > OTHERS) {
        throw new IllegalArgumentException(
            "learners must be ascending, distinct, no members, and at most " + OTHERS);
      }
      previous = learner.replica;
    }
  }

  /** A first view of replicas 0 to n-1 with the given weights, leaders in order of their ids. */
  public static View genesis(
      Mode mode,
      int window,
      List<Integer> weights,
      int faults,
      dev.lockstep.protocol.view.Limits limits) {
    List<Member> members = new ArrayList<>();
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < weights.size(); i++) {
      members.add(new Member(i, weights.get(i)));
      order.add(i);
    }
    return new View(0, 1, mode, window, members, faults, order, 0, limits);
  }

  /** The same with others who may change the group. */
  public View managedBy(Managers others) {
    return with(others, revoked);
  }

  /** The same with at least this {@link RulesVersion}. */
  public View withRulesVersion(int version) {
    return with(managers, RulesVersion.marked(revoked, version));
  }

  /** The same with at least these values. */
  public View raisedTo(Extensions least) {
    return with(managers, least.raise(revoked));
  }

  private View with(Managers keys, List<Bytes> entries) {
    return new View(
        id,
        firstInstance,
        mode,
        window,
        members,
        faults,
        leaderOrder,
        regencyBase,
        limits,
        learners,
        keys,
        entries);
  }

  /** The {@link RulesVersion} of the instances that this view orders. */
  public int rulesVersion() {
    return Extensions.Key.RULES.in(revoked);
  }

  /** The version under which the service executes them, from 1. */
  public int serviceVersion() {
    return Extensions.Key.SERVICE.in(revoked);
  }

  /** The newest version of the code that executes the switch to {@link #serviceVersion}. */
  public int codeVersion() {
    return Math.max(serviceVersion(), Extensions.Key.CODE.in(revoked));
  }

  /** The only code ending at {@link #codeVersion} that may execute {@link #serviceVersion}. */
  public Optional<Build> build() {
    return GroupRule.NAMED_BUILD.holdsIn(this)
        ? Build.in(revoked, serviceVersion())
        : Optional.empty();
  }

  /** The same without a {@link #build}. */
  public View withoutBuild() {
    return with(managers, Attachment.BUILD.set(revoked, new byte[0]));
  }

  /** How often the managers have corrected the group's time (RULES 7). */
  public int timeCorrections() {
    return GroupRule.STEADY_TIME.holdsIn(this) ? Extensions.Key.TIME.in(revoked) : 0;
  }

  /**
   * Its organisations and access policy, decoded anew; empty until an earlier group is upgraded.
   *
   * @throws IllegalArgumentException if they are damaged, which no decided view is
   */
  public Optional<Access> access() {
    return hasAccessPolicy()
        ? Optional.of(Access.decode(Attachment.ACCESS.in(revoked)))
        : Optional.empty();
  }

  /** Whether it has an {@link #access}. Cheap. */
  public boolean hasAccessPolicy() {
    return GroupRule.ORGANISATIONS.holdsIn(this)
        && revoked.stream().anyMatch(Attachment.ACCESS::owns);
  }

  /** The same with these organisations and this access policy. */
  public View withAccess(Access access) {
    return with(managers, Attachment.ACCESS.set(revoked, access.encode()));
  }

  /** When it was decided, and by whom. */
  public Approval approval() {
    return GroupRule.RECORDED_APPROVALS.holdsIn(this)
        ? Approval.decode(Attachment.APPROVAL.in(revoked))
        : Approval.NONE;
  }

  /** The same with this approval, if its rules record one. */
  public View approved(Approval approval) {
    return GroupRule.RECORDED_APPROVALS.holdsIn(this)
        ? with(managers, Attachment.APPROVAL.set(revoked, approval.encode()))
        : this;
  }

  /** {@link #revoked} without the {@link Extensions}. */
  public List<Bytes> revokedIdentities() {
    return Extensions.identities(revoked);
  }

  public boolean byzantine() {
    return mode == Mode.BYZANTINE;
  }

  /**
   * Whether requests carry their client's signature, which everybody checks. In crash mode nobody
   * lies, and none is made.
   */
  public boolean requestsAreSigned() {
    return byzantine() && limits.authentication() == RequestAuthentication.SIGNED;
  }

  public int size() {
    return members.size();
  }

  /** Position of a replica among the members, or -1. */
  public int indexOf(int replica) {
    if (replica >= 0 && replica < members.size() && members.get(replica).replica == replica) {
      return replica; // the usual case: ids from 0 without gaps
    }
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).replica == replica) {
        return i;
      }
    }
    return -1;
  }

  public boolean contains(int replica) {
    return indexOf(replica) >= 0;
  }

  /** Members, then learners. */
  public Stream<Member> everybody() {
    return Stream.concat(members.stream(), learners.stream());
  }

  /** The member or learner with this id, or null. */
  public Member anyOrNull(int replica) {
    int index = indexOf(replica);
    if (index >= 0) {
      return members.get(index);
    }
    return learners.stream().filter(each -> each.replica == replica).findFirst().orElse(null);
  }

  /** The leader of a regency (RULES 3). Nobody computes a leader otherwise. */
  public int leader(long regency) {
    return leaderOrder.get((int) Math.floorMod(regency - regencyBase, (long) leaderOrder.size()));
  }

  /** How large the messages of this view may be. */
  public CodecLimits codecLimits() {
    return CodecLimits.of(
        limits.requestBytes(), limits.replyCacheBytes(), limits.batchRequests(), window);
  }

  private int version() {
    return Math.max(limits.version(), revoked.isEmpty() ? FIRST_VERSION : REVOKING_VERSION);
  }

  /** Canonical bytes: all that a signature for the view stands for (RULES 35). */
  public void encodeTo(Encoder out) {
    int version = version();
    out.u8(version).i32(id).i64(firstInstance).u8(mode.ordinal()).i32(window);
    out.i32(members.size());
    members.forEach(member -> member.encodeTo(out));
    out.i32(faults).i32(leaderOrder.size());
    leaderOrder.forEach(out::i32);
    out.i64(regencyBase);
    limits.encodeTo(out);
    out.i32(learners.size());
    learners.forEach(learner -> learner.encodeTo(out));
    managers.encodeTo(out);
    if (version >= REVOKING_VERSION) {
      putIdentities(out, revoked);
    }
    limits.encodeLaterTo(out, version);
  }

  static void putIdentities(Encoder out, List<Bytes> identities) {
    out.i32(identities.size());
    identities.forEach(out::bytes);
  }

  static List<Bytes> identities(Decoder in) throws DecodeException {
    return in.list(REVOKED, 4, "revoked", each -> each.bytes(IDENTITY_BYTES, "identity"));
  }

  /** Reads what {@link #encodeTo} wrote; refuses whatever is no view. */
  public static View decode(Decoder in) throws DecodeException {
    int version = in.u8();
    if (version < FIRST_VERSION || version > VERSION) {
      throw in.refuse("unknown version of a view");
    }
    int id = in.i32();
    long first = in.i64();
    Mode mode = in.oneOf(Mode.values(), "mode");
    int window = in.i32();
    List<Member> members = members(in);
    int faults = in.i32();
    List<Integer> order = in.list(OTHERS, 4, "leaders", Decoder::i32);
    long base = in.i64();
    dev.lockstep.protocol.view.Limits limits = dev.lockstep.protocol.view.Limits.decode(in);
    List<Member> learners = members(in);
    Managers managers = Managers.decode(in);
    List<Bytes> revoked = version == FIRST_VERSION ? List.of() : identities(in);
    limits = limits.withLater(in, version);
    try {
      View view =
          new View(
              id, first, mode, window, members, faults, order, base, limits, learners, managers,
              revoked);
      if (view.version() != version) {
        throw in.refuse("a view in a later version than it needs");
      }
      return view;
    } catch (IllegalArgumentException e) {
      throw in.refuse(e.getMessage());
    }
  }

  static List<Member> members(Decoder in) throws DecodeException {
    return in.list(OTHERS, MEMBER_LEAST, "replicas", Member::decode);
  }

  /** Digest of the whole view. */
  public Digest hash() {
    Encoder out = new Encoder(512).label("LOCKSTEP-VIEW");
    encodeTo(out);
    return out.hash();
  }

  /** Whether the WRITEs of all members decide an instance of this view (RULES 66). */
  public boolean hasFastPath() {
    return byzantine()
        && limits.policy().replies() != Policy.Replies.TENTATIVE
        && GroupRule.FAST_PATH.holdsIn(this);
  }

  /** Whether the group has the newest rules of this release, so that no switch remains. */
  public boolean hasNewestRules() {
    return RulesVersion.isNewest(rulesVersion());
  }

  /** Whether the group has asked for a later version of its service than the first. */
  public boolean hasLaterService() {
    return !Extensions.ofService(serviceVersion()).equals(Extensions.NONE);
  }
}
