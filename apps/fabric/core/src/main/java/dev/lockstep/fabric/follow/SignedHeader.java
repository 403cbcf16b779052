package dev.lockstep.fabric.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.crypto.Ecdsa;
import java.security.PublicKey;
import java.util.Collection;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.IdentifierHeader;
import org.hyperledger.fabric.protos.common.Metadata;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.hyperledger.fabric.protos.common.OrdererBlockMetadata;
import org.hyperledger.fabric.protos.common.SignatureHeader;

/**
 * What one node signed of a block; its signature is valid.
 *
 * @param value of the metadata, which is signed together with the header
 */
record SignedHeader(
    BlockHeader header, ByteString value, long lastConfig, MetadataSignature signature) {
  /** More than a nonce or a signature on the largest curve needs. */
  private static final int MAX_FIELD_BYTES = 160;

  /** The node's own signature of a block that it sent, which must be the only one; null if none. */
  static SignedHeader checkedOrNull(NodeIdentity node, Block block) {
    if (block.getMetadata().getMetadataCount() <= Blocks.SIGNATURES_SLOT) {
      return null;
    }
    try {
      Metadata metadata =
          Metadata.parseFrom(block.getMetadata().getMetadata(Blocks.SIGNATURES_SLOT));
      long lastConfig =
          OrdererBlockMetadata.parseFrom(metadata.getValue()).getLastConfig().getIndex();
      if (metadata.getSignaturesCount() != 1
          || !metadata.getValue().equals(Blocks.signedValue(lastConfig))) {
        return null;
      }
      MetadataSignature signature = metadata.getSignatures(0);
      ByteString signer = signature.getSignatureHeader().concat(signature.getIdentifierHeader());
      byte[] signed =
          metadata
              .getValue()
              .concat(signer)
              .concat(ByteString.copyFrom(BlockHeaders.der(block.getHeader())))
              .toByteArray();
      byte[] bytes = signature.getSignature().toByteArray();
      return keys(node, signature).stream().anyMatch(key -> Ecdsa.verify(key, signed, bytes))
          ? new SignedHeader(block.getHeader(), metadata.getValue(), lastConfig, signature)
          : null;
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  /** The node's keys that may have made a signature. */
  private static Collection<PublicKey> keys(NodeIdentity node, MetadataSignature signature)
      throws InvalidProtocolBufferException {
    if (!hasUsualForm(signature)) {
      return List.of();
    }
    if (signature.getSignatureHeader().isEmpty()) {
      return node.keys().values();
    }
    PublicKey key =
        node.keys().get(SignatureHeader.parseFrom(signature.getSignatureHeader()).getCreator());
    return key == null ? List.of() : List.of(key);
  }

  /**
   * Whether a signature has the form that correct nodes write. A peer refuses the whole block if it
   * cannot parse one signer's header.
   */
  static boolean hasUsualForm(MetadataSignature signature) throws InvalidProtocolBufferException {
    MetadataSignature.Builder expected =
        MetadataSignature.newBuilder().setSignature(signature.getSignature());
    ByteString nonce;
    if (signature.getSignatureHeader().isEmpty()) {
      IdentifierHeader signer = IdentifierHeader.parseFrom(signature.getIdentifierHeader());
      nonce = signer.getNonce();
      expected.setIdentifierHeader(
          IdentifierHeader.newBuilder()
              .setIdentifier(signer.getIdentifier())
              .setNonce(nonce)
              .build()
              .toByteString());
    } else {
      SignatureHeader signer = SignatureHeader.parseFrom(signature.getSignatureHeader());
      nonce = signer.getNonce();
      expected.setSignatureHeader(
          SignatureHeader.newBuilder()
              .setCreator(signer.getCreator())
              .setNonce(nonce)
              .build()
              .toByteString());
    }
    return expected.build().equals(signature)
        && nonce.size() <= MAX_FIELD_BYTES
        && signature.getSignature().size() <= MAX_FIELD_BYTES;
  }

  boolean saysTheSame(SignedHeader other) {
    return header.equals(other.header) && value.equals(other.value);
  }
}
