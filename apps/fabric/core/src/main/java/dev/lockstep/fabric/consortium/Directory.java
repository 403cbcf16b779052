package dev.lockstep.fabric.consortium;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Organisation.Authority;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the consortium. Immutable. It is empty until the first node registers.
 *
 * @param nodes all that ever belonged to the service, by id
 * @param approvals at most one for each node and subject
 * @param takenOver the last block that another ordering service made, by channel
 * @param removed channels whose chains are kept but not served
 */
@NullMarked
public record Directory(
    SortedMap<Integer, Node> nodes,
    List<Approval> approvals,
    SortedMap<String, BlockHeader> takenOver,
    SortedSet<String> removed) {
  /** The state of a service in which no node has registered. */
  public static final Directory EMPTY =
      new Directory(new TreeMap<>(), List.of(), new TreeMap<>(), new TreeSet<>());

  // What follows a node's serial. Only a group that was founded with organisations has the latter.
  private static final int RECORD = 1;
  private static final int RECORD_AND_AUTHORITY = 2;

  /** Copies the collections. */
  public Directory {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    approvals = List.copyOf(approvals);
    takenOver = Collections.unmodifiableSortedMap(new TreeMap<>(takenOver));
    removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
  }

  /** A node's part in the service. The order of the constants is part of the encoding. */
  public enum Role {
    MEMBER,
    /** A member that retires when the change in progress completes. */
    LEAVING,
    /** Approved, and catching up. It signs blocks but has no vote. */
    JOINING,
    /** Has caught up, and becomes a member when all channels accept the new set of nodes. */
    READY,
    RETIRED;

    /** Whether the node votes and approves. */
    public boolean isMember() {
      return this == MEMBER || this == LEAVING;
    }
  }

  /**
   * One node.
   *
   * @param contact its id, and the keys and address of its replica
   * @param key the public signing key of its replica
   * @param serial of its last proposal
   * @param record null until a founding node has registered
   * @param authority that it joined with; the first view has those of the founders
   */
  public record Node(
      View.Member contact,
      Bytes key,
      Role role,
      long serial,
      @Nullable NodeRecord record,
      @Nullable Authority authority) {
    public int id() {
      return contact.replica();
    }

    Node with(Role other) {
      return new Node(contact, key, other, serial, record, authority);
    }

    Node with(NodeRecord other) {
      return new Node(contact, key, role, serial, other, authority);
    }

    Node withSerial(long other) {
      return new Node(contact, key, role, other, record, authority);
    }
  }

  /** What is approved. The order of the constants is part of the encoding. */
  public enum Action {
    ADD_CHANNEL,
    REMOVE_CHANNEL,
    CHANGE_NODES,
    CANCEL_CHANGE,
    RESUME_CHANNEL
  }

  /**
   * A node's position on a proposal.
   *
   * @param channel empty for a change of nodes
   * @param late false if the node approved and the proposal is pending. True if the proposal took
   *     effect without this node, whose own request is then answered as a success once
   */
  public record Approval(int node, Action action, String channel, Digest proposal, boolean late) {}

  /** The nodes that vote. */
  public List<Node> members() {
    return nodes.values().stream().filter(node -> node.role.isMember()).toList();
  }

  /** The members and a node that is joining. */
  public List<Node> present() {
    return nodes.values().stream().filter(node -> node.role != Role.RETIRED).toList();
  }

  /** The same without a node that is joining. */
  public Directory withoutJoiner() {
    SortedMap<Integer, Node> rest = new TreeMap<>(nodes);
    rest.values().removeIf(node -> node.role == Role.JOINING);
    return new Directory(rest, approvals, takenOver, removed);
  }

  /** The members after the change in progress. */
  public List<Node> nextMembers() {
    return nodes.values().stream()
        .filter(node -> node.role != Role.RETIRED && node.role != Role.LEAVING)
        .toList();
  }

  /** Whether an approved change of nodes has yet to complete. */
  public boolean isChanging() {
    return nodes.values().stream()
        .anyMatch(node -> node.role != Role.MEMBER && node.role != Role.RETIRED);
  }

  /** The approvals of proposals that are not in effect yet. */
  public List<Approval> pending() {
    return approvals.stream().filter(each -> !each.late).toList();
  }

  /** Says what a pending approval is for, and which nodes have given the same one. */
  public String describe(Approval approval) {
    String what =
        switch (approval.action) {
          case ADD_CHANNEL -> "adding channel " + approval.channel;
          case REMOVE_CHANNEL -> "removing channel " + approval.channel;
          case RESUME_CHANNEL -> "resuming channel " + approval.channel;
          case CHANGE_NODES -> "a change of nodes";
          case CANCEL_CHANGE -> "cancelling the change of nodes";
        };
    List<Integer> approvers =
        pending().stream()
            .filter(each -> each.proposal.equals(approval.proposal))
            .map(Approval::node)
            .sorted()
            .toList();
    return what + " (proposal " + approval.proposal + ") is approved by the nodes " + approvers;
  }

  /** The bytes in snapshots and replies. */
  public byte[] encode() {
    ByteWriter out = new ByteWriter().i32(nodes.size());
    for (Node node : nodes.values()) {
      Encoding.write(out, node.contact);
      out.bytes(node.key.array()).u8(node.role.ordinal()).i64(node.serial);
      out.u8(node.record == null ? 0 : node.authority == null ? RECORD : RECORD_AND_AUTHORITY);
      if (node.record != null) {
        node.record.write(out);
      }
      if (node.authority != null) {
        Encoding.write(out, node.authority);
      }
    }
    out.i32(approvals.size());
    for (Approval each : approvals) {
      Digest digest = each.proposal;
      out.i32(each.node).u8(each.action.ordinal()).text(each.channel);
      out.i64(digest.a()).i64(digest.b()).i64(digest.c()).i64(digest.d()).flag(each.late);
    }
    out.i32(takenOver.size());
    takenOver.forEach((channel, tip) -> Encoding.write(out.text(channel), tip));
    out.i32(removed.size());
    removed.forEach(out::text);
    return out.toByteArray();
  }

  /** Reads what {@link #encode} wrote. */
  public static Directory decode(byte[] bytes) throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    SortedMap<Integer, Node> nodes = new TreeMap<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      Node node = readNode(in);
      nodes.put(node.id(), node);
    }
    List<Approval> approvals = new ArrayList<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      approvals.add(
          new Approval(
              in.i32(),
              Encoding.constant(in, Action.values()),
              in.string(Encoding.MAX_NAME_BYTES),
              new Digest(in.i64(), in.i64(), in.i64(), in.i64()),
              in.flag()));
    }
    SortedMap<String, BlockHeader> takenOver = new TreeMap<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      takenOver.put(in.string(Encoding.MAX_NAME_BYTES), Encoding.header(in));
    }
    SortedSet<String> removed = new TreeSet<>();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      removed.add(in.string(Encoding.MAX_NAME_BYTES));
    }
    in.end();
    return new Directory(nodes, approvals, takenOver, removed);
  }

  private static Node readNode(ByteReader in) throws RefusedException {
    View.Member contact = Encoding.member(in);
    Bytes key = new Bytes(in.bytes(Encoding.MAX_KEY_BYTES));
    Role role = Encoding.constant(in, Role.values());
    long serial = in.i64();
    int rest = in.u8();
    if (rest > RECORD_AND_AUTHORITY) {
      throw Encoding.malformed("A node has unknown fields.");
    }
    return new Node(
        contact,
        key,
        role,
        serial,
        rest >= RECORD ? NodeRecord.read(in) : null,
        rest == RECORD_AND_AUTHORITY ? Encoding.authority(in) : null);
  }
}
