package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Types;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One {@code COPY} from or to the client. It becomes a batch of inserts, or a query. */
@NullMarked
final class Copy {
  /** The least that a value adds to a transaction, so that tiny rows cannot fill the heap. */
  private static final int VALUE_BYTES = 8;

  private record Column(String name, boolean isZoned) {}

  private final Sql sql;
  private final Catalog catalog;
  private final Link link;
  private final ZoneId zone;
  private final int tableEnd;
  private final int direction;
  private final CopyFormat format;

  Copy(Sql sql, Catalog catalog, Link link, ZoneId zone) throws SQLException {
    this.sql = sql;
    this.catalog = catalog;
    this.link = link;
    this.zone = zone;
    tableEnd = sql.has(1, "(") ? 1 : sql.has(2, ".") ? 4 : 2;
    direction = sql.has(tableEnd, "(") ? sql.closing(tableEnd) + 1 : tableEnd;
    if (!sql.has(direction, "TO STDOUT") && !(isIn() && tableEnd > 1)) {
      throw Errors.unsupported(
          "COPY works only FROM STDIN and TO STDOUT; psql's \\copy reads and writes files");
    } else if (new Prepared(sql, List.of(), catalog).parameterCount() > 0) {
      throw Errors.of("42P02", "COPY has no parameters");
    }
    format = CopyFormat.parse(sql, direction + 2);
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
        "SELECT attname::text, quote_ident(attname), atttypid IN ('timestamptz'::regtype, 'timestamptz[]'::regtype) FROM pg_catalog.pg_attribute WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum";
    for (Object[] row : catalog.rows(query, table())) {
      all.put((String) row[0], new Column((String) row[1], (Boolean) row[2]));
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
      return Sql.split("SELECT " + names(columns()) + " FROM " + table()).get(0);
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
    announce('H', columns.size());
    if (format.hasHeader()) {
      send(columns.stream().<@Nullable String>map(Result.Column::name).toList());
    }
    for (@Nullable Object[] row : result.rows()) {
      List<@Nullable String> values = new ArrayList<>();
      for (Object value : row) {
        values.add(value == null ? null : Result.text(value, zone));
      }
      send(values);
    }
    link.begin('c').send();
    return Result.of("COPY " + result.rows().size());
  }

  private void announce(char type, int columns) throws IOException {
    link.begin(type).int8(0).int16(columns).bytes(new byte[2 * columns]).send();
  }

  private void send(List<@Nullable String> values) throws IOException {
    link.begin('d').bytes(format.line(values).getBytes(UTF_8)).send();
  }

  /**
   * Receives the rows, and returns an insert for each. Throws 54000 for more than so many bytes.
   */
  List<SqlStatement> in(int mostBytes) throws IOException, SQLException {
    List<Column> columns = columns();
    String insert =
        "INSERT INTO "
            + table()
            + " ("
            + names(columns)
            + ") OVERRIDING SYSTEM VALUE VALUES ("
            + String.join(", ", Collections.nCopies(columns.size(), "?"))
            + ")";
    announce('G', columns.size());
    link.flush();
    String data = receive(mostBytes);
    List<SqlStatement> inserts = new ArrayList<>();
    int at = format.hasHeader() ? format.row(data, 0, new ArrayList<>()) : 0;
    while (at < data.length()
        && !(data.startsWith("\\.", at) && CopyFormat.isLineEnd(data, at + 2))) {
      List<@Nullable String> values = new ArrayList<>();
      at = format.row(data, at, values);
      if (values.size() != columns.size()) {
        throw Errors.of(
            "22P04",
            "COPY takes "
                + columns.size()
                + " columns, but row "
                + (inserts.size() + 1)
                + " has "
                + values.size());
      }
      requireSize((long) inserts.size() * columns.size() * VALUE_BYTES, mostBytes);
      List<SqlParameter> parameters = new ArrayList<>();
      for (int i = 0; i < values.size(); i++) {
        String value = values.get(i);
        parameters.add(
            new SqlParameter(
                value != null && columns.get(i).isZoned ? Zones.zoned(value, zone) : value,
                Types.OTHER));
      }
      inserts.add(new SqlStatement(insert, parameters, 0, SqlStatement.Keys.NONE));
    }
    return inserts;
  }

  private String receive(int mostBytes) throws IOException, SQLException {
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    for (FrontendMessage message = link.next(); message.type() != 'c'; message = link.next()) {
      switch (message.type()) {
        case 'd' -> {
          requireSize((long) data.size() + message.body().remaining(), mostBytes);
          data.writeBytes(message.body().array());
        }
        case 'f' -> throw Errors.of("57014", "COPY from stdin failed: " + message.string());
        // Clients send these before they know that the statement is a COPY.
        case 'H', 'S' -> {}
        default ->
            throw Errors.malformed(
                "unexpected message type " + (int) message.type() + " during COPY from stdin");
      }
    }
    return FrontendMessage.text(data.toByteArray());
  }

  private static void requireSize(long bytes, int most) throws SQLException {
    if (bytes > most) {
      throw Errors.of("54000", "the rows have more than " + most + " bytes");
    }
  }
}
