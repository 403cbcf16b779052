package dev.lockstep.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv} with its store on disk, through the commands of an operator. */
@Timeout(600)
@Tag("integration")
class DiskStoreTest {
  private static final int VALUE_BYTES = 90_000;

  private final Map<Integer, Integer> written = new TreeMap<>();
  private final Random random = new Random(1);
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private void start(String options) throws IOException {
    group.init(options);
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 20"));
    group.ok("up @g --service kv --timeout 200");
  }

  private static byte[] key(int number) {
    return ("k" + (1000 + number)).getBytes(UTF_8);
  }

  private static byte[] value(int seed) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(seed).nextBytes(value);
    return value;
  }

  private ServiceProxy connect() throws IOException {
    return ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofMinutes(2));
  }

  private void write(int first, int count) throws IOException {
    try (ServiceProxy proxy = connect()) {
      for (int number = first; number < first + count; number++) {
        written.put(number, random.nextInt());
        new KeyValueStore(proxy).put(key(number), value(written.get(number)));
      }
    }
  }

  private void assertAllIsThere() throws IOException {
    try (ServiceProxy proxy = connect()) {
      KeyValueStore store = new KeyValueStore(proxy);
      written.forEach((number, seed) ->
          assertThat(Arrays.equals(store.get(key(number)).orElseThrow().value(), value(seed)))
              .isTrue());
      assertThat(store.count(Optional.of(key(1)), Optional.empty())).isEqualTo(written.size() - 1);
      assertThat(store.quota().usage().orElseThrow().stateBytes())
          .isEqualTo(written.size() * KeyValueService.cost(key(0), value(0)));
    }
  }

  private long logged(String text) throws IOException {
    return Files.readAllLines(group.log()).stream().filter(line -> line.contains(text)).count();
  }

  private List<Path> pieces(String data) throws IOException {
    try (Stream<Path> files = Files.list(group.path(data + "/pieces"))) {
      return files.toList();
    }
  }

  private void restore(String options) throws IOException {
    group.ok("down @g");
    for (int id = 0; Files.exists(group.path("g/replica-" + id)); id++) {
      group.delete("g/replica-" + id + "/data");
    }
    group.ok("restore @b @g --forget-later-decisions " + options);
    group.ok("up @g --timeout 200");
  }

  @Test
  void initRefusesWhatCannotWork() {
    assertThat(group.refused("init @g --store disk --heap 1GiB")).contains("--disk");
    assertThat(group.refused("init @g --disk 9GiB")).contains("--store disk");
    assertThat(group.refused("init @g --store disk --disk 9MiB")).contains("at least 1GiB");
    assertThat(group.refused("init @g --parameter lockstep.store=disk")).contains("use --store");
    assertThat(group.path("g")).doesNotExist();
    assertThat(group.ok("init @g --store disk --disk 16GiB")).contains("on disk", "2048.0 MiB");
  }

  @Test
  @Tag("slow")
  void replicasRecoverFromAnAbsenceALostIndexAndDamagedPieces() throws Exception {
    start("--store disk --disk 8GiB");
    write(0, 700);
    group.ok("down @g --replica 3");
    write(0, 80);
    group.ok("up @g --timeout 200");
    Await.until("a transfer", () -> logged("state transfer complete") == 1);
    assertThat(logged("pieces already")).isPositive();

    group.ok("down @g --replica 2");
    group.delete("g/replica-2/data/index");
    group.ok("up @g --timeout 200");

    group.ok("down @g --replica 1");
    group.delete("g/replica-1/data/index");
    for (Path piece : pieces("g/replica-1/data").subList(0, 20)) {
      Files.write(piece, new byte[1 << 20]);
    }
    group.ok("up @g --timeout 200");
    assertThat(logged("repairing it")).isPositive();

    group.ok("down @g --replica 0");
    write(650, 60);
    assertAllIsThere();
    assertThat(logged("sent a wrong piece or hash")).isZero();
  }

  @Test
  @Tag("slow")
  void aSecondBackupCopiesOnlyNewPiecesAndRestores() throws Exception {
    start("--replicas 1 --store disk --disk 8GiB");
    write(0, 700);
    group.ok("backup @g/replica-0 @b");
    Set<Object> before = new HashSet<>();
    for (Path piece : pieces("b/state")) {
      before.add(Files.readAttributes(piece, BasicFileAttributes.class).fileKey());
    }
    write(0, 50);
    Files.writeString(group.path("b/notes"), "mine");
    assertThat(group.refused("backup @g/replica-0 @b")).contains("notes", "would be lost");
    group.delete("b/notes");
    group.ok("backup @g/replica-0 @b");
    int reused = 0;
    for (Path piece : pieces("b/state")) {
      reused +=
          before.contains(Files.readAttributes(piece, BasicFileAttributes.class).fileKey()) ? 1 : 0;
    }
    assertThat(reused).isGreaterThan(pieces("b/state").size() / 2);
    restore("");
    assertAllIsThere();
    assertThat(group.refused("backup @g/replica-0 @b")).contains("another group or generation");
    assertThat(group.refused("restore @b @g --store heap")).contains("cannot move to the heap");
    Files.write(pieces("b/state").get(0), new byte[1]);
    assertThat(group.run("log @b verify").code()).isNotZero();
  }

  @Test
  @Tag("slow")
  void aRestoreMovesAGroupToDiskAndALearnerThenVerifiesItsState() throws Exception {
    start("--heap 1GiB");
    write(0, 150);
    group.ok("backup @g/replica-0 @b");
    assertThat(group.refused("backup @g/replica-0 @b")).contains("exists already");
    restore("--store disk");
    assertAllIsThere();
    write(100, 100);
    assertThat(pieces("g/replica-0/data")).isNotEmpty();
    group.ok("view @g --timeout 200 replace 0");
    group.ok("down @g --replica 1");
    assertAllIsThere();
    assertThat(logged("state transfer complete")).isOne();
    assertThat(logged("sent a wrong piece or hash")).isZero();
  }
}
