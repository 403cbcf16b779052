package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.Resolution;
import dev.lockstep.sql.server.engine.TableInfo;
import java.sql.SQLException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides how statements are executed for one state of the schema. Safe for any number of threads.
 */
@NullMarked
public final class Analyzer {
  private static final int CACHED_MAX = 10_000;
  private static final long CACHED_CHARACTERS_MAX = 16L << 20;

  /** Functions that do not fail, so that it does not matter on which rows a plan tries them. */
  private static final Set<String> TOTAL =
      Set.of(
          "LOWER",
          "UPPER",
          "COALESCE",
          "NULLIF",
          "TRIM",
          "LENGTH",
          "CHAR_LENGTH",
          "CONCAT",
          "GREATEST",
          "LEAST",
          "VARCHAR",
          "NUMERIC",
          "TIMESTAMP");

  /** What a directly executed statement may do. Random values need a fixed order of rows too. */
  private static final Set<Trait> HARMLESS = EnumSet.of(Trait.TIME, Trait.WRITES, Trait.ROWS);

  /** What the analyzer needs to know of the database. */
  public interface Source extends KnownTables {
    /** What the engine's function of this name does. */
    EngineControl.FunctionKind function(String name);

    /**
     * What PostgreSQL makes of a statement with parameters of these types.
     *
     * @throws RefusedSql if it rejects the statement
     */
    Resolution resolve(String schema, String sql, List<SqlParameter> parameters) throws RefusedSql;
  }

  private record Key(String schema, String sql) {}

  private final Source source;
  private final DatabaseSchema schema;
  private final Names names;
  private final StoredCode code;
  private final Numbering numbering;
  private final DefinitionRules definitions;

  private final Proofs proofs;
  private final Map<Key, Analysis> cache = new ConcurrentHashMap<>();
  private final AtomicLong cachedCharacters = new AtomicLong();

  /** Reads the schema of a database in which no transaction is open. */
  public Analyzer(EngineControl control, List<TableInfo> tables, Source source)
      throws SQLException {

    proofs = new Proofs(source);
    this.source = source;
    schema = control.refresh(tables);
    names = new Names(control, source, schema, tables, true);
    Names inDefinitions = new Names(control, source, schema, tables, false);

    code = new StoredCode(inDefinitions, schema);
    numbering =
        new Numbering(source, names, schema, code, Set.copyOf(control.sequencesByFile().values()));
    definitions = new DefinitionRules(inDefinitions, schema, code, source, control.placedByOid());
  }

  /** The rules for statements whose kind is DEFINE. */
  public DefinitionRules definitions() {
    return definitions;
  }

  /** The sequence of an identity or serial column of a table; null if it has none. */
  public @Nullable String sequenceOf(String table, String column) {
    return numbering.sequenceOf(table, column);
  }

  /**
   * Analyzes a statement with its values.
   *
   * @throws RefusedSql if it cannot be replicated
   */
  public Analysis analyze(String inSchema, SqlStatement statement) throws RefusedSql {
    Analysis analysis = byText(inSchema, statement);
    if (names.affectsChecks(inSchema)) {
      return analysis.unproved();
    }
    Shape shape = analysis.shape();
    // With another number of values it fails before it reaches the engine.
    boolean runs = statement.parameters().size() == analysis.plain().given();
    return shape == null
            || !runs
            || proofs.isProved(SessionScope.namesOf(inSchema), shape, statement.parameters())
        ? analysis
        : analysis.unproved();
  }

  /**
   * The same before the engine has resolved its types, which can only make its mode worse. Without
   * values, PostgreSQL's question marks are operators.
   */
  public Analysis byText(String inSchema, SqlStatement statement) throws RefusedSql {
    Analysis analysis = analyze(inSchema, statement.sql());
    if (analysis.plain().given() == 0 || !statement.parameters().isEmpty()) {
      return analysis;
    }
    Tokens tokens = Tokens.of(statement.sql());
    List<Tokens.Edit> operators =
        IntStream.range(0, tokens.size())
            .filter(i ->
                tokens.is(i, Token.Kind.PARAMETER)
                    && (tokens.is(i + 1, Token.Kind.STRING)
                        || tokens.isName(i + 1)
                        || tokens.is(i + 1, "|", "&", "(")))
            .mapToObj(i -> tokens.append(i, "?"))
            .toList();
    return analyze(inSchema, tokens.with(operators));
  }

  /** The same with any values. */
  public Analysis analyze(String inSchema, String sql) throws RefusedSql {
    Key key = new Key(SessionScope.namesOf(inSchema), sql);
    Analysis known = cache.get(key);
    if (known == null) {
      known = make(key.schema, checked(sql));
      if (cachedCharacters.addAndGet(3L * sql.length()) > CACHED_CHARACTERS_MAX
          || cache.size() >= CACHED_MAX) {
        cache.clear();
        cachedCharacters.set(0);
      }
      cache.put(key, known);
    }
    return known;
  }

  /** One statement within the limits, without what follows its last token. */
  static Tokens checked(String given) throws RefusedSql {
    if (given.length() > Grammar.SQL_CHARACTERS_MAX) {
      throw new RefusedSql("54000", "the statement is longer than a million characters");
    }
    List<Token> all = Lexer.tokens(given);
    if (Grammar.says(all, "BEGIN", "ATOMIC") && all.get(0).is("CREATE")) {
      throw new RefusedSql(
          "0A000", "BEGIN ATOMIC is not supported; write the function's body as AS $$ ... $$");
    }
    List<Token> list = Grammar.withoutEnd(all);
    if (list.isEmpty()) {
      throw new RefusedSql("42601", "the statement is empty");
    }
    Lexer.checkFor(list);
    Complexity.check(list);
    Tokens tokens = new Tokens(given.substring(0, list.get(list.size() - 1).end()), list);
    if (tokens.has("$") && !tokens.is(0, "CREATE")) {
      throw new RefusedSql("42601", "write ? for a parameter, not $1");
    }
    return tokens;
  }

  private Analysis make(String inSchema, Tokens given) throws RefusedSql {
    if (given.list().stream()
        .anyMatch(
            token -> token.isName() && token.bare().equalsIgnoreCase(EngineControl.OWN_SCHEMA))) {
      throw new RefusedSql(
          "0A000",
          "the name " + EngineControl.OWN_SCHEMA + " is reserved for Lockstep's own objects");
    }
    if (given.is(0, "DO", "LOCK")) {
      EngineStatements statements = new EngineStatements(definitions, code);
      return given.is(0, "DO") ? statements.block(given) : statements.tableLock(given);
    }
    boolean setsConstraints =
        given.is(0, "SET")
            && given.is(1, "CONSTRAINTS")
            && given.is(given.size() - 1, "IMMEDIATE", "DEFERRED")
            && (given.isName(2) && !given.is(2, "TO", "FROM"));
    StatementPolicy.Kind kind =
        setsConstraints ? StatementPolicy.Kind.CHANGE : Grammar.kind(given.list());
    if (kind == StatementPolicy.Kind.DEFINE || setsConstraints) {
      Plan plan = new Plan(kind, given.sql(), List.of(), Plan.Order.NONE, List.of(), true);
      return new Analysis(
          plan, plan, Analysis.Mode.DIRECT, Set.of(), null, false, null, null, null);
    }
    Scan scan = new Scan(given, names, inSchema);
    SingleWrite write = SingleWrite.of(given, inSchema, schema, source);
    StoredCode.Effects effects = effects(given, scan, write, inSchema);
    Set<Trait> traits = effects.traits;
    Tokens tokens = Tokens.of(scan.rewritten());
    write = SingleWrite.of(tokens, inSchema, schema, source);
    if (write != null && (traits.contains(Trait.DRAWS) || traits.contains(Trait.CHANCE))) {
      tokens =
          Tokens.of(
              write.isInsert()
                  ? write.withOrderedSource(inSchema, source)
                  : write.withSeedPerRow(new Scan(tokens, names, inSchema).randomCalls));
    }
    if (write == null && scan.traits.contains(Trait.CHANCE) && names.readsRows(tokens)) {
      traits.add(Trait.ORDERED);
      tokens = RandomQueries.withSeedPerRow(tokens, inSchema, names, source);
    }
    Limits.Result limits = Limits.complete(tokens, inSchema, names, source);
    if (limits.open()) {
      traits.add(Trait.ORDERED);
    }
    boolean query = tokens.is(0, "SELECT", "WITH") && !traits.contains(Trait.WRITES);
    Plan.Order order =
        query ? new Plan.Order(limits.total(), Orders.keys(tokens.list())) : Plan.Order.NONE;
    return decide(inSchema, Tokens.of(limits.sql()), kind, order, effects, tokens.sql());
  }

  private StoredCode.Effects effects(
      Tokens tokens, Scan scan, @Nullable SingleWrite write, String inSchema) throws RefusedSql {
    StoredCode.Effects effects = code.of(scan);

    if (write != null) {
      effects.traits.add(Trait.WRITES);
      effects.add(code.ofWrite(write.table.qualified(), !write.isInsert() || tokens.has("UPDATE")));
      schema.expressions().stream().filter(write::uses).forEach(each -> effects.add(code.of(each)));
    } else {
      addOtherWrites(tokens, inSchema, effects);
    }
    if (effects.refusal != null) {
      throw new RefusedSql("0A000", effects.refusal);
    }
    if (effects.traits.contains(Trait.EXECUTES_LATER) && !isOneCall(tokens, scan)) {
      throw new RefusedSql("0A000", StoredCode.CALL_ALONE);
    }
    effects.traits.remove(Trait.TIME_TEXT); // the resolved types decide
    return effects;
  }

  private static boolean isOneCall(Tokens tokens, Scan scan) {
    int open = tokens.is(2, ".") ? 4 : 2;
    return tokens.is(0, "SELECT")
        && tokens.is(open, "(")
        && tokens.closing(open) == tokens.size() - 1
        && scan.unstable.equals(List.of(open - 1))
        && !scan.traits.contains(Trait.ROWS);
  }

  /** A MERGE, changes within a query, or a change through a view. */
  private void addOtherWrites(Tokens tokens, String inSchema, StoredCode.Effects effects) {
    List<Integer> targets = SingleWrite.targets(tokens, inSchema, source);
    boolean unknown = targets.isEmpty() && tokens.is(0, "INSERT", "UPDATE", "DELETE", "MERGE");
    for (int at : targets) {
      TableInfo table = Inserts.target(tokens.list(), at, inSchema, source).tableOrNull();
      if (table == null) {
        unknown = true;
      } else {
        effects.add(code.ofWrite(table.qualified(), true));
        schema.expressions().stream()
            .filter(each -> each.table().equals(table.qualified()))
            .forEach(each -> effects.add(code.of(each)));
      }
    }
    if (unknown) {
      effects.add(code.ofAnyWrite());
    }
    if (unknown || !targets.isEmpty()) {
      effects.traits.addAll(List.of(Trait.WRITES, Trait.ORDERED));
    }
  }

  private Analysis decide(
      String inSchema,
      Tokens tokens,
      StatementPolicy.Kind given,
      Plan.Order order,
      StoredCode.Effects effects,
      String beforeOrdering)
      throws RefusedSql {
    Set<Trait> traits = effects.traits;
    SingleWrite write = SingleWrite.of(tokens, inSchema, schema, source);

    boolean moves =
        traits.contains(Trait.LOCKS)
            || traits.contains(Trait.WRITES)
            || traits.contains(Trait.DRAWS)
            || traits.contains(Trait.SETS_SEQUENCE);
    Plan plain =
        Numbering.unchanged(
            tokens,
            moves ? StatementPolicy.Kind.CHANGE : given,
            order,
            Extent.isLimited(tokens.sql(), tokens.list(), inSchema, source));
    Scan scan = new Scan(tokens, names, inSchema);
    Plan numbered = plain;
    if (traits.contains(Trait.DRAWS)) {
      numbered =
          traits.contains(Trait.DRAWS_IN_CODE) || !scan.routines.stream().allMatch(names::isView)
              ? null
              : numbering.numbered(tokens, scan, inSchema, plain);
    }
    boolean listed = write != null && write.writesListedRows() && !traits.contains(Trait.ROWS);
    Set<Trait> trouble = EnumSet.complementOf(EnumSet.copyOf(HARMLESS));
    trouble.retainAll(traits);
    boolean draws = numbered == null || !numbered.ids().isEmpty();
    if (!draws || (numbered != null && Numbering.drawsLikeTheEngine(tokens, scan, numbered))) {
      trouble.remove(Trait.DRAWS);
      traits.add(Trait.COUNTED);
    }
    if (listed || !traits.contains(Trait.WRITES)) {
      trouble.remove(Trait.CHANCE);
    }
    boolean involved =
        mayFailByPlan(tokens, scan)
            || (write != null
                && (write.hasQuery()
                    || write.cascadesFromManyRows()
                    || (write.returnsRows() && !listed)));
    Analysis.Mode mode = Analysis.Mode.DIRECT;
    if (!trouble.isEmpty() || (write != null && write.dependsOnOrder()) || (involved && draws)) {

      mode = Analysis.Mode.RECORDED;
    } else if (involved) {
      mode = Analysis.Mode.REPEATABLE;
    }

    List<SqlColumn> columns =
        write == null && draws && numbered != null
            ? source.columnsOrNull(inSchema, beforeOrdering)
            : null;
    // Nobody executes such a read again.

    boolean compared =
        plain.kind() == StatementPolicy.Kind.READ
            && (mode != Analysis.Mode.DIRECT || !plain.limited());
    return new Analysis(
        plain,
        numbered,
        mode,
        Collections.unmodifiableSet(traits),
        write == null ? null : write.table.qualified(),
        listed,
        mode == Analysis.Mode.DIRECT && numbered != null && write != null && !write.returnsRows()
            ? write.summing(numbered.sql())
            : null,
        columns == null ? null : columns.stream().map(SqlColumn::label).toList(),
        !compared ? Shape.of(tokens) : null);
  }

  /** Whether a condition may fail on a row that one plan looks at and another skips. */
  private static boolean mayFailByPlan(Tokens tokens, Scan scan) {
    int where =
        IntStream.range(0, tokens.size())
            .filter(i -> tokens.is(i, "WHERE"))
            .findFirst()
            .orElse(tokens.size());
    for (int i = where; i < tokens.size(); i++) {
      boolean cast =
          (tokens.is(i, "::") && !tokens.isConstant(i - 1))
              || (tokens.is(i, "CAST") && !tokens.isConstant(i + 2));
      boolean divides = tokens.is(i, "/", "%") && !tokens.is(i + 1, Token.Kind.NUMBER);
      if (cast || divides) {
        return true;
      }
    }
    return scan.builtIns.stream()
        .anyMatch(at -> at > where && !TOTAL.contains(tokens.get(at).upper()));
  }
}
