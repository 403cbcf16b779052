package dev.lockstep.fabric.folder;

import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the longest copy of a channel's chain after a restore, and gives it to the nodes of a
 * folder.
 */
@NullMarked
public final class ChainRecovery {
  private final String channel;

  /** By each node's folder of blocks. Empty for a node that has lost the channel's folder. */
  private final Map<Path, Optional<End>> nodes = new LinkedHashMap<>();

  private final End longest;

  private record End(Path folder, BlockHeader tip, Block configBlock) {
    long number() {
      return tip.getNumber();
    }
  }

  /**
   * Compares the chains of the folder's nodes and frontends with other copies. Changes nothing.
   *
   * @throws IOException if they differ, or a node has signed later blocks than any copy holds
   */
  public ChainRecovery(FabricFolder service, String channel, List<Path> copies) throws IOException {
    this.channel = channel;
    List<End> ends = new ArrayList<>();
    for (Path data : service.frontendData()) {
      endOf(data.resolve(channel)).ifPresent(ends::add);
    }
    for (Path copy : copies) {
      ends.add(
          endOf(copy).orElseThrow(() -> new IOException(copy + " holds no configuration block")));
    }
    longest =
        ends.stream()
            .max(Comparator.comparingLong(End::number))
            .orElseThrow(() ->
                new IOException(
                    "no frontend here has blocks of channel " + channel + "; add --from-folder"));
    for (Path node : service.nodes()) {
      Path data = node.resolve(NodeFile.read(node).data());
      Optional<End> own = endOf(data.resolve(channel));
      nodes.put(data, own);
      own.ifPresent(ends::add);
    }
    requireOneChain(ends);
  }

  /**
   * The channel's folder below a ledger or a frontend's blocks, or the given one if it has the
   * channel's name.
   */
  public static Optional<Path> find(Path folder, String channel) {
    return Stream.of("chains/chains/" + channel, "chains/" + channel, channel, "")
        .map(folder::resolve)
        .filter(
            each -> each.toAbsolutePath().normalize().endsWith(channel) && Files.isDirectory(each))
        .findFirst();
  }

  private Optional<End> endOf(Path folder) throws IOException {
    Deque<End> last = new ArrayDeque<>();
    if (Files.exists(folder)) {
      BlockFolders.open(folder, channel)
          .read(
              0,
              block -> {
                End before = last.poll();
                if (Blocks.isConfig(block)) {
                  last.add(new End(folder, block.getHeader(), block));
                } else if (before != null) {
                  last.add(new End(folder, block.getHeader(), before.configBlock()));
                }
              });
    }
    return Optional.ofNullable(last.peek());
  }

  private void requireOneChain(List<End> ends) throws IOException {
    List<End> unmatched = new ArrayList<>(ends);
    source().read(0, block -> unmatched.removeIf(each -> each.tip().equals(block.getHeader())));
    if (unmatched.isEmpty()) {
      return;
    }
    End odd = unmatched.get(0);
    throw new IOException(
        odd.number() > longest.number()
            ? "%s holds block %d, but the copies end at %d. Try again when the frontends have caught up, or name a longer copy. If no peer has that block, stop that node and move this folder away"
                .formatted(odd.folder(), odd.number(), longest.number())
            : "%s and %s are different chains at block %d"
                .formatted(odd.folder(), longest.folder(), odd.number()));
  }

  /** Ends at the tip that was compared, also if the copy has grown since. */
  private BlockSource source() throws IOException {
    return upTo(longest.number());
  }

  private BlockSource upTo(long last) throws IOException {
    BlockSource all = BlockFolders.open(longest.folder(), channel);
    return (from, sink) ->
        all.read(
            from,
            block -> {
              if (block.getHeader().getNumber() <= last) {
                sink.accept(block);
              }
            });
  }

  /** The last block of the longest copy. */
  public BlockHeader tip() {
    return longest.tip();
  }

  /**
   * Verifies the chain and leaves it for each node that lacks blocks.
   *
   * @param takenOver the last block that another ordering service made, if any
   * @return what the nodes must approve
   */
  public Proposal stage(@Nullable BlockHeader takenOver, LongConsumer progress) throws IOException {
    Block configBlock = longest.configBlock();
    for (Map.Entry<Path, Optional<End>> node : nodes.entrySet()) {
      End own = node.getValue().orElse(null);
      History history = new History(node.getKey());
      if (own == null && takenOver != null) {
        history.stage(channel, upTo(takenOver.getNumber()), progress);
      }
      configBlock =
          own != null && own.tip().equals(tip())
              ? own.configBlock()
              : history.afterRestore().stage(channel, source(), progress).configBlock();
    }
    return new Proposal.ResumeChannel(Proposal.AddChannel.takeOver(configBlock, tip()));
  }
}
