package dev.lockstep.sql.client;

import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Reserves values of sequences and identity columns. While no other program draws from a sequence,
 * it reserves some ahead; see {@link DrawnId#isAhead}. Safe for any number of threads.
 */
final class IdBlocks {
  /** It reserves one value ahead for so many that it has drawn in a row, which bounds the gaps. */
  private static final int DRAWN_PER_SPARE = 32;

  /** Guarded by its monitor. */
  private static final class Block {
    private long lease;
    private long position;
    private long next;
    private long increment;
    private int left;

    /** Under this lease. */
    private long drawn;

    void set(SqlReply.Reserved reserved, int count, int spare) {
      drawn = (lease == reserved.lease() ? drawn : 0) + count;
      lease = reserved.lease();
      position = reserved.position();
      increment = reserved.increment();
      next = reserved.first() + count * increment;
      left = spare;
    }
  }

  private final Group group;
  private final int sizeMax;
  private final long holder;
  private final Map<String, Block> blocks = new ConcurrentHashMap<>();

  IdBlocks(Group group, int sizeMax, long holder) {
    this.group = group;
    this.sizeMax = sizeMax;
    this.holder = holder;
  }

  /**
   * One value for each source.
   *
   * @param wereRefused whether the statement has had values before, whose lease may have ended
   */
  List<DrawnId> take(List<String> sources, boolean wereRefused, long deadline) throws SQLException {
    Map<String, Iterator<DrawnId>> taken = new HashMap<>();
    List<DrawnId> values = new ArrayList<>();
    for (String source : sources) {
      if (!taken.containsKey(source)) {
        int count = Collections.frequency(sources, source);
        taken.put(source, take(source, count, wereRefused, deadline).iterator());
      }
      values.add(taken.get(source).next());
    }
    return values;
  }

  private List<DrawnId> take(String source, int count, boolean wereRefused, long deadline)
      throws SQLException {
    Block block = blocks.computeIfAbsent(source, _ -> new Block());
    synchronized (block) {
      if (!wereRefused && block.left >= count) {
        List<DrawnId> values =
            values(source, block.next, block.increment, count, block.position, true);
        block.next += count * block.increment;
        block.left -= count;
        block.drawn += count;
        return values;
      }
      // Other sessions wait only for a reservation that can serve them too.
      int spare = (int) Math.min(sizeMax, block.drawn / DRAWN_PER_SPARE) - count;
      if (!wereRefused && spare > 0) {
        SqlReply.Reserved reserved = reserve(source, count + spare, deadline);
        block.set(reserved, count, spare);
        return values(
            source, reserved.first(), reserved.increment(), count, reserved.position(), false);
      }
    }
    SqlReply.Reserved reserved = exactly(source, count, deadline);
    return values(
        source, reserved.first(), reserved.increment(), count, reserved.position(), false);
  }

  private static List<DrawnId> values(
      String source, long first, long increment, int count, long position, boolean isAhead) {
    return IntStream.range(0, count)
        .mapToObj(i -> new DrawnId(source, first + i * increment, position, isAhead))
        .toList();
  }

  /** Values that a statement draws from the engine's sequence. */
  DrawnRange range(String source, int count, long deadline) throws SQLException {
    SqlReply.Reserved reserved = exactly(source, count, deadline);
    return new DrawnRange(source, reserved.first(), count, reserved.position());
  }

  /** It drops the values that were reserved ahead, because they may be lower. */
  private SqlReply.Reserved exactly(String source, int count, long deadline) throws SQLException {
    SqlReply.Reserved reserved = reserve(source, count, deadline);
    Block block = blocks.computeIfAbsent(source, _ -> new Block());
    synchronized (block) {
      block.set(reserved, count, 0);
    }
    return reserved;
  }

  private SqlReply.Reserved reserve(String source, int count, long deadline) throws SQLException {
    SqlReply reply = group.call(new SqlCommand.Reserve(source, count, holder), deadline);
    if (!(reply instanceof SqlReply.Reserved reserved)) {
      throw Group.unexpected(reply);
    }
    return reserved;
  }

  /** Definitions may have removed sequences. */
  void forget() {
    blocks.clear();
  }
}
