package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.ExportRequest.Part;
import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Dialect;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.ScriptSource;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.Definition;
import dev.lockstep.sql.server.state.Sequences;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers an {@link ExportRequest} for one transaction. The answer has the definitions that make
 * the schema, and then the rows of the snapshot. The schema must be that of the snapshot.
 */
@NullMarked
public final class Export {
  private static final int PAGE_CHARACTERS = 1 << 20;

  /** As UTF-8, a page with such a row still fits the limit on results. */
  private static final int ROW_CHARACTERS_MAX = 9 << 20;

  private static final List<SqlColumn> COLUMNS =
      List.of(
          SqlColumn.of("part", Types.VARCHAR, "VARCHAR"),
          SqlColumn.of("text", Types.VARCHAR, "VARCHAR"));

  private final Database database;
  private final EngineTransaction transaction;

  private final Deque<String> before = new ArrayDeque<>();
  private final Deque<TableInfo> tables = new ArrayDeque<>();

  private @Nullable ScriptSource source;
  private int pagesRead;
  private List<Object[]> last = List.of();

  public Export(Database database, EngineTransaction transaction) {
    this.database = database;
    this.transaction = transaction;
  }

  /** A committee may ask for a page again, and a replica that joins it passes the earlier ones. */
  public StepResult page(int number) throws SQLException, RefusedSql {
    if (number < pagesRead - 1) {
      throw Refusals.of("55000", "an export goes forward only");
    }
    for (; pagesRead <= number && (pagesRead == 0 || !last.isEmpty()); pagesRead++) {
      last = new ArrayList<>();
      fill(last);
    }
    return result(last);
  }

  /** Answers {@link SqlCommand.ListSequences}. */
  public static SqlReply of(Sequences sequences, int raisedBy) {
    try {
      return new SqlReply.Result(
          result(
              ScriptSource.positions(
                      raisedBy <= 0 ? sequences.states() : sequences.raised(raisedBy))
                  .stream()
                  .map(sql -> row(Part.STATEMENT, sql))
                  .toList()));
    } catch (RefusedSql e) {
      return new SqlReply.Failed(e.failure());
    }
  }

  private static StepResult result(List<Object[]> page) {
    return new StepResult.Done(SqlResult.ofRows(new SqlRows(COLUMNS, page)), Ordering.TOTAL);
  }

  private static Object[] row(Part part, String text) {
    return new Object[] {part.name(), text};
  }

  private void fill(List<Object[]> page) throws SQLException, RefusedSql {
    ScriptSource rows = source == null ? begin() : source;
    for (long characters = 0; characters < PAGE_CHARACTERS; ) {
      Part part = Part.DEFINITION;
      String text = before.poll();
      if (text == null) {
        part = Part.ROW;
        text = rows.nextRow();
      }
      if (text == null && !tables.isEmpty()) {
        part = Part.TABLE;
        text = rows.open(tables.remove());
      }
      if (text == null) {
        return;
      } else if (text.length() > ROW_CHARACTERS_MAX) {
        throw Refusals.of("54000", "a row has more than 9 Mi characters as text");
      }
      page.add(row(part, text));
      characters += text.length() + 20;
    }
  }

  private ScriptSource begin() throws SQLException {
    ScriptSource begun = ScriptSource.of(transaction);
    String schema = "";
    for (Definition each : database.state().definitions()) {
      before.addAll(ScriptSource.positions(each.positions()));
      schema = use(each.schema(), schema);
      before.add(database.engine().control().withoutOwnFunctions(each.sql()));
    }

    tables.addAll(database.tables());
    source = begun;
    return begun;
  }

  private String use(String wanted, String current) {
    String schema = wanted.isEmpty() ? Dialect.DEFAULT_SCHEMA : wanted;
    Map<String, String> settings = SessionScope.settingsOf(schema);
    Map<String, String> earlier = SessionScope.settingsOf(current);
    for (String name :
        new TreeSet<>(
            Stream.concat(settings.keySet().stream(), earlier.keySet().stream()).toList())) {
      String value = settings.getOrDefault(name, SessionScope.FIXED.getOrDefault(name, ""));
      if (!value.equals(earlier.get(name))) {
        before.add("SET " + name + " = '" + value.replace("'", "''") + "'");
      }
    }
    List<String> path =
        SessionScope.isOne(schema) ? SessionScope.parse(schema).path() : List.of(schema);
    if (!path.isEmpty() && !SessionScope.namesOf(schema).equals(SessionScope.namesOf(current))) {
      before.add("SET search_path TO " + Dialect.list(path));
    }
    return schema;
  }
}
