package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The base of tests that damage the files of a small key-value store. */
abstract class KvGroupTest extends GroupTest {
  final Map<String, byte[]> written = new TreeMap<>();
  private final Random random = new Random(1);

  final void start(String options, int checkpointPeriod) throws IOException {
    group.init(options);
    group.edit(
        "g/cluster.yaml",
        text -> text.replaceFirst("(?m)^  period: .*", "  period: " + checkpointPeriod));
    group.ok("up @g --service kv");
  }

  final ServiceProxy client() throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(group.path("g/client"))).build();
  }

  final void write(int count, int bytes) throws IOException {
    try (ServiceProxy proxy = client()) {
      KeyValueStore store = new KeyValueStore(proxy);
      for (int i = 0; i < count; i++) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        String key = "key-%04d".formatted(written.size());
        store.put(key.getBytes(UTF_8), value);
        written.put(key, value);
      }
    }
  }

  final void assertAllIsThere() throws IOException {
    try (ServiceProxy proxy = client()) {
      KeyValueStore store = new KeyValueStore(proxy);
      written.forEach((key, value) ->
          assertThat(Arrays.equals(store.get(key.getBytes(UTF_8)).orElseThrow().value(), value))
              .as(key)
              .isTrue());
    }
  }

  final List<Path> files(String folder, String names) throws IOException {
    try (Stream<Path> all = Files.list(group.path(folder))) {
      return all.filter(file -> file.getFileName().toString().matches(names)).sorted().toList();
    }
  }

  /** Changes the first byte of a text in a file. */
  static void flip(Path file, String text) throws IOException {
    WholeBackupTest.flip(file, Files.readString(file, ISO_8859_1).indexOf(text));
  }

  final String logged() throws IOException {
    return Files.readString(group.log());
  }
}
