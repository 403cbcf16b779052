package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.DatabaseSchema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What views, functions, triggers and defaults do, including all that they use in turn. */
@NullMarked
final class StoredCode {
  static final String CALL_ALONE =
      "a function that ends with EXECUTE can only be called by a statement of its own, such as SELECT f(?)";

  private static final String[] STATEMENT_STARTS = {";", "BEGIN", "THEN", "ELSE", "LOOP"};

  /** Statements whose effects are not rows, and so would not reach the other replicas. */
  private static final String[] UNRECORDED = {
    "CREATE", "ALTER", "DROP", "TRUNCATE", "COMMENT", "GRANT", "REVOKE", "SET", "RESET", "DISCARD",
    "COMMIT", "ROLLBACK", "COPY", "LOCK", "NOTIFY", "LISTEN", "UNLISTEN", "DO", "CALL", "PREPARE",
    "DEALLOCATE", "ANALYZE", "VACUUM", "CLUSTER", "REINDEX", "REFRESH", "REASSIGN", "LOAD", "SHOW"
  };

  /** The traits of something, or why it cannot be executed. */
  static final class Effects {
    final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    @Nullable String refusal;

    /** Returns whether that was news. */
    boolean add(Effects other) {
      boolean refused = refusal == null && other.refusal != null;
      refusal = refused ? other.refusal : refusal;

      return traits.addAll(other.traits) || refused;
    }
  }

  private final Names names;

  private final DatabaseSchema schema;
  private final Map<String, Effects> routines = new TreeMap<>();
  private final Map<DatabaseSchema.Expression, Effects> expressions = new ConcurrentHashMap<>();

  /** What a write to any table may set off. */
  private final Effects anyWrite = new Effects();

  StoredCode(Names names, DatabaseSchema schema) {

    this.names = names;
    this.schema = schema;
    Map<String, Set<String>> uses = new TreeMap<>();
    schema
        .routines()
        .forEach((name, sources) -> {
          Set<String> used = new TreeSet<>();
          routines.put(name, read(name, sources, used));
          uses.put(name, used);
        });
    for (boolean news = true; news; ) {
      news = false;
      for (Map.Entry<String, Set<String>> each : uses.entrySet()) {
        for (String used : each.getValue()) {
          news |= routine(each.getKey()).add(nested(routine(used)));
        }
      }
    }
    schema.expressions().forEach(each -> anyWrite.add(of(each)));
    schema.triggers().keySet().forEach(table -> anyWrite.add(ofTriggers(table)));
    expressions.clear();
    routines.values().stream()
        .filter(each -> each.traits.contains(Trait.WRITES))
        .forEach(each -> each.add(anyWrite));
    routines.values().stream()
        .filter(each -> each.traits.contains(Trait.DRAWS))
        .forEach(each -> each.traits.add(Trait.DRAWS_IN_CODE));
  }

  private Effects read(String name, Set<String> sources, Set<String> used) {
    Effects effects = new Effects();
    boolean view = names.isView(name);
    for (String source : sources) {
      try {
        Tokens tokens = Tokens.of(source);
        Scan scan = new Scan(tokens, names, "");
        used.addAll(scan.routines);

        effects.traits.addAll(scan.traits);
        String refusal = scan.refusal == null && !view ? unrecordedStatement(tokens) : scan.refusal;
        if (scan.callsReplaced) {
          refusal = "it was defined under earlier SQL rules; define it again";
        }
        if (refusal != null) {
          effects.refusal = name + " cannot be used, because " + refusal;
        }
        if (IntStream.range(0, tokens.size()).anyMatch(i -> Limits.isLimit(tokens, i))) {
          effects.traits.add(Trait.ORDERED);
        }
        if (!view && Grammar.says(tokens.list(), "EXCEPTION", "WHEN")) {
          effects.traits.add(Trait.CATCHES);
        }
        if (!view && tokens.has("INSERT", "UPDATE", "DELETE", "MERGE")) {
          effects.traits.add(Trait.WRITES);
        }
      } catch (RefusedSql e) {
        effects.refusal = name + " cannot be used: " + e.getMessage();
      }
    }
    if (!view) {
      effects.traits.add(Trait.CODE);
    }
    return effects;
  }

  private static @Nullable String unrecordedStatement(Tokens body) {
    for (int i = 0; i < body.size(); i++) {
      boolean starts =
          (i == 0 || body.is(i - 1, STATEMENT_STARTS)) && !body.is(i + 1, "END", "ELSE", "WHEN");
      boolean command =
          starts
              && body.is(i, UNRECORDED)
              && (body.isName(i + 1) || body.is(i + 1, ";") || body.isConstant(i + 1));
      if (command
          || (body.is(i, "EXECUTE") && !body.is(i - 1, ".") && !body.is(i + 1, ",", ":", "="))) {
        return body.get(i).upper()
            + " is not possible in a function of a replicated database: a function can read and write"
            + " rows with statements that are part of its text";
      }
    }
    return null;
  }

  /** What is not the last thing that a statement does. */
  private static Effects nested(Effects effects) {
    if (!effects.traits.contains(Trait.EXECUTES_LATER)) {
      return effects;
    }
    Effects refused = new Effects();
    refused.refusal = CALL_ALONE;
    return refused;
  }

  /** A trigger may call a built-in function, which is not listed. */
  private Effects routine(String name) {
    Effects known = routines.get(name);
    return known == null ? new Effects() : known;
  }

  /** What the body of a {@code DO} does, with all that it uses. */
  Effects ofBlock(String body) {
    Set<String> used = new TreeSet<>();
    Effects effects = read("this block", Set.of(body), used);
    used.forEach(name -> effects.add(nested(routine(name))));
    if (effects.traits.contains(Trait.WRITES)) {
      effects.add(anyWrite);
    }
    return effects;
  }

  /** What scanned text does, with all that it uses. */
  Effects of(Scan scan) {
    Effects effects = new Effects();
    effects.traits.addAll(scan.traits);
    effects.refusal = scan.refusal;
    scan.routines.forEach(name -> effects.add(routine(name)));
    return effects;
  }

  Effects of(DatabaseSchema.Expression expression) {
    return expressions.computeIfAbsent(expression, this::read);
  }

  private Effects read(DatabaseSchema.Expression expression) {
    Effects effects = new Effects();
    try {
      Tokens tokens = Tokens.of(expression.sql());
      effects = nested(of(new Scan(tokens, names, "")));
      if (!TimeTexts.namesType(tokens)) {
        effects.traits.remove(Trait.TIME_TEXT);
      }
    } catch (RefusedSql e) {
      effects.refusal =
          "the default of " + expression.column() + " cannot be used: " + e.getMessage();
    }
    if (expression.sequence() != null) {
      effects.traits.add(Trait.DRAWS);
    }
    return effects;
  }

  private Effects ofTriggers(String table) {
    Effects effects = new Effects();
    for (String function : schema.triggers().getOrDefault(table, Set.of())) {
      effects.add(nested(routine(function)));
      effects.traits.add(Trait.CODE);
    }
    return effects;
  }

  /**
   * What a write sets off in a table, in its parts and, if it {@code cascades}, in the tables that
   * its foreign keys change. Without the table's own expressions.
   */
  Effects ofWrite(String table, boolean cascades) {
    Effects effects = new Effects();
    Set<String> reached = new TreeSet<>();
    for (Deque<String> open = new ArrayDeque<>(List.of(table)); !open.isEmpty(); ) {
      String next = open.pop();
      if (reached.add(next)) {
        effects.add(ofTriggers(next));
        schema.parents().keySet().stream()
            .filter(part -> schema.isPartOf(part, next))
            .forEach(open::add);
        schema.references().stream()
            .filter(each ->
                cascades
                    && each.cascades()
                    && each.parent() != null
                    && schema.isPartOf(next, each.parent()))
            .forEach(each -> open.add(each.child()));
      }
    }

    return effects;
  }

  Effects ofAnyWrite() {
    return anyWrite;
  }
}
