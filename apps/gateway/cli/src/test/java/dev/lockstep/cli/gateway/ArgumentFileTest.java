package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentFileTest {
  private static final String SCHEMA =
      """
      {"type":"object","required":["name"],"properties":{"name":{"type":"string"},
       "price":{"type":"number"},"open":{"type":"boolean"},"tags":{"type":"array"},
       "to":{"type":"object","nullable":true,
             "properties":{"city":{"type":"string"},"floor":{"type":"integer"}}}}}
      """;

  @TempDir private Path folder;

  private List<String> read(String name, String text, String schema) throws Exception {
    List<String> rows = new ArrayList<>();
    new ArgumentFile(Files.writeString(folder.resolve(name), text), UTF_8, schema)
        .read((line, json) -> rows.add(line + " " + new String(json, UTF_8).replace('"', '\'')));
    return rows;
  }

  @Test
  void cellsGetTheTypesOfTheirFields() throws Exception {
    String text =
        "\ufeffName; price;open;to.city;to.floor;tags;\r\n007;1.50;TRUE; ; ;[1];\r\n;;;\r\n\"a;b\";2e2;false;;3;[];\r\n";

    assertThat(read("a.csv", text, SCHEMA))
        .containsExactly(
            "2 {'name':'007','price':1.50,'open':true,'tags':[1]}",
            "4 {'name':'a;b','price':200,'open':false,'to':{'city':'','floor':3},'tags':[]}");
    assertThat(read("a.csv", "value\n5\n", "{\"type\":\"integer\"}")).containsExactly("2 5");
    assertThat(read("a.jsonl", "{\"price\": 0.10}\n\n7\n", SCHEMA))
        .containsExactly("1 {'price':0.10}", "3 7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.csv   | tea,1               | Line 1: the first row must name
          a.csv   | price/1             | Line 1: the header lacks the column name
          a.csv   | name,to,to.city     | Line 1: two columns give to.city
          a.csv   | name,price/tea,     | Line 2: price is '' but must be a number
          a.csv   | name,price/tea,1,5  | Line 2: cell 3 has no name
          a.csv   | name;price/tea;1,5  | Line 2: price is '1,5' but must be a number
          a.csv   | name,price/tea      | Line 2: the row has 1 cells
          a.csv   | name,price/a,1e99999| Line 2: a number has too many digits
          a.jsonl | {}/{name}           | Line 2: this is not valid JSON
          a.jsonl | {}/{"name":1/{}     | Line 2: this is not valid JSON
          a.xlsx  | name                | Its name must end in
          """)
  void aFaultIsNamedWithItsLine(String name, String text, String message) {
    assertThatThrownBy(() -> read(name, text.replace('/', '\n'), SCHEMA))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(message);
  }
}
