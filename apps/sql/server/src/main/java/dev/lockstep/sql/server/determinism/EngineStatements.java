package dev.lockstep.sql.server.determinism;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Analyzes {@code DO} and {@code LOCK TABLE}. */
@NullMarked
record EngineStatements(DefinitionRules definitions, StoredCode code) {
  /** Like a call of a function with that body. */
  Analysis block(Tokens tokens) throws RefusedSql {
    if (tokens.size() != 2 || !tokens.is(1, Token.Kind.STRING)) {
      throw new RefusedSql("0A000", "DO takes one block of PL/pgSQL");
    }
    String quoted = definitions.rewrittenBody(tokens.get(1).text());
    StoredCode.Effects effects = code.ofBlock(DefinitionRules.unquoted(quoted));
    if (effects.refusal != null) {
      throw new RefusedSql("0A000", effects.refusal);
    }
    effects.traits.add(Trait.WRITES);
    return recorded("DO " + quoted, effects.traits);
  }

  /**
   * The strongest mode is {@code EXCLUSIVE}, because checkpoints must be able to read each table.
   */
  Analysis tableLock(Tokens tokens) {
    boolean waits = !tokens.is(tokens.size() - 1, "NOWAIT");
    int end = tokens.size() - (waits ? 0 : 1);
    int in = tokens.find(0, end, 0, "IN");
    String asked =
        IntStream.range(in, end)
            .mapToObj(at -> tokens.get(at).upper())
            .collect(Collectors.joining(" "));
    String clause =
        in == end || asked.equals("IN ACCESS EXCLUSIVE MODE") ? "IN EXCLUSIVE MODE" : asked;

    return recorded(
        tokens.text(0, in) + " " + clause + (waits ? "" : " NOWAIT"),
        EnumSet.of(Trait.LOCKS_TABLE));
  }

  private static Analysis recorded(String sql, Set<Trait> traits) {
    traits.add(Trait.SESSION);
    Plan plan =
        new Plan(StatementPolicy.Kind.CHANGE, sql, List.of(), Plan.Order.NONE, List.of(), false);
    return new Analysis(
        plan, null, Analysis.Mode.RECORDED, Set.copyOf(traits), null, false, null, null, null);
  }
}
