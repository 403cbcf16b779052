package dev.lockstep.fabric.sample;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockDataHashingStructure;
import org.hyperledger.fabric.protos.common.Capabilities;
import org.hyperledger.fabric.protos.common.Capability;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Config;
import org.hyperledger.fabric.protos.common.ConfigEnvelope;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigPolicy;
import org.hyperledger.fabric.protos.common.ConfigValue;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.HashingAlgorithm;
import org.hyperledger.fabric.protos.common.Header;
import org.hyperledger.fabric.protos.common.HeaderType;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.MSPPrincipal;
import org.hyperledger.fabric.protos.common.MSPRole;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.common.SignaturePolicy;
import org.hyperledger.fabric.protos.common.SignaturePolicyEnvelope;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.MSPConfig;
import org.hyperledger.fabric.protos.orderer.BatchSize;
import org.hyperledger.fabric.protos.orderer.BatchTimeout;
import org.hyperledger.fabric.protos.orderer.ConsensusType;

/** Makes the genesis block of a channel, with the usual policies. */
final class SampleChannel {
  private static final String ADMINS = "Admins";
  private static final int MOST_BYTES = 10 << 20;
  private static final int PREFERRED_BYTES = 2 << 20;

  private SampleChannel() {}

  /**
   * The block.
   *
   * @param messages most envelopes of a block
   * @param quorum how many orderers must have signed a block
   */
  static Block genesis(
      String channel, int messages, int quorum, FabricMSPConfig orderers, FabricMSPConfig clients) {
    ConfigGroup.Builder orderer =
        group()
            .putGroups("Orderers", organization(orderers))
            .putPolicies(
                "BlockValidation", signatures(quorum, orderers, MSPRole.MSPRoleType.ORDERER))
            .putValues(
                "BatchSize",
                value(
                    BatchSize.newBuilder()
                        .setMaxMessageCount(messages)
                        .setAbsoluteMaxBytes(MOST_BYTES)
                        .setPreferredMaxBytes(PREFERRED_BYTES)
                        .build()))
            .putValues("BatchTimeout", value(BatchTimeout.newBuilder().setTimeout("500ms").build()))
            .putValues(
                "ConsensusType", value(ConsensusType.newBuilder().setType("etcdraft").build()))
            .putValues("Capabilities", capabilities());
    ConfigGroup.Builder application =
        group()
            .putGroups("Clients", organization(clients))
            .putValues("Capabilities", capabilities());
    ConfigGroup.Builder root =
        group()
            .putGroups("Orderer", orderer.build())
            .putGroups("Application", application.build())
            .putValues(
                "HashingAlgorithm", value(HashingAlgorithm.newBuilder().setName("SHA256").build()))
            .putValues(
                "BlockDataHashingStructure",
                value(BlockDataHashingStructure.newBuilder().setWidth(-1).build()))
            .putValues("Capabilities", capabilities());
    return block(channel, Config.newBuilder().setChannelGroup(root).build());
  }

  private static Block block(String channel, Config config) {
    ChannelHeader header =
        ChannelHeader.newBuilder().setType(HeaderType.CONFIG_VALUE).setChannelId(channel).build();
    Payload payload =
        Payload.newBuilder()
            .setHeader(Header.newBuilder().setChannelHeader(header.toByteString()))
            .setData(ConfigEnvelope.newBuilder().setConfig(config).build().toByteString())
            .build();
    List<ByteString> data =
        List.of(Envelope.newBuilder().setPayload(payload.toByteString()).build().toByteString());
    return Blocks.assemble(BlockHeaders.next(0, ByteString.EMPTY, data), data, 0, List.of());
  }

  /** A group whose rules follow from those of the groups below it. */
  private static ConfigGroup.Builder group() {
    return ConfigGroup.newBuilder()
        .setModPolicy(ADMINS)
        .putPolicies("Readers", below("Readers", ImplicitMetaPolicy.Rule.ANY))
        .putPolicies("Writers", below("Writers", ImplicitMetaPolicy.Rule.ANY))
        .putPolicies(ADMINS, below(ADMINS, ImplicitMetaPolicy.Rule.MAJORITY));
  }

  private static ConfigGroup organization(FabricMSPConfig msp) {
    return ConfigGroup.newBuilder()
        .setModPolicy(ADMINS)
        .putPolicies("Readers", signatures(1, msp, MSPRole.MSPRoleType.MEMBER))
        .putPolicies("Writers", signatures(1, msp, MSPRole.MSPRoleType.MEMBER))
        .putPolicies(ADMINS, signatures(1, msp, MSPRole.MSPRoleType.ADMIN))
        .putValues("MSP", value(MSPConfig.newBuilder().setConfig(msp.toByteString()).build()))
        .build();
  }

  private static ConfigValue value(Message value) {
    return ConfigValue.newBuilder().setModPolicy(ADMINS).setValue(value.toByteString()).build();
  }

  private static ConfigValue capabilities() {
    return value(
        Capabilities.newBuilder().putCapabilities("V2_0", Capability.getDefaultInstance()).build());
  }

  private static ConfigPolicy below(String name, ImplicitMetaPolicy.Rule rule) {
    return policy(
        Policy.PolicyType.IMPLICIT_META,
        ImplicitMetaPolicy.newBuilder().setSubPolicy(name).setRule(rule).build());
  }

  /** So many members with this role. */
  private static ConfigPolicy signatures(
      int count, FabricMSPConfig organization, MSPRole.MSPRoleType role) {
    SignaturePolicy.NOutOf.Builder rule = SignaturePolicy.NOutOf.newBuilder().setN(count);
    for (int i = 0; i < count; i++) {
      rule.addRules(SignaturePolicy.newBuilder().setSignedBy(0));
    }
    MSPRole principal =
        MSPRole.newBuilder().setMspIdentifier(organization.getName()).setRole(role).build();
    return policy(
        Policy.PolicyType.SIGNATURE,
        SignaturePolicyEnvelope.newBuilder()
            .setRule(SignaturePolicy.newBuilder().setNOutOf(rule))
            .addIdentities(
                MSPPrincipal.newBuilder()
                    .setPrincipalClassification(MSPPrincipal.Classification.ROLE)
                    .setPrincipal(principal.toByteString()))
            .build());
  }

  private static ConfigPolicy policy(Policy.PolicyType type, Message value) {
    return ConfigPolicy.newBuilder()
        .setModPolicy(ADMINS)
        .setPolicy(Policy.newBuilder().setType(type.getNumber()).setValue(value.toByteString()))
        .build();
  }
}
