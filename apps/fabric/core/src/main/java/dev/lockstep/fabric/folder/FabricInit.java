package dev.lockstep.fabric.folder;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.BlockTrust;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.ViewPlan;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.hyperledger.fabric.protos.msp.SerializedIdentity;

/**
 * Makes the folder of an ordering service.
 *
 * @param orderers one for each node, in cryptogen's layout: {@code msp/} with the key that signs
 *     blocks, {@code tls/} with what the frontend beside the node shows
 * @param mspIds of each node's organisation, or one for all
 * @param genesis the genesis blocks
 * @param hosts one for each node
 * @param basePort first port on a host: for other replicas, clients of the group, status, blocks,
 *     and for peers and clients of Fabric; ten more for the next node on the same host
 * @param separate whether frontends get processes of their own
 * @param clientRoots authorities whose clients the frontends let in; empty if they need no
 *     certificate
 */
public record FabricInit(
    List<Path> orderers,
    List<String> mspIds,
    List<Path> genesis,
    List<String> hosts,
    int basePort,
    boolean separate,
    List<Path> clientRoots,
    Durability durability) {
  private static final String NAME = "fabric";

  /** Room for what an envelope has around it, and for the configuration that is made of one. */
  private static final long REQUEST_ROOM_BYTES = 1 << 20;

  static final int MOST_REQUEST_BYTES = 60 << 20;

  /** The AbsoluteMaxBytes of Fabric's sample configuration. */
  private static final int USUAL_ENVELOPE_BYTES = 10 << 20;

  private static final int BATCH_BYTES = 4 << 20;

  /**
   * Writes everything.
   *
   * @return sentences about what peers will not like, if there is anything
   * @throws IOException with one sentence; nothing that exists is overwritten
   */
  public List<String> write(Path path) throws IOException {
    return write(path, List.of());
  }

  /** The same for a service in which these nodes are heavy. */
  public List<String> write(Path path, List<Integer> heavy) throws IOException {
    return write(path, heavy, 0);
  }

  /** The same with room for later channels whose envelopes have up to so many bytes; 0: unknown. */
  public List<String> write(Path path, List<Integer> heavy, int envelopeBytes) throws IOException {
    List<NodeLayout> layouts = new ArrayList<>();
    List<SigningIdentity> signers = new ArrayList<>();
    for (int id = 0; id < orderers.size(); id++) {
      String mspId = mspIds.get(mspIds.size() == 1 ? 0 : id);
      layouts.add(new NodeLayout(orderers.get(id), mspId, separate, clientRoots, durability));
      signers.add(layouts.get(id).signer());
    }
    Map<Integer, ByteString> identities = new TreeMap<>();
    signers.forEach(signer -> identities.put(identities.size(), signer.serialized()));
    requireFit(genesis, identities);
    ClusterKeys keys = ClusterKeys.generate(orderers.size());
    ClusterConfig cluster;
    try {
      List<ClusterConfig.Member> members =
          ClusterConfig.builder(NAME).hosts(keys, hosts, basePort).build().members();
      cluster =
          cluster(
              members,
              genesis,
              heavy,
              envelopeBytes,
              made -> made.clientAuthority(keys.authority().certificate()));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    int requestBytes = cluster.limits().requestBytes();
    ClusterDirectory made =
        ClusterDirectory.create(
            path,
            cluster,
            keys,
            cluster.members().stream()
                .map(each -> layouts.get(each.id()).settings(each, requestBytes))
                .toList(),
            ReplicaLog::create);
    List<FabricFile.Node> nodes = new ArrayList<>();
    for (ClusterConfig.Member member : cluster.members()) {
      int id = member.id();
      made.issueClient("node-" + id);
      made.issueClient("frontend-" + id);
      layouts.get(id).write(path, member);
      SigningIdentity signer = signers.get(id);
      nodes.add(NodeLayout.publish(path, member, signer.mspId(), NodeRecord.pem(signer)));
    }
    writeFabricFile(path, genesis, nodes);
    return FabricFolder.open(path).warnings(genesis);
  }

  /**
   * Refuses a channel that lacks the organisation of one of these nodes, which would store it, or
   * whose blocks faulty nodes could forge.
   */
  static void requireFit(List<Path> genesis, Map<Integer, ByteString> nodes) throws IOException {
    for (Path file : genesis) {
      ChannelConfig config = FabricFile.configOf(file, FabricFile.readBlock(file));
      for (Map.Entry<Integer, ByteString> node : nodes.entrySet()) {
        if (config.msps().memberOrNull(node.getValue()) == null) {
          throw new IOException(
              "node %d (%s) is in no organisation of channel %s, and every node stores every channel; check its MSP id and certificate, or use another service for that channel"
                  .formatted(
                      node.getKey(),
                      SerializedIdentity.parseFrom(node.getValue()).getMspid(),
                      config.channelId()));
        }
      }
      BlockTrust.require(config, List.copyOf(nodes.values()));
    }
  }

  /**
   * A group whose nodes are its managers. Its requests have room for the channels' largest
   * envelope, or for the usual one if it begins without channels.
   */
  static ClusterConfig cluster(
      List<ClusterConfig.Member> members,
      List<Path> genesis,
      List<Integer> heavy,
      int envelopeBytes,
      Consumer<ClusterConfig.Builder> organisations)
      throws IOException {
    long largest = genesis.isEmpty() && envelopeBytes == 0 ? USUAL_ENVELOPE_BYTES : envelopeBytes;
    Set<String> channels = new HashSet<>();
    for (Path file : genesis) {
      ChannelConfig config = FabricFile.configOf(file, FabricFile.readBlock(file));
      if (!channels.add(config.channelId())) {
        throw new IOException(file + " is the second genesis block of its channel");
      }
      largest = Math.max(largest, config.batch().absoluteMaxBytes());
    }
    List<Bytes> keys =
        members.stream()
            .sorted(Comparator.comparingInt(ClusterConfig.Member::id))
            .map(each -> each.signingKey().raw())
            .distinct() // the builder refuses a repeated key with a better sentence
            .toList();
    ClusterConfig.Builder builder =
        ClusterConfig.builder(NAME)
            .limits(limits((int) Math.min(MOST_REQUEST_BYTES, largest + REQUEST_ROOM_BYTES)))
            .members(members)
            .managers(ViewPlan.managers(keys))
            .quota(0);
    organisations.accept(builder);
    if (!heavy.isEmpty()) {
      View equal = builder.build().view();
      builder.weights(Weights.of(equal.mode(), equal.faults(), equal.leaderOrder(), heavy));
    }
    return builder.build();
  }

  static void writeFabricFile(Path path, List<Path> genesis, List<FabricFile.Node> nodes)
      throws IOException {
    Files.createDirectory(path.resolve("genesis"));
    List<String> blocks = new ArrayList<>();
    for (Path file : genesis) {
      byte[] bytes = Files.readAllBytes(file);
      String name = "genesis/" + FabricFile.channelOf(file, bytes) + ".block";
      Files.write(path.resolve(name), bytes);
      blocks.add(name);
    }
    new FabricFile(blocks, nodes).write(path);
  }

  /**
   * Peers ask for what the channel's policy says; a quorum of the nodes should be just enough.
   *
   * @param signers the nodes' identities
   */
  static List<String> warnings(ChannelConfig config, List<ByteString> signers) {
    List<String> warnings = new ArrayList<>();
    List<Identity> members = new ArrayList<>();
    for (int node = 0; node < signers.size(); node++) {
      Identity member = config.msps().memberOrNull(signers.get(node));
      if (member == null) {
        warnings.add(
            "channel " + config.channelId() + " does not know node " + node + " as a member");
      } else if (members.stream().anyMatch(other -> other.key().equals(member.key()))) {
        warnings.add(
            "channel %s: node %d has the identity of another node, and peers count the two as one"
                .formatted(config.channelId(), node));
      } else {
        members.add(member);
      }
    }
    int faults = ClusterConfig.mostFaults(View.Mode.BYZANTINE, signers.size());
    int quorum = Math.min(members.size(), Frontend.quorum(signers.size(), faults));
    if (refusal(config, members.subList(0, quorum)) != null) {
      warnings.add(
          "channel "
              + config.channelId()
              + ": peers will refuse its blocks, since a quorum of the nodes does not satisfy its"
              + " policy BlockValidation: "
              + refusal(config, members.subList(0, quorum)));
    } else {
      BlockTrust.weakness(config, signers).ifPresent(warnings::add);
    }
    return warnings;
  }

  private static String refusal(ChannelConfig config, List<Identity> signers) {
    return config.policies().refusalOrNull(ChannelConfig.BLOCK_VALIDATION, signers);
  }

  private static Limits limits(int requestBytes) {
    Limits usual = Limits.defaults(View.RequestAuthentication.VOUCHED);
    return new Limits(
        usual.batchRequests(),
        BATCH_BYTES,
        requestBytes,
        usual.sessionWindow(),
        usual.clientInFlight(),
        usual.sessionsPerClient(),
        usual.sessions(),
        usual.replyCacheBytes(),
        usual.sessionTimeoutMicros(),
        usual.openBoundMicros(),
        usual.clockBoundMicros(),
        usual.authentication());
  }
}
