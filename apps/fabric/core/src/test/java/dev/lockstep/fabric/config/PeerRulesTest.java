package dev.lockstep.fabric.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Capabilities;
import org.hyperledger.fabric.protos.common.Capability;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Config;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigPolicy;
import org.hyperledger.fabric.protos.common.ConfigValue;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.OrdererAddresses;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.hyperledger.fabric.protos.msp.FabricMSPConfig;
import org.hyperledger.fabric.protos.msp.MSPConfig;
import org.hyperledger.fabric.protos.orderer.BatchTimeout;
import org.hyperledger.fabric.protos.peer.ACLs;
import org.hyperledger.fabric.protos.peer.APIResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Configurations and updates that version 1 of the rules takes and peers do not. */
class PeerRulesTest {
  /** A varint field with bits beyond the 64th, which protobuf-java drops. */
  private static final ByteString OVERFLOW = ByteString.fromHex("78ffffffffffffffffff7f");

  private static final ChannelConfig RAFT = Samples.config("raftsig10");
  private static final ChannelConfig BFT = Samples.config("bft10");

  record Case(String reason, Config config) {
    @Override
    public String toString() {
      return reason;
    }
  }

  private static ConfigGroup changed(
      ConfigGroup group, List<String> path, Consumer<ConfigGroup.Builder> change) {
    ConfigGroup.Builder builder = group.toBuilder();
    if (path.isEmpty()) {
      change.accept(builder);
    } else {
      String name = path.get(0);
      ConfigGroup below = group.getGroupsOrDefault(name, ConfigGroup.getDefaultInstance());
      builder.putGroups(name, changed(below, path.subList(1, path.size()), change));
    }
    return builder.build();
  }

  private static Config with(Config config, Consumer<ConfigGroup.Builder> change, String... path) {
    return config.toBuilder()
        .setChannelGroup(changed(config.getChannelGroup(), List.of(path), change))
        .build();
  }

  private static Consumer<ConfigGroup.Builder> set(String name, Message value) {
    return set(name, value.toByteString());
  }

  private static Consumer<ConfigGroup.Builder> set(String name, ByteString value) {
    return group -> group.putValues(name, ConfigValue.newBuilder().setValue(value).build());
  }

  private static Consumer<ConfigGroup.Builder> capabilities(String... names) {
    Capabilities.Builder all = Capabilities.newBuilder();
    Stream.of(names).forEach(name -> all.putCapabilities(name, Capability.getDefaultInstance()));
    return set("Capabilities", all.build());
  }

  static Stream<Case> refused() throws Exception {
    Config raft = RAFT.config();
    Config bft = BFT.config();
    ConfigGroup orderer = raft.getChannelGroup().getGroupsOrThrow("Orderer");
    String organization = orderer.getGroupsMap().keySet().iterator().next();
    MSPConfig msp =
        MSPConfig.parseFrom(
            orderer.getGroupsOrThrow(organization).getValuesOrThrow("MSP").getValue());
    ByteString nameTwice =
        FabricMSPConfig.newBuilder()
            .setName("OrdererMSP")
            .build()
            .toByteString()
            .concat(msp.getConfig());
    ConfigPolicy.Builder policy = orderer.getPoliciesOrThrow("BlockValidation").toBuilder();
    policy.getPolicyBuilder().setValue(policy.getPolicy().getValue().concat(OVERFLOW));
    ConfigPolicy.Builder ownPath = ConfigPolicy.newBuilder();
    ownPath
        .getPolicyBuilder()
        .setType(Policy.PolicyType.IMPLICIT_META_VALUE)
        .setValue(
            ImplicitMetaPolicy.newBuilder()
                .setSubPolicy("/Channel/Orderer")
                .build()
                .toByteString());
    ACLs channelAsPolicy =
        ACLs.newBuilder()
            .putAcls("peer/Propose", APIResource.newBuilder().setPolicyRef("/Channel").build())
            .build();
    Config withAcls = with(raft, set("ACLs", ACLs.getDefaultInstance()), "Application");
    return Stream.of(
        new Case(
            "global OrdererAddresses",
            with(
                bft,
                set(
                    "OrdererAddresses",
                    OrdererAddresses.newBuilder().addAddresses("a:1").build()))),
        new Case(
            "endpoints are empty",
            with(bft, group -> group.removeValues("Endpoints"), "Orderer", organization)),
        new Case("ACLs may not be specified", with(withAcls, capabilities("V1_1"), "Application")),
        new Case("Application capability V3_0", with(raft, capabilities("V3_0"), "Application")),
        new Case(
            "sub_policy is an absolute path",
            with(raft, group -> group.putPolicies("Other", ownPath.build()))),
        new Case(
            "names the channel and no policy",
            with(raft, set("ACLs", channelAsPolicy), "Application")),
        new Case(
            "Orderers needs the capability V3_0",
            with(raft, set("Orderers", ByteString.EMPTY), "Orderer")),
        new Case("BFT needs the capability V3_0", with(bft, capabilities("V2_0"))),
        new Case(
            "no policy BlockValidation",
            with(raft, group -> group.removePolicies("BlockValidation"), "Orderer")),
        new Case(
            "less than a microsecond",
            with(
                raft,
                set("BatchTimeout", BatchTimeout.newBuilder().setTimeout("0.1ns").build()),
                "Orderer")),
        new Case(
            "a BatchSize is encoded",
            with(
                raft,
                set("BatchSize", orderer.getValuesOrThrow("BatchSize").getValue().concat(OVERFLOW)),
                "Orderer")),
        new Case(
            "a SignaturePolicyEnvelope is encoded",
            with(raft, group -> group.putPolicies("Other", policy.build()), "Orderer")),
        new Case(
            "a FabricMSPConfig is encoded",
            with(
                raft,
                set("MSP", msp.toBuilder().setConfig(msp.getConfig().concat(OVERFLOW)).build()),
                "Orderer",
                organization)),
        new Case(
            "two different versions of MSP",
            with(
                raft,
                set("MSP", msp.toBuilder().setConfig(nameTwice).build()),
                "Application",
                "Twin")));
  }

  @ParameterizedTest
  @MethodSource
  void refused(Case refused) throws Exception {
    ChannelConfig next = ChannelConfig.of("c", refused.config, RulesVersion.V1);
    assertThatThrownBy(() -> PeerRules.checkUpdate(RAFT, next))
        .hasMessageContaining(refused.reason);
    assertThatThrownBy(() -> PeerRules.checkGenesis(next)).hasMessageContaining(refused.reason);
  }

  @Test
  void earlierCapabilitiesMayStayBesideACurrentOne() throws Exception {
    Config config =
        with(
            with(RAFT.config(), capabilities("V1_3", "V2_0")),
            capabilities("V1_1", "V2_0"),
            "Orderer");
    PeerRules.checkGenesis(ChannelConfig.of("c", config));
    assertThatThrownBy(() -> ChannelConfig.of("c", config, RulesVersion.V1))
        .hasMessageContaining("V1_3 is required but not supported");
    assertThatThrownBy(() -> ChannelConfig.of("c", with(config, capabilities("V1_3"))))
        .hasMessageContaining("V1_3 is required but not supported");
  }

  private static void assertOnlyVersion1Takes(Envelope envelope, String reason) throws Exception {
    assertThat(ConfigEnvelopes.check(RAFT, envelope, RulesVersion.V1).next().sequence())
        .isEqualTo(1);
    assertThatThrownBy(() -> ConfigEnvelopes.check(RAFT, envelope)).hasMessageContaining(reason);
  }

  private static Envelope wrapped(Envelope update, Consumer<Payload.Builder> change)
      throws Exception {
    SigningIdentity node = Samples.orderer(1);
    Envelope good =
        ConfigEnvelopes.wrap(
            ConfigUpdates.propose(RAFT, update, RulesVersion.V1), node, Samples.NOW);
    Payload.Builder payload = Payload.parseFrom(good.getPayload()).toBuilder();
    change.accept(payload);
    ByteString bytes = payload.build().toByteString();
    return Envelope.newBuilder()
        .setPayload(bytes)
        .setSignature(node.sign(bytes.toByteArray()))
        .build();
  }

  @Test
  void theEnvelopeOfAConfigurationHasANonceAndEpochZero() throws Exception {
    Envelope update = Samples.UPDATES.get(0);
    ByteString noNonce =
        SignatureHeader.newBuilder()
            .setCreator(Samples.orderer(1).serialized())
            .build()
            .toByteString();
    assertOnlyVersion1Takes(
        wrapped(update, payload -> payload.getHeaderBuilder().setSignatureHeader(noNonce)),
        "a nonce");
    ByteString epoch = ChannelHeader.newBuilder().setEpoch(1).build().toByteString();
    assertOnlyVersion1Takes(
        wrapped(
            update,
            payload ->
                payload
                    .getHeaderBuilder()
                    .setChannelHeader(payload.getHeader().getChannelHeader().concat(epoch))),
        "epoch 0");
  }

  @Test
  void anUpdateHasNoUnknownFields() throws Exception {
    ConfigValue value =
        ConfigValue.newBuilder()
            .setVersion(1)
            .setModPolicy("Admins")
            .setValue(BatchTimeout.newBuilder().setTimeout("3s").build().toByteString())
            .setUnknownFields(UnknownFieldSet.parseFrom(ByteString.fromHex("7801")))
            .build();
    ConfigGroup empty = ConfigGroup.getDefaultInstance();
    Envelope update =
        new TestUpdate(RAFT.channelId())
            .read(changed(empty, List.of("Orderer"), group -> {}))
            .write(
                changed(empty, List.of("Orderer"), group -> group.putValues("BatchTimeout", value)))
            .signedBy(Samples.ordererAdmin());
    assertOnlyVersion1Takes(wrapped(update, payload -> {}), "unknown field 15");
  }
}
