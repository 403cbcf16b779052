package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A parsed statement, and what is known of the types of its parameters. */
@NullMarked
final class Prepared {
  static final String RESULT_CHANGED = "cached plan must not change result type";

  final Sql sql;
  final int bytes;
  private final Catalog catalog;
  private final List<@Nullable PgType> declared;

  /** The indexes of the tokens at which each parameter stands. */
  private final Map<Integer, List<Integer>> uses = new TreeMap<>();

  private final Map<Integer, Optional<PgType>> expected = new HashMap<>();
  private @Nullable List<PgType> resultTypes;

  Prepared(Sql sql, List<@Nullable PgType> types, Catalog catalog) throws SQLException {
    this.sql = sql;
    this.catalog = catalog;
    declared = new ArrayList<>(types);
    int size = 0;
    for (int at = 0; at < sql.size(); at++) {
      size += 80 + sql.tokens().get(at).text().length();
      if (sql.is(at, Sql.Kind.PARAMETER)) {
        uses.computeIfAbsent(sql.parameter(at), key -> new ArrayList<>()).add(at);
        while (declared.size() <= sql.parameter(at)) {
          declared.add(null);
        }
      }
    }
    bytes = 500 + size + 8 * declared.size();
  }

  int parameterCount() {
    return declared.size();
  }

  /** The type that the client or the engine gives a parameter. */
  PgType typeOf(int parameter) throws SQLException {
    PgType type = declared.get(parameter);
    return type != null ? type : expected(parameter).orElse(catalog.builtIn("text"));
  }

  /** The types of all parameters. The description is that of {@link #withoutValues}, or null. */
  List<PgType> parameterTypes(@Nullable SqlDescription description) throws SQLException {
    for (int at = 0, marker = 0; description != null && at < sql.size(); at++) {
      if (sql.is(at, Sql.Kind.PARAMETER)
          && marker++ < description.parameters().size()
          && declared.get(sql.parameter(at)) == null) {
        expected.putIfAbsent(
            sql.parameter(at), Optional.of(catalog.type(description.parameters().get(marker - 1))));
      }
    }
    List<PgType> types = new ArrayList<>();
    for (int i = 0; i < declared.size(); i++) {
      types.add(typeOf(i));
    }
    return types;
  }

  /** Asks the engine which type it expects at the first use of a parameter where it can tell. */
  private Optional<PgType> expected(int parameter) throws SQLException {
    Optional<PgType> found = expected.get(parameter);
    if (found == null) {
      found = Verbs.isAdvisory(sql) ? Optional.of(catalog.builtIn("int8")) : Optional.empty();
      for (Iterator<Integer> each = uses.getOrDefault(parameter, List.of()).iterator();
          found.isEmpty() && each.hasNext(); ) {
        found = expectedAt(each.next());
      }
      expected.put(parameter, found);
    }
    return found;
  }

  private Optional<PgType> expectedAt(int use) throws SQLException {
    Map<Integer, String> markers = new HashMap<>();
    uses.forEach((parameter, places) ->
        places.forEach(
            at -> markers.put(at, at == use ? "?" : cast("NULL", declared.get(parameter)))));
    try {
      return Optional.of(catalog.type(catalog.describe(sql.forGroup(markers)).parameters().get(0)));
    } catch (SQLException e) {
      if (Errors.state(e).matches("(0A|22|42).*")) {
        // If the statement is really wrong, its execution says so.
        return Optional.empty();
      }
      throw e;
    }
  }

  private static String cast(String value, @Nullable PgType type) {
    return type == null ? value : "CAST(" + value + " AS " + type.sql() + ")";
  }

  /**
   * Each use of a parameter becomes a marker of its own, so they share a type only through a cast.
   */
  private @Nullable PgType sharedType(int parameter) throws SQLException {
    boolean needsOne = uses.getOrDefault(parameter, List.of()).size() > 1;
    return declared.get(parameter) == null && needsOne
        ? expected(parameter).orElse(null)
        : declared.get(parameter);
  }

  /** Nulls of the right types, to describe the statement with. */
  List<Argument> withoutValues() throws SQLException {
    List<Argument> arguments = new ArrayList<>();
    for (int i = 0; i < declared.size(); i++) {
      arguments.add(new Argument(sharedType(i), null));
    }
    return arguments;
  }

  /** A parameter from a Bind message. */
  Argument argument(int parameter, byte @Nullable [] sent, boolean isBinary) throws SQLException {
    PgType type = isBinary && sent != null ? typeOf(parameter) : sharedType(parameter);
    if (sent == null) {
      return new Argument(type, null);
    }
    Object value =
        isBinary
            ? BinaryValues.decode(catalog.forBinary(typeOf(parameter)), sent)
            : FrontendMessage.text(sent);
    return new Argument(type, value instanceof byte[] ? value : Result.text(value));
  }

  /**
   * A statement with its arguments, for the group.
   *
   * @param oids for a catalogue query, whose text is described and so needs all its casts; else
   *     null
   */
  static SqlStatement bind(Sql sql, List<Argument> arguments, @Nullable OwnOids oids)
      throws SQLException {
    Map<Integer, String> markers = new HashMap<>();
    List<SqlParameter> parameters = new ArrayList<>();
    for (int at = 0; at < sql.size(); at++) {
      if (sql.is(at, Sql.Kind.PARAMETER)) {
        Argument argument = arguments.get(sql.parameter(at));
        Optional<String> named =
            oids != null && argument.value() instanceof String text
                ? oids.expression(text)
                : Optional.empty();
        Optional<SqlParameter> exact = oids == null ? argument.exact() : Optional.empty();
        markers.put(
            at,
            named.orElse(
                exact.isPresent() || Verbs.isAdvisory(sql) ? "?" : cast("?", argument.type())));
        if (named.isEmpty()) {
          parameters.add(exact.isPresent() ? exact.get() : argument.untyped());
        }
      }
    }
    return new SqlStatement(sql.forGroup(markers), parameters, 0, SqlStatement.Keys.NONE);
  }

  /** Notes the columns that the client was told of. */
  void described(@Nullable List<Result.Column> columns) {
    resultTypes = columns == null ? null : columns.stream().map(Result.Column::type).toList();
  }

  /** A client that does not ask again reads the rows by the columns that it knows. */
  void requireDescribed(@Nullable List<Result.Column> columns) throws SQLException {
    if (resultTypes != null
        && columns != null
        && !resultTypes.equals(columns.stream().map(Result.Column::type).toList())) {
      throw Errors.unsupported(RESULT_CHANGED);
    }
  }
}
