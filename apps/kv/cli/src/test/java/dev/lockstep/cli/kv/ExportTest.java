package dev.lockstep.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.cluster.Connector;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.services.map.MapListService;
import dev.lockstep.testkit.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(120)
@Tag("integration")
class ExportTest {
  private static final List<String> AWKWARD =
      List.of(
          "a,b;c|d\te",
          " padded ",
          "\"",
          "say \"hi\"",
          "1\r\n2\r3\n",
          "ä😀",
          "\\n",
          "#",
          "=1+1",
          "sep=;",
          "\uFEFFx",
          "0x00",
          "\0");

  @TempDir private Path folder;

  /** Returns the exit code and what was printed as an error. */
  private String run(
      Function<Connector, ServiceCommand> command,
      LocalCluster<?> cluster,
      String verb,
      String file,
      String... flags) {
    List<String> arguments = new ArrayList<>(List.of("DIR", verb, folder.resolve(file).toString()));
    arguments.addAll(List.of(flags));
    Connector connector = (directory, timeout) -> Connector.of(cluster.client(), () -> {});
    StringWriter err = new StringWriter();
    int code =
        Main.withErrorsReported(new CommandLine(command.apply(connector)))
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(err))
            .execute(arguments.toArray(String[]::new));
    return code + " " + err;
  }

  /** Empties the store and returns what it held. */
  private static Map<String, String> drain(KeyValueStore store) {
    Map<String, String> all = new TreeMap<>();
    while (store.count(Optional.empty(), Optional.empty()) > 0) {
      for (KeyValueStore.Entry entry :
          store.range(Optional.empty(), Optional.empty(), 100).entries()) {
        all.put(HexFormat.of().formatHex(entry.key()), HexFormat.of().formatHex(entry.value()));
        store.delete(entry.key());
      }
    }
    return all;
  }

  private static Map<String, List<String>> contents(BftMapList map) {
    Map<String, List<String>> all = new TreeMap<>();
    for (String table : map.keySet()) {
      all.put(
          table,
          LongStream.range(0, map.sizeOf(table).orElseThrow())
              .mapToObj(index -> map.getEntry(table, index).orElseThrow())
              .toList());
    }
    return all;
  }

  @Test
  void keysAndValuesAreLoadedBack() throws Exception {
    try (LocalCluster<KeyValueService> cluster = LocalCluster.of(1, 0, KeyValueService::new)) {
      KeyValueStore store = new KeyValueStore(cluster.client());
      AWKWARD.forEach(text -> store.put(Text.bytes(text), Text.bytes(text)));
      store.put(Text.bytes("empty"), new byte[0]);
      for (int i = 0; i < 12; i++) { // more than one page
        store.put(Text.bytes("large" + i), Text.bytes("v".repeat(99_000)));
      }
      List<String> files = List.of("f.csv", "f.tsv", "f.jsonl");
      files.forEach(f -> assertThat(run(KvCommand::new, cluster, "export", f)).startsWith("0"));
      Map<String, String> expected = drain(store);
      assertThat(expected).hasSize(AWKWARD.size() + 13);
      for (String file : files) {
        assertThat(run(KvCommand::new, cluster, "load", file)).startsWith("0");
        assertThat(drain(store)).isEqualTo(expected);
      }

      store.put(new byte[] {-1}, new byte[] {0, -2});
      String before = Files.readString(folder.resolve("f.csv"));
      assertThat(run(KvCommand::new, cluster, "export", "f.csv", "--force"))
          .startsWith("1")
          .contains("is not text");
      assertThat(Files.readString(folder.resolve("f.csv"))).isEqualTo(before);
      assertThat(folder.toFile().list()).containsExactlyInAnyOrderElementsOf(files);
      assertThat(run(KvCommand::new, cluster, "export", "f.jsonl")).contains("exists already");
      assertThat(run(KvCommand::new, cluster, "export", "f.jsonl", "--force")).startsWith("0");
      drain(store);
      assertThat(run(KvCommand::new, cluster, "load", "f.jsonl")).startsWith("0");
      assertThat(drain(store)).isEqualTo(Map.of("ff", "00fe"));
    }
  }

  @Test
  void tablesAreLoadedBack() throws Exception {
    try (LocalCluster<MapListService> cluster = LocalCluster.of(1, 0, MapListService::new)) {
      BftMapList map = new BftMapList(cluster.client());
      Map<String, List<String>> expected = new TreeMap<>();
      AWKWARD.forEach(text -> expected.put(text, List.of(text, "", "last")));
      expected.put("long", Collections.nCopies(12, "x".repeat(99_000))); // more than one page
      expected.forEach((table, list) -> list.forEach(entry -> map.putEntry(table, entry)));
      for (String file : List.of("f.csv", "f.tsv", "f.jsonl")) {
        if (file.endsWith("jsonl")) {
          expected.put("empty", List.of());
          map.set("empty", List.of());
          assertThat(run(MapCommand::new, cluster, "export", "g.csv")).contains("an empty table");
        }
        assertThat(run(MapCommand::new, cluster, "export", file)).startsWith("0");
        map.clear();
        assertThat(run(MapCommand::new, cluster, "load", file)).startsWith("0");
        assertThat(contents(map)).isEqualTo(expected);
      }

      Files.writeString(folder.resolve("plain.tsv"), "no\ntabs\n");
      assertThat(run(MapCommand::new, cluster, "load", "plain.tsv")).startsWith("0");
      assertThat(map.get("plain")).containsExactly("no", "tabs");
    }
  }

  @Test
  void anExportThatWouldMixTwoMomentsFails() throws Exception {
    try (LocalCluster<KeyValueService> cluster = LocalCluster.of(1, 0, KeyValueService::new)) {
      KeyValueStore store = new KeyValueStore(cluster.client());
      for (byte key = 0; key < 30; key++) {
        store.put(new byte[] {key}, new byte[90_000]);
      }
      Invoker real = cluster.client();
      // Another client writes the first key again after each call.
      Invoker disturbed =
          (Invoker)
              Proxy.newProxyInstance(
                  Invoker.class.getClassLoader(),
                  new Class<?>[] {Invoker.class},
                  (proxy, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    store.put(new byte[] {0}, new byte[1]);
                    return result;
                  });
      Function<Connector, ServiceCommand> kv =
          any -> new KvCommand((directory, timeout) -> Connector.of(disturbed, () -> {}));
      assertThat(run(kv, cluster, "export", "f.jsonl")).startsWith("1 ").contains("changed");
      assertThat(folder).isEmptyDirectory();
      assertThat(run(kv, cluster, "export", "f.jsonl", "--allow-changes")).isEqualTo("0 ");
      assertThat(run(KvCommand::new, cluster, "export", "quiet.jsonl")).isEqualTo("0 ");
    }
  }
}
