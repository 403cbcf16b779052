package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks about the schema, for one connection. It has a session of its own, which sees the committed
 * schema. A transaction that has changed the schema is asked itself. So is any open one about
 * statements, which could otherwise wait behind a definition that waits for that transaction.
 */
@NullMarked
final class Catalog {
  static final String OWN_NAME = "lockstep_owns_this_database";
  private static final Pattern OWN_OBJECT =
      Pattern.compile("(?s)(?:CREATE TRIGGER |reg\\w+ )?" + OWN_NAME + "\\b.*");
  private static final int TYPES_MAX = 1000;

  private final Database database;
  private final SqlSession session;
  private final Settings settings;
  private final Transactions transactions;

  /** By the session's schema and the name that the engine's driver gave. */
  private final Map<String, PgType> types = new HashMap<>();

  Catalog(Database database, SqlSession session, Settings settings, Transactions transactions)
      throws SQLException {
    this.transactions = transactions;
    this.database = database;
    this.session = session;
    this.settings = settings;
    session.setReadOnly(true);
    session.setIsolation(Isolation.READ_COMMITTED);
    session.setTimeoutMillis(database.timeoutMillis());
  }

  private SqlSession ready() throws SQLException {
    if (transactions.hasChangedSchema()) {
      return transactions.ready();
    }
    session.setSchema(settings.scope());
    return session;
  }

  private SqlSession readyForTables() throws SQLException {
    return transactions.isRunning() ? transactions.ready() : ready();
  }

  SqlDescription describe(String sql) throws SQLException {
    return readyForTables().describe(sql);
  }

  List<Object[]> rows(String query, Object... parameters) throws SQLException {
    return ready().execute(SqlStatement.of(query, parameters)).rowsOrNull().rows();
  }

  /** Runs a catalogue query. OIDs travel as names, and Lockstep's own objects are left out. */
  SqlRows query(SqlStatement statement) throws SQLException {
    List<SqlColumn> columns =
        Objects.requireNonNullElse(describe(statement.sql()).columnsOrNull(), List.of());
    StringJoiner names = new StringJoiner(", ");
    StringJoiner values = new StringJoiner(", ");
    List<Integer> oids = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      names.add("c" + i);
      if (columns.get(i).typeName().equals("oid")) {
        oids.add(i);
      }
      values.add(oids.contains(i) ? OwnOids.NAMING.formatted("q.c" + i) : "q.c" + i);
    }
    String sql =
        oids.isEmpty()
            ? statement.sql()
            : "SELECT " + values + " FROM (" + statement.sql() + ") q(" + names + ")";
    List<Object[]> rows = new ArrayList<>();
    for (Object[] row :
        readyForTables()
            .execute(new SqlStatement(sql, statement.parameters(), 0, SqlStatement.Keys.NONE))
            .rowsOrNull()
            .rows()) {
      if (Stream.of(row)
          .noneMatch(value -> value instanceof String text && OWN_OBJECT.matcher(text).matches())) {
        for (int i : oids) {
          if (row[i] instanceof String named) {
            row[i] = (long) database.oids().of(named);
          }
        }
        rows.add(row);
      }
    }
    return new SqlRows(columns, rows);
  }

  /** The connection's time zone as the engine spells it. Fails if the engine does not know it. */
  String zone() throws SQLException {
    String given = settings.get(Settings.TIME_ZONE);
    String known = database.zones().get(given);
    if (known == null) {
      known =
          (String)
              rows("SELECT setting FROM pg_catalog.pg_settings WHERE name = 'TimeZone'").get(0)[0];
      if (database.zones().size() < TYPES_MAX) {
        database.zones().put(given, known);
      }
    }
    return known;
  }

  /** A type with this one's OID, and the name or element that says what its binary format is. */
  PgType forBinary(PgType type) throws SQLException {
    if (database.types().byOid().containsKey(type.oid())) {
      return type;
    }
    Object[] row =
        rows(
                "SELECT typtype::text, "
                    + OwnOids.NAMING.formatted("q.part")
                    + " FROM (SELECT typtype, greatest(typbasetype, typelem) AS part FROM pg_catalog.pg_type WHERE oid = ?::regtype) q",
                type.sql())
            .get(0);
    PgType part = declared(database.oids().of((String) row[1]));
    PgType like = part == null ? (row[0].equals("e") ? builtIn("text") : type) : forBinary(part);
    return part != null && row[0].equals("b")
        ? new PgType(type.oid(), type.name(), -1, like)
        : new PgType(type.oid(), like.name(), like.length(), like.element());
  }

  /**
   * Has the engine convert texts. An array names the type of its elements, whose OID is replaced by
   * the front's.
   */
  List<byte[]> toBinary(PgType type, List<String> texts) throws SQLException {
    PgType element = forBinary(type).element();
    String value = "CAST(v AS " + type.sql() + ")";
    String bytes =
        element == null
            ? rows(
                        "SELECT typsend::text FROM pg_catalog.pg_type WHERE oid = ?::regtype",
                        type.sql())
                    .get(0)[0]
                + "("
                + value
                + ")"
            : "overlay(pg_catalog.array_send("
                + value
                + ") PLACING pg_catalog.int4send("
                + element.oid()
                + ") FROM 9)";
    return rows(
            "SELECT "
                + bytes
                + ", n FROM pg_catalog.unnest(?::text[]) WITH ORDINALITY u (v, n) ORDER BY n",
            (Object) texts.toArray())
        .stream()
        .map(row -> (byte[]) row[0])
        .toList();
  }

  List<Result.Column> columns(List<SqlColumn> columns) throws SQLException {
    List<Result.Column> described = new ArrayList<>();
    for (SqlColumn column : columns) {
      PgType type = type(column.typeName());
      boolean isLimited = column.precision() > 0 && column.precision() < Integer.MAX_VALUE;
      int modifier =
          !isLimited
              ? -1
              : switch (type.name()) {
                case "varchar", "bpchar" -> column.precision() + 4;
                case "numeric" -> (column.precision() << 16 | column.scale() & 0x7ff) + 4;
                default -> -1;
              };
      described.add(new Result.Column(column.label(), type, modifier));
    }
    return described;
  }

  /**
   * The type for a name from the engine's driver, which quotes and qualifies it only outside the
   * search path.
   */
  PgType type(String name) throws SQLException {
    PgType known = database.types().byName().get(name);
    String key = settings.get(Settings.SEARCH_PATH) + " " + name;
    if (known == null && !types.containsKey(key)) {
      if (types.size() == TYPES_MAX) {
        types.clear();
      }
      String quoted = name.startsWith("\"") ? name : Sql.quoted(name);
      Object named =
          rows(
                  "SELECT "
                      + OwnOids.NAMING.formatted("q.id")
                      + " FROM (SELECT pg_catalog.to_regtype(?)::oid AS id) q",
                  quoted)
              .get(0)[0];
      // A type that was dropped meanwhile still has its text.
      types.put(
          key,
          (named instanceof String text
                  ? database.oids().type(database.oids().of(text))
                  : Optional.<PgType>empty())
              .orElse(database.types().named("text")));
    }
    return known != null ? known : Objects.requireNonNull(types.get(key));
  }

  /** The type of a parameter that the client has declared; null if it has left that open. */
  @Nullable PgType declared(int oid) throws SQLException {
    PgType builtIn = database.types().byOid().get(oid);
    if (oid == 0 || (builtIn != null && (builtIn.is("unknown") || builtIn.is("void")))) {
      return null;
    }
    return builtIn != null
        ? builtIn
        : database
            .oids()
            .type(oid)
            .orElseThrow(() ->
                Errors.of(
                    "42704", "type with OID " + Integer.toUnsignedString(oid) + " does not exist"));
  }

  PgType builtIn(String name) {
    return database.types().named(name);
  }
}
