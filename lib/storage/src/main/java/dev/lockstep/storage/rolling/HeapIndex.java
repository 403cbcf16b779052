package dev.lockstep.storage.rolling;

import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An index on the heap. It has no images, so each start reads all segments. */
@NullMarked
public class HeapIndex implements Index {
  private final NavigableMap<byte[], Change> entries =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  @Override
  public byte @Nullable [] get(byte[] key) {
    Change found = entries.get(key);
    return found == null ? null : found.value();
  }

  @Override
  public Cursor scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward) {
    return Cursor.over(entries, from, to, backward);
  }

  @Override
  public void write(Collection<Change> changes) {
    for (Change change : changes) {
      if (change.value() == null) {
        entries.remove(change.key());
      } else {
        entries.put(change.key(), change);
      }
    }
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    (to == null ? entries.tailMap(from, true) : entries.subMap(from, to)).clear();
  }

  @Override
  public void clear() {
    entries.clear();
  }
}
