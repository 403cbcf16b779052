package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.MessageContext;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Contact;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.fabric.consortium.Founders;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.consortium.SignedProposal;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.sample.TestOrganizations;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** One ordering service, and the keys of the nodes that make proposals to it. */
abstract class ProposingNodes {
  private static final Organisation.Authority JOINERS =
      ClientAuthority.inView(ClientAuthority.generate("node-4").certificate());
  static final Digest CLUSTER = Digest.hash(new byte[] {1});
  static final List<Integer> FOUNDERS = List.of(0, 1, 2, 3);
  static final List<ReplicaCredentials> KEYS = ClusterKeys.generate(5).replicas();
  static final long NOW_MICROS = Instant.now().toEpochMilli() * 1000;
  static TestOrganizations organizations;
  static Block genesis;

  final List<String> told = new ArrayList<>();
  final List<OrderedBlock> blocks = new ArrayList<>();
  final List<Restore> restores = new ArrayList<>();
  RulesVersion rules = RulesVersion.V2;
  OrderingService service = service(true);
  long instance;

  ProposingNodes() throws Exception {}

  @BeforeAll
  static void makeOrganizations(@TempDir Path folder) throws Exception {
    organizations = new TestOrganizations(folder, 5);
    genesis = organizations.genesis("one", FOUNDERS);
  }

  OrderingService service(boolean replaceable) throws Exception {
    Map<Integer, Bytes> keys = new HashMap<>();
    FOUNDERS.forEach(id -> keys.put(id, key(id)));
    return new OrderingService(
        Map.of(),
        new Founders(CLUSTER, keys, replaceable, true),
        restores,
        new OrderingService.Listener() {
          @Override
          public void onBlock(OrderedBlock block) {
            blocks.add(block);
          }

          @Override
          public void onJoined(String channel, ByteString block) {
            told.add("joined " + channel);
          }

          @Override
          public void onTakenOver(String channel, BlockHeader tip) {
            told.add("took over " + channel + " after " + tip.getNumber());
          }

          @Override
          public void onDirectory(Directory directory) {
            told.add("directory");
          }
        });
  }

  static Bytes key(int id) {
    return KEYS.get(id).signingPublicKey().raw();
  }

  byte[] execute(byte[] command) {
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(
            ++instance, 0, 0, NOW_MICROS + instance, 0, restores.isEmpty() ? 1 : 3);
    return service.executeOrdered(
        command, new MessageContext(batch, new UUID(1, 2), 1, instance, 0));
  }

  Directory directory() throws Exception {
    byte[] reply = service.executeUnordered(Commands.directory(rules), null);
    assertThat(execute(Commands.directory(rules))).isEqualTo(reply);
    return Directory.decode(reply);
  }

  SignedProposal signed(int node, Proposal proposal) throws Exception {
    Directory.Node known = directory().nodes().get(node);
    long serial = known == null ? 1 : known.serial() + 1;
    return SignedProposal.of(CLUSTER, node, serial, proposal, new ReplicaSigner(KEYS.get(node)));
  }

  Outcome submit(SignedProposal signed) throws Exception {
    return Outcome.decode(execute(Commands.propose(signed, rules)));
  }

  Outcome propose(int node, Proposal proposal) throws Exception {
    return submit(signed(node, proposal));
  }

  List<Kind> propose(Proposal proposal, int... nodes) throws Exception {
    List<Kind> kinds = new ArrayList<>();
    for (int node : nodes) {
      kinds.add(propose(node, proposal).kind());
    }
    return kinds;
  }

  static NodeRecord record(int id, SigningIdentity signer) {
    return NodeRecord.of(signer, List.of(), InetSocketAddress.createUnresolved("host", 9), key(id));
  }

  void register() throws Exception {
    for (int id : FOUNDERS) {
      assertThat(propose(id, new Proposal.Register(record(id, organizations.orderer(id)))).kind())
          .isEqualTo(Kind.DONE);
    }
  }

  static Proposal add(Block block) {
    return new Proposal.AddChannel(block.toByteString(), block.getHeader());
  }

  void found() throws Exception {
    register();
    propose(add(genesis), 0, 1, 2, 3);
  }

  Commands.Verdict broadcast(Envelope envelope) throws Exception {
    byte[] command = Commands.submit(List.of(envelope.toByteString()));
    return Commands.readVerdicts(execute(Commands.withRules(rules, command)), 1).get(0);
  }

  Commands.Verdict message() throws Exception {
    return broadcast(new Envelopes(organizations.client(), "one").message(instance, 10));
  }

  void makeConsenters(List<Integer> nodes) throws Exception {
    assertThat(updateConsenters(nodes).info()).isEmpty();
  }

  Commands.Verdict updateConsenters(List<Integer> nodes) throws Exception {
    ChannelConfig config = ChannelConfig.ofBlock(genesis);
    for (OrderedBlock each : blocks) {
      if (each.isConfig()) {
        config = ChannelConfig.ofBlock(Blocks.assemble(each.header(), each.data(), 0, List.of()));
      }
    }
    Envelope update = organizations.update(config, nodes, List.of(1, 2, 3));
    Envelope wrapped =
        ConfigEnvelopes.wrap(
            ConfigUpdates.propose(config, update, RulesVersion.V2),
            organizations.orderer(1),
            Instant.now());
    return broadcast(wrapped);
  }

  static View.Member contact(int id) {
    ReplicaCredentials keys = KEYS.get(id);
    return Contact.toView(
        new ClusterConfig.Member(id, "host", 1, 2, 1, keys.tlsPin(), keys.signingPublicKey()));
  }

  Proposal joining(int leaving) throws Exception {
    return new Proposal.ChangeNodes(
        new Proposal.Joiner(contact(4), record(4, organizations.orderer(4)), JOINERS), leaving);
  }

  List<Role> roles() throws Exception {
    return directory().nodes().values().stream().map(Directory.Node::role).toList();
  }

  byte[] snapshot() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    service.snapshot().writeTo(out);
    return out.toByteArray();
  }

  /** Continues with another service that has restored this one's snapshot. */
  void restart() throws Exception {
    byte[] state = snapshot();
    service = service(true);
    service.restore(new ByteArrayInputStream(state));
    assertThat(snapshot()).isEqualTo(state);
  }
}
