package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.View.Managers;
import dev.lockstep.protocol.view.View.Member;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What the next view shall be, as a whole: so any number of things change at once, and nobody has
 * to work out what a list of steps comes to. The operation of a RECONFIGURE is a {@link Request}.
 *
 * @param base id of the view that this was made for; with another one in force it means something
 *     else, and is refused (RULES 32)
 * @param members ascending by id
 * @param learners ascending by id
 * @param leader member who leads when the view begins; {@link #SAME} for whoever leads then
 * @param revoked identities of clients and authorities, all together
 * @param leaderOrder all members in the order in which they lead; empty to keep the order
 * @param upgradesRules whether the group switches to {@link RulesVersion#SECOND}
 * @param extensions the values that it raises, from {@link RulesVersion#THIRD} on
 */
public record ViewChange(
    int base,
    List<Member> members,
    List<Member> learners,
    int faults,
    Limits limits,
    Managers managers,
    int leader,
    List<Bytes> revoked,
    List<Integer> leaderOrder,
    boolean upgradesRules,
    Extensions extensions) {
  /** Who leads goes on leading, if it stays. */
  public static final int SAME = -1;

  /** What needs no later version is written in this one. */
  private static final int FIRST_VERSION = 1;

  /** Names a leader, or somebody who is revoked. */
  private static final int REVOKING_VERSION = 2;

  /** Says how long to wait for a leader. The newest that release 1e4b0723 knows. */
  private static final int TIMEOUT_VERSION = 3;

  /** Has a policy and a leader order. */
  private static final int POLICY_VERSION = 4;

  /** Has the fields of version 4, and upgrades the rules. Earlier releases halt at it. */
  private static final int UPGRADING_VERSION = 5;

  /** As version 5, with extensions. Release f31d5d4a halts at it. */
  private static final int VERSION = 6;

  private static final String LABEL = "LOCKSTEP-VIEW-CHANGE";

  /** Most bytes of a change of any version. */
  private static final int MOST = 1 << 18;

  public ViewChange {
    members = sorted(members);
    learners = sorted(learners);
    revoked = List.copyOf(revoked);
    leaderOrder = List.copyOf(leaderOrder);
    upgradesRules |= !extensions.values().isEmpty();
  }

  /** Raises no extension. */
  public ViewChange(
      int base,
      List<Member> members,
      List<Member> learners,
      int faults,
      Limits limits,
      Managers managers,
      int leader,
      List<Bytes> revoked,
      List<Integer> leaderOrder,
      boolean upgradesRules) {
    this(
        base,
        members,
        learners,
        faults,
        limits,
        managers,
        leader,
        revoked,
        leaderOrder,
        upgradesRules,
        Extensions.NONE);
  }

  /** Keeps the rules. */
  public ViewChange(
      int base,
      List<Member> members,
      List<Member> learners,
      int faults,
      Limits limits,
      Managers managers,
      int leader,
      List<Bytes> revoked,
      List<Integer> leaderOrder) {
    this(base, members, learners, faults, limits, managers, leader, revoked, leaderOrder, false);
  }

  /** Keeps the leader order. */
  public ViewChange(
      int base,
      List<Member> members,
      List<Member> learners,
      int faults,
      Limits limits,
      Managers managers,
      int leader,
      List<Bytes> revoked) {
    this(base, members, learners, faults, limits, managers, leader, revoked, List.of());
  }

  /** Changes nothing yet. */
  public static ViewChange of(View base) {
    return new ViewChange(
        base.id(),
        base.members(),
        base.learners(),
        base.faults(),
        base.limits(),
        base.managers(),
        SAME,
        base.revoked());
  }

  private static List<Member> sorted(List<Member> replicas) {
    return replicas.stream().sorted(Comparator.comparingInt(Member::replica)).toList();
  }

  /** A replica follows from now on, without a vote. */
  public ViewChange withLearner(Member learner) {
    return with(without(members, learner.replica()), and(learners, learner));
  }

  /** A learner becomes a member; or a member has another weight or address. */
  public ViewChange withMember(Member member) {
    return with(and(members, member), without(learners, member.replica()));
  }

  /** A member or learner is reached elsewhere, as its host writes it. */
  public ViewChange withAddress(int replica, Bytes address) {
    UnaryOperator<Member> move = each -> each.replica() == replica ? each.at(address) : each;
    return with(members.stream().map(move).toList(), learners.stream().map(move).toList());
  }

  /** Neither a member nor a learner any more. */
  public ViewChange without(int replica) {
    return with(without(members, replica), without(learners, replica));
  }

  /** The group tolerates so many faulty replicas. */
  public ViewChange withFaults(int number) {
    return with(members, learners, number, limits, managers, leader, revoked, leaderOrder);
  }

  public ViewChange withLimits(Limits others) {
    return with(members, learners, faults, others, managers, leader, revoked, leaderOrder);
  }

  public ViewChange withManagers(Managers others) {
    return with(members, learners, faults, limits, others, leader, revoked, leaderOrder);
  }

  /** This member leads from then on. */
  public ViewChange withLeader(int member) {
    return with(members, learners, faults, limits, managers, member, revoked, leaderOrder);
  }

  /** The first of these members leads from then on, and the others succeed it in this order. */
  public ViewChange withLeaderOrder(List<Integer> order) {
    return with(members, learners, faults, limits, managers, leader, revoked, order);
  }

  /** The same with another policy. */
  public ViewChange withPolicy(Policy policy) {
    return withLimits(limits.with(policy));
  }

  /** The group switches to {@link RulesVersion#SECOND}, and cannot go back. */
  public ViewChange withUpgradedRules() {
    return upgraded(extensions);
  }

  /**
   * The service switches to this version, the rules at least to {@link RulesVersion#THIRD}, both
   * for good.
   */
  public ViewChange withServiceVersion(int version) {
    if (version <= Extensions.Key.SERVICE.in(revoked)) {
      throw new IllegalArgumentException(
          "the service runs version " + serviceVersion() + ", and can only switch to a later one");
    }
    return upgraded(extensions.and(Extensions.ofService(version)));
  }

  /** The switch is executed by code with this newest version, which is above the switch's own. */
  public ViewChange withCodeVersion(int version) {
    return upgraded(extensions.and(new Extensions(Map.of(Extensions.Key.CODE, version))))
        .withRules(RulesVersion.FIFTH);
  }

  /** See {@link View#codeVersion}. */
  public int codeVersion() {
    return Math.max(serviceVersion(), Extensions.Key.CODE.in(extensions.raise(revoked)));
  }

  /** Names the build for the service version that it asks for. It needs the newest rules. */
  public ViewChange withBuild(Build build) {
    List<Bytes> entries = build.setIn(revoked, serviceVersion());
    return with(members, learners, faults, limits, managers, leader, entries, leaderOrder);
  }

  /** See {@link View#build}. */
  public Optional<Build> build() {
    return GroupRule.NAMED_BUILD.holdsUnder(rulesVersion())
        ? Build.in(revoked, serviceVersion())
        : Optional.empty();
  }

  /** Whether it is a switch of the service that is to name its build, if the service has one. */
  public boolean needsBuildAfter(View view) {
    return serviceVersion() > view.serviceVersion()
        && GroupRule.NAMED_BUILD.holdsUnder(rulesVersion())
        && view.managers().needed() > 1;
  }

  /** The group switches to {@link RulesVersion#THIRD}, and cannot go back. */
  public ViewChange withThirdRules() {
    return withRules(RulesVersion.THIRD);
  }

  /** The group switches to this {@link RulesVersion}, from the second on, and cannot go back. */
  public ViewChange withRules(int version) {
    if (version < RulesVersion.SECOND || version > RulesVersion.NEWEST) {
      throw new IllegalArgumentException("there is no switch to rules version " + version);
    }
    return upgraded(
        version == RulesVersion.SECOND
            ? extensions
            : extensions.and(new Extensions(Map.of(Extensions.Key.RULES, version))));
  }

  /**
   * A time that is ahead of the clocks goes back to them when the view begins, and so does the
   * budget for tuning. The rules switch at least to {@link RulesVersion#FIFTH}.
   */
  public ViewChange withCorrectedTime() {
    int count = Extensions.Key.TIME.in(revoked) + 1;
    return upgraded(extensions.and(new Extensions(Map.of(Extensions.Key.TIME, count))))
        .withRules(RulesVersion.FIFTH)
        .withPolicy(limits.policy().tunedUntil(0));
  }

  private ViewChange upgraded(Extensions to) {
    return new ViewChange(
        base, members, learners, faults, limits, managers, leader, revoked, leaderOrder, true, to);
  }

  /** See {@link View#access}. */
  public Optional<Access> access() {
    byte[] bytes = Attachment.ACCESS.in(revoked);
    return bytes.length == 0 || !GroupRule.ORGANISATIONS.holdsUnder(rulesVersion())
        ? Optional.empty()
        : Optional.of(Access.decode(bytes));
  }

  /** The same with these organisations and this access policy. It needs the newest rules. */
  public ViewChange withAccess(Access access) {
    List<Bytes> entries = Attachment.ACCESS.set(revoked, access.encode());
    return with(members, learners, faults, limits, managers, leader, entries, leaderOrder);
  }

  /** {@link #revoked} without the {@link Extensions}. */
  public List<Bytes> revokedIdentities() {
    return Extensions.identities(revoked);
  }

  /** The {@link RulesVersion} that the change asks for. A view never goes below its base's. */
  public int rulesVersion() {
    int stated = Extensions.Key.RULES.in(extensions.raise(revoked));
    return upgradesRules ? Math.max(RulesVersion.SECOND, stated) : stated;
  }

  /** The service's version that the change asks for. A view never goes below its base's. */
  public int serviceVersion() {
    return Extensions.Key.SERVICE.in(extensions.raise(revoked));
  }

  /** How often the time will have been corrected. A view never goes below its base's count. */
  public int timeCorrections() {
    return Extensions.Key.TIME.in(extensions.raise(revoked));
  }

  /** Whether the next view has later rules than this one. */
  public boolean raisesRulesOf(View view) {
    return !isKnownUpTo(view.rulesVersion());
  }

  /** Whether a replica that knows the rules up to this version can follow the change. */
  public boolean isKnownUpTo(int newestRules) {
    return rulesVersion() <= newestRules;
  }

  /** Whether replicas of release 1e4b0723 can read it. */
  public boolean isKnownToAllReleases() {
    return version() <= TIMEOUT_VERSION;
  }

  /** This client may do nothing any more, or this authority makes none any more. */
  public ViewChange withRevoked(Bytes identity) {
    List<Bytes> all = new ArrayList<>(revoked);
    if (!all.contains(identity)) {
      all.add(identity);
    }
    return with(members, learners, faults, limits, managers, leader, all, leaderOrder);
  }

  private ViewChange with(List<Member> newMembers, List<Member> newLearners) {
    return with(newMembers, newLearners, faults, limits, managers, leader, revoked, leaderOrder);
  }

  private ViewChange with(
      List<Member> voters,
      List<Member> others,
      int f,
      Limits bounds,
      Managers keys,
      int first,
      List<Bytes> entries,
      List<Integer> order) {
    return new ViewChange(
        base, voters, others, f, bounds, keys, first, entries, order, upgradesRules, extensions);
  }

  private static List<Member> without(List<Member> replicas, int replica) {
    return replicas.stream().filter(each -> each.replica() != replica).toList();
  }

  private static List<Member> and(List<Member> replicas, Member one) {
    List<Member> all = new ArrayList<>(without(replicas, one.replica()));
    all.add(one);
    return all;
  }

  private int version() {
    if (upgradesRules) {
      return extensions.values().isEmpty() ? UPGRADING_VERSION : VERSION;
    }
    if (!leaderOrder.isEmpty()) {
      return POLICY_VERSION;
    }
    return Math.max(
        limits.version(), leader == SAME && revoked.isEmpty() ? FIRST_VERSION : REVOKING_VERSION);
  }

  private void encodeTo(Encoder out) {
    int version = version();
    if (version == FIRST_VERSION) {
      putFirst(out.u8(FIRST_VERSION));
      return;
    }
    Encoder body = new Encoder(512);
    putFirst(body);
    View.putIdentities(body.i32(leader), revoked);
    limits.encodeLaterTo(body, version);
    if (version >= POLICY_VERSION) {
      body.i32(leaderOrder.size());
      leaderOrder.forEach(body::i32);
    }
    if (version == VERSION) {
      extensions.encodeTo(body);
    }
    out.u8(version).bytes(new Bytes(body.toByteArray()));
  }

  private void putFirst(Encoder out) {
    out.i32(base).i32(members.size());
    members.forEach(member -> member.encodeTo(out));
    out.i32(learners.size());
    learners.forEach(learner -> learner.encodeTo(out));
    out.i32(faults);
    limits.encodeTo(out);
    managers.encodeTo(out);
  }

  private static ViewChange decode(Decoder in) throws DecodeException {
    int version = in.u8();
    if (version == FIRST_VERSION) {
      return first(in);
    }
    if (version < REVOKING_VERSION || version > VERSION) {
      throw in.refuse("unknown version of a view change");
    }
    Decoder body = new Decoder(in.bytes(MOST, "view change").array(), CodecLimits.DEFAULTS);
    ViewChange known = first(body);
    int leader = body.i32();
    List<Bytes> revoked = View.identities(body);
    Limits limits = known.limits.withLater(body, version);
    List<Integer> order =
        version >= POLICY_VERSION ? body.list(Long.SIZE, 4, "leaders", Decoder::i32) : List.of();
    ViewChange change =
        new ViewChange(
            known.base,
            known.members,
            known.learners,
            known.faults,
            limits,
            known.managers,
            leader,
            revoked,
            order,
            version >= UPGRADING_VERSION,
            version == VERSION ? Extensions.decode(body) : Extensions.NONE);
    body.end();
    return change;
  }

  private static ViewChange first(Decoder in) throws DecodeException {
    return new ViewChange(
        in.i32(),
        View.members(in),
        View.members(in),
        in.i32(),
        Limits.decode(in),
        Managers.decode(in),
        SAME,
        List.of());
  }

  /** What managers sign. */
  public Digest hash() {
    Encoder out = new Encoder(512).label(LABEL);
    encodeTo(out);
    return out.hash();
  }

  /**
   * The operation of a RECONFIGURE.
   *
   * @param approvals signatures of managers, by their positions in the view that is changed
   * @param ready of each learner that becomes a member its own word that it has the state (RULES
   *     34)
   */
  public record Request(ViewChange change, List<Signed> approvals, List<Signed> ready) {
    public Request {
      approvals = List.copyOf(approvals);
      ready = List.copyOf(ready);
    }

    public Bytes encode() {
      Encoder out = new Encoder(1024);
      change.encodeTo(out);
      Signed.putAll(out, approvals);
      Signed.putAll(out, ready);
      return new Bytes(out.toByteArray());
    }

    /** Returns null when these are not the bytes of one. */
    public static Request decodeOrNull(Bytes operation) {
      Decoder in = new Decoder(operation.array(), CodecLimits.DEFAULTS);
      try {
        Request request = new Request(ViewChange.decode(in), Signed.all(in), Signed.all(in));
        in.end();
        // A list out of order would be other bytes for the same change.
        return request.encode().equals(operation) ? request : null;
      } catch (DecodeException e) {
        return null;
      }
    }
  }

  /**
   * What can be read of a RECONFIGURE of a later version, or with unknown extensions: whether
   * managers mean it. All versions but the first have the change as one piece before the approvals.
   */
  public record Later(int version, Digest hash, List<Signed> approvals) {
    /** Returns null when these are not the bytes of one. */
    public static Later decodeOrNull(Bytes operation) {
      Decoder in = new Decoder(operation.array(), CodecLimits.DEFAULTS);
      try {
        int version = in.u8();
        if (version < VERSION) {
          return null;
        }
        Encoder change = new Encoder(512).label(LABEL).u8(version).bytes(in.bytes(MOST, "change"));
        return new Later(version, change.hash(), Signed.all(in));
      } catch (DecodeException e) {
        return null;
      }
    }
  }

  /**
   * The answer to a RECONFIGURE.
   *
   * @param refusal why nothing happens; empty if the view changes
   * @param view id of the new view, or of the newest if nothing happens
   * @param firstInstance the first instance of that view
   */
  public record Result(String refusal, int view, long firstInstance) {
    /** The refusal of a request that was not examined. */
    public static final String TOO_MANY = "too many ask for another view at once: try again";

    private static final int MOST = 4096;

    public boolean isDone() {
      return refusal.isEmpty();
    }

    public Bytes encode() {
      Bytes text = new Bytes(refusal.getBytes(StandardCharsets.UTF_8));
      return new Bytes(
          new Encoder(64 + text.length()).i32(view).i64(firstInstance).bytes(text).toByteArray());
    }

    /** Returns null when these are not the bytes of one. */
    public static Result decodeOrNull(Bytes result) {
      Decoder in = new Decoder(result.array(), CodecLimits.DEFAULTS);
      try {
        int view = in.i32();
        long first = in.i64();
        byte[] text = in.bytes(MOST, "refusal").array();
        in.end();
        return new Result(new String(text, StandardCharsets.UTF_8), view, first);
      } catch (DecodeException e) {
        return null;
      }
    }
  }
}
