package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The cursors of one connection. Each holds the whole result of its query. */
@NullMarked
final class Cursors {
  private static final int CURSORS_MAX = 100;

  interface Query {
    Result run(Sql query) throws SQLException;
  }

  private static final class Cursor {
    final Result result;
    final long number;
    final Sql options;

    /** Rows count from 1. It starts before the first, and may end behind the last. */
    int position;

    Cursor(Result result, long number, Sql options) {
      this.result = result;
      this.number = number;
      this.options = options;
    }

    /** Goes to a position, and returns the rows that it passes, or only the one there. */
    List<@Nullable Object[]> moveTo(long target, boolean passes) throws SQLException {
      int size = result.rows().size();
      int end = (int) Math.max(0, Math.min(size + 1L, target));
      if (options.contains("NO SCROLL")
          && (target < position || (target == position && position > 0 && position <= size))) {
        throw Errors.of("55000", "cursor can only scan forward");
      }
      List<@Nullable Object[]> rows = new ArrayList<>();
      do {
        position = passes ? position + Integer.signum(end - position) : end;
        if (position >= 1 && position <= size) {
          rows.add(result.rows().get(position - 1));
        }
      } while (position != end);
      return rows;
    }
  }

  private final Kept<Cursor> open;
  private long declared;

  Cursors(Memory memory) {
    open = new Kept<>(memory);
  }

  Result declare(Sql sql, boolean isInBlock, Query runner) throws SQLException {
    int at = 2;
    while (sql.word(at).matches("[AI]N?SENSITIVE|NO|SCROLL|CURSOR|WITH|WITHOUT|HOLD")) {
      at++;
    }
    Sql options = sql.part(1, Math.min(at, sql.size()));
    if (sql.has(at, "BINARY")) {
      throw Errors.unsupported(
          "binary cursors are not supported; ask for the binary format when you bind the FETCH");
    } else if (!sql.has(at, "FOR")
        || !options.contains("CURSOR")
        || !sql.word(at + 1).matches("SELECT|VALUES|TABLE|WITH|[(]")
        || !Verbs.tag(sql.part(at + 1, sql.size())).equals("SELECT")) {
      throw sql.syntaxError(at);
    } else if (!isInBlock && !options.contains("WITH HOLD")) {
      throw Errors.of("25P01", "DECLARE CURSOR can only be used in transaction blocks");
    } else if (open.has(sql.value(1))) {
      throw Errors.of("42P03", "cursor \"" + sql.value(1) + "\" already exists");
    } else if (open.size() == CURSORS_MAX) {
      throw Errors.of("54000", "a connection may have at most " + CURSORS_MAX + " open cursors");
    }
    Result result = runner.run(sql.part(at + 1, sql.size()));
    open.put(sql.value(1), new Cursor(result, ++declared, options), result.bytes());
    return Result.of("DECLARE CURSOR");
  }

  boolean has(String name) {
    return open.has(name);
  }

  @Nullable List<Result.Column> columns(String name) throws SQLException {
    return find(name).result.columns();
  }

  private Cursor find(String name) throws SQLException {
    Cursor cursor = open.get(name);
    if (cursor == null) {
      throw Errors.of(
          "34000",
          "cursor \""
              + name
              + "\" does not exist\n  Hint: Only cursors of DECLARE can be used, not those that a function opens.");
    }
    return cursor;
  }

  /** {@code FETCH} and {@code MOVE}. */
  Result fetch(Sql sql) throws SQLException {
    Cursor cursor = find(sql.value(Math.max(1, sql.size() - 1)));
    int end = sql.size() - (sql.word(sql.size() - 2).matches("FROM|IN") ? 2 : 1);
    String direction =
        end > 1 && sql.word(1).matches("NEXT|PRIOR|FIRST|LAST|ABSOLUTE|RELATIVE|FORWARD|BACKWARD")
            ? sql.word(1)
            : "";
    String amount = sql.part(direction.isEmpty() ? 1 : 2, end).text().replace(" ", "");
    if (!amount.matches("(?i)|all|[-+]?[0-9]{1,18}")) {
      throw sql.syntaxError(end - 1);
    }
    long count =
        amount.isEmpty()
            ? 1
            : amount.equalsIgnoreCase("all") ? Integer.MAX_VALUE : Long.parseLong(amount);
    int size = cursor.result.rows().size();
    List<@Nullable Object[]> rows =
        switch (direction) {
          case "FIRST", "ABSOLUTE" -> cursor.moveTo(count < 0 ? size + 1L + count : count, false);
          case "LAST" -> cursor.moveTo(size, false);
          case "RELATIVE" -> cursor.moveTo(cursor.position + count, false);
          case "PRIOR", "BACKWARD" -> cursor.moveTo(cursor.position - count, true);
          default -> cursor.moveTo(cursor.position + count, true);
        };
    String tag = sql.word(0) + " " + rows.size();
    return sql.has(0, "MOVE") ? Result.of(tag) : new Result(tag, cursor.result.columns(), rows);
  }

  Result close(Sql sql) throws SQLException {
    sql.requireEnd(2);
    if (sql.has(1, "ALL")) {
      open.clear();
      return Result.of("CLOSE CURSOR ALL");
    }
    find(sql.value(1));
    open.remove(sql.value(1));
    return Result.of("CLOSE CURSOR");
  }

  /** How many were ever declared. */
  long declared() {
    return declared;
  }

  void closeAfter(long count) {
    open.removeIf(each -> each.number > count);
  }

  void endTransaction() {
    open.removeIf(each -> !each.options.contains("WITH HOLD"));
  }
}
