package dev.lockstep.storage.rolling;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Merges cursors of one direction. Where several have a key, the first of them wins. */
@NullMarked
final class MergedCursor implements Cursor {
  private final List<Cursor> cursors;
  private final int direction;
  private final List<@Nullable Change> heads = new ArrayList<>();

  /**
   * The key that was returned last. Its cursors move on only when more is wanted, since that may be
   * slow.
   */
  private byte @Nullable [] taken;

  MergedCursor(List<Cursor> cursors, boolean backward) {
    this.cursors = cursors;
    direction = backward ? -1 : 1;
  }

  /** The next change, which may be a deletion; null at the end. */
  @Override
  public @Nullable Change next() throws IOException {
    while (heads.size() < cursors.size()) {
      heads.add(cursors.get(heads.size()).next());
    }
    for (int i = 0; i < heads.size(); i++) {
      Change head = heads.get(i);
      if (head != null && Arrays.equals(head.key(), taken)) {
        heads.set(i, cursors.get(i).next());
      }
    }
    Change first = null;
    for (Change head : heads) {
      if (head != null
          && (first == null || direction * Arrays.compareUnsigned(head.key(), first.key()) < 0)) {
        first = head;
      }
    }
    taken = first == null ? null : first.key();
    return first;
  }

  @Override
  public void close() {
    cursors.forEach(Cursor::close);
  }
}
