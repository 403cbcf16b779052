package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One {@code COPY} from or to the client. It becomes a batch of inserts, or a query. */
@NullMarked
final class Copy {
  private static final long BYTES_MAX = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  /** The rows are held in a growing buffer, as bytes, and as text. */
  private static final int COPIES = 3;

  private static final int BATCH_ROWS = 500;

  /** What a value takes in a command beside its text. */
  private static final int VALUE_BYTES = 16;

  /**
   * What acts at the end of a statement: a trigger (true), or a constraint among the table's own
   * rows.
   */
  private static final String AT_THE_END =
      """
      SELECT DISTINCT NOT tgisinternal FROM pg_catalog.pg_trigger
      WHERE tgrelid = ?::regclass AND tgname <> ? AND tgenabled <> 'D' AND tgtype & 4 = 4 AND tgtype & 3 <> 3
        AND (NOT tgisinternal OR tgconstrrelid = tgrelid)\
      """;

  /**
   * A column that is copied.
   *
   * @param type without a modifier, because a cast would cut a value that is too long
   * @param declared the type with its modifier
   */
  private record Column(String name, String type, String declared) {}

  private final Sql sql;
  private final Catalog catalog;
  private final Link link;

  private final int tableEnd;
  private final int direction;
  private final CopyFormat format;

  Copy(Sql sql, Catalog catalog, Link link, int majorVersion) throws SQLException {
    this.sql = sql;
    this.catalog = catalog;
    this.link = link;

    tableEnd = sql.has(1, "(") ? 1 : sql.has(2, ".") ? 4 : 2;
    direction = sql.has(tableEnd, "(") ? sql.closing(tableEnd) + 1 : tableEnd;
    if (!sql.has(direction, "TO STDOUT") && !(isIn() && tableEnd > 1)) {
      throw Errors.unsupported(
          "COPY works only FROM STDIN and TO STDOUT; psql's \\copy reads and writes files");
    } else if (new Prepared(sql, List.of(), catalog).parameterCount() > 0) {
      throw Errors.of("42P02", "COPY has no parameters");
    }
    format = CopyFormat.parse(sql, direction + 2);
    if (format.skipsInvalid() && majorVersion < 17) {
      throw Errors.of("42601", "COPY has ON_ERROR from PostgreSQL 17 on");
    } else if (format.skipsInvalid() && !isIn()) {
      throw Errors.of("22023", "COPY ON_ERROR cannot be used with COPY TO");
    }
  }

  boolean isIn() {
    return sql.has(direction, "FROM STDIN");
  }

  private String table() {
    return sql.part(1, tableEnd).text();
  }

  /** Those that the statement names, or else all that are not generated. */
  private List<Column> columns() throws SQLException {
    Map<String, Column> all = new LinkedHashMap<>();
    String query =
        "SELECT attname::text, quote_ident(attname), format_type(CASE WHEN typtypmod >= 0 THEN typbasetype ELSE atttypid END, -1), format_type(atttypid, atttypmod) FROM pg_catalog.pg_attribute JOIN pg_catalog.pg_type t ON t.oid = atttypid WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum";
    for (Object[] row : catalog.rows(query, table())) {
      all.put((String) row[0], new Column((String) row[1], (String) row[2], (String) row[3]));
    }
    List<Column> named = new ArrayList<>();
    for (int at = tableEnd + 1; at < direction; at += 2) {
      Column column = all.get(sql.value(at));
      if (column == null) {
        throw Errors.of(
            "42703",
            "column \""
                + sql.value(at)
                + "\" of relation \""
                + table()
                + "\" does not exist, or is generated");
      }
      named.add(column);
    }
    return named.isEmpty() ? List.copyOf(all.values()) : named;
  }

  private static String names(List<Column> columns) {
    return columns.stream().map(Column::name).collect(Collectors.joining(", "));
  }

  /** The query for the rows of a {@code COPY TO}. */
  Sql query() throws SQLException {
    if (tableEnd > 1) {
      if (!catalog
          .rows(
              "SELECT 1 FROM pg_catalog.pg_class WHERE oid = ?::regclass AND relkind <> 'r'",
              table())
          .isEmpty()) {
        return Sql.split("SELECT " + names(columns()) + " FROM " + table()).get(0);
      }
      return Sql.split("SELECT " + names(columns()) + " FROM ONLY " + table()).get(0);
    }
    Sql query = sql.part(2, direction - 1);
    if (Verbs.defines(query)
        || (Verbs.writes(query) && !query.has(0, "SELECT") && !query.contains("RETURNING"))) {
      throw Errors.unsupported("COPY query must return rows");
    }
    return query;
  }

  Result out(Result result) throws IOException, SQLException {
    List<Result.Column> columns = Objects.requireNonNullElse(result.columns(), List.of());
    Capacity.Claim unread = link.memory().sending(result);
    try (unread) {
      send(columns, result);
    }
    return Result.of("COPY " + result.rows().size());
  }

  private void send(List<Result.Column> columns, Result result) throws IOException, SQLException {
    announce('H', columns.size());
    if (format.hasHeader()) {
      send(columns.stream().<@Nullable String>map(Result.Column::name).toList());
    }
    for (@Nullable Object[] row : result.rows()) {
      List<@Nullable String> values = new ArrayList<>();
      for (Object value : row) {
        values.add(value == null ? null : Result.text(value));
      }
      send(values);
    }
    link.begin('c').send();
  }

  private void announce(char type, int columns) throws IOException {
    link.begin(type).int8(0).int16(columns).bytes(new byte[2 * columns]).send();
  }

  private void send(List<@Nullable String> values) throws IOException {
    link.begin('d').bytes(format.line(values).getBytes(UTF_8)).send();
  }

  /** Receives the rows, and inserts them in steps of about so many bytes. */
  Result in(Transactions transactions, int stepBytes) throws IOException, SQLException {
    try (Capacity.Claim claim = link.memory().forRequest()) {
      return in(transactions, stepBytes, claim);
    }
  }

  private Result in(Transactions transactions, int stepBytes, Capacity.Claim claim)
      throws IOException, SQLException {
    List<Column> columns = columns();
    List<Object> atTheEnd =
        catalog.rows(AT_THE_END, table(), Catalog.OWN_NAME).stream().map(row -> row[0]).toList();
    announce('G', columns.size());
    link.flush();
    String data = receive(claim);
    transactions.beginImplicit();
    long inserted = 0;
    int read = 0;
    int skipped = 0;
    for (int at = format.hasHeader() ? format.row(data, 0, new ArrayList<>()) : 0;
        hasRow(data, at); ) {
      List<List<@Nullable String>> rows = new ArrayList<>();
      for (long bytes = 0;
          hasRow(data, at)
              && bytes < stepBytes
              && (rows.size() < BATCH_ROWS || !atTheEnd.isEmpty());
          read++) {
        List<@Nullable String> values = new ArrayList<>();
        at = format.row(data, at, values);
        if (values.size() != columns.size()) {
          throw Errors.of(
              "22P04",
              "COPY takes %d columns, but row %d has %d"
                  .formatted(columns.size(), read + 1, values.size()));
        }
        bytes +=
            values.stream()
                .mapToLong(each -> VALUE_BYTES + (each == null ? 0L : each.getBytes(UTF_8).length))
                .sum();
        rows.add(values);
      }
      if (hasRow(data, at) && atTheEnd.contains(true)) {
        throw Errors.of(
            "54000",
            "the table's triggers must see a COPY as one statement, and these rows are too large for one; load them in parts");
      }
      List<Integer> valid =
          format.skipsInvalid()
              ? validAmong(transactions, columns, rows)
              : IntStream.range(0, rows.size()).boxed().toList();
      int before = read - rows.size();
      List<List<@Nullable String>> kept = valid.stream().map(rows::get).toList();
      skipped += rows.size() - kept.size();
      if (!atTheEnd.isEmpty()) {
        inserted += transactions.execute(insertOfAll(columns, kept)).updateCount();
      } else if (!kept.isEmpty()) {
        inserted += insertEach(transactions, columns, kept, i -> before + valid.get(i) + 1);
      }
    }
    if (skipped > 0) {
      link.notice(
          "NOTICE",
          "00000",
          (skipped == 1 ? "1 row was" : skipped + " rows were")
              + " skipped due to data type incompatibility");
    }
    int taken = read - skipped;
    // PostgreSQL counts the rows that the trigger of a view has taken, whatever it returns.
    return Result.of("COPY " + (inserted < taken && isView() ? taken : inserted));
  }

  /** The indexes of the rows whose values the engine accepts as input. */
  private static List<Integer> validAmong(
      Transactions transactions, List<Column> columns, List<List<@Nullable String>> rows)
      throws SQLException {
    String invalid =
        "SELECT n::int - 1 FROM pg_catalog.unnest(?::text[]) WITH ORDINALITY u (v, n) WHERE NOT pg_catalog.pg_input_is_valid(v, ?)";
    Object[] parameters =
        IntStream.range(0, columns.size())
            .boxed()
            .flatMap(i -> Stream.<Object>of(valuesOf(rows, i), columns.get(i).declared))
            .toArray();
    String query = String.join(" UNION ", Collections.nCopies(columns.size(), invalid));
    Set<Object> found =
        transactions
            .execute(SqlStatement.of(query + " ORDER BY 1", parameters))
            .rowsOrNull()
            .rows()
            .stream()
            .map(row -> row[0])
            .collect(Collectors.toSet());
    return IntStream.range(0, rows.size()).boxed().filter(i -> !found.contains(i)).toList();
  }

  private static Object[] valuesOf(List<List<@Nullable String>> rows, int column) {
    return rows.stream().map(row -> row.get(column)).toArray();
  }

  private boolean isView() throws SQLException {
    return !catalog
        .rows(
            "SELECT 1 FROM pg_catalog.pg_class WHERE oid = ?::regclass AND relkind = 'v'", table())
        .isEmpty();
  }

  private static boolean hasRow(String data, int at) {
    return at < data.length()
        && !(data.startsWith("\\.", at) && CopyFormat.isLineEnd(data, at + 2));
  }

  private String insertInto(List<Column> columns) {
    return "INSERT INTO " + table() + " (" + names(columns) + ") OVERRIDING SYSTEM VALUE ";
  }

  /** Single inserts need no recording, and an error can name its row. */
  private long insertEach(
      Transactions transactions,
      List<Column> columns,
      List<List<@Nullable String>> rows,
      IntUnaryOperator numbers)
      throws SQLException {
    String insert =
        insertInto(columns)
            + "VALUES ("
            + String.join(", ", Collections.nCopies(columns.size(), "?"))
            + ")";
    List<SqlStatement> inserts = new ArrayList<>();
    for (List<@Nullable String> row : rows) {
      inserts.add(
          new SqlStatement(
              insert,
              row.stream().map(value -> new SqlParameter(value, Types.OTHER)).toList(),
              0,
              SqlStatement.Keys.NONE));
    }
    try {
      return transactions.ready().executeBatch(inserts).stream()
          .mapToLong(SqlResult::updateCount)
          .sum();
    } catch (BatchUpdateException e) {
      throw Errors.state(e).matches("2[23].*")
          ? Errors.of(
              Errors.state(e),
              e.getMessage()
                  + "\n  Where: COPY, row "
                  + numbers.applyAsInt(Math.min(e.getUpdateCounts().length, rows.size() - 1)))
          : e;
    }
  }

  private SqlStatement insertOfAll(List<Column> columns, List<List<@Nullable String>> rows) {
    String values =
        columns.stream()
            .map(each -> "CAST(pg_catalog.unnest(?::text[]) AS " + each.type + ")")
            .collect(Collectors.joining(", "));
    return SqlStatement.of(
        insertInto(columns) + "SELECT " + values,
        IntStream.range(0, columns.size()).mapToObj(i -> valuesOf(rows, i)).toArray());
  }

  private String receive(Capacity.Claim claim) throws IOException, SQLException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (FrontendMessage message = link.next(); message.type() != 'c'; message = link.next()) {
      switch (message.type()) {
        case 'd' -> {
          message.requireBody();
          long size = (long) data.size() + message.body().remaining();
          requireSize(size);
          if (!claim.resize(COPIES * size)) {
            throw Memory.full("messages");
          }
          data.writeBytes(message.body().array());
        }
        case 'f' -> throw Errors.of("57014", "COPY from stdin failed: " + message.string());
        // Clients send these before they know that the statement is a COPY.
        case 'H', 'S' -> {}
        default ->
            throw Errors.malformed(
                "unexpected message type " + (int) message.type() + " during COPY from stdin");
      }
      link.release();
      // The client's time starts anew with each row.
      claim.awaitCaller(false);
      claim.awaitCaller(true);
    }
    claim.awaitCaller(false);
    return FrontendMessage.text(data.toByteArray());
  }

  private static void requireSize(long bytes) throws SQLException {
    if (bytes > BYTES_MAX) {
      throw Errors.of(
          "54000",
          "COPY is one transaction, and its rows have more than "
              + BYTES_MAX
              + " bytes; load them in parts, or with 'lockstep sql import'");
    }
  }
}
