package dev.lockstep.fabric.node;

import dev.lockstep.fabric.ledger.LedgerReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;

/** Chains that outlived a restore which made the group forget their channel. */
@NullMarked
public final class KeptChains {
  private KeptChains() {}

  /**
   * Refuses to add such a channel anywhere but at the end of its chain, because the nodes would
   * stop.
   *
   * @param data the block folders of nodes and frontends
   */
  public static void requireContinued(
      ConsortiumClient group, List<Path> data, String channel, BlockHeader tip) throws IOException {
    List<Path> kept =
        data.stream().map(each -> each.resolve(channel)).filter(Files::exists).toList();
    if (!kept.isEmpty()
        && group.heights().stream().noneMatch(each -> each.channel().equals(channel))
        && !group.directory().removed().contains(channel)) {
      requireEnd(kept, tip);
    }
  }

  static void requireEnd(List<Path> kept, BlockHeader tip) throws IOException {
    List<String> different = new ArrayList<>();
    for (Path folder : kept) {
      AtomicBoolean endsAtTip = new AtomicBoolean();
      long height =
          LedgerReader.read(
                  folder,
                  block ->
                      endsAtTip.set(
                          block.number() == tip.getNumber()
                              && Block.parseFrom(block.bytes()).getHeader().equals(tip)))
              .height();
      if (!endsAtTip.get()) {
        different.add(folder + " (height " + height + ")");
      }
    }
    if (!different.isEmpty()) {
      throw new IOException(
          "the channel would continue at height %d, but these chains from before a restore end elsewhere: %s. Use 'lockstep fabric takeover' with the longest chain of any peer or frontend, and move away the folders that still differ"
              .formatted(tip.getNumber() + 1, String.join(", ", different)));
    }
  }
}
