package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Changes that a client sends without waiting for their answers. They go to the group together.
 * What the front has to say between them is held back, because a failure voids all after it.
 */
@NullMarked
final class Batch {
  private static final int STATEMENTS_MAX = 500;
  private static final int BYTES_MAX = 256 << 10;

  /** The bytes are the messages that come before its answer. */
  private record Entry(SqlStatement statement, String tag, ByteArrayOutputStream before) {}

  private final Link link;
  private final Transactions transactions;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;

  Batch(Link link, Transactions transactions) {
    this.link = link;
    this.transactions = transactions;
  }

  static boolean takes(Sql sql) {
    return sql.word(0).matches("INSERT|UPDATE|DELETE")
        && !sql.contains("RETURNING")
        && !sql.contains("SET_CONFIG");
  }

  /** Whether a message can be handled before the batch has run: it leaves nothing behind. */
  static boolean mayOvertake(FrontendMessage message) {
    ByteBuffer body = message.body();
    return switch (message.type()) {
      case 'P', 'B', 'E' -> body.hasRemaining() && body.get(0) == 0;
      case 'D' -> body.remaining() == 2 && body.get(0) == 'P';
      default -> false;
    };
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean hasRoom(long size) {
    return entries.size() < STATEMENTS_MAX && bytes + size <= BYTES_MAX;
  }

  void add(SqlStatement statement, String tag, long size) {
    entries.add(new Entry(statement, tag, link.hold()));
    bytes += size;
  }

  /** Runs and answers what was added. */
  void run() throws IOException, SQLException {
    if (entries.isEmpty()) {
      return;
    }
    List<Entry> all = List.copyOf(entries);
    entries.clear();
    bytes = 0;
    ByteArrayOutputStream after = link.resume();
    try {
      answer(
          all,
          transactions.execute(all.stream().map(Entry::statement).toList()).stream()
              .mapToLong(SqlResult::updateCount)
              .toArray());
    } catch (SQLException e) {
      long[] counts =
          e instanceof BatchUpdateException partial ? partial.getLargeUpdateCounts() : new long[0];
      int failed = Math.min(counts.length, all.size() - 1);
      answer(all, Arrays.copyOf(counts, failed));
      link.send(all.get(failed).before);
      throw e;
    }
    link.send(after);
  }

  private void answer(List<Entry> all, long[] counts) throws IOException {
    for (int i = 0; i < counts.length; i++) {
      link.send(all.get(i).before);
      link.begin('C').string(all.get(i).tag + " " + counts[i]).send();
    }
  }
}
