package dev.lockstep.cli.sql.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.sql.script.StatementSplitter.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatementSplitterTest {
  private StatementSplitter splitter = new StatementSplitter(StatementSplitter.QuestionMarks.KEEP);

  private List<Statement> statements(String script) throws ScriptException {
    List<Statement> all = new ArrayList<>();
    long line = 0;
    for (String text : script.split("\n")) {
      all.addAll(splitter.add(text, ++line));
    }
    all.addAll(splitter.end());
    return all;
  }

  private List<String> texts(String script) throws ScriptException {
    return statements(script).stream().map(Statement::sql).toList();
  }

  @Test
  void statementsEndWithSemicolonsAndKnowTheirLines() throws ScriptException {
    assertThat(statements("-- title\nselect 1; select\n2;;\n/* a\nb */ select 3"))
        .containsExactly(
            new Statement("select 1", 2),
            new Statement("select\n2", 2),
            new Statement("select 3", 5));
  }

  @Test
  void commentsAreNotStatements() throws ScriptException {
    assertThat(texts("select/* ; ' /* nested; */ ; */1 -- it's;\n;\n-- the end\n/* ; */"))
        .containsExactly("select 1");
  }

  @Test
  void semicolonsInQuotesEndNothing() throws ScriptException {
    List<String> each =
        List.of(
            "select ';', \"a;b\", 'it''s;', 'a\nb;\n-- c'",
            "select $$a;'b$$, $tag$ $$; $tag$, a$b$",
            "select e'\\';''\\';', 'ends with \\', date'\\'",
            "create function f() returns int begin atomic select case when a then 1 end; end");
    assertThat(texts(String.join(";", each))).isEqualTo(each);
  }

  @Test
  void oldDumpsHaveEscapesInPlainStrings() throws ScriptException {
    splitter.standardStrings(false);
    assertThat(texts("values ('a\\';''b', E'\\'', B'1')"))
        .containsExactly("values ( E'a\\';''b', E'\\'', B'1')");
  }

  @Test
  void questionMarksAreOperatorsOnPostgres() throws ScriptException {
    splitter = new StatementSplitter(StatementSplitter.QuestionMarks.ESCAPE);
    assertThat(texts("select a ? '?', a ?? 'b', a ?| c"))
        .containsExactly("select a ?? '?', a ?? 'b', a ??| c");
  }

  @Test
  void anUnclosedQuoteNamesItsLine() {
    assertThatThrownBy(() -> texts("select 1,\n'a;\nselect 2;"))
        .hasMessage("line 2: the quote ' that opens here is not closed");
  }

  @Test
  void aStatementCanBeForgotten() throws ScriptException {
    splitter.add("select 'a", 1);
    assertThat(splitter.isWithinStatement()).isTrue();
    splitter.clear();
    assertThat(texts("select 1;")).containsExactly("select 1");
  }
}
