package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.PostgresSessionFunctions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One pass over SQL text that finds what it calls. A name is a function only where it is called and
 * the engine or the application has such a function.
 */
@NullMarked
final class Scan {
  private static final Map<String, FunctionPolicy> CALLED = FunctionPolicy.called();
  private static final Map<String, FunctionPolicy> WORDS = FunctionPolicy.words();

  /** Those that keep their name, and so their column label, in Lockstep's schema. */
  private static final Set<String> POSTGRES_OWN =
      Set.of(
          "NOW",
          "TRANSACTION_TIMESTAMP",
          "STATEMENT_TIMESTAMP",
          "UUID_GENERATE_V4",
          "UUIDV4",
          "UUIDV7");

  /** Applications define these themselves on an engine that lacks them. */
  private static final Set<String> SINCE_18 = Set.of("uuidv4", "uuidv7");

  private static final Set<String> ORDER_FREE = Set.of("COUNT", "BOOL_AND", "BOOL_OR", "EVERY");
  private static final Set<String> ORDER_FREE_IF_EXACT = Set.of("SUM", "AVG", "MIN", "MAX");

  /**
   * A call of {@code nextval} or {@code NEXT VALUE FOR}.
   *
   * @param sequence null if it is not named by a constant
   */
  record Draw(int first, int last, @Nullable String sequence) {}

  final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  final List<Draw> draws = new ArrayList<>();

  /** The functions and views of the application that it uses. */
  final Set<String> routines = new TreeSet<>();

  /** Where it takes the time, a random value or a value of a sequence. */
  final List<Integer> changingValues = new ArrayList<>();

  /** Where it calls a function that gives a random value. */
  final List<Integer> randomCalls = new ArrayList<>();

  /** Where it calls a function of the application, or takes a value of one replica. */
  final List<Integer> unstable = new ArrayList<>();

  /** Whether it casts stored texts to times; some texts are read from the clock. */
  boolean castsTextToTime;

  /** Where it calls built-in functions. */
  final List<Integer> builtIns = new ArrayList<>();

  /** Whether it calls a built-in function that only works once the text is rewritten. */
  boolean callsReplaced;

  /** Why it cannot be executed. */
  @Nullable String refusal;

  private final List<Tokens.Edit> edits = new ArrayList<>();
  private final Tokens tokens;
  private final Names names;
  private final String schema;
  private boolean inexact;
  private boolean combinesRows;

  Scan(Tokens tokens, Names names, String schema) {
    this.tokens = tokens;
    this.names = names;
    this.schema = schema;
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.isName(i)) {
        name(i);
      } else if (tokens.is(i, Token.Kind.STRING)) {
        text(i);
      }
    }
    if (inexact && combinesRows) {
      traits.add(Trait.ORDERED);
    }
  }

  /** The text with functions whose time and random values are the same on all replicas. */
  String rewritten() {
    return tokens.with(edits);
  }

  private void refuse(String what, String advice) {
    if (refusal == null) {
      refusal = what + " is not possible in a replicated database: " + advice;
    }
  }

  private void text(int at) {
    if (TimeTexts.isLateNow(tokens, at)) {
      edits.add(tokens.replace(at, at, EngineControl.OWN_SCHEMA + ".now()"));
      changing(at, Trait.TIME);
    } else if (TimeTexts.mayBeTime(tokens.get(at).text())) {
      traits.add(Trait.TIME_TEXT);
      if (TimeTexts.isCastLate(tokens, at)) {
        unstable.add(at);
      }
    }
  }

  /** Whether the operand that ends here has a column of texts, or a cast to one. */
  private boolean mayBeText(int last) {
    int first = last;
    while (tokens.is(last, ")") && tokens.get(first - 1).depth() > tokens.get(last).depth()) {
      first--;
    }
    return IntStream.rangeClosed(first, last)
        .anyMatch(
            i -> tokens.is(i, "TEXT", "VARCHAR") || (tokens.isName(i) && names.isText(stored(i))));
  }

  private void changing(int at, Trait trait) {
    traits.add(trait);
    changingValues.add(at);
    if (trait == Trait.CHANCE && tokens.is(at + 1, "(")) {
      randomCalls.add(at);
    }
  }

  private String stored(int at) {
    return Rewriter.stored(tokens.get(at));
  }

  private void name(int at) {
    int first = tokens.nameStart(at);
    if (tokens.is(at, "NEXT", "CURRENT")
        && tokens.is(at + 1, "VALUE")
        && tokens.is(at + 2, "FOR")
        && tokens.isName(at + 3)) {
      valueFor(at);
    } else if (tokens.is(at + 1, "(") && !isDeclared(first)) {
      call(first, at);
    } else {
      word(at);
    }
  }

  /** Whether the name before a parenthesis is followed by its columns or parameters. */
  private boolean isDeclared(int first) {
    return (first > 0 && !tokens.is(first - 1, ".") && Grammar.isTable(tokens.list(), first))
        || tokens.is(first - 1, "ONLY")
        || (tokens.is(first - 1, "FUNCTION", "AGGREGATE") && !tokens.is(first - 2, "EXECUTE"))
        || (tokens.is(first, "IDENTITY") && tokens.is(first - 1, "AS"));
  }

  private void word(int at) {
    String name = stored(at);
    boolean column = names.isColumn(name);
    boolean qualified = tokens.is(at - 1, ".");
    inexact |= names.isInexact(name);
    combinesRows |= tokens.is(at, "DISTINCT", "GROUP", "UNION", "INTERSECT", "EXCEPT");
    if (tokens.is(at, "OVER")) {
      traits.add(Trait.ORDERED);
    }
    if (Grammar.locks(tokens.list(), at)) {
      traits.add(Trait.LOCKS);
    }
    if (tokens.is(at, "SKIP") && tokens.is(at + 1, "LOCKED")) {
      traits.addAll(List.of(Trait.SKIPS, Trait.SESSION));
    }
    castsTextToTime |= TimeTexts.isCastOfValue(tokens, at) && mayBeText(at - 2);
    if (names.isView(name) || (qualified && !column && names.isRoutine(name))) {
      routines.add(name);
    }
    if (!column && names.isCatalog(name)) {
      traits.add(Trait.CATALOG);
    }
    if (names.showsSequences(name) && tokens.is(at - 1, "FROM", "JOIN", ".", ",") && !column) {
      traits.add(Trait.READS_SEQUENCE);
    }
    if (qualified
        && tokens.is(at - 2, ")")
        && !column
        && names.function(name) == EngineControl.FunctionKind.VOLATILE) {
      refuse(name, "it has side effects"); // (x).f is a call of f(x)
    }
    FunctionPolicy policy = WORDS.get(name.toUpperCase(Locale.ROOT));
    if (policy == null
        || tokens.is(at - 1, "AS") && !tokens.get(0).is("CREATE") && !tokens.get(0).is("ALTER")) {
      return;
    }
    if (policy.action() == FunctionPolicy.Action.REFUSE) {
      boolean pseudo = !column;
      boolean namesTable =
          tokens.is(at, "TABLEOID") && tokens.is(at + 1, "::") && tokens.is(at + 2, "REGCLASS");
      if (pseudo && names.checksPseudoColumns() && !namesTable) {
        refuse(tokens.get(at).text(), policy.advice());
      } else if (pseudo) {
        traits.add(Trait.LOCAL);
        unstable.add(at);
      }
    } else if (tokens.is(at, Token.Kind.WORD)
        && !qualified
        && !(tokens.is(at, "SYSDATE", "SYSTIMESTAMP")
            && (column || !names.checksPseudoColumns()))) {
      replace(at, at, policy.action(), "()");
    }
  }

  private void call(int first, int at) {
    String name = stored(at);
    String upper = name.toUpperCase(Locale.ROOT);
    String qualifier = first == at ? "" : stored(at - 2);
    boolean routine = names.isRoutine(name) && !names.isView(name);
    if (routine) {
      routines.add(name);
      unstable.add(at);
    }
    if (tokens.is(at, "OVER", "JSON_ARRAYAGG", "JSON_OBJECTAGG")
        || (tokens.is(at, "ARRAY", "JSON_ARRAY") && beginsQuery(at + 2))) {
      traits.add(Trait.ORDERED);
    }
    combinesRows |= tokens.is(at, "DISTINCT", "UNION", "INTERSECT", "EXCEPT");
    FunctionPolicy policy = CALLED.get(upper);
    if (needsSession(first, at, qualifier)) {
      traits.add(Trait.SESSION);
      changingValues.add(at);
      unstable.add(at);
    } else if (qualifier.equals(EngineControl.OWN_SCHEMA)) {
      changing(at, upper.contains("RANDOM") || upper.contains("UUID") ? Trait.CHANCE : Trait.TIME);
    } else if (!qualifier.isEmpty() && !qualifier.equals("pg_catalog")) {
      if (upper.equals("UUID_GENERATE_V4") && !routine) {
        replace(
            first, at, FunctionPolicy.Action.UUID, ""); // as dumps name the extension's function
      }
    } else if (upper.equals("CURRENT_SETTING") && namesOwnSetting(at + 2)) {
      edits.add(tokens.replace(first, at, EngineControl.OWN_SCHEMA + ".current_setting"));
      changingValues.add(at);
    } else if (upper.equals("NEXTVAL")) {
      nextval(first, at);
    } else if (upper.equals("SETVAL")) {
      changing(at, Trait.SETS_SEQUENCE);
    } else if (policy != null
        && isReplaced(policy.action(), at)
        && !(routine && names.function(name) == EngineControl.FunctionKind.NONE)) {
      replace(first, at, policy.action(), "");
    } else {
      builtIn(at, upper, policy);
    }
  }

  private boolean beginsQuery(int at) {
    return tokens.is(at, "SELECT", "WITH", "TABLE") || (tokens.is(at, "(") && beginsQuery(at + 1));
  }

  private boolean needsSession(int first, int at, String qualifier) {
    String name = stored(at);
    if (qualifier.equals(EngineControl.OWN_SCHEMA)) {
      if (name.equals(PostgresSessionFunctions.EXECUTE_LATER)) {
        traits.add(Trait.EXECUTES_LATER);
        return true;
      }
      return PostgresSessionFunctions.replaces(name);
    } else if (!qualifier.isEmpty() && !qualifier.equals("pg_catalog")) {
      return false;
    } else if (PostgresSessionFunctions.replaces(name)) {
      edits.add(tokens.replace(first, at, EngineControl.OWN_SCHEMA + "." + name));
      callsReplaced = true;
      return true;
    } else if (name.equals("currval") || name.equals("lastval")) {
      traits.add(Trait.RECALLS);
      return true;
    }
    return false;
  }

  private boolean namesOwnSetting(int at) {
    return tokens.is(at, Token.Kind.STRING)
        && SessionScope.isApplications(
            tokens.get(at).text().replace("'", "").toLowerCase(Locale.ROOT));
  }

  private boolean isReplaced(FunctionPolicy.Action action, int at) {
    return switch (action) {
      case TIMESTAMP_ZONED, TIMESTAMP, DATE, TIME_ZONED, TIME -> true;
      case RANDOM ->
          tokens.is(at + 2, ")") || (stored(at).equals("random") && !names.isRoutine("random"));
      case UUID ->
          SINCE_18.contains(stored(at).toLowerCase(Locale.ROOT))
              ? names.function(stored(at)) != EngineControl.FunctionKind.NONE
              : tokens.is(at + 2, ")");
      default -> false;
    };
  }

  private void replace(int first, int at, FunctionPolicy.Action action, String arguments) {
    String name = tokens.get(at).bare().toUpperCase(Locale.ROOT);
    boolean random = action == FunctionPolicy.Action.RANDOM || action == FunctionPolicy.Action.UUID;
    changing(at, random ? Trait.CHANCE : Trait.TIME);
    String standard =
        switch (action) {
          case TIMESTAMP_ZONED -> "CURRENT_TIMESTAMP";
          case TIMESTAMP -> "LOCALTIMESTAMP";
          case DATE -> "CURRENT_DATE";
          case TIME_ZONED -> "CURRENT_TIME";
          case TIME -> "LOCALTIME";
          case RANDOM -> "RANDOM";
          default -> "GEN_RANDOM_UUID";
        };
    String own = (POSTGRES_OWN.contains(name) ? name : standard).toLowerCase(Locale.ROOT);
    edits.add(
        tokens.replace(
            first, at, EngineControl.OWN_SCHEMA + "." + Dialect.quoted(own) + arguments));
  }

  private void builtIn(int at, String upper, @Nullable FunctionPolicy policy) {
    EngineControl.FunctionKind kind = names.function(stored(at));
    String name = tokens.get(at).text();

    if (kind == EngineControl.FunctionKind.NONE) {
      return;
    }
    builtIns.add(at);
    if (policy != null && policy.action() == FunctionPolicy.Action.REFUSE) {
      refuse(name, policy.advice());
      return;
    }
    switch (kind) {
      case VOLATILE ->
          refuse(
              name,
              "it has side effects, or gives each replica another value; compute the value in the application");
      case LOCAL -> local(at);
      case ROWS -> traits.add(Trait.ROWS);
      case AGGREGATE -> aggregate(at, upper);
      default -> {}
    }
  }

  /** PostgreSQL's age depends on the clock if it has one argument. */
  private void local(int at) {
    int close = tokens.closing(at + 1);
    if (!tokens.is(at, "AGE")
        || tokens.find(at + 2, close, tokens.get(at).depth() + 1, ",") == close) {
      traits.add(Trait.LOCAL);
      unstable.add(at);
    }
  }

  private void aggregate(int at, String upper) {
    int close = tokens.closing(at + 1);
    if (ORDER_FREE_IF_EXACT.contains(upper)) {
      combinesRows = true;
      inexact |=
          IntStream.range(at + 2, close)
              .anyMatch(i -> tokens.is(i, "(", "::") || tokens.is(i, Token.Kind.PARAMETER));
    } else if (!ORDER_FREE.contains(upper)) {
      traits.add(Trait.ORDERED);
    }
  }

  private void nextval(int first, int at) {
    int close = tokens.closing(at + 1);
    boolean constant =
        tokens.is(at + 2, Token.Kind.STRING)
            && tokens.get(at + 2).text().startsWith("'")
            && (close == at + 3 || (close == at + 5 && tokens.is(at + 4, "REGCLASS")));
    String text = constant ? tokens.get(at + 2).text() : "''";
    String sequence;
    try {
      sequence = sequence(Lexer.tokens(text.substring(1, text.length() - 1).replace("''", "'")));
    } catch (RefusedSql e) {
      sequence = null; // the engine will say what is wrong with it
    }
    changing(at, Trait.DRAWS);
    draws.add(new Draw(first, close, sequence));
  }

  private void valueFor(int at) {
    if (tokens.is(at, "CURRENT")) {
      refuse("CURRENT VALUE FOR", "ask for the generated keys when you insert");
      return;
    }
    int last = at + 3;
    while (tokens.is(last + 1, ".") && tokens.isName(last + 2)) {
      last += 2;
    }
    changing(at, Trait.DRAWS);
    draws.add(new Draw(at, last, sequence(tokens.list().subList(at + 3, last + 1))));
    edits.add(
        tokens.replace(
            at, last, "nextval('" + tokens.text(at + 3, last + 1).replace("'", "''") + "')"));
  }

  private @Nullable String sequence(List<Token> name) {
    try {
      return Rewriter.sequence(name, schema);
    } catch (RefusedSql e) {
      return null;
    }
  }
}
