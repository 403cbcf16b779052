package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.Resolution;
import dev.lockstep.sql.reader.release6.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the values that a PostgreSQL definition computes while it is made, under version 3 of the
 * SQL rules. Every replica commits a definition without comparing it, so they must be proved equal.
 * The engine checks the expressions that a definition stores.
 */
@NullMarked
final class DefinitionValues {
  private final Analyzer.Source source;
  private final String schema;
  private final Tokens tokens;

  DefinitionValues(Analyzer.Source source, String schema, Tokens tokens) {
    this.source = source;
    this.schema = schema;
    this.tokens = tokens;
  }

  /** Refuses the query of a new table or the bounds of a partition if they are not proved. */
  void check() throws RefusedSql {
    int query = Definitions.queryAt(tokens.list());
    if (query < tokens.size()) {
      int data = Definitions.dataAt(tokens.list());
      if (!tokens.is(data + 1, "NO") && !resolve(tokens.text(query, data)).hazards().isEmpty()) {
        throw new RefusedSql(
            "0A000",
            "this query may give each replica other values; make the table WITH NO DATA, and fill it with INSERT ... SELECT");
      }
    }
    for (int at = 0; at < query; at++) {
      if (tokens.is(at, "FOR")
          && tokens.is(at + 1, "VALUES")
          && tokens.is(at + 2, "IN", "FROM")
          && tokens.is(at + 3, "(")) {
        checkBounds(at + 3);
        int to = tokens.closing(at + 3) + 1;
        if (tokens.is(to, "TO") && tokens.is(to + 1, "(")) {
          checkBounds(to + 1);
        }
      }
    }
  }

  private void checkBounds(int open) throws RefusedSql {
    if (!resolve(
            "SELECT ROW"
                + tokens.text(open, tokens.closing(open) + 1)
                + " FROM (VALUES (0, 0)) bounds (minvalue, maxvalue)")
        .hazards()
        .isEmpty()) {
      throw new RefusedSql(
          "0A000",
          "each replica may compute other bounds for this partition; write them as constants");
    }
  }

  /** Checks each USING of an ALTER COLUMN, and returns what must not be among the table's rows. */
  List<DefinitionRules.Obstacle> conversions(TableInfo table) throws RefusedSql {
    List<DefinitionRules.Obstacle> obstacles = new ArrayList<>();
    boolean altersColumn = false;
    for (int at = 2;
        at < tokens.size();
        at = tokens.find(at + 1, tokens.size(), 0, "ALTER", "ADD", "USING")) {
      if (!tokens.is(at, "USING")) {
        altersColumn = tokens.is(at, "ALTER");
      } else if (altersColumn && at + 1 < endOfClause(at)) {
        obstacles.addAll(conversion(table, at + 1, endOfClause(at)));
      }
    }
    return obstacles;
  }

  private int endOfClause(int from) {
    int at = from;
    for (int brackets = 0;
        at < tokens.size() && !(brackets == 0 && tokens.get(at).depth() == 0 && tokens.is(at, ","));
        at++) {
      brackets += tokens.is(at, "[") ? 1 : tokens.is(at, "]") ? -1 : 0;
    }
    return at;
  }

  /** Stored texts may become times if none of them has a word such as 'now'. */
  private List<DefinitionRules.Obstacle> conversion(TableInfo table, int from, int to)
      throws RefusedSql {
    Resolution resolved = resolve("SELECT " + tokens.text(from, to) + " FROM " + table.qualified());
    if (resolved.hazards().isEmpty()) {
      return List.of();
    }
    if (!resolved.hazards().equals(Set.of(Resolution.Hazard.TEXT_TO_TIME))
        || resolved.computesText()
        || IntStream.range(from, to)
            .anyMatch(at -> tokens.is(at, Token.Kind.STRING) && TimeWords.mayBeIn(tokens, at))) {
      throw new RefusedSql(
          "0A000",
          "this USING may give each replica other values; add a new column, fill it with UPDATE, and drop the old one");
    }
    List<String> named =
        IntStream.range(from, to)
            .filter(tokens::isName)
            .mapToObj(at -> Rewriter.stored(tokens.get(at), Dialect.POSTGRESQL))
            .toList();
    return table.columns().stream()
        .map(TableInfo.Column::name)
        .filter(named::contains)
        .map(column ->
            new DefinitionRules.Obstacle(
                "SELECT 1 FROM " + table.qualified() + " WHERE " + TimeWords.condition(column),
                "column "
                    + column
                    + " has texts such as 'now', which each replica would read from its own clock; update them first"))
        .toList();
  }

  private Resolution resolve(String query) throws RefusedSql {
    return source.resolve(schema, query, List.of());
  }
}
