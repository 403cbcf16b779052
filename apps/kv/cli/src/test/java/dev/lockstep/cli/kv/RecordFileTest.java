package dev.lockstep.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.lockstep.cli.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Files as spreadsheets, editors and other tools save them. */
class RecordFileTest {
  private static final String BOM = "\uFEFF";

  @TempDir private Path folder;

  private <T> List<T> read(String name, byte[] content, RecordType<T> type, String... flags)
      throws Exception {
    Path file = Files.write(folder.resolve(name), content);
    LoadOptions options = CommandLine.populateCommand(new LoadOptions(), flags);
    List<T> records = new ArrayList<>();
    try (RecordFile input = new RecordFile(file, options)) {
      RecordFormat format =
          type instanceof KvRecords
              ? FormatGuess.forKv(input, options)
              : FormatGuess.forMap(input, options, false);
      input.read(input.check(format, type, 100_000), (line, record) -> records.add(record));
    }
    return records;
  }

  private List<String> kv(String name, byte[] content, String... flags) throws Exception {
    return read(name, content, new KvRecords(), flags).stream()
        .map(pair -> Text.of(pair.key()) + "=" + Text.of(pair.value()))
        .toList();
  }

  private List<String> kv(String name, String content, String... flags) throws Exception {
    return kv(name, content.getBytes(UTF_8), flags);
  }

  private List<String> map(String name, String content) throws Exception {
    return read(name, content.getBytes(UTF_8), new MapRecords("lines")).stream()
        .map(append -> append.table() + "=" + append.entries())
        .toList();
  }

  static Stream<Arguments> sameEntries() {
    return Stream.of(
        arguments("f.csv", "a,\"1,5\"\nä,x\n"),
        arguments("f.CSV", BOM + "\"a\",\"1,5\"\r\n\"ä\",\"x\""),
        arguments("f.csv", "a,\"1,5\"\rä,x\r"),
        arguments("f.csv", "value,key\n\"1,5\",a\nx,ä\n"),
        arguments("f.csv", "key,value,note\na,\"1,5\",\nä,x,new\n"),
        arguments("f.csv", "id;Value;Key;\n1;1,5;a;\n;x;ä;\n"),
        arguments("f.tsv", "note\tkey\tvalue\n\ta\t1,5\nnew\tä\tx\n"),
        arguments("f.csv", "a;1,5\r\nä;x\r\n;\r\n"),
        arguments("f.csv", "a\t1,5\nä\tx\n"),
        arguments("f.csv", BOM + "sep=;\r\na;1,5\r\nä;x\r\n"),
        arguments("f.csv", "\n Key ,VALUE,,\na,\"1,5\",,\n,,,\n  \nä,x,,\n\n"),
        arguments("f.tsv", BOM + "key\tvalue\r\na\t\"1,5\"\r\nä\tx\r\n\t\r\n\r\n"),
        arguments("f.txt", BOM + "a\t1,5\r\nä\tx\r\n\r\n"),
        arguments("f.txt", "a\t1,5\rä\tx"),
        arguments(
            "f.jsonl", BOM + json("{'key':'a','value':'1,5'}\r\n\r\n{'value':'x','key':'ä'}")),
        arguments("f.json", json("[{'key':'a','value':'1,5'},{'key_base64':'w6Q=','value':'x'}]")),
        arguments(
            "f.json",
            json(
                "{ 'entries' : [ {'key':'a','value':'1,5','version':1},"
                    + " {'key':'ä','value':'x','version':2} ], 'more' : false }")));
  }

  private static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  @ParameterizedTest
  @MethodSource("sameEntries")
  void variantsGiveTheSameEntries(String name, String content) throws Exception {
    assertThat(kv(name, content)).containsExactly("a=1,5", "ä=x");
  }

  static Stream<Arguments> refused() {
    return Stream.of(
        arguments("f.csv", "a;1,5\nb;2,5\n", "Both comma and semicolon"),
        arguments(
            "f.csv", "a;1\nb;2;3\n", "Line 2: expected a key and a value, separated by a semi"),
        arguments("f.csv", "sep=,\na,\"1\n2\"\n\nb\n", "Line 5: expected a key and a value"),
        arguments("f.csv", "Report,\nkey,value\na,1\n", "Line 2: this looks like a header"),
        arguments("f.csv", "key,value,value\na,1,2\n", "Line 1: the header has two columns"),
        arguments("f.csv", "key,value,note\na,1,5,x\n", "Line 2: the header has 3 columns"),
        arguments("f.csv", "value,key\n1,5,a\n", "Line 2: expected a key and a value"),
        arguments("f.csv", "a,1\nb,\"2\"x\n", "Line 2: text follows a closing quote"),
        arguments("f.csv", "a,1\nb,\"2\nc,3\n", "Line 2: a quote is never closed"),
        arguments("f.csv", "PK\3\4", "save it as CSV"),
        arguments(
            "f.jsonl", json("{'key':'a','value':1}\n{'key':'b'}"), "Line 2: \"value\" is miss"),
        arguments("f.jsonl", json("{'key':'a','value':null}"), "Line 1: \"value\" is null"),
        arguments("f.jsonl", json("{'key':'a','key':'b','value':1}"), "Duplicate field"),
        arguments("f.jsonl", json("\n{'key':'a','value':"), "Line 2: this is not valid JSON"),
        arguments(
            "f.jsonl", json("{'key':'a','value':'\\ud800'}"), "Line 1: the text is not UTF-8"),
        arguments("f.jsonl", json("['a','b']"), "Line 1: expected a JSON object"));
  }

  @ParameterizedTest
  @MethodSource("refused")
  void aRefusalNamesTheCause(String name, String content, String cause) {
    assertThatThrownBy(() -> kv(name, content))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(cause)
        .hasMessageEndingWith("Nothing was written.");
  }

  @Test
  void optionsSettleWhatIsAmbiguous() throws Exception {
    assertThat(kv("f.csv", "a;1,5\n", "--delimiter", ";")).containsExactly("a=1,5");
    assertThat(kv("f.csv", "a, 1\nb , \"2, 3\"\n", "--trim")).containsExactly("a=1", "b=2, 3");
    assertThat(kv("f.csv", "a, 1\n", "--no-trim")).containsExactly("a= 1");
    assertThat(kv("f.csv", "name,city\na,b\n", "--header")).containsExactly("a=b");
    assertThat(kv("f.csv", "key,value\n", "--no-header")).containsExactly("key=value");
    assertThat(kv("f.txt", "a\t\"x\"\"\"\n", "--format", "TSV")).containsExactly("a=x\"");
    assertThat(kv("f.tsv", "a\t\"x\"\"\"\n", "--format", "LINES")).containsExactly("a=\"x\"\"\"");
  }

  @Test
  void valuesAreKeptExactly() throws Exception {
    assertThat(kv("f.csv", "a,\"1\r\n2\"\r\nb, 007 \nc,\nd,5\" disk\n#e,\\n"))
        .containsExactly("a=1\r\n2", "b= 007 ", "c=", "d=5\" disk", "#e=\\n");
    assertThat(kv("f.txt", "a\t\"json\"\nb\t1\t2\n")).containsExactly("a=\"json\"", "b=1\t2");
    assertThat(kv("f.jsonl", json("{'key':7,'value':{'price':1.10,'id':12345678901234567890}}")))
        .containsExactly(json("7={'price':1.10,'id':12345678901234567890}"));
  }

  @Test
  void encodingsAreDetectedOrNamed() throws Exception {
    String text = "a,1\nä,😀\n";
    assertThat(kv("f.csv", (BOM + text).getBytes(UTF_16LE))).containsExactly("a=1", "ä=😀");
    assertThat(kv("f.csv", (BOM + text).getBytes(UTF_16BE))).containsExactly("a=1", "ä=😀");
    assertThatThrownBy(() -> kv("f.csv", text.getBytes(UTF_16LE)))
        .hasMessageContaining("--encoding UTF-16LE");
    byte[] latin = "a,1\nä,2\n".getBytes(ISO_8859_1);
    assertThatThrownBy(() -> kv("f.csv", latin))
        .hasMessageContaining("Line 2: the text is not UTF-8");
    assertThat(kv("f.csv", latin, "--encoding", "windows-1252")).containsExactly("a=1", "ä=2");
  }

  @Test
  void anEndlessRecordIsRefused() {
    String endless = "x".repeat(5 << 20);
    for (String name : List.of("f.tsv", "f.txt")) {
      assertThatThrownBy(() -> kv(name, "a\t1\nb\t\"" + endless))
          .hasMessageContaining("Line 2: the record has more than");
    }
    assertThatThrownBy(() -> kv("f.jsonl", "{\"key\":\"" + endless))
        .hasMessageContaining("Line 1: the record has more than");
  }

  @Test
  void paddingOfShortRowsIsNoEntry() throws Exception {
    assertThat(map("f.csv", "table,entry 1,entry 2,\na,1,,3\nb,1,,\nc,1,\"\",\n"))
        .containsExactly("a=[1, , 3]", "b=[1]", "c=[1, ]");
    assertThat(map("f.txt", "x\n\ny\n")).containsExactly("lines=[x]", "lines=[]", "lines=[y]");
    assertThat(map("f.jsonl", json("{'table':'a','entries':['x',2]}{'table':'b','entry':''}")))
        .containsExactly("a=[x, 2]", "b=[]");
  }

  @Test
  void anEmptyKeyIsRefusedUnlessJsonSpellsItOut() throws Exception {
    assertThatThrownBy(() -> kv("f.csv", "a,1\n,2\n"))
        .hasMessageContaining("line 2: the key is empty");
    assertThatThrownBy(() -> kv("f.txt", "a\t1\n\t2\n"))
        .hasMessageContaining("line 2: the key is empty");
    assertThat(kv("f.jsonl", json("{'key':'','value':'1'}"))).containsExactly("=1");
  }

  @Test
  void repeatedKeysAreReported() throws Exception {
    StringBuilder rows = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      rows.append(i % 2_998).append(",x\n");
    }
    Path file = Files.writeString(folder.resolve("f.csv"), rows);
    try (RecordFile input = new RecordFile(file, new LoadOptions())) {
      assertThat(input.check(RecordFormat.CSV, new KvRecords(), 100_000).remarks())
          .containsExactly(
              "2 records repeat an earlier key, first in line 2999; the last value of a key counts.");
    }
  }
}
