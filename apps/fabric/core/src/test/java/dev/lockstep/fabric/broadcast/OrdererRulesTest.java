package dev.lockstep.fabric.broadcast;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestAuthority;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.Identity;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.hyperledger.fabric.protos.common.Config;
import org.hyperledger.fabric.protos.common.ConfigEnvelope;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigValue;
import org.hyperledger.fabric.protos.common.Consenter;
import org.hyperledger.fabric.protos.common.Orderers;
import org.hyperledger.fabric.protos.orderer.ConsensusType;
import org.junit.jupiter.api.Test;

/** The rules of orderers and nodes, on configurations that peers would load. */
class OrdererRulesTest {
  private final ChannelConfig four = Cases.config("fifth");
  private final ChannelConfig five = ConfigUpdates.propose(four, Cases.update("fifth")).next();

  OrdererRulesTest() throws Exception {}

  private static ConfigGroup orderer(ChannelConfig config) {
    return config.config().getChannelGroup().getGroupsOrThrow("Orderer");
  }

  private static ChannelConfig with(ChannelConfig config, ConfigGroup.Builder orderer)
      throws Exception {
    Config.Builder changed = config.config().toBuilder();
    changed.getChannelGroupBuilder().putGroups("Orderer", orderer.build());
    return ChannelConfig.of(config.channelId(), changed.build());
  }

  private static NodeIdentity node(int id, Identity member) {
    return new NodeIdentity(
        id,
        Map.of(
            TestAuthority.serialized(member.mspId(), TestAuthority.pem(member.certificate())),
            member.certificate().getPublicKey()));
  }

  @Test
  void aFifthConsenterNeedsItsNode() throws Exception {
    assertThatThrownBy(() -> NodeRules.check(four, five, Samples.nodes()))
        .hasMessageContaining("consenter 5 is not");
    List<NodeIdentity> nodes = new ArrayList<>(Samples.nodes());
    nodes.add(node(4, five.consenterOrNull(5)));
    assertThatCode(() -> NodeRules.check(four, five, nodes)).doesNotThrowAnyException();
  }

  @Test
  void aNodeCannotBlockAnUpdateByClaimingTheCertificatesOfOthers() throws Exception {
    List<NodeIdentity> nodes = new ArrayList<>(Samples.nodes());
    nodes.add(node(4, five.consenterOrNull(5)));
    Map<ByteString, PublicKey> all = new HashMap<>();
    nodes.forEach(each -> all.putAll(each.keys()));
    nodes.set(0, new NodeIdentity(0, all));
    assertThatCode(() -> NodeRules.check(four, five, nodes)).doesNotThrowAnyException();
    assertThatThrownBy(() -> NodeRules.check(four, five, nodes.subList(0, 4)))
        .hasMessageContaining("another consenter too");
  }

  @Test
  void aConsenterMayGetANewCertificateForItsKeyButNoSecondNumber() throws Exception {
    Consenter renewed =
        four.consenters().get(0).toBuilder()
            .setIdentity(Cases.bytes("fifth/orderer1-renewed.pem"))
            .build();
    Orderers.Builder all = Orderers.newBuilder().addAllConsenterMapping(four.consenters());
    ChannelConfig replaced = withConsenters(all.clone().setConsenterMapping(0, renewed));
    assertThatCode(() -> NodeRules.check(four, replaced, Samples.nodes()))
        .doesNotThrowAnyException();
    ChannelConfig twice = withConsenters(all.addConsenterMapping(renewed.toBuilder().setId(5)));
    assertThatThrownBy(() -> NodeRules.check(four, twice, Samples.nodes()))
        .hasMessageContaining("another consenter too");
  }

  private ChannelConfig withConsenters(Orderers.Builder consenters) throws Exception {
    return with(
        four,
        orderer(four).toBuilder()
            .putValues(
                "Orderers",
                ConfigValue.newBuilder().setValue(consenters.build().toByteString()).build()));
  }

  @Test
  void theNodesTogetherMustSatisfyBlockValidation() {
    ChannelConfig raft = Samples.config("raftsig10");
    assertThatCode(() -> NodeRules.check(raft, raft, Samples.nodes().subList(0, 3)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> NodeRules.check(raft, raft, Samples.nodes().subList(0, 2)))
        .hasMessageContaining("could not satisfy");
  }

  @Test
  void blockValidationMatchesTheConsenters() throws Exception {
    assertThatCode(() -> OrdererRules.checkConsenters(four, five)).doesNotThrowAnyException();
    ChannelConfig oldPolicy =
        with(
            five,
            orderer(five).toBuilder()
                .putPolicies(
                    "BlockValidation", orderer(four).getPoliciesOrThrow("BlockValidation")));
    assertThatThrownBy(() -> OrdererRules.checkConsenters(four, oldPolicy))
        .hasMessageContaining("4 out of the identities of the 5 consenters");
  }

  @Test
  void raftBecomesBftInMaintenanceOnly() throws Exception {
    ChannelConfig raft = Cases.config("plain");
    assertThatThrownBy(() -> migrate(raft, four))
        .hasMessageContaining("from etcdraft to BFT, but current config");
    ChannelConfig closedRaft = inMaintenance(raft, consensus(raft));
    ChannelConfig closedBft = inMaintenance(four, consensus(four));
    assertThatCode(() -> migrate(closedRaft, closedBft)).doesNotThrowAnyException();
    assertThatThrownBy(() -> migrate(closedBft, closedRaft)).hasMessageContaining("not supported");
    assertThatThrownBy(
            () -> migrate(closedRaft, inMaintenance(four, consensus(four).clearMetadata())))
        .hasMessageContaining("invalid BFT metadata");
  }

  private static void migrate(ChannelConfig current, ChannelConfig next) throws Exception {
    OrdererRules.checkMaintenance(
        current, new ConfigUpdates.Proposal(ConfigEnvelope.getDefaultInstance(), next));
  }

  private static ConsensusType.Builder consensus(ChannelConfig config) throws Exception {
    return ConsensusType.parseFrom(orderer(config).getValuesOrThrow("ConsensusType").getValue())
        .toBuilder();
  }

  private static ChannelConfig inMaintenance(ChannelConfig config, ConsensusType.Builder type)
      throws Exception {
    ByteString value = type.setState(ConsensusType.State.STATE_MAINTENANCE).build().toByteString();
    return with(
        config,
        orderer(config).toBuilder()
            .putValues("ConsensusType", ConfigValue.newBuilder().setValue(value).build()));
  }
}
