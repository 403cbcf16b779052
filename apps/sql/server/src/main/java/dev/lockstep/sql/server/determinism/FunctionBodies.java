package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.PostgresSessionFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Rewrites the statements of a function that only its session can carry out. {@code NOTIFY} becomes
 * a call. So does {@code EXECUTE} at the function's end, where nothing depends on it any more: the
 * session executes its text after the function has returned, and so it may change the schema.
 */
@NullMarked
final class FunctionBodies {
  private static final String[] STATEMENT_STARTS = {";", "BEGIN", "THEN", "ELSE", "LOOP"};
  private static final String OWN = EngineControl.OWN_SCHEMA + ".";

  private FunctionBodies() {}

  static String rewritten(Tokens body, Names names) {
    List<Tokens.Edit> edits = new ArrayList<>();
    boolean executesLater = endsWithExecute(body, names);
    for (int at = 0; at < body.size(); at++) {
      if (!begins(body, at, "NOTIFY") && !begins(body, at, "EXECUTE")) {
        continue;
      }
      int end = body.find(at, body.size(), 0, ";");
      if (body.is(at, "NOTIFY")
          && body.isName(at + 1)
          && (end == at + 2 || (end == at + 4 && body.is(at + 3, Token.Kind.STRING)))) {
        String channel = Rewriter.stored(body.get(at + 1)).replace("'", "''");
        edits.add(
            body.replace(
                at,
                end - 1,
                "%s %spg_notify('%s', %s)"
                    .formatted(
                        body.has("BEGIN") ? "PERFORM" : "SELECT",
                        OWN,
                        channel,
                        end == at + 2 ? "''" : body.get(at + 3).text())));
      } else if (executesLater && body.is(at, "EXECUTE")) {
        edits.add(
            body.replace(at, at, "PERFORM " + OWN + PostgresSessionFunctions.EXECUTE_LATER + "(("));
        edits.add(body.append(end - 1, ")::text)"));
      }
    }
    return body.with(edits);
  }

  private static boolean begins(Tokens body, int at, String word) {
    return body.is(at, word) && (at == 0 || body.is(at - 1, STATEMENT_STARTS));
  }

  /**
   * Whether nothing but {@code EXECUTE}, {@code IF} and {@code RETURN} follows the first {@code
   * EXECUTE}, and none of it reads the database.
   */
  private static boolean endsWithExecute(Tokens body, Names names) {
    int first =
        IntStream.range(0, body.size())
            .filter(at -> begins(body, at, "EXECUTE"))
            .findFirst()
            .orElse(body.size());
    for (int at = first; at < body.size(); at++) {
      boolean isOther =
          body.is(at - 1, STATEMENT_STARTS)
              && !body.is(at, "EXECUTE", "IF", "ELSIF", "ELSE", "END", "RETURN");
      if (isOther
          || body.is(at, "SELECT", "TABLE", "INTO", "USING", "LOOP", "FOUND", "QUERY")
          || (body.isName(at)
              && body.is(at + 1, "(")
              && mayRead(Rewriter.stored(body.get(at)), names))) {
        return false;
      }
    }
    return first < body.size();
  }

  private static boolean mayRead(String function, Names names) {
    return names.isRoutine(function)
        || names.function(function).compareTo(EngineControl.FunctionKind.PURE) > 0;
  }
}
