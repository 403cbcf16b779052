package dev.lockstep.fabric.sample;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestEnvelope;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Config;
import org.hyperledger.fabric.protos.common.ConfigEnvelope;
import org.hyperledger.fabric.protos.common.ConfigGroup;
import org.hyperledger.fabric.protos.common.ConfigPolicy;
import org.hyperledger.fabric.protos.common.ConfigSignature;
import org.hyperledger.fabric.protos.common.ConfigUpdate;
import org.hyperledger.fabric.protos.common.ConfigUpdateEnvelope;
import org.hyperledger.fabric.protos.common.ConfigValue;
import org.hyperledger.fabric.protos.common.Consenter;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.HeaderType;
import org.hyperledger.fabric.protos.common.ImplicitMetaPolicy;
import org.hyperledger.fabric.protos.common.MSPPrincipal;
import org.hyperledger.fabric.protos.common.OrdererAddresses;
import org.hyperledger.fabric.protos.common.Orderers;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Policy;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.hyperledger.fabric.protos.common.SignaturePolicy;
import org.hyperledger.fabric.protos.common.SignaturePolicyEnvelope;

/** One organization for each orderer and one of clients, with BFT channels and their updates. */
public final class TestOrganizations {
  private final Path folder;
  private final List<SampleOrganization> orderers = new ArrayList<>();
  private final SampleOrganization clients = new SampleOrganization("ClientMSP");

  public TestOrganizations(Path folder, int count) throws Exception {
    this.folder = folder;
    for (int id = 0; id < count; id++) {
      orderers.add(new SampleOrganization(mspId(id)));
      orderers.get(id).writeMember(ordererFolder(id), "orderer", "orderer");
      orderers.get(id).writeMember(folder.resolve("admin" + id), "admin", "admin");
    }
    clients.writeMember(folder.resolve("client"), "client", "client");
  }

  public static String mspId(int id) {
    return "Orderer" + id + "MSP";
  }

  public Path ordererFolder(int id) {
    return folder.resolve("orderer" + id);
  }

  public SigningIdentity orderer(int id) throws Exception {
    return MspFolder.signer(ordererFolder(id).resolve("msp"), mspId(id));
  }

  public SigningIdentity admin(int id) throws Exception {
    return MspFolder.signer(folder.resolve("admin" + id + "/msp"), mspId(id));
  }

  public SigningIdentity client() throws Exception {
    return MspFolder.signer(folder.resolve("client/msp"), "ClientMSP");
  }

  /** A channel with these consenters, whose orderers' admins decide by this rule. */
  public Block genesis(String channel, List<Integer> nodes, ImplicitMetaPolicy.Rule admins)
      throws Exception {
    Block usual = SampleChannel.genesis(channel, 10, 1, orderers.get(0).config(), clients.config());
    ConfigGroup root = ChannelConfig.ofBlock(usual).config().getChannelGroup();
    ConfigGroup bft = Samples.config("bft10").config().getChannelGroup();
    ImplicitMetaPolicy rule =
        ImplicitMetaPolicy.newBuilder().setSubPolicy("Admins").setRule(admins).build();
    ConfigGroup orderer =
        root.getGroupsOrThrow("Orderer").toBuilder()
            .putValues(
                "ConsensusType", bft.getGroupsOrThrow("Orderer").getValuesOrThrow("ConsensusType"))
            .putPolicies("Admins", policy(Policy.PolicyType.IMPLICIT_META, rule))
            .build();
    Config config =
        Config.newBuilder()
            .setChannelGroup(
                root.toBuilder()
                    .putValues("Capabilities", bft.getValuesOrThrow("Capabilities"))
                    .putGroups("Orderer", withNodes(orderer, nodes)))
            .build();
    Payload payload =
        Payload.parseFrom(Envelope.parseFrom(usual.getData().getData(0)).getPayload()).toBuilder()
            .setData(ConfigEnvelope.newBuilder().setConfig(config).build().toByteString())
            .build();
    List<ByteString> data =
        List.of(Envelope.newBuilder().setPayload(payload.toByteString()).build().toByteString());
    return Blocks.assemble(BlockHeaders.next(0, ByteString.EMPTY, data), data, 0, List.of());
  }

  public Block genesis(String channel, List<Integer> nodes) throws Exception {
    return genesis(channel, nodes, ImplicitMetaPolicy.Rule.MAJORITY);
  }

  private ConfigGroup withNodes(ConfigGroup orderer, List<Integer> nodes) throws Exception {
    ConfigGroup.Builder group = orderer.toBuilder().clearGroups();
    Orderers.Builder mapping = Orderers.newBuilder();
    SignaturePolicyEnvelope.Builder validation = SignaturePolicyEnvelope.newBuilder();
    int faults = (nodes.size() - 1) / 3;
    validation.getRuleBuilder().getNOutOfBuilder().setN((nodes.size() + faults + 2) / 2);
    for (int id : nodes) {
      Block own = SampleChannel.genesis("any", 1, 1, orderers.get(id).config(), clients.config());
      group.putGroups(
          mspId(id),
          ChannelConfig.ofBlock(own)
              .config()
              .getChannelGroup()
              .getGroupsOrThrow("Orderer")
              .getGroupsOrThrow("Orderers")
              .toBuilder()
              .putValues(
                  "Endpoints",
                  value(
                      OrdererAddresses.newBuilder().addAddresses("localhost:" + (id + 1)).build()))
              .build());
      ByteString certificate = NodeRecord.pem(orderer(id));
      mapping.addConsenterMapping(
          Consenter.newBuilder()
              .setId(id + 1)
              .setHost("localhost")
              .setPort(id + 1)
              .setMspId(mspId(id))
              .setIdentity(certificate)
              .setClientTlsCert(certificate)
              .setServerTlsCert(certificate));
      validation
          .getRuleBuilder()
          .getNOutOfBuilder()
          .addRules(SignaturePolicy.newBuilder().setSignedBy(validation.getIdentitiesCount()));
      validation.addIdentities(
          MSPPrincipal.newBuilder()
              .setPrincipalClassification(MSPPrincipal.Classification.IDENTITY)
              .setPrincipal(orderer(id).serialized()));
    }
    return group
        .putValues("Orderers", value(mapping.build()))
        .putPolicies("BlockValidation", policy(Policy.PolicyType.SIGNATURE, validation.build()))
        .build();
  }

  /** The update that makes these nodes the consenters, signed by these organizations' admins. */
  public Envelope update(ChannelConfig current, List<Integer> nodes, List<Integer> signers)
      throws Exception {
    ConfigGroup root = current.config().getChannelGroup();
    ConfigGroup old = root.getGroupsOrThrow("Orderer");
    ConfigGroup.Builder next = withNodes(old, nodes).toBuilder().setVersion(old.getVersion() + 1);
    next.putValues(
        "Orderers",
        next.getValuesOrThrow("Orderers").toBuilder()
            .setVersion(old.getValuesOrThrow("Orderers").getVersion() + 1)
            .build());
    next.putPolicies(
        "BlockValidation",
        next.getPoliciesOrThrow("BlockValidation").toBuilder()
            .setVersion(old.getPoliciesOrThrow("BlockValidation").getVersion() + 1)
            .build());
    ByteString update =
        ConfigUpdate.newBuilder()
            .setChannelId(current.channelId())
            .setReadSet(root)
            .setWriteSet(root.toBuilder().putGroups("Orderer", next.build()))
            .build()
            .toByteString();
    ConfigUpdateEnvelope.Builder signed = ConfigUpdateEnvelope.newBuilder().setConfigUpdate(update);
    for (int id : signers) {
      SigningIdentity admin = admin(id);
      ByteString header =
          SignatureHeader.newBuilder()
              .setCreator(admin.serialized())
              .setNonce(ByteString.copyFromUtf8("nonce"))
              .build()
              .toByteString();
      signed.addSignatures(
          ConfigSignature.newBuilder()
              .setSignatureHeader(header)
              .setSignature(admin.sign(header.concat(update).toByteArray())));
    }
    return TestEnvelope.message(current.channelId(), 0)
        .type(HeaderType.CONFIG_UPDATE_VALUE)
        .data(signed.build().toByteString())
        .signedBy(admin(signers.get(0)));
  }

  private static ConfigValue value(Message value) {
    return ConfigValue.newBuilder().setModPolicy("Admins").setValue(value.toByteString()).build();
  }

  private static ConfigPolicy policy(Policy.PolicyType type, Message value) {
    return ConfigPolicy.newBuilder()
        .setModPolicy("Admins")
        .setPolicy(Policy.newBuilder().setType(type.getNumber()).setValue(value.toByteString()))
        .build();
  }
}
