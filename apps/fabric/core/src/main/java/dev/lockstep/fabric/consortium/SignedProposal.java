package dev.lockstep.fabric.consortium;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * A proposal with the signature of one node's replica.
 *
 * @param serial one more than that of the node's previous proposal, which prevents replays
 */
@NullMarked
public record SignedProposal(int node, long serial, Bytes proposal, Bytes signature) {
  private static final int MAX_PROPOSAL_BYTES = 64 << 20;

  /** Signs a proposal for the cluster with this digest. */
  public static SignedProposal of(
      Digest cluster, int node, long serial, Proposal proposal, Signer signer) {
    SignedProposal unsigned =
        new SignedProposal(node, serial, new Bytes(proposal.encode()), Bytes.EMPTY);
    return new SignedProposal(
        node, serial, unsigned.proposal, signer.sign(unsigned.statement(cluster)));
  }

  Digest digest() {
    return Digest.hash(proposal.array());
  }

  byte[] statement(Digest cluster) {
    return new Encoder()
        .label("LOCKSTEP-FABRIC-PROPOSAL")
        .digest(cluster)
        .i32(node)
        .i64(serial)
        .digest(digest())
        .toByteArray();
  }

  /** Appends it to a command. */
  public ByteWriter write(ByteWriter out) {
    return out.i32(node).i64(serial).bytes(proposal.array()).bytes(signature.array());
  }

  /** Reads the rest of a command. */
  public static SignedProposal read(ByteReader in) throws RefusedException {
    SignedProposal read =
        new SignedProposal(
            in.i32(),
            in.i64(),
            new Bytes(in.bytes(MAX_PROPOSAL_BYTES)),
            new Bytes(in.bytes(Encoding.MAX_KEY_BYTES)));
    in.end();
    return read;
  }
}
