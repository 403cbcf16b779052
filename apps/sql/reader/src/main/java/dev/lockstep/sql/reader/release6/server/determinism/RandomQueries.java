package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.engine.EngineControl;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Makes the random values of a query independent of the order in which it meets its rows. */
@NullMarked
final class RandomQueries {
  private RandomQueries() {}

  /**
   * Seeds them from each row's key, where it returns the rows of one table. Others are compared.
   */
  static Tokens withSeedPerRow(Tokens tokens, String schema, Names names, Analyzer.Source source)
      throws RefusedSql {
    if (!tokens.is(0, "SELECT")
        || tokens.list().stream().skip(1).anyMatch(each -> each.is("SELECT"))) {
      return tokens;
    }
    int end = tokens.find(0, tokens.size(), 0, "ORDER", "LIMIT", "OFFSET", "FETCH", "FOR");
    int limit = tokens.find(0, tokens.size(), 0, "LIMIT", "OFFSET", "FETCH");
    List<String> key = Limits.keyOfOnlyTable(tokens, 0, end, schema, names.dialect(), source);
    List<Tokens.Edit> edits = new ArrayList<>();
    for (int at : new Scan(tokens, names, schema).randomCalls) {
      if (!key.isEmpty() && at < limit) {
        edits.add(
            tokens.append(
                tokens.nameStart(at) - 1,
                " CASE WHEN %s.seed_row(ROW(%s, %s)::text) THEN "
                    .formatted(EngineControl.OWN_SCHEMA, at, String.join(", ", key))));
        edits.add(tokens.append(tokens.closing(at + 1), " END "));
      }
    }
    return Tokens.of(tokens.with(edits));
  }
}
