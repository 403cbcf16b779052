package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which schema changes the SQL rules accept, as far as their text tells. The engine checks the
 * resulting schema; see {@link dev.lockstep.sql.server.engine.EngineControl#define}.
 */
@NullMarked
public final class DefinitionRules {
  private static final String[] MODIFIERS = {
    "OR", "REPLACE", "UNIQUE", "NULLS", "NOT", "ALL", "DISTINCT", "UNLOGGED", "RECURSIVE"
  };

  private static final String[] OBJECTS = {
    "TABLE", "INDEX", "VIEW", "SCHEMA", "SEQUENCE", "DOMAIN", "TYPE"
  };

  private static final String[] CODE = {"FUNCTION", "TRIGGER", "AGGREGATE"};

  /**
   * A schema change for the engine.
   *
   * @param probes see {@code EngineControl#probe}
   */
  public record Definition(String sql, List<String> probes, List<Obstacle> obstacles) {
    /** See {@code EngineControl.Change#isLocal}. */
    public boolean isLocal() throws RefusedSql {
      Tokens tokens = Tokens.of(sql);
      boolean onRelations =
          tokens.is(0, "TRUNCATE", "COMMENT")
              || tokens.is(tokens.is(1, "UNIQUE", "UNLOGGED") ? 2 : 1, "TABLE", "INDEX", "TRIGGER");
      boolean mayDraw =
          tokens.is(0, "ALTER")
              && tokens.list().stream()
                  .anyMatch(
                      token -> token.isName() && Rewriter.stored(token).matches("nextval|setval"));
      return onRelations
          && !mayDraw
          && !tokens.has("RENAME", "SCHEMA")
          && !(tokens.has("DROP") && tokens.has("CASCADE"));
    }
  }

  /** A query that must find no row, and the refusal if it does. */
  public record Obstacle(String query, String message) {}

  private final Names names;
  private final DatabaseSchema schema;
  private final StoredCode code;
  private final Analyzer.Source source;

  private final Map<String, String> placedByOid;

  /**
   * Rules for one state of the schema.
   *
   * @param placedByOid see {@code EngineControl#placedByOid}
   */
  DefinitionRules(
      Names names,
      DatabaseSchema schema,
      StoredCode code,
      Analyzer.Source source,
      Map<String, String> placedByOid) {

    this.placedByOid = placedByOid;
    this.names = names;
    this.schema = schema;
    this.code = code;
    this.source = source;
  }

  /**
   * Checks a schema change and rewrites its functions.
   *
   * @param sql as {@link Analysis#plain} has it
   */
  public Definition plan(String inSchema, String sql) throws RefusedSql {
    Tokens tokens = Tokens.of(sql);
    int object = objectAt(tokens);
    checkPlacedByOid(tokens);
    if (!tokens.is(0, "CREATE", "ALTER")) {
      return new Definition(sql, List.of(), List.of());
    }
    Scan scan = new Scan(tokens, names, inSchema);
    if (tokens.is(object, CODE)) {
      return planCode(tokens, object, scan);
    }
    StoredCode.Effects effects = code.of(scan);
    if (effects.refusal != null) {
      throw refused(effects.refusal);
    }
    int query = Definitions.queryAt(tokens.list());
    List<Token> head = tokens.list().subList(0, query);
    if (!tokens.is(object, "VIEW")) {
      Definitions.checkAllRowsAreChecked(head);
      Definitions.checkNothingIsHidden(head);
      checkChangingValues(tokens, object, query, scan);
    } else if (IntStream.range(0, tokens.size()).anyMatch(i -> Grammar.locks(tokens.list(), i))) {
      throw refused("a view locks no rows; say FOR UPDATE where it is read");
    }
    Tokens rewritten = Tokens.of(scan.rewritten());
    if (query < tokens.size()) {
      rewritten = Tokens.of(withCheckedQuery(rewritten, inSchema));
    }
    TableInfo altered = tokens.is(0, "ALTER") ? alteredTable(tokens, inSchema) : null;
    List<Obstacle> obstacles =
        altered == null ? new ArrayList<>() : obstacles(tokens, scan, altered);
    DefinitionValues values = new DefinitionValues(source, inSchema, rewritten);
    values.check();
    if (altered != null) {
      obstacles.addAll(values.conversions(altered));
    }
    return new Definition(
        rewritten.sql(),
        tokens.is(object, "TYPE") ? List.of() : TimeWords.probes(rewritten),
        obstacles);
  }

  /** Each replica has other rows in such a partition, so nothing may be done to it alone. */
  private void checkPlacedByOid(Tokens tokens) throws RefusedSql {
    Set<String> tables = new HashSet<>(placedByOid.keySet());
    if (tokens.has("PARTITION")) {
      tables.addAll(placedByOid.values());
    }
    for (Token token : tokens.list()) {
      if (token.isName()
          && tables.stream()
              .anyMatch(each -> each.endsWith("." + Dialect.quoted(Rewriter.stored(token))))) {
        throw refused(
            "the rows of "
                + token.text()
                + " are placed by the hash of an enum, which depends on an OID; copy the whole table into one with other partitions, and drop it");
      }
    }
  }

  /** Checks the text for the engine that a checkpoint holds, which may be forged. */
  public void checkStored(String sql) throws RefusedSql {
    Tokens tokens = Analyzer.checked(sql);
    if (Grammar.kind(tokens.list()) != StatementPolicy.Kind.DEFINE) {
      throw refused("one of its definitions is none");
    }
    boolean evaluates = !tokens.is(objectAt(tokens), CODE) && tokens.is(0, "CREATE", "ALTER");
    String refusal = evaluates ? new Scan(tokens, names, "").refusal : null;
    if (refusal != null) {
      throw refused(refusal);
    }
  }

  /**
   * Whether the position of a sequence can decide if a statement succeeds: a new bound or type must
   * include it.
   */
  public boolean mayDependOnPositions(String sql) throws RefusedSql {
    Tokens tokens = Tokens.of(sql);
    return tokens.is(0, "ALTER")
        && (tokens.has("MINVALUE", "MAXVALUE", "NOMINVALUE", "NOMAXVALUE", "INCREMENT", "TYPE")
            || (tokens.is(1, "SEQUENCE") && tokens.has("AS")));
  }

  private static RefusedSql refused(String message) {
    return new RefusedSql("0A000", message);
  }

  /** Where the word stands that says what is defined. */
  private int objectAt(Tokens tokens) throws RefusedSql {
    if (tokens.is(0, "TRUNCATE", "COMMENT")) {
      return 0;
    }
    int at = 1;
    while (tokens.is(0, "CREATE") && tokens.is(at, MODIFIERS)) {
      at++;
    }
    if (!tokens.is(at, OBJECTS) && !(tokens.is(at, CODE))) {
      throw refused(
          tokens.text(0, Math.min(at + 1, tokens.size())).toUpperCase(Locale.ROOT)
              + " is not possible in a replicated database: tables, indexes, views, schemas, sequences, domains and types can be defined"
              + (", and functions, aggregates and triggers in SQL or PL/pgSQL"));
    }

    return at;
  }

  private Definition planCode(Tokens tokens, int object, Scan scan) throws RefusedSql {
    if (tokens.is(object, "TRIGGER")) {
      String refusal = code.of(scan).refusal;
      if (refusal != null || tokens.has("TRUNCATE")) {
        throw refused(
            refusal == null
                ? "a trigger on TRUNCATE is not possible; use DELETE and a trigger on that"
                : refusal);
      }
    }
    int language = tokens.find(0, tokens.size(), 0, "LANGUAGE");
    if (tokens.is(object, "FUNCTION")
        && language + 1 < tokens.size()
        && language > object + 1
        && !tokens.get(language + 1).text().matches("(?i)['\"]?(sql|plpgsql)['\"]?")) {
      throw refused("functions of a replicated database are written in SQL or PL/pgSQL");
    }
    Tokens rewritten = Tokens.of(scan.rewritten());
    List<Tokens.Edit> bodies = new ArrayList<>();
    for (int i = 1; i < rewritten.size(); i++) {
      if (rewritten.is(i - 1, "AS") && rewritten.is(i, Token.Kind.STRING)) {
        bodies.add(rewritten.replace(i, i, rewrittenBody(rewritten.get(i).text())));
      }
    }
    return new Definition(rewritten.with(bodies), List.of(), List.of());
  }

  /** A function that cannot be replicated can be defined, so that dumps load, but not called. */
  String rewrittenBody(String quoted) throws RefusedSql {
    boolean dollars = quoted.startsWith("$");
    if (!dollars && !quoted.startsWith("'")) {
      throw refused("put the body of a function between dollar quotes");
    }
    String quote = quoteOf(quoted);
    String rewritten = new Scan(Tokens.of(unquoted(quoted)), names, "").rewritten();
    rewritten = FunctionBodies.rewritten(Tokens.of(rewritten), names);
    return quote + (dollars ? rewritten : rewritten.replace("'", "''")) + quote;
  }

  private static String quoteOf(String quoted) {
    return quoted.startsWith("$") ? quoted.substring(0, quoted.indexOf('$', 1) + 1) : "'";
  }

  static String unquoted(String quoted) {
    String quote = quoteOf(quoted);
    String body = quoted.substring(quote.length(), quoted.length() - quote.length());
    return quote.equals("'") ? body.replace("''", "'") : body;
  }

  /** Rows must satisfy a condition or a generated column again when a checkpoint is loaded. */
  private void checkChangingValues(Tokens tokens, int object, int query, Scan scan)
      throws RefusedSql {
    for (int at : scan.changingValues) {
      if (at < query && !tokens.is(clauseOf(tokens, at), "DEFAULT", "UPDATE", "USING")) {
        throw refused(
            tokens.get(at).text()
                + " changes its value, so stored rows might not load from a checkpoint later; in a table it is possible only as a default. Check the value in the application");
      }
    }
    for (int at : scan.unstable) {
      boolean later =
          tokens.is(clauseOf(tokens, at), "DEFAULT")
              && !tokens.is(object, "DOMAIN")
              && (tokens.is(0, "CREATE") || tokens.is(clauseOf(tokens, at) - 1, "SET"));
      if (at < query && !later) {
        throw refused(
            tokens.get(at).text()
                + " could give replicas different rows or stop them here: constraints, indexes, generated columns and values for existing rows can use built-in functions that depend only on the row."
                + " For a new column, add it plainly, then use UPDATE and SET DEFAULT");
      }
    }
    if (tokens.is(object, "DOMAIN")
        && (scan.traits.contains(Trait.DRAWS) || scan.traits.contains(Trait.CHANCE))) {
      throw refused(
          "a domain's default cannot be random or come from a sequence; give the column that default");
    }
  }

  /** The keyword of the clause in which a token stands. */
  private static int clauseOf(Tokens tokens, int at) {
    int depth = tokens.get(at).depth();
    int i = at;
    while (i > 0
        && !(tokens.get(i).depth() <= depth
            && tokens.is(i, "DEFAULT", "UPDATE", "USING", "CHECK", "AS", "WHERE")
            && !isInJsonFunction(tokens, i))) {
      depth = Math.min(depth, tokens.get(--i).depth());
    }
    return i;
  }

  /** These have a {@code DEFAULT} and an {@code AS} of their own. */
  private static boolean isInJsonFunction(Tokens tokens, int at) {
    int open = at;
    while (open > 0 && tokens.get(open).depth() >= tokens.get(at).depth()) {
      open--;
    }
    return tokens.is(open - 1, "JSON_VALUE", "JSON_QUERY", "JSON_EXISTS");
  }

  /**
   * The query that fills a new table runs where it is ordered, so it must be direct and limited.
   */
  private String withCheckedQuery(Tokens tokens, String inSchema) throws RefusedSql {
    int query = Definitions.queryAt(tokens.list());
    int data = Definitions.dataAt(tokens.list());
    if (tokens.is(data + 1, "NO")) {
      return tokens.sql();
    }
    Tokens filling = Tokens.of(tokens.text(query, data));
    Limits.Result limits = Limits.complete(filling, inSchema, names, source);
    Set<Trait> traits = code.of(new Scan(filling, names, inSchema)).traits;
    traits.removeAll(List.of(Trait.TIME, Trait.TIME_TEXT));
    if (limits.open()
        || !traits.isEmpty()
        || !Extent.isLimited(filling.sql(), filling.list(), inSchema, source)) {
      throw refused(
          "a table is not filled while it is made by a query that may take long or differ between replicas; make it WITH NO DATA, and fill it with INSERT ... SELECT");
    }
    return tokens.with(List.of(tokens.replace(query, data - 1, limits.sql())));
  }

  private List<Obstacle> obstacles(Tokens tokens, Scan scan, TableInfo table) {
    List<Obstacle> obstacles = new ArrayList<>();
    String rows = "SELECT 1 FROM " + table.qualified();
    if (fillsRows(tokens, scan)) {
      obstacles.add(
          new Obstacle(
              rows + " OFFSET 1 ROWS",
              "the rows of "
                  + table.name()
                  + " would get their values in another order on each replica; add a plain column, fill it with UPDATE, and then give it the default or identity with ALTER COLUMN"));
    }
    for (TableInfo.Column column : table.columns()) {
      if (scan.castsTextToTime
          && names.isText(column.name())
          && tokens.list().stream()
              .anyMatch(token -> token.isName() && Rewriter.stored(token).equals(column.name()))) {
        obstacles.add(
            new Obstacle(
                rows + " WHERE " + TimeTexts.condition(column.name()),
                "column "
                    + column.name()
                    + " has texts such as 'now', which each replica would read from its own clock; update them first"));
      }
    }
    return obstacles;
  }

  private static boolean fillsRows(Tokens tokens, Scan scan) {
    if (!tokens.is(0, "ALTER") || !tokens.is(1, "TABLE")) {
      return false;
    }
    boolean adds = false;
    for (int i = 2; i < tokens.size(); i++) {
      if (tokens.is(i, "ADD")
          && !tokens.is(
              i + 1, "GENERATED", "CONSTRAINT", "CHECK", "FOREIGN", "PRIMARY", "UNIQUE")) {
        adds = true;
      }
      boolean numbers =
          (tokens.is(
                  i,
                  "SERIAL",
                  "SMALLSERIAL",
                  "BIGSERIAL",
                  "SERIAL2",
                  "SERIAL4",
                  "SERIAL8",
                  "IDENTITY",
                  "AUTO_INCREMENT"))
              && !tokens.is(i - 1, "ADD", "COLUMN", "EXISTS", "(", ",", "TABLE");
      if (adds && numbers) {
        return true;
      }
    }
    Set<Trait> traits = EnumSet.of(Trait.DRAWS, Trait.CHANCE, Trait.SETS_SEQUENCE);
    traits.retainAll(scan.traits);
    return (adds || tokens.has("USING")) && !traits.isEmpty();
  }

  private @Nullable TableInfo alteredTable(Tokens tokens, String inSchema) {
    int at = tokens.is(2, "IF") ? 4 : 2;
    at += tokens.is(at, "ONLY") ? 1 : 0;
    at += tokens.is(at, "(") ? 1 : 0;
    at += tokens.is(at + 1, ".") && tokens.is(at + 3, ".") ? 2 : 0; // the database's name
    return Inserts.target(tokens.list(), at, inSchema, source).tableOrNull();
  }
}
