package dev.lockstep.cli.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.shards.ShardRouter;
import dev.lockstep.apps.shards.ShardedStore;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(900)
@Tag("integration")
class ShardsCommandsTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private void create(String name, String options) {
    int port = group.basePort() + 50 * (name.charAt(0) - 'a');
    group.ok("shards init-group @" + name + " --replicas 1 --base-port " + port + " " + options);
  }

  /** A store of a and b, with the keys k10 to k49. */
  private void start() throws IOException {
    for (String name : List.of("a", "b")) {
      create(name, "");
      assertThat(group.ok("up @" + name)).contains("State quota");
    }
    assertThat(init("a", "b").out()).contains("[start, end)", "Group b owns nothing");
    Files.write(
        group.path("in.csv"), IntStream.range(10, 50).mapToObj(i -> "k" + i + ",v" + i).toList());
    group.ok("kv @s load @in.csv");
  }

  private Commands.Output init(String... names) {
    return group.run(
        "shards init @s"
            + Stream.of(names)
                .map(name -> " --group " + name + "=" + group.path(name))
                .collect(Collectors.joining()));
  }

  private List<String> ranges() throws IOException {
    List<String> ranges = new ArrayList<>();
    group
        .json("shards show @s")
        .path("ranges")
        .forEach(
            range -> ranges.add(range.path("from").asText() + ":" + range.path("group").asText()));
    return ranges;
  }

  @Test
  void badInputIsRefusedBeforeAnythingIsCreated() throws IOException {
    for (String bad :
        List.of(
            "--crash-only",
            "--durability memory",
            "--request-bytes 500KiB",
            "--ledger",
            "--parameter shards.servic=custom")) {
      group.refused("shards init-group @a " + bad);
      assertThat(group.path("a")).doesNotExist();
    }
    group.ok("init @a --replicas 1");
    assertThat(init("a").err()).contains("init-group");
    assertThat(group.refused("shards init @s")).contains("--group");
    assertThat(group.refused("shards init @s --group a")).contains("NAME=DIR");
    assertThat(group.refused("shards init @s --group a/b=c")).contains("letters");
    assertThat(group.refused("shards init @a --group a=a")).contains("its own folder");
    assertThat(group.path("s")).doesNotExist();
    assertThat(group.refused("shards show @s")).contains("shards.yaml");
    assertThat(group.refused("shards move @s --group b")).contains("--from");
    assertThat(group.refused("shards move @s --from z --to a --group b")).contains("empty");
    assertThat(group.refused("shards move @s --from 0g --hex --group b")).contains("hexadecimal");
    assertThat(group.refused("shards bench fast")).contains("hot-spot");
    Files.createDirectory(group.path("s"));
    Files.writeString(group.path("s/shards.yaml"), "version: 1\ngroup:\n  a: ../a\n");
    assertThat(group.refused("kv @s get a")).contains("shards.yaml", "groups");
  }

  @Test
  @Tag("slow")
  void aStoreIsSplitRestartedAndDrained() throws IOException {
    start();
    assertThat(group.ok("shards move @s --from k30 --group b")).contains("Moved 1 slice");
    assertThat(group.ok("shards move @s --from 6b3430 --hex --group b")).contains("already");
    assertThat(group.refused("shards move @s --from k --group x")).contains("no group x");
    assertThat(group.refused("kv @a get k10")).contains("is a shard");
    assertThat(group.refused("kv @s quota")).contains("own quota");
    group.ok("kv @a quota 3KiB");
    assertThat(group.refused("shards drain @s b")).contains("raise the quota");
    group.ok("kv @a quota 1MiB");

    group.ok("down @b");
    group.ok("kv @s get k10");
    assertThat(group.refused("kv @s get k30 --timeout 3")).contains("group b does not answer");
    Commands.Output partial = group.run("shards show @s --timeout 3");
    assertThat(partial.code()).isOne();
    assertThat(partial.out()).contains("WARNING: group b", "serves [\"k30\", end)");
    group.ok("up @b");
    group.ok("view @b replace 0");
    assertThat(ranges()).containsExactly(":a", "k30:b");
    group.ok("kv @s export @out.csv");
    assertThat(Files.readAllLines(group.path("out.csv")))
        .containsAll(Files.readAllLines(group.path("in.csv")));

    group.ok("shards drain @s a");
    group.ok("down @a");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");
    assertThat(group.refused("shards drain @s b")).contains("only group");
    create("c", "");
    group.ok("up @c");
    assertThat(group.refused("shards init @s --group a=" + group.path("c"))).contains("new name");
    assertThat(group.refused("shards init @s --group c=" + group.path("b"))).contains("two names");
    assertThat(init("c").code()).isZero();
    group.ok("shards move @s --to k20 --group c");
    assertThat(ranges()).containsExactly(":c", "k20:b");
    assertThat(group.ok("shards resume @s")).contains("No move");
  }

  @Test
  @Tag("slow")
  void aRestoredGroupIsRefusedUntilItIsReconciled() throws IOException {
    start();
    group.ok("backup @a/replica-0 @backup");
    group.ok("shards move @s --from k30 --group b");
    group.ok("kv @s put k30 newer");
    group.ok("down @a");
    Files.move(group.path("a/replica-0/data"), group.path("old-data"));
    assertThat(group.ok("restore @backup @a --forget-later-decisions")).contains("reconcile");
    group.ok("up @a");
    assertThat(group.refused("kv @s get k10")).contains("restored", "reconcile");
    assertThat(group.ok("kv @s get k30")).startsWith("newer");
    assertThat(group.refused("shards move @s --from k --group b")).contains("reconcile");
    assertThat(init().err()).contains("reconcile");
    assertThat(group.run("shards reconcile @s").out()).contains("deletes its outdated copy");
    assertThat(group.refused("kv @s get k10")).contains("reconcile");
    group.ok("shards reconcile @s --apply");
    assertThat(group.ok("shards reconcile @s")).contains("agree");
    group.ok("shards move @s --from k20 --to k25 --group b");
    group.ok("shards drain @s b");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");
    assertThat(group.ok("kv @s get k30")).startsWith("newer");
  }

  @Test
  @Tag("slow")
  void aGroupThatReturnsAfterATakeOverIsNoticed() throws IOException {
    start();
    group.ok("shards move @s --from k30 --group b");
    Path file = group.path("s/shards.yaml");
    String both = Files.readString(file);
    Files.writeString(file, both.replaceAll("(?m)^.*\"b\".*$", ""));
    group.ok("shards reconcile @s --take-over --apply");
    assertThat(init("b").err()).contains("both serve");
    assertThat(group.run("shards show @s").out()).contains("WARNING: groups a and b both serve");
    for (String command : List.of("drain @s b", "move @s --from k --group a", "balance @s")) {
      assertThat(group.refused("shards " + command)).contains("both serve");
    }
    assertThat(group.refused("shards reconcile @s --apply")).contains("--keep a", "--keep b");
    assertThat(group.refused("shards reconcile @s --keep x")).contains("no group x");
    assertThat(group.ok("shards reconcile @s --apply --keep b")).contains("Group a deletes");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");
  }

  private void backUp(String... names) {
    Stream.of(names).forEach(name -> group.ok("backup @" + name + "/replica-0 @backup-" + name));
  }

  private void restore(String name) throws IOException {
    group.ok("down @" + name);
    Files.move(
        group.path(name + "/replica-0/data"),
        Files.createTempDirectory(group.path(""), "old").resolve("data"));
    group.ok("restore @backup-" + name + " @" + name + " --forget-later-decisions");
    group.ok("up @" + name);
  }

  @Test
  @Tag("slow")
  void aLostRangeIsMarkedUntilItIsRestoredOrGivenUp() throws IOException {
    start();
    backUp("a", "b");
    group.ok("shards move @s --from k30 --group b");
    restore("b");
    assertThat(group.ok("shards reconcile @s --apply")).contains("earlier one of group a");
    Commands.Output shown = group.run("shards show @s");
    assertThat(shown.code()).isOne();
    assertThat(shown.out()).contains("[\"k30\", end) was LOST").doesNotContain("no group that");
    assertThat(group.json("shards show @s").at("/lost/0/from").asText()).isEqualTo("k30");
    assertThat(group.refused("shards reconcile @s")).contains("not served");
    assertThat(group.refused("kv @s put k30 x")).contains("LOST");
    assertThat(group.refused("shards drain @s a")).contains("LOST");
    group.ok("kv @s get k29");
    restore("a");
    group.ok("shards reconcile @s --apply");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");

    group.ok("shards move @s --from k40 --group b");
    restore("b");
    group.ok("shards reconcile @s --apply");
    try (ShardedStore running = ShardedStore.open(group.path("s"))) {
      assertThatThrownBy(() -> running.get(Text.bytes("k40"))).hasMessageContaining("LOST");
      group.ok("shards reconcile @s --apply --give-up");
      assertThat(running.get(Text.bytes("k40"))).isEmpty();
    }
    group.ok("shards show @s");
    group.ok("shards drain @s b");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("30");
  }

  @Test
  @Tag("slow")
  void aDrainedGroupIsAddedAgainAfterARestore() throws IOException {
    start();
    group.ok("shards move @s --from k30 --group b");
    backUp("a", "b");
    group.ok("shards drain @s b");
    restore("a");
    restore("b");
    assertThat(group.refused("shards reconcile @s --apply")).contains("init STORE --group b=DIR");
    assertThat(init("b").err()).contains("reconcile");
    group.ok("shards reconcile @s --apply");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");
  }

  @Test
  @Tag("slow")
  void aBackupFromBeforeTheGroupJoinedIsReconciledToo() throws IOException {
    start();
    create("c", "");
    group.ok("up @c");
    backUp("a", "c");
    init("c");
    group.ok("shards move @s --from k30 --group c");
    restore("c");
    assertThat(group.refused("shards reconcile @s --apply")).contains("shards init");
    assertThat(init().err()).contains("reconcile");
    assertThat(group.ok("shards reconcile @s --apply")).contains("LOST");
    restore("a");
    group.ok("shards reconcile @s --apply");
    group.ok("shards move @s --from k30 --group c");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("40");
  }

  @Test
  @Tag("slow")
  void aTerminatedMoveLeavesNoKeyPaused() throws Exception {
    start();
    try (ShardedStore store = ShardedStore.open(group.path("s"))) {
      IntStream.range(0, 80).forEach(i -> store.put(Text.bytes("m" + i), new byte[400_000]));
    }
    Path output = group.path("move.log");
    Process mover =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "shards",
                "drain",
                group.path("s").toString(),
                "a")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      Await.until("a slice", () -> ranges().contains(":b"));
    } finally {
      mover.destroy();
      mover.waitFor();
    }
    assertThat(output).content().contains("without leaving slices in transit");
    assertThat(group.ok("shards show @s")).doesNotContain("Unfinished", "owns nothing");
    assertThat(group.ok("kv @s count")).isEqualToIgnoringNewLines("120");
  }

  @Test
  @Tag("slow")
  void balanceSplitsTheLoad() throws Exception {
    start();
    try (ShardedStore store = ShardedStore.open(group.path("s"))) {
      AtomicBoolean running = new AtomicBoolean(true);
      CompletableFuture<Void> reader =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; running.get(); i++) {
                  assertThat(store.get(Text.bytes("k" + (10 + i % 40)))).isPresent();
                }
              },
              task -> new Thread(task).start());
      try {
        Await.until(
            "load",
            () -> group.json("shards show @s").at("/ranges/0/calls_per_second").asInt() > 100);
        assertThat(group.ok("shards balance @s")).contains("add --apply");
        assertThat(ranges()).containsExactly(":a");
        group.ok("shards balance @s --apply");
      } finally {
        running.set(false);
      }
      reader.join();
    }
    JsonNode moved = group.json("kv @b quota").path("state_bytes");
    assertThat(moved.asInt() / 102).as("keys of group b").isBetween(13, 27);
  }

  @Test
  @Tag("slow")
  void anotherServiceTakesPart() throws IOException {
    for (String name : List.of("a", "b")) {
      create(name, "--parameter shards.service=custom");
      group.ok("up @" + name + " --service " + ShardedCounters.class.getName());
    }
    create("c", "");
    group.ok("up @c");
    assertThat(init("a", "c").err()).contains("different services");
    assertThat(init("a", "b").out()).contains("new store");
    try (ShardRouter router = ShardRouter.open(group.path("s"), Duration.ofSeconds(60))) {
      byte[] key = Text.bytes("visits");
      assertThat(router.forKey(key).invokeOrdered(key)).asString().isEqualTo("1");
      group.ok("shards move @s --from m --group b");
      assertThat(router.forKey(key).invokeOrdered(key)).asString().isEqualTo("2");
      assertThatThrownBy(() -> router.forKey(key).invokeOrdered(Text.bytes("a")))
          .hasMessageContaining("routed by");
      assertThatThrownBy(() -> router.forKey(key).invokeOrdered(Text.bytes("forbidden")))
          .isInstanceOfSatisfying(
              InvocationException.class,
              e -> assertThat(e.outcome()).isEqualTo(InvocationException.Outcome.REFUSED));
    }
  }

  @Test
  @Tag("slow")
  void theBenchmarkRunsAndPlots() throws IOException {
    assertThat(group.ok("shards bench --rounds 1 --seconds 1 --move-mib 2 --svg @plot.svg"))
        .contains("after balancing", "two groups", "longest pause", "plain kv");
    assertThat(Files.readString(group.path("plot.svg"))).contains("balance --apply");
  }
}
