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
import java.nio.file.Files;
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
import org.hyperledger.fabric.protos.orderer.ConsensusType;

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

  /** A file with the TLS authorities of all orderers. */
  public Path authorities() throws Exception {
    StringBuilder all = new StringBuilder();
    for (int id = 0; id < orderers.size(); id++) {
      all.append(Files.readString(ordererFolder(id).resolve("tls/ca.crt")));
    }
    return Files.writeString(folder.resolve("authorities.pem"), all);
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
    return signed(current, withNodes(orderer(current), nodes), signers);
  }

  /** The update that adds a node's organization, and leaves the consenters as they are. */
  public Envelope addOrganization(ChannelConfig current, int id, List<Integer> signers)
      throws Exception {
    ConfigGroup old = orderer(current);
    ConfigGroup added = withNodes(old, List.of(id)).getGroupsOrThrow(mspId(id));
    return signed(current, old.toBuilder().putGroups(mspId(id), added).build(), signers);
  }

  /** The update that gives the first organizations these endpoints. */
  public Envelope setEndpoints(ChannelConfig current, List<List<String>> endpoints)
      throws Exception {
    ConfigGroup.Builder next = orderer(current).toBuilder();
    for (int id = 0; id < endpoints.size(); id++) {
      ConfigValue own =
          value(OrdererAddresses.newBuilder().addAllAddresses(endpoints.get(id)).build());
      next.putGroups(
          mspId(id),
          next.getGroupsOrThrow(mspId(id)).toBuilder().putValues("Endpoints", own).build());
    }
    return signed(current, next.build(), List.of(0, 1, 2, 3));
  }

  /** The update that enters or leaves maintenance mode. */
  public Envelope setState(ChannelConfig current, ConsensusType.State state) throws Exception {
    ConfigGroup old = orderer(current);
    ConsensusType type = ConsensusType.parseFrom(old.getValuesOrThrow("ConsensusType").getValue());
    ConfigValue next = value(type.toBuilder().setState(state).build());
    return signed(
        current, old.toBuilder().putValues("ConsensusType", next).build(), List.of(0, 1, 2));
  }

  private static ConfigGroup orderer(ChannelConfig config) {
    return config.config().getChannelGroup().getGroupsOrThrow("Orderer");
  }

  /** What must be written to turn one group into the other; the default instance if nothing. */
  private static ConfigGroup writeSet(ConfigGroup old, ConfigGroup next) {
    boolean whole = !old.getGroupsMap().keySet().equals(next.getGroupsMap().keySet());
    ConfigGroup.Builder written = whole ? old.toBuilder().clearGroups() : ConfigGroup.newBuilder();
    next.getValuesMap()
        .forEach((name, value) -> {
          ConfigValue was = old.getValuesOrThrow(name);
          if (!was.getValue().equals(value.getValue())) {
            written.putValues(name, value.toBuilder().setVersion(was.getVersion() + 1).build());
          }
        });
    next.getPoliciesMap()
        .forEach((name, policy) -> {
          ConfigPolicy was = old.getPoliciesOrThrow(name);
          if (!was.getPolicy().equals(policy.getPolicy())) {
            written.putPolicies(name, policy.toBuilder().setVersion(was.getVersion() + 1).build());
          }
        });
    next.getGroupsMap()
        .forEach((name, group) -> {
          ConfigGroup was = old.getGroupsOrDefault(name, null);
          ConfigGroup below = was == null ? group : writeSet(was, group);
          if (below.getSerializedSize() > 0 || whole) {
            written.putGroups(name, below.getSerializedSize() > 0 ? below : was);
          }
        });
    return written.build().getSerializedSize() == 0
        ? written.build()
        : written.setVersion(old.getVersion() + (whole ? 1 : 0)).build();
  }

  private Envelope signed(ChannelConfig current, ConfigGroup orderer, List<Integer> signers)
      throws Exception {
    ConfigGroup root = current.config().getChannelGroup();
    ByteString update =
        ConfigUpdate.newBuilder()
            .setChannelId(current.channelId())
            .setReadSet(root)
            .setWriteSet(writeSet(root, root.toBuilder().putGroups("Orderer", orderer).build()))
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
