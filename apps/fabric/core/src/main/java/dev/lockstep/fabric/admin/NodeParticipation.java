package dev.lockstep.fabric.admin;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.consortium.BlockTrust;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.node.ChannelWarnings;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.fabric.node.GenesisBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The channels as the participation API shows and changes them through one node.
 *
 * @param isServed whether the frontend in the node's process, if any, serves a channel
 */
@NullMarked
public record NodeParticipation(FabricNode node, Predicate<String> isServed)
    implements ParticipationApi.Channels {
  private static final long SERVED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  @Override
  public List<ParticipationApi.Info> list() throws IOException {
    Directory directory = node.consortium().directory();
    Directory.Node self = directory.nodes().get(node.id());
    boolean member = self == null || self.role().isMember();
    List<ParticipationApi.Info> all = new ArrayList<>();
    for (Commands.ChannelHeight each : node.consortium().heights()) {
      String name = each.channel();
      long height = node.height(name);
      all.add(
          new ParticipationApi.Info(name, height > 0, member, height, pending(directory, name)));
    }
    for (Directory.Approval each : directory.pending()) {
      if (each.node() == node.id()
          && each.action() == Directory.Action.ADD_CHANNEL
          && all.stream().noneMatch(info -> info.name().equals(each.channel()))) {
        String name = each.channel();
        all.add(new ParticipationApi.Info(name, false, member, 0, pending(directory, name)));
      }
    }
    return all;
  }

  private String pending(Directory directory, String channel) {
    return directory.pending().stream()
        .filter(each -> each.node() == node.id() && each.channel().equals(channel))
        .map(directory::describe)
        .findFirst()
        .orElse("");
  }

  @Override
  public String nameOf(ByteString block) throws RefusedException {
    return GenesisBlock.of(block).config().channelId();
  }

  @Override
  public Outcome join(ByteString block) throws IOException, RefusedException {
    GenesisBlock genesis = GenesisBlock.of(block);
    node.requireContinued(genesis.config().channelId(), genesis.proposal().tip());
    Optional<String> weakness = BlockTrust.weakness(genesis.config(), node.nodes().identities());
    if (weakness.isPresent()) {
      throw new RefusedException(weakness.get());
    }
    Outcome outcome = node.propose(genesis.proposal());
    // Scripts use a channel as soon as the last join has returned.
    String name = genesis.config().channelId();
    long deadline = System.nanoTime() + SERVED_WAIT_NANOS;
    while (outcome.kind() == Outcome.Kind.DONE
        && (node.height(name) == 0 || !isServed.test(name))
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    return outcome;
  }

  @Override
  public List<String> warnings(ByteString block) throws RefusedException {
    return ChannelWarnings.of(GenesisBlock.of(block).config(), node.requestBytes());
  }

  @Override
  public Outcome remove(String channel) throws IOException {
    // In Fabric this only empties one orderer's ledger, and operators do it to one after the other.
    if (node.consortium().heights().stream().anyMatch(each -> each.channel().equals(channel))) {
      return new Outcome(
          Outcome.Kind.REFUSED,
          "every node serves every channel. To rebuild this node's ledger, stop the node and move its blocks/%s away. To end the channel on all nodes, use 'lockstep fabric remove'"
              .formatted(channel));
    }
    return node.propose(new Proposal.RemoveChannel(channel));
  }
}
