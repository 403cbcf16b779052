package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * One {@code DO}. The group runs no block that defines anything, so the front itself steps through
 * those.
 */
@NullMarked
final class DoBlock {
  private static final Map<String, String> CONDITIONS =
      Map.of(
          "duplicate_object",
          "42710",
          "duplicate_table",
          "42P07",
          "duplicate_column",
          "42701",
          "duplicate_schema",
          "42P06",
          "duplicate_function",
          "42723",
          "undefined_object",
          "42704",
          "undefined_table",
          "42P01",
          "undefined_column",
          "42703");

  private final Transactions transactions;
  private final Runner runner;

  DoBlock(Transactions transactions, Runner runner) {
    this.transactions = transactions;
    this.runner = runner;
  }

  Result run(Sql sql) throws IOException, SQLException {
    int body = sql.has(1, "LANGUAGE") ? 3 : 1;
    int language = body == 1 ? 2 : 1;
    if (!sql.is(body, Sql.Kind.STRING)
        || !(sql.size() == 2
            || (sql.size() == 4
                && sql.has(language, "LANGUAGE")
                && sql.value(language + 1).equals("plpgsql")))) {
      throw Errors.unsupported("DO takes one block of PL/pgSQL");
    }
    List<Sql> pieces = Sql.split(sql.value(body));
    transactions.beginImplicit();
    if (pieces.stream().anyMatch(DoBlock::defines)) {
      interpret(new ArrayList<>(pieces));
    } else {
      transactions.execute(SqlStatement.of("DO " + Sql.literal(sql.value(body))));
    }
    return Result.of("DO");
  }

  private static boolean defines(Sql piece) {
    return IntStream.range(0, piece.size())
        .anyMatch(at ->
            (at == 0 || piece.word(at - 1).matches("BEGIN|THEN|ELSE|LOOP"))
                && Verbs.defines(rest(piece, at)));
  }

  private static Sql rest(Sql piece, int from) {
    return piece.part(from, piece.size());
  }

  private static SQLException tooInvolved() {
    return Errors.unsupported(
        "a DO block with definitions may have only SQL statements, IF and ELSE, and one handler that ignores duplicate or undefined objects; send the statements one by one");
  }

  private void interpret(List<Sql> pieces) throws IOException, SQLException {
    if (!pieces.get(0).has(0, "BEGIN")
        || !pieces.remove(pieces.size() - 1).text().equalsIgnoreCase("END")) {
      throw tooInvolved();
    }
    pieces.set(0, rest(pieces.get(0), 1));
    Set<String> ignored = new HashSet<>();
    if (pieces.get(pieces.size() - 1).has(0, "EXCEPTION WHEN")) {
      Sql handler = pieces.remove(pieces.size() - 1);
      for (int at = 2; !handler.has(at - 1, "THEN NULL"); at += 2) {
        if (at >= handler.size() || !CONDITIONS.containsKey(handler.value(at))) {
          throw tooInvolved();
        }
        ignored.add(CONDITIONS.get(handler.value(at)));
      }
    }
    transactions.attempt(() -> step(new ArrayDeque<>(pieces)), ignored::contains);
  }

  private void step(Deque<Sql> pieces) throws IOException, SQLException {
    // For each open IF: whether its present branch is taken.
    Deque<Boolean> branches = new ArrayDeque<>();
    for (Sql piece = pieces.poll(); piece != null; piece = pieces.poll()) {
      boolean isActive = !branches.contains(false);
      if (piece.has(0, "IF")) {
        int then = piece.outside(1, "THEN");
        branches.push(
            isActive
                && !runner.runAll("SELECT 1 WHERE " + piece.part(1, then).text()).rows().isEmpty());
        pieces.push(rest(piece, then + 1));
      } else if (piece.has(0, "ELSE") && !branches.isEmpty()) {
        branches.push(!branches.pop());
        pieces.push(rest(piece, 1));
      } else if (piece.has(0, "END IF") && !branches.isEmpty()) {
        branches.pop();
      } else if (!Verbs.defines(piece) && !piece.word(0).matches("INSERT|UPDATE|DELETE")) {
        throw tooInvolved();
      } else if (isActive) {
        runner.run(piece);
      }
    }
    if (!branches.isEmpty()) {
      throw tooInvolved();
    }
  }
}
