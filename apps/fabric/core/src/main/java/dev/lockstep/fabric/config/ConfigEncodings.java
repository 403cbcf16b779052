package dev.lockstep.fabric.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.WireRules;
import dev.lockstep.fabric.msp.CertificateRules;
import dev.lockstep.fabric.policy.Signers;
import java.util.Map;
import org.hyperledger.fabric.protos.common.BlockDataHashingStructure;
import org.hyperledger.fabric.protos.common.Capabilities;
import org.hyperledger.fabric.protos.common.CombinedPrincipal;
import org.hyperledger.fabric.protos.common.ConfigSignature;
import org.hyperledger.fabric.protos.common.ConfigUpdate;
import org.hyperledger.fabric.protos.common.ConfigUpdateEnvelope;
import org.hyperledger.fabric.protos.common.Consortium;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.HashingAlgorithm;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.MSPIdentityAnonymity;
import org.hyperledger.fabric.protos.common.MSPPrincipal;
import org.hyperledger.fabric.protos.common.MSPRole;
import org.hyperledger.fabric.protos.common.OrdererAddresses;
import org.hyperledger.fabric.protos.common.Orderers;
import org.hyperledger.fabric.protos.common.OrganizationUnit;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.hyperledger.fabric.protos.common.SignaturePolicyEnvelope;
import org.hyperledger.fabric.protos.msp.MSPConfig;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;
import org.hyperledger.fabric.protos.orderer.BatchSize;
import org.hyperledger.fabric.protos.orderer.BatchTimeout;
import org.hyperledger.fabric.protos.orderer.ChannelRestrictions;
import org.hyperledger.fabric.protos.orderer.ConsensusType;
import org.hyperledger.fabric.protos.peer.ACLs;
import org.hyperledger.fabric.protos.peer.AnchorPeers;
import org.jspecify.annotations.NullMarked;

/** Applies {@link WireRules} to the messages that a configuration and its update carry as bytes. */
@NullMarked
final class ConfigEncodings {
  private static final Map<String, Descriptor> VALUES =
      Map.ofEntries(
          Map.entry("ACLs", ACLs.getDescriptor()),
          Map.entry("AnchorPeers", AnchorPeers.getDescriptor()),
          Map.entry("BatchSize", BatchSize.getDescriptor()),
          Map.entry("BatchTimeout", BatchTimeout.getDescriptor()),
          Map.entry("BlockDataHashingStructure", BlockDataHashingStructure.getDescriptor()),
          Map.entry("Capabilities", Capabilities.getDescriptor()),
          Map.entry("ChannelRestrictions", ChannelRestrictions.getDescriptor()),
          Map.entry("ConsensusType", ConsensusType.getDescriptor()),
          Map.entry("Consortium", Consortium.getDescriptor()),
          Map.entry("Endpoints", OrdererAddresses.getDescriptor()),
          Map.entry("HashingAlgorithm", HashingAlgorithm.getDescriptor()),
          Map.entry("KafkaBrokers", OrdererAddresses.getDescriptor()),
          Map.entry("MSP", MSPConfig.getDescriptor()),
          Map.entry("OrdererAddresses", OrdererAddresses.getDescriptor()),
          Map.entry("Orderers", Orderers.getDescriptor()));

  /** Deeper combined principals are satisfied by nobody. */
  private static final int MAX_DEPTH = 8;

  private ConfigEncodings() {}

  /** Checks an update. Peers apply it again and compare the result with the configuration. */
  static void checkUpdate(Envelope update) throws RefusedException {
    try {
      Payload payload = Payload.parseFrom(update.getPayload());
      WireRules.requirePlain(update.toByteString(), Envelope.getDescriptor());
      WireRules.requireReadableHeaders(update, payload);
      WireRules.requireReadable(payload.getData(), ConfigUpdateEnvelope.getDescriptor());
      ConfigUpdateEnvelope signed = ConfigUpdateEnvelope.parseFrom(payload.getData());
      WireRules.requirePlain(signed.getConfigUpdate(), ConfigUpdate.getDescriptor());
      if (signed.getSignaturesCount() > Signers.MAX_SIGNATURES) {
        throw new RefusedException(
            "the update has more than " + Signers.MAX_SIGNATURES + " signatures");
      }
      for (ConfigSignature signature : signed.getSignaturesList()) {
        WireRules.requireReadable(signature.getSignatureHeader(), SignatureHeader.getDescriptor());
      }
    } catch (InvalidProtocolBufferException e) {
      throw new RefusedException("the update is malformed", e);
    }
  }

  static void checkValue(String name, ByteString value) throws RefusedException {
    Descriptor type = VALUES.get(name);
    if (type == null) {
      throw new RefusedException("Unexpected key " + name);
    }
    WireRules.requireReadable(value, type);
  }

  static void checkPolicy(Policy policy) throws RefusedException, InvalidProtocolBufferException {
    if (policy.getType() != Policy.PolicyType.SIGNATURE_VALUE) {
      WireRules.requireReadable(policy.getValue(), ImplicitMetaPolicy.getDescriptor());
      // A peer that looks up a group's own path as a policy indexes past its end, and panics.
      if (ImplicitMetaPolicy.parseFrom(policy.getValue()).getSubPolicy().startsWith("/")) {
        throw new RefusedException("its sub_policy is an absolute path");
      }
      return;
    }
    WireRules.requireReadable(policy.getValue(), SignaturePolicyEnvelope.getDescriptor());
    for (MSPPrincipal principal :
        SignaturePolicyEnvelope.parseFrom(policy.getValue()).getIdentitiesList()) {
      checkPrincipal(principal, MAX_DEPTH);
    }
  }

  /** Nobody satisfies a principal that peers cannot read, so nobody may satisfy it here. */
  private static void checkPrincipal(MSPPrincipal principal, int depth)
      throws RefusedException, InvalidProtocolBufferException {
    ByteString bytes = principal.getPrincipal();
    switch (principal.getPrincipalClassification()) {
      case ROLE -> WireRules.requireReadable(bytes, MSPRole.getDescriptor());
      case ORGANIZATION_UNIT -> WireRules.requireReadable(bytes, OrganizationUnit.getDescriptor());
      case ANONYMITY -> WireRules.requireReadable(bytes, MSPIdentityAnonymity.getDescriptor());
      case IDENTITY -> {
        WireRules.requireReadable(bytes, SerializedIdentity.getDescriptor());
        CertificateRules.requireReadable(SerializedIdentity.parseFrom(bytes).getIdBytes());
      }
      case COMBINED -> {
        WireRules.requireReadable(bytes, CombinedPrincipal.getDescriptor());
        for (MSPPrincipal part : CombinedPrincipal.parseFrom(bytes).getPrincipalsList()) {
          if (depth > 0) {
            checkPrincipal(part, depth - 1);
          }
        }
      }
      case UNRECOGNIZED -> {}
    }
  }
}
