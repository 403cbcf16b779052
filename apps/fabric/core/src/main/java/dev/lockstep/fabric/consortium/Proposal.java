package dev.lockstep.fabric.consortium;

import com.google.protobuf.ByteString;
import dev.lockstep.protocol.view.Organisation.Authority;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a node signs. {@link Register} and {@link Ready} need no other node's approval. */
@NullMarked
public sealed interface Proposal {
  /** Stands for no node in {@link ChangeNodes#leaving}. */
  int NOBODY = -1;

  /** The sender's certificates and address. */
  record Register(NodeRecord record) implements Proposal {}

  /** The sender, a joining node, has the state and all blocks. */
  record Ready() implements Proposal {}

  /**
   * Adds a channel.
   *
   * @param configBlock the newest configuration block, which is the genesis block of a new channel
   * @param tip the header of the newest block
   */
  record AddChannel(ByteString configBlock, BlockHeader tip) implements Proposal {
    /** Continues a chain. Signatures are left out, because each orderer stores different ones. */
    public static AddChannel takeOver(Block configBlock, BlockHeader tip) {
      return new AddChannel(configBlock.toBuilder().clearMetadata().build().toByteString(), tip);
    }
  }

  /** Continues a channel that a restore has paused, at the end of its longest chain. */
  record ResumeChannel(AddChannel end) implements Proposal {}

  /** Stops ordering and serving a channel. */
  record RemoveChannel(String channel) implements Proposal {}

  /**
   * A new node, as the view and as the other nodes will know it.
   *
   * @param authority certifies its clients; null in a group without organisations
   */
  record Joiner(View.Member contact, NodeRecord record, @Nullable Authority authority) {}

  /** Adds a node, removes one, or replaces one by the other. */
  record ChangeNodes(@Nullable Joiner joiner, int leaving) implements Proposal {}

  /** Gives up the change of nodes that is in progress, or else the sender's approval of one. */
  record CancelChange() implements Proposal {}

  /** The bytes that are signed and ordered. */
  default byte[] encode() {
    ByteWriter out = new ByteWriter();
    if (this instanceof Register register) {
      register.record.write(out.u8(1));
    } else if (this instanceof Ready) {
      out.u8(2);
    } else if (this instanceof AddChannel add) {
      Encoding.write(out.u8(3).bytes(add.configBlock.toByteArray()), add.tip);
    } else if (this instanceof ResumeChannel resume) {
      Encoding.write(out.u8(7).bytes(resume.end.configBlock.toByteArray()), resume.end.tip);
    } else if (this instanceof RemoveChannel remove) {
      out.u8(4).text(remove.channel);
    } else if (this instanceof ChangeNodes change) {
      out.u8(5).flag(change.joiner != null);
      if (change.joiner != null) {
        Encoding.write(out, change.joiner.contact);
        change.joiner.record.write(out);
      }
      out.i32(change.leaving);
      if (change.joiner != null && change.joiner.authority != null) {
        Encoding.write(out, change.joiner.authority);
      }
    } else {
      out.u8(6);
    }
    return out.toByteArray();
  }

  /**
   * Reads what {@link #encode} wrote. Until a restore, {@link ResumeChannel} is as unknown as it is
   * to release 0.4.
   *
   * @param hasOrganisations whether a joiner comes with its authority
   */
  static Proposal decode(byte[] bytes, boolean restored, boolean hasOrganisations)
      throws RefusedException {
    ByteReader in = new ByteReader(bytes);
    int kind = in.u8();
    boolean resumes = restored && kind == 7;
    Proposal proposal =
        switch (resumes ? 3 : kind) {
          case 1 -> new Register(NodeRecord.read(in));
          case 2 -> new Ready();
          case 3 ->
              new AddChannel(ByteString.copyFrom(in.bytes(bytes.length)), Encoding.header(in));
          case 4 -> new RemoveChannel(in.string(Encoding.MAX_NAME_BYTES));
          case 5 -> changeNodes(in, hasOrganisations);
          case 6 -> new CancelChange();
          default -> throw Encoding.malformed("The kind of proposal " + kind + " is unknown.");
        };
    in.end();
    return resumes ? new ResumeChannel((AddChannel) proposal) : proposal;
  }

  private static ChangeNodes changeNodes(ByteReader in, boolean hasOrganisations)
      throws RefusedException {
    if (!in.flag()) {
      return new ChangeNodes(null, in.i32());
    }
    View.Member contact = Encoding.member(in);
    NodeRecord record = NodeRecord.read(in);
    int leaving = in.i32();
    return new ChangeNodes(
        new Joiner(contact, record, hasOrganisations ? Encoding.authority(in) : null), leaving);
  }
}
