package dev.lockstep.storage.rolling;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Merges cursors of one direction. Where several have a key, the first of them wins. */
@NullMarked
final class MergedCursor {
  private final List<Cursor> cursors;
  private final int direction;
  private final List<@Nullable Change> heads = new ArrayList<>();

  MergedCursor(List<Cursor> cursors, boolean backward) throws IOException {
    this.cursors = cursors;
    direction = backward ? -1 : 1;
    for (Cursor cursor : cursors) {
      heads.add(cursor.next());
    }
  }

  /** The next change, which may be a deletion; null at the end. */
  @Nullable Change next() throws IOException {
    Change first = null;
    for (Change head : heads) {
      if (head != null
          && (first == null || direction * Arrays.compareUnsigned(head.key(), first.key()) < 0)) {
        first = head;
      }
    }
    for (int i = 0; first != null && i < heads.size(); i++) {
      Change head = heads.get(i);
      if (head != null && Arrays.equals(head.key(), first.key())) {
        heads.set(i, cursors.get(i).next());
      }
    }
    return first;
  }
}
