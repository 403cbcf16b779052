package dev.lockstep.fabric.folder;

import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.BlockTrust;
import dev.lockstep.fabric.consortium.ChannelFit;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.consortium.Outsiders;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.History;
import dev.lockstep.fabric.takeover.Migration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the step of a migration from the folder, the group and the old service. Changes nothing.
 *
 * @param sameAddresses whether the frontends get the old orderers' addresses
 */
@NullMarked
public record MigrationCheck(FabricFolder folder, String channel, boolean sameAddresses) {
  /**
   * Looks.
   *
   * @param old the old service, for the configuration after the copy; null to go by the copy
   */
  public Migration run(Operator operator, @Nullable BlockSource old) throws IOException {
    Directory directory = operator.directory();
    NodeSet nodes = folder.nodeSet(directory);
    Predicate<String> isFrontend = frontends(nodes);
    if (directory.removed().contains(channel)) {
      throw new IOException("channel " + channel + " was removed from this service");
    }
    if (operator.group().heights().stream().anyMatch(each -> each.channel().equals(channel))) {
      Optional<ChainCopy.Tip> tip = folder.storedChain(channel);
      return tip.isEmpty()
          ? new Migration("the channel is taken over", "wait until its history is here", false)
          : Migration.after(
              tip.get(), isFrontend, sameAddresses, isSafe(tip.get().config(), nodes));
    }
    Optional<Path> copy =
        folder.nodeData().stream()
            .map(data -> new History(data).staged(channel))
            .filter(Files::exists)
            .findFirst();
    if (copy.isEmpty()) {
      return Migration.NOT_COPIED;
    }
    ChannelConfig config = newest(ChainCopy.Tip.of(copy.get()), old);
    String outsider = Outsiders.refusalOfChannel(config, directory);
    String unfit =
        outsider != null ? outsider : ChannelFit.problemWithAll(config, directory.members());
    return unfit == null
        ? Migration.before(config, isFrontend, sameAddresses)
        : new Migration(
            "the nodes could not take the channel over: " + unfit,
            "step 1: give the nodes identities that the channel accepts",
            true);
  }

  /** The later blocks are not verified, since the result is only advice. */
  static ChannelConfig newest(ChainCopy.Tip copied, @Nullable BlockSource old) throws IOException {
    Block[] last = {copied.configBlock()};
    if (old != null) {
      long end = copied.header().getNumber();
      boolean[] continuesCopy = {false};
      old.read(
          end,
          block -> {
            continuesCopy[0] |= block.getHeader().equals(copied.header());
            last[0] = Blocks.isConfig(block) ? block : last[0];
          });
      if (!continuesCopy[0]) {
        throw new IOException(
            "the source lacks block " + end + " of the copy, so it is behind or has another chain");
      }
    }
    return ChainCopy.Tip.of(last[0].getHeader(), last[0]).config();
  }

  private static boolean isSafe(ChannelConfig config, NodeSet nodes) {
    return BlockTrust.weakness(config, nodes.identities()).isEmpty();
  }

  /** An endpoint is a frontend if it has a node's host, and a port at which a frontend listens. */
  private Predicate<String> frontends(NodeSet nodes) throws IOException {
    Set<String> ports = folder.frontendPorts(nodes);
    Set<String> hosts = new HashSet<>();
    nodes.servers().values().forEach(server -> hosts.addAll(namesOf(server.host())));
    return endpoint -> {
      int colon = endpoint.lastIndexOf(':');
      return colon > 0
          && ports.contains(endpoint.substring(colon + 1))
          && !Collections.disjoint(hosts, namesOf(endpoint.substring(0, colon)));
    };
  }

  private static Set<String> namesOf(String host) {
    Set<String> names = new HashSet<>(Set.of(host));
    try {
      Stream.of(InetAddress.getAllByName(host)).forEach(each -> names.add(each.getHostAddress()));
      return names;
    } catch (UnknownHostException e) {
      return names; // only peers may be able to resolve it
    }
  }
}
