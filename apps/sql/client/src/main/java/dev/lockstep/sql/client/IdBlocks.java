package dev.lockstep.sql.client;

import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Values of sequences and identity columns that were reserved for this client. It reserves more at
 * a time the more it draws, up to a limit; what it does not use leaves gaps.
 */
final class IdBlocks {
  /** What it reserves at a time. */
  private static final int RESERVE_MAX = 1000;

  private static final class Block {
    private long next;
    private long increment;
    private int left;
    private int size;
  }

  private final Group group;
  private final int sizeMax;
  private final Map<String, Block> blocks = new HashMap<>();

  IdBlocks(Group group, int sizeMax) {
    this.group = group;
    this.sizeMax = sizeMax;
  }

  /** One value for each source. */
  List<DrawnId> take(List<String> sources, long deadline) throws SQLException {
    if (sizeMax == 1) {
      return take(sources, new HashMap<>(), deadline);
    }
    synchronized (this) {
      return take(sources, blocks, deadline);
    }
  }

  private List<DrawnId> take(List<String> sources, Map<String, Block> from, long deadline)
      throws SQLException {
    Map<String, Integer> wanted = new HashMap<>();
    sources.forEach(source -> wanted.merge(source, 1, Integer::sum));
    List<DrawnId> values = new ArrayList<>();
    for (String source : sources) {
      Block block = from.computeIfAbsent(source, name -> new Block());
      if (block.left == 0) {
        block.size = block.size == 0 ? 1 : Math.min(sizeMax, block.size * 2);
        int count = Math.min(RESERVE_MAX, Math.max(block.size, wanted.get(source)));
        SqlReply.Reserved reserved = reserve(source, count, deadline);
        block.next = reserved.first();
        block.increment = reserved.increment();
        block.left = count;
      }
      values.add(new DrawnId(source, block.next));
      block.next += block.increment;
      block.left--;
      wanted.merge(source, -1, Integer::sum);
    }
    return values;
  }

  /** The step with the values that the master has asked for. */
  SqlStep supply(SqlStep step, StepResult request, long deadline) throws SQLException {
    if (step instanceof SqlStep.Checked checked
        && request instanceof StepResult.NeedsRanges needs) {
      List<DrawnRange> ranges = new ArrayList<>();
      for (Map.Entry<String, Integer> each : needs.counts().entrySet()) {
        ranges.add(
            new DrawnRange(
                each.getKey(),
                reserve(each.getKey(), each.getValue(), deadline).first(),
                each.getValue()));
      }
      return new SqlStep.Checked(
          checked.step(), checked.clockMicros(), checked.rowBytesMax(), ranges);
    } else if (step instanceof SqlStep.Checked checked) {
      return new SqlStep.Checked(
          supply(checked.step(), request, deadline),
          checked.clockMicros(),
          checked.rowBytesMax(),
          checked.ranges());
    }
    List<DrawnId> ids = take(((StepResult.NeedsIds) request).sources(), deadline);
    return step instanceof SqlStep.Batch batch
        ? new SqlStep.Batch(batch.statements(), ids)
        : new SqlStep.Execute(((SqlStep.Execute) step).statement(), ids);
  }

  private SqlReply.Reserved reserve(String source, int count, long deadline) throws SQLException {
    SqlReply reply = group.call(new SqlCommand.Reserve(source, count), deadline);
    if (!(reply instanceof SqlReply.Reserved reserved)) {
      throw Group.unexpected(reply);
    }
    return reserved;
  }

  /** Definitions may have changed sequences. */
  synchronized void forget() {
    blocks.clear();
  }
}
