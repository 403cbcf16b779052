package dev.lockstep.sql.reader.release6.server.engine;

import java.util.ArrayList;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;
import org.h2.mvstore.tx.VersionedValueType;
import org.h2.mvstore.type.DataType;
import org.h2.result.Row;
import org.h2.util.StringUtils;
import org.h2.value.Value;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds H2's row buffers in bytes. H2 itself counts only their rows, so long values would fill the
 * heap. The public members are for the calls that {@link H2Transformer} adds.
 */
@NullMarked
public final class H2Buffers {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;
  private static final int APPENDED_BYTES_MAX = 8 << 10;
  private static final int PAGE_BYTES_MAX = 128 << 10;
  private static final int CACHED_LENGTH_MAX = 4 << 10;

  private static final ThreadLocal<Boolean> DUMPING = ThreadLocal.withInitial(() -> false);

  private H2Buffers() {}

  /** Says whether this thread reads a whole table, unsorted or by its primary key. */
  static void setDumping(boolean dumping) {
    DUMPING.set(dumping);
  }

  /** What a row of an UPDATE or a DELETE counts towards the bound. */
  public static long countedBytes(Row row) {
    return bytesOf(row.getValueList());
  }

  /**
   * The same for a row of a query. Only a dump may go to a file, because H2 can answer other
   * queries differently from there. For example, sorted rows that compare as equal become copies of
   * one.
   */
  public static long countedBytes(@Nullable Value[] row) {
    return DUMPING.get() ? bytesOf(row) : 0;
  }

  private static long bytesOf(@Nullable Value[] row) {
    long bytes = 0;
    for (Value value : row) {
      bytes += value == null ? 0 : value.getMemory();
    }
    return bytes;
  }

  /**
   * How many rows a result of so many bytes may keep in memory. H2 sets no limit where it cannot
   * use a file. A statement that can be refused fails instead, so that it does not fill the disk.
   */
  public static int rowsInMemory(int limit, long bytes) {
    return bytes <= BYTES_MAX || limit == Integer.MAX_VALUE || AllocationMeter.isLimited()
        ? limit
        : 0;
  }

  /** In place of {@link MVMap#append}, which puts 48 entries of any size into one page. */
  public static <K, V> void append(MVMap<K, V> map, K key, V value) {
    if ((long) map.getKeyType().getMemory(key) + map.getValueType().getMemory(value)
        > APPENDED_BYTES_MAX) {
      map.put(key, value);
    } else {
      map.append(key, value);
    }
  }

  /**
   * Whether a map may take an average for the size of its keys or values. That would hide long rows
   * among short ones. H2 sees a table's row grow only if its keys are measured too.
   */
  public static boolean mayEstimate(DataType<?> type, MVMap<?, ?> map) {
    return type.isMemoryEstimationAllowed()
        && !type.equals(map.getValueType())
        && !(map.getValueType() instanceof VersionedValueType);
  }

  /**
   * H2 splits a page only when it inserts a key, never when rows grow. So in a table's page that
   * has become large, this turns a replacement into a removal and an insertion at the same place.
   *
   * @param page a copy that no other thread sees yet
   * @param index of the key, as a binary search returns it
   */
  public static int indexForPut(Page<?, ?> page, int index) {
    if (index < 0
        || page.getMemory() <= PAGE_BYTES_MAX
        || page.getKeyCount() == 1
        || !(page.getKey(index) instanceof Long)) {
      return index;
    }
    page.remove(index);
    return -index - 1;
  }

  /**
   * In place of {@link StringUtils#cache}, which keeps 1,024 strings of any length. It holds them
   * softly, but no collection can free them while a thread is in that method.
   */
  public static @Nullable String cache(@Nullable String text) {
    return text != null && text.length() > CACHED_LENGTH_MAX ? text : StringUtils.cache(text);
  }

  /** The rows that H2 sorts in memory at one time while it builds an index. */
  public static final class IndexBlock extends ArrayList<Row> {
    private static final long serialVersionUID = 1;
    private long bytes;

    /** Starts with a capacity in rows. */
    public IndexBlock(int capacity) {
      super(capacity);
    }

    /** In place of the size that H2 compares with its limit. */
    public static int fill(ArrayList<Row> block) {
      return ((IndexBlock) block).bytes > BYTES_MAX ? Integer.MAX_VALUE : block.size();
    }

    @Override
    public boolean add(Row row) {
      bytes += row.getMemory();
      return super.add(row);
    }

    @Override
    public void clear() {
      bytes = 0;
      super.clear();
    }
  }
}
