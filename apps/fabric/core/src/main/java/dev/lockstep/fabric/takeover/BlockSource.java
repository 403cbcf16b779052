package dev.lockstep.fabric.takeover;

import java.io.IOException;
import org.hyperledger.fabric.protos.common.Block;
import org.jspecify.annotations.NullMarked;

/** Where a chain is read from. Nothing that it yields is trusted. */
@NullMarked
@FunctionalInterface
public interface BlockSource {
  /**
   * Yields the blocks in order, up to the last one that the source has.
   *
   * @param from the source may skip the blocks below this number
   */
  void read(long from, Sink sink) throws IOException;

  /** Takes blocks. */
  @FunctionalInterface
  interface Sink {
    void accept(Block block) throws IOException;
  }
}
