package dev.lockstep.fabric.consortium;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory.Action;
import dev.lockstep.fabric.consortium.Directory.Approval;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.view.View;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes proposals. Part of the replicated service: deterministic, and on the service's thread.
 *
 * <p>Every proposal needs a quorum of the members. A proposal about a channel also needs nodes
 * whose organizations satisfy the channel's policy {@code /Channel/Orderer/Admins}, or else all
 * members. An approved change of nodes completes only when every channel's configuration, which its
 * admins update, accepts the new set.
 */
@NullMarked
public final class Consortium {
  private static final int MIN_NODES = 4;

  /** {@link ChannelFit} tries every set of f failed nodes. */
  private static final int MAX_NODES = 16;

  private static final String UNSATISFIABLE =
      "the nodes cannot satisfy the channel's BlockValidation policy: ";

  private static final Outcome WITHDRAWN =
      new Outcome(Kind.DONE, "the earlier approval is withdrawn");

  /** The service's channels, including the removed ones. */
  public interface Channels {
    Collection<String> ids();

    /** The configuration in force, or null if there is no such channel. */
    @Nullable ChannelConfig config(String id);

    /** Whether the channel's chain in this service began after this block. */
    boolean beganAfter(String id, BlockHeader tip);

    /** Refuses a further channel if there is no room for it. */
    void requireRoom() throws RefusedException;

    void add(String id, Proposal.AddChannel proposal, Block configBlock) throws RefusedException;

    /** The channel is removed, so the messages that wait go into a last block. */
    void suspend(String id);

    /** A removed channel is served again. */
    void resume(String id);

    /** Whether a restore has ever paused the channels. */
    boolean wereRestored();

    /** The group's newest block of a channel that a restore has paused; null for any other. */
    @Nullable BlockHeader pausedAt(String id);

    /** Ends the pause. The next block follows this tip. */
    void continueAfter(String id, BlockHeader tip, Block configBlock) throws RefusedException;
  }

  private final Founders founders;
  private final Verifier verifier = new ClusterVerifier(Digest.ZERO, Map.of(), List.of());
  private final Channels channels;
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final ApprovalTally approvals = new ApprovalTally(() -> directory().members());
  private final SortedMap<String, BlockHeader> takenOver = new TreeMap<>();
  private final SortedSet<String> removed = new TreeSet<>();

  public Consortium(Founders founders, Channels channels) {
    this.founders = founders;
    this.channels = channels;
  }

  /** The current state. */
  public Directory directory() {
    return new Directory(nodes, approvals.all(), takenOver, removed);
  }

  /** Replaces the state. */
  public void restore(Directory directory) {
    nodes.clear();
    nodes.putAll(directory.nodes());
    approvals.restore(directory.approvals());
    takenOver.clear();
    takenOver.putAll(directory.takenOver());
    removed.clear();
    removed.addAll(directory.removed());
  }

  /** The chains may have grown since these were given. */
  public void forgetResumptions() {
    approvals.removeIf(each -> each.action() == Action.RESUME_CHANNEL);
  }

  /** Makes the nodes those of the view in which a restore continues. */
  public void follow(View restored) {
    SortedMap<Integer, Node> before = nodes.isEmpty() ? foundingNodes() : nodes;
    SortedMap<Integer, Node> after = RestoredNodes.of(before, restored);
    if (!after.equals(before)) {
      nodes.putAll(after);
      approvals.removeIf(
          each -> each.channel().isEmpty() || restored.anyOrNull(each.node()) == null);
    }
  }

  public boolean isRemoved(String channel) {
    return removed.contains(channel);
  }

  /** The last block that another service made of a channel, or null if it was not taken over. */
  public @Nullable BlockHeader takenOver(String channel) {
    return takenOver.get(channel);
  }

  /** Checks the signature, and records or carries out the proposal. */
  public Outcome execute(SignedProposal signed, RulesVersion rules) {
    SortedMap<Integer, Node> known = nodes.isEmpty() ? foundingNodes() : nodes;
    Node sender = known.get(signed.node());
    if (sender == null || sender.role() == Role.RETIRED) {
      return Outcome.refused("node " + signed.node() + " does not belong to the service");
    }
    if (!verifier.key(sender.key(), signed.statement(founders.cluster()), signed.signature())) {
      return Outcome.refused("the proposal is not signed by node " + signed.node());
    }
    if (signed.serial() != sender.serial() + 1) {
      return new Outcome(Kind.STALE, "node " + signed.node() + " has signed another proposal");
    }
    sender = sender.withSerial(signed.serial());
    nodes.putAll(known);
    nodes.put(sender.id(), sender);
    try {
      Outcome outcome =
          execute(
              sender,
              Proposal.decode(
                  signed.proposal().array(), channels.wereRestored(), founders.hasOrganisations()),
              signed.digest(),
              rules);
      completeChange();
      return outcome;
    } catch (RefusedException | dev.lockstep.services.command.RefusedException e) {
      return Outcome.refused(String.valueOf(e.getMessage()));
    }
  }

  private SortedMap<Integer, Node> foundingNodes() {
    SortedMap<Integer, Node> all = new TreeMap<>();
    founders
        .keys()
        .forEach((id, key) ->
            all.put(id, new Node(new View.Member(id, 1), key, Role.MEMBER, 0, null, null)));
    return all;
  }

  private Outcome execute(Node sender, Proposal proposal, Digest digest, RulesVersion rules)
      throws RefusedException {
    if (proposal instanceof Proposal.Register register) {
      return register(sender, register.record());
    }
    if (proposal instanceof Proposal.Ready) {
      if (sender.role() == Role.JOINING) {
        nodes.put(sender.id(), sender.with(Role.READY));
      }
      return Outcome.DONE;
    }
    if (!sender.role().isMember()) {
      return Outcome.refused("node " + sender.id() + " is still joining and cannot approve");
    }
    if (proposal instanceof Proposal.AddChannel add) {
      return addChannel(sender, add, digest, rules);
    }
    if (proposal instanceof Proposal.ResumeChannel resume) {
      return resumeChannel(sender, resume.end(), digest, rules);
    }
    if (proposal instanceof Proposal.RemoveChannel remove) {
      return removeChannel(sender, remove.channel(), digest);
    }
    if (proposal instanceof Proposal.ChangeNodes change) {
      return changeNodes(sender, change, digest);
    }
    return cancelChange(sender, digest, rules);
  }

  private Outcome register(Node sender, NodeRecord record) throws RefusedException {
    require(record.problem(sender.key()));
    nodes.put(sender.id(), sender.with(record));
    return Outcome.DONE;
  }

  private static void require(@Nullable String problem) throws RefusedException {
    if (problem != null) {
      throw new RefusedException(problem);
    }
  }

  // ---- channels -----------------------------------------------------------------------------

  private Outcome addChannel(
      Node sender, Proposal.AddChannel add, Digest digest, RulesVersion rules)
      throws RefusedException {
    Block block = configBlock(add);
    ChannelConfig config = ChannelConfig.ofBlock(block, rules);
    String id = config.channelId();
    Approval approval = new Approval(sender.id(), Action.ADD_CHANNEL, id, digest, false);
    if (approvals.takeLate(approval)) {
      return Outcome.DONE;
    }
    ChannelConfig existing = channels.config(id);
    if (existing != null && !removed.contains(id)) {
      return channels.beganAfter(id, add.tip())
              && approvals.withdraw(sender, Action.REMOVE_CHANNEL, id)
          ? WITHDRAWN
          : new Outcome(Kind.EXISTS, "channel already exists");
    }
    if (existing == null) {
      channels.requireRoom();
    } else if (channels.beganAfter(id, add.tip())) {
      config = existing;
    } else {
      return Outcome.refused("a removed channel with another chain has the name " + id);
    }
    if (OrderingRule.NO_OUTSIDERS.holdsUnder(rules)) {
      require(Outsiders.refusalOfChannel(config, directory()));
    }
    List<Node> members = directory().members();
    String refusal = ChannelFit.problemWithAll(config, members);
    if (refusal != null && members.stream().allMatch(node -> node.record() != null)) {
      return Outcome.refused(UNSATISFIABLE + refusal);
    }
    Outcome outcome = approvals.approve(approval, config);
    if (outcome.kind() != Kind.DONE) {
      return outcome;
    }
    if (refusal != null) {
      return new Outcome(
          Kind.PENDING, "its BlockValidation policy needs nodes that have never registered");
    }
    approvals.settle(approval);
    if (removed.remove(id)) {
      channels.resume(id);
    } else {
      if (add.tip().getNumber() > 0) {
        takenOver.put(id, add.tip());
      }
      channels.add(id, add, block);
    }
    return outcome;
  }

  /**
   * Why one admin of this organization may not add a channel without approvals; null if it may. It
   * may if the organization runs a quorum of the nodes, and could approve the channel anyway. Fixed
   * nodes that have not registered count for every organization.
   */
  public @Nullable String refusalOfAdmin(String mspId, ChannelConfig config, RulesVersion rules) {
    List<Node> members =
        nodes.isEmpty() ? List.copyOf(foundingNodes().values()) : directory().members();
    long own =
        members.stream()
            .filter(node ->
                node.record() == null
                    ? !founders.replaceable()
                    : node.record().mspId().equals(mspId))
            .count();
    if (own < members.size()
        && own < NodeSet.quorum(members.size(), NodeSet.faults(members.size()))) {
      return mspId + " does not run a quorum of the nodes, so their operators must approve";
    }
    String outsider =
        OrderingRule.NO_OUTSIDERS.holdsUnder(rules)
            ? Outsiders.refusalOfChannel(config, directory())
            : null;
    if (outsider != null) {
      return outsider;
    }
    boolean registered =
        !members.isEmpty() && members.stream().allMatch(node -> node.record() != null);
    String problem = registered ? ChannelFit.problemWithAll(config, members) : null;
    return problem == null ? null : UNSATISFIABLE + problem;
  }

  private static Block configBlock(Proposal.AddChannel add) throws RefusedException {
    Block block;
    try {
      block = Block.parseFrom(add.configBlock());
    } catch (InvalidProtocolBufferException e) {
      throw new RefusedException("the request holds no block", e);
    }
    BlockHeader header = block.getHeader();
    long tip = add.tip().getNumber();
    if (!BlockHeaders.dataHash(block.getData().getDataList()).equals(header.getDataHash())) {
      throw new RefusedException("the block's data hash is not the hash of its data");
    }
    if (header.getNumber() < 0
        || header.getNumber() > tip
        || tip == Long.MAX_VALUE
        || (header.getNumber() == tip && !header.equals(add.tip()))) {
      throw new RefusedException("the configuration block is not part of the chain");
    }
    return block;
  }

  private Outcome resumeChannel(
      Node sender, Proposal.AddChannel end, Digest digest, RulesVersion rules)
      throws RefusedException {
    Block block = configBlock(end);
    String id = ChannelConfig.ofBlock(block, rules).channelId();
    Approval approval = new Approval(sender.id(), Action.RESUME_CHANNEL, id, digest, false);
    BlockHeader known = channels.pausedAt(id);
    if (known == null) {
      return approvals.takeLate(approval)
          ? Outcome.DONE
          : Outcome.refused("channel " + id + " is not paused");
    }
    if (end.tip().getNumber() <= known.getNumber() && !end.tip().equals(known)) {
      return Outcome.refused(
          "the copy lacks block " + known.getNumber() + ", which the backup has");
    }
    Outcome outcome = approvals.approve(approval, null);
    if (outcome.kind() == Kind.DONE) {
      channels.continueAfter(id, end.tip(), block);
      approvals.settle(approval);
    }
    return outcome;
  }

  private Outcome removeChannel(Node sender, String id, Digest digest) throws RefusedException {
    Approval approval = new Approval(sender.id(), Action.REMOVE_CHANNEL, id, digest, false);
    if (approvals.takeLate(approval)) {
      return Outcome.DONE;
    }
    if (approvals.withdraw(sender, Action.ADD_CHANNEL, id)) {
      return WITHDRAWN;
    }
    ChannelConfig config = channels.config(id);
    if (config == null || removed.contains(id)) {
      return new Outcome(Kind.NOT_FOUND, "channel does not exist");
    }
    if (channels.pausedAt(id) != null) {
      return Outcome.refused("the channel is paused; run 'lockstep fabric resume' first");
    }
    Outcome outcome = approvals.approve(approval, config);
    if (outcome.kind() == Kind.DONE) {
      approvals.settle(approval);
      channels.suspend(id);
      removed.add(id);
    }
    return outcome;
  }

  // ---- nodes --------------------------------------------------------------------------------

  private Outcome changeNodes(Node sender, Proposal.ChangeNodes change, Digest digest)
      throws RefusedException {
    Approval approval = new Approval(sender.id(), Action.CHANGE_NODES, "", digest, false);
    if (approvals.takeLate(approval)) {
      return Outcome.DONE;
    }
    if (!founders.replaceable()) {
      return Outcome.refused(
          "this service was made with fixed nodes; take its channels over into a new one");
    }
    if (directory().isChanging()) {
      return Outcome.refused("another change of nodes is in progress; complete or cancel it");
    }
    Node leaving = nodes.get(change.leaving());
    if (change.leaving() != Proposal.NOBODY && (leaving == null || !leaving.role().isMember())) {
      return Outcome.refused("node " + change.leaving() + " is not a member");
    }
    Node joiner = change.joiner() == null ? null : joiner(change.joiner());
    int size = directory().members().size() + (joiner == null ? 0 : 1) - (leaving == null ? 0 : 1);
    if (size < MIN_NODES || size > MAX_NODES || (joiner == null && leaving == null)) {
      return Outcome.refused(
          "a change must leave " + MIN_NODES + " to " + MAX_NODES + " nodes, not " + size);
    }
    Outcome outcome = approvals.approve(approval, null);
    if (outcome.kind() == Kind.DONE) {
      approvals.settle(approval);
      if (joiner != null) {
        nodes.put(joiner.id(), joiner);
      }
      if (leaving != null) {
        nodes.put(leaving.id(), leaving.with(Role.LEAVING));
      }
    }
    return outcome;
  }

  private Node joiner(Proposal.Joiner joiner) throws RefusedException {
    int id = joiner.contact().replica();
    if (nodes.containsKey(id)) {
      throw new RefusedException("there is or was a node " + id + "; a new node needs a new id");
    }
    ClusterConfig.Member member;
    try {
      member = Contact.decode(joiner.contact());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("the new node's keys or address are malformed", e);
    }
    if (nodes.values().stream().anyMatch(node -> node.key().equals(member.signingKey().raw()))) {
      throw new RefusedException("the new node has the signing key of another replica");
    }
    require(joiner.record().problem(member.signingKey().raw()));
    return new Node(
        joiner.contact(),
        member.signingKey().raw(),
        Role.JOINING,
        0,
        joiner.record(),
        joiner.authority());
  }

  private Outcome cancelChange(Node sender, Digest digest, RulesVersion rules)
      throws RefusedException {
    Approval approval = new Approval(sender.id(), Action.CANCEL_CHANGE, "", digest, false);
    if (approvals.takeLate(approval)) {
      return Outcome.DONE;
    }
    if (approvals.withdraw(sender, Action.CHANGE_NODES, "")) {
      return WITHDRAWN;
    }
    if (!directory().isChanging()) {
      return Outcome.refused("no change of nodes is in progress");
    }
    for (String id : channels.ids()) {
      if (!removed.contains(id)) {
        ChannelConfig config = Objects.requireNonNull(channels.config(id));
        require(ChannelFit.refusalOfCancellation(config, directory(), rules));
      }
    }
    Outcome outcome = approvals.approve(approval, null);
    if (outcome.kind() == Kind.DONE) {
      approvals.settle(approval);
      nodes.replaceAll(
          (id, node) -> node.with(node.role().isMember() ? Role.MEMBER : Role.RETIRED));
    }
    return outcome;
  }

  /**
   * Completes the change of nodes if the joiner is ready and all channels accept the new set. To be
   * called after each configuration block.
   *
   * @return whether the state changed
   */
  public boolean completeChange() {
    Directory now = directory();
    List<Node> next = now.nextMembers();
    if (!now.isChanging() || next.stream().anyMatch(node -> node.role() == Role.JOINING)) {
      return false;
    }
    if (!obstacles().isEmpty()) {
      return false;
    }
    nodes.replaceAll((id, node) -> node.with(next.contains(node) ? Role.MEMBER : Role.RETIRED));
    approvals.removeIf(each ->
        each.action() == Action.CANCEL_CHANGE
            || Objects.requireNonNull(nodes.get(each.node())).role() == Role.RETIRED);
    return true;
  }

  /** For each channel that does not accept the next set of nodes yet, the reason. */
  public SortedMap<String, String> obstacles() {
    SortedMap<String, String> obstacles = new TreeMap<>();
    Directory now = directory();
    for (String id : now.isChanging() ? channels.ids() : List.<String>of()) {
      String problem =
          removed.contains(id)
              ? null
              : ChannelFit.problem(Objects.requireNonNull(channels.config(id)), now.nextMembers());
      if (problem != null) {
        obstacles.put(id, problem);
      }
    }
    return obstacles;
  }
}
