package dev.lockstep.fabric.follow;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.verify.BlockVerifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.IdentifierHeader;
import org.hyperledger.fabric.protos.common.Metadata;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Evaluates a channel's BlockValidation policy on signatures of nodes, as a peer will. */
@NullMarked
public final class BlockPolicy {
  private BlockPolicy() {}

  /**
   * Why peers would refuse a block with these signatures; null if they accept it.
   *
   * @param signed those that carry a certificate were verified with its key
   * @param config in force before the block
   */
  public static @Nullable String refusalOrNull(
      BlockHeader header, Metadata signed, ChannelConfig config) {
    List<Identity> signers = new ArrayList<>();
    Set<Identity.Key> seen = new HashSet<>();
    for (MetadataSignature signature : signed.getSignaturesList()) {
      // A node may name any consenter number, so that signature is verified with the consenter's
      // key.
      Identity signer =
          signature.getSignatureHeader().isEmpty()
              ? BlockVerifier.signerOrNull(signature, signed.getValue(), header, config)
              : namedSignerOrNull(signature, config);
      if (signer != null && seen.add(signer.key())) {
        signers.add(signer);
      }
    }
    return config.policies().refusalOrNull(ChannelConfig.BLOCK_VALIDATION, signers);
  }

  /** The member that a signature names; null if none. The signature is not verified. */
  public static @Nullable Identity namedSignerOrNull(
      MetadataSignature signature, ChannelConfig config) {
    try {
      return signature.getSignatureHeader().isEmpty()
          ? config.consenterOrNull(
              IdentifierHeader.parseFrom(signature.getIdentifierHeader()).getIdentifier())
          : config
              .msps()
              .memberOrNull(SignatureHeader.parseFrom(signature.getSignatureHeader()).getCreator());
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }
}
