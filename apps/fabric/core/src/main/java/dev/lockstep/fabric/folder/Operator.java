package dev.lockstep.fabric.folder;

import com.google.protobuf.ByteString;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.node.ConsortiumClient;
import dev.lockstep.fabric.node.KeptChains;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;

/** Acts for the nodes whose folders are on this machine. They need not be running. */
@NullMarked
public final class Operator implements AutoCloseable {
  private final FabricFolder folder;
  private final ServiceProxy proxy;
  private final ConsortiumClient client;

  /** Connects to the group as the folder's first client. */
  public Operator(FabricFolder folder) throws IOException {
    this.folder = folder;
    RulesVersion rules = folder.file().configuredRules();
    ClientDirectory first = ClientDirectory.open(folder.cluster().firstClient());
    proxy = ServiceProxy.builder(first.cluster(), first.credentials()).views(first.views()).build();
    client =
        new ConsortiumClient(
            proxy,
            first.cluster().clusterDigest(),
            () -> RulesVersion.inForce(proxy.view(), rules));
  }

  public ConsortiumClient group() {
    return client;
  }

  /** The group's directory. */
  public Directory directory() throws IOException {
    return client.directory();
  }

  /** See {@link KeptChains#requireContinued}. */
  public void requireContinued(String channel, BlockHeader tip) throws IOException {
    List<Path> data = new ArrayList<>(folder.frontendData());
    data.addAll(folder.nodeData());
    KeptChains.requireContinued(client, data, channel, tip);
  }

  /** Has each member here withdraw its approval of a channel's removal. False if none gave one. */
  public boolean withdrawRemoval(String channel) throws IOException {
    Directory directory = directory();
    boolean any = false;
    for (ReplicaDirectory node : members()) {
      int id = node.settings().id();
      if (directory.pending().stream()
          .anyMatch(each ->
              each.node() == id
                  && each.action() == Directory.Action.REMOVE_CHANNEL
                  && each.channel().equals(channel))) {
        any |= client.propose(id, node.credentials(), addition(directory, channel)).isAccepted();
      }
    }
    return any;
  }

  /** The proposal that added a channel. Repeating it withdraws the approval of the removal. */
  private Proposal addition(Directory directory, String channel) throws IOException {
    byte[] initial = folder.file().genesis(folder.path()).get(channel);
    ByteString block = ByteString.copyFrom(initial != null ? initial : client.genesis(channel));
    BlockHeader header = Block.parseFrom(block).getHeader();
    return new Proposal.AddChannel(block, directory.takenOver().getOrDefault(channel, header));
  }

  /** Has each member here approve. Returns the last answer, or the first that is no acceptance. */
  public Outcome approve(Proposal proposal) throws IOException {
    Outcome outcome = null;
    for (ReplicaDirectory node : members()) {
      Outcome next = client.propose(node.settings().id(), node.credentials(), proposal);
      if (!next.isAccepted()) {
        // An earlier node may have withdrawn an approval that this one never gave.
        return outcome != null && outcome.kind() == Outcome.Kind.DONE ? outcome : next;
      }
      outcome = next;
    }
    if (outcome == null) {
      throw new IOException(folder.path() + " holds no node that is a member of the service");
    }
    return outcome;
  }

  private List<ReplicaDirectory> members() throws IOException {
    Directory directory = client.directory();
    List<ReplicaDirectory> members = new ArrayList<>();
    for (Path path : folder.nodes()) {
      // The folder of a new node cannot be opened before its invitation is installed.
      if (directory.nodes().isEmpty()
          || directory.members().stream().anyMatch(each -> path.endsWith("replica-" + each.id()))) {
        members.add(ReplicaDirectory.open(path));
      }
    }
    return members;
  }

  /**
   * Copies and verifies a chain for each node here, or what it has gained since the last call. The
   * group need not be running.
   *
   * @param progress hears the number of each block
   */
  public ChainCopy.Tip stage(String channel, BlockSource source, LongConsumer progress)
      throws IOException {
    ChainCopy.Tip tip = null;
    BlockSource from = source;
    for (Path data : folder.nodeData()) {
      History history = new History(data);
      tip = history.stage(channel, from, tip == null ? progress : number -> {});
      from = BlockFolders.open(history.staged(channel), channel);
    }
    if (tip == null) {
      throw new IOException(folder.path() + " holds no node");
    }
    for (Path data : folder.frontendData()) {
      new History(data).expect(channel);
    }
    return tip;
  }

  @Override
  public void close() {
    proxy.close();
  }
}
