package dev.lockstep.cli.sql.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class ScriptInputTest {
  private static final String SCRIPT = "select 'ä\nb';\n\nselect 2;\n";
  private static final List<String> STATEMENTS = List.of("1 select 'ä\nb'", "4 select 2");

  private static List<String> read(byte[] bytes, Charset given) throws IOException, SQLException {
    List<String> statements = new ArrayList<>();
    ScriptInput input = new ScriptInput(new ByteArrayInputStream(bytes), given);
    ScriptParser parser =
        new ScriptParser(
            new StatementSplitter(StatementSplitter.QuestionMarks.KEEP),
            input,
            s -> statements.add(s.line() + " " + s.sql()));
    for (String text = input.next(); text != null; text = input.next()) {
      parser.add(text, input.line());
    }
    parser.end();
    return statements;
  }

  @Test
  void encodingsAndLineEndingsMakeNoDifference() throws Exception {
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      for (String ending : List.of("\n", "\r\n", "\r")) {
        String script = SCRIPT.replace("\n", ending);
        assertThat(read((Character.toString(0xfeff) + script).getBytes(charset), null))
            .isEqualTo(STATEMENTS);
        assertThat(read(script.getBytes(charset), Charset.forName(charset))).isEqualTo(STATEMENTS);
      }
    }
  }

  @Test
  void carriageReturnsInTheStringsOfAUnixFileAreData() throws Exception {
    assertThat(read("--\nselect 'a\r\nb\r';".getBytes(UTF_8), null))
        .containsExactly("2 select 'a\r\nb\r'");
  }

  @Test
  void aLoneCarriageReturnIsDataInAFileWithLineFeeds() throws Exception {
    assertThat(read("select 'a\rb';\n".getBytes(UTF_8), null)).containsExactly("1 select 'a\rb'");
    // The value has CR LF, and Windows has put a CR before each LF of the file.
    assertThat(read("--\r\nselect 'a\r\r\nb';\r\n".getBytes(UTF_8), null))
        .containsExactly("2 select 'a\r\nb'");
    assertThat(read("\n-- note\rselect 1;\n".getBytes(UTF_8), null)).containsExactly("2 select 1");
  }

  @Test
  void aDumpMustHaveItsLastLine() throws Exception {
    String dump = "--\n-- PostgreSQL database dump\n--\ndelete from t";
    assertThatThrownBy(() -> read(dump.getBytes(UTF_8), null))
        .hasMessageStartingWith("line 2: the dump that begins here is incomplete");
    assertThat(read((dump + ";\n-- PostgreSQL database dump complete\n").getBytes(UTF_8), null))
        .containsExactly("4 delete from t");
    String export =
        Character.toString(0xfeff)
            + "-- A Lockstep database on PostgreSQL\ninsert into t values\n(1)";
    assertThatThrownBy(() -> read(export.getBytes(UTF_8), null))
        .hasMessageContaining("-- End of the database");
  }

  @Test
  void otherEncodingsMustBeNamed() throws Exception {
    assertThatThrownBy(() -> read(("\n" + SCRIPT).getBytes(ISO_8859_1), null))
        .hasMessageStartingWith("line 2: the text is not UTF-8");
    for (String charset : List.of("UTF-16LE", "UTF-16BE")) {
      assertThatThrownBy(() -> read(SCRIPT.getBytes(charset), null))
          .hasMessageEndingWith("give --encoding " + charset);
    }
    assertThat(read(SCRIPT.getBytes(ISO_8859_1), ISO_8859_1)).isEqualTo(STATEMENTS);
    assertThat(read("SET client_encoding = 'WIN1252';\nselect '€'".getBytes("windows-1252"), null))
        .containsExactly("2 select '€'");
  }

  @Test
  void gzipIsUnpacked() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(SCRIPT.getBytes(UTF_8));
    }
    assertThat(read(bytes.toByteArray(), null)).isEqualTo(STATEMENTS);
    assertThatThrownBy(() -> read(Arrays.copyOf(bytes.toByteArray(), bytes.size() - 9), null))
        .hasMessageContaining("damaged or incomplete");
  }

  @Test
  void archivesAndCutOffDumpsAreNamed() {
    assertThatThrownBy(() -> read("PGDMP\1".getBytes(UTF_8), null))
        .hasMessageContaining("pg_restore");
    assertThatThrownBy(() -> read("\nCOPY t (a) FROM stdin;\n1\n".getBytes(UTF_8), null))
        .hasMessageStartingWith("line 2: the rows of this COPY have no closing line");
  }
}
