package dev.lockstep.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.lockstep.cli.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A file that release 1e4b0723 loaded gives the same result, unless that was plainly wrong. */
class ReleasedLoadTest {
  @TempDir private Path folder;

  static Stream<Arguments> kvFiles() {
    return Stream.of(
        arguments("f.tsv", "a\t\"json\"\nb\t1\n", "[a=\"json\", b=1]", "--format tsv"),
        arguments("f.tsv", "a\t1\t2\nb\t3\t\n", "[a=1\t2, b=3\t]", "more than two columns"),
        arguments("f.tab", "a\t\"x\" y\n", "[a=\"x\" y]", ""),
        arguments("f.txt", "a\t\"open\nb\t5\"\n", "[a=\"open, b=5\"]", "--format tsv"),
        arguments("f.txt", "a\t\"x\"\"y\"\nb\t1\t2\n", "[a=\"x\"\"y\", b=1\t2]", "--format tsv"),
        arguments("f.jsonl", "a\t{\"key\":1}\n", "[a={\"key\":1}]", ""),
        arguments("f.csv", "a, 1\nb, 2\n", "[a= 1, b= 2]", "--trim"),
        arguments("f.csv", "a,x;y\nb,\"p;q\"\n", "[a=x;y, b=p;q]", "--delimiter"),
        arguments("f.csv", "user|1,ann\n", "[user|1=ann]", "--delimiter"),
        // A spreadsheet wrote these, and its quotes and header were never meant as data.
        arguments("f.txt", "a\t\"say \"\"hi\"\"\"\n", "[a=say \"hi\"]", "--format lines"),
        arguments("f.txt", "a\t\"1,5\"\r\nb\t2\r\n", "[a=1,5, b=2]", "--format lines"),
        arguments("f.tsv", "\"a\"\t\"1\"\n", "[a=1]", "--format lines"),
        arguments("f.tsv", "a\t\"two\nlines\"\n", "[a=two\nlines]", "--format lines"),
        arguments("f.tsv", "a\t1\t\nb\t2\t\n", "[a=1, b=2]", "--format lines"),
        arguments("f.tsv", "\"a\tb\"\t1\n", "[a\tb=1]", "--format lines"),
        arguments("f.txt", "key\tvalue\na\t\"x\"\n", "[a=x]", "header"));
  }

  static Stream<Arguments> mapFiles() {
    return Stream.of(
        arguments("f.tsv", "a\t\"1\"\n\n", "[f=[a\t\"1\"], f=[]]", "--format tsv"),
        arguments("f.jsonl", "{\"table\":5}\n", "[f=[{\"table\":5}]]", ""),
        arguments(
            "f.json",
            "{\"x\":{\"table\":5,\"entry\":1}}",
            "[f=[{\"x\":{\"table\":5,\"entry\":1}}]]",
            ""),
        arguments("f.csv", "a,1,,\nb,2\n", "[a=[1, , ], b=[2]]", ""),
        arguments("f.csv", "a,x;y;z\n", "[a=[x;y;z]]", "--delimiter"),
        arguments("f.csv", "nouns,table,entry\n", "[nouns=[table, entry]]", ""),
        // These name their tables.
        arguments("f.tsv", "table\tentry\na\t1\n", "[a=[1]]", "header"),
        arguments("f.json", "[{\"entry\":\"1\",\"table\":\"a\"}]", "[a=[1]]", ""));
  }

  @ParameterizedTest
  @MethodSource("kvFiles")
  void kv(String name, String content, String entries, String remark) throws Exception {
    LoadOptions options = new LoadOptions();
    try (RecordFile input = new RecordFile(write(name, content), options)) {
      List<KvRecords.Pair> read =
          read(input, FormatGuess.forKv(input, options), new KvRecords(), remark);
      assertThat(
              read.stream().map(pair -> Text.of(pair.key()) + "=" + Text.of(pair.value())).toList())
          .hasToString(entries);
    }
  }

  @ParameterizedTest
  @MethodSource("mapFiles")
  void map(String name, String content, String entries, String remark) throws Exception {
    LoadOptions options = new LoadOptions();
    try (RecordFile input = new RecordFile(write(name, content), options)) {
      List<MapRecords.Append> read =
          read(input, FormatGuess.forMap(input, options, false), new MapRecords("f"), remark);
      assertThat(read.stream().map(each -> each.table() + "=" + each.entries()).toList())
          .hasToString(entries);
    }
  }

  private Path write(String name, String content) throws Exception {
    return Files.writeString(folder.resolve(name), content);
  }

  private static <T> List<T> read(
      RecordFile input, RecordFormat format, RecordType<T> type, String remark) throws Exception {
    RecordFile.Checked<T> checked = input.check(format, type, 100_000);
    if (remark.isEmpty()) {
      assertThat(checked.remarks()).isEmpty();
    } else {
      assertThat(checked.remarks()).singleElement().asString().contains(remark);
    }
    List<T> records = new ArrayList<>();
    input.read(checked, (line, record) -> records.add(record));
    return records;
  }
}
