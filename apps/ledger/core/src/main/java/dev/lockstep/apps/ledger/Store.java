package dev.lockstep.apps.ledger;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A place that may have parts of a ledger. Whatever it returns is unchecked. */
@NullMarked
interface Store {
  /** The items of a full tile. */
  byte[] tile(int level, long index) throws IOException;

  /** The encoded {@link Frontier} at a size. */
  byte[] frontier(long size) throws IOException;

  /** A range of the concatenated commands. */
  byte[] commands(long offset, int length) throws IOException;
}
