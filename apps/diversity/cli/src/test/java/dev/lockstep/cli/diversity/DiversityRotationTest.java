package dev.lockstep.cli.diversity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rotates a real group while clients write. The operator's programs are shell scripts. The replicas
 * run in this JVM, so the join script asks a thread of the test to start one.
 */
@Tag("slow")
@Timeout(400)
class DiversityRotationTest {
  private static final String APPLY = "rotate @g --apply";
  private static final String PROPOSE = "rotate @g --propose @change";
  private static final int WRITERS = 2;

  private final AtomicBoolean running = new AtomicBoolean(true);
  private final AtomicInteger written = new AtomicInteger();
  private final List<Future<?>> tasks = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private TestGroup group;
  private DiversityFiles files;
  private ServiceProxy proxy;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
    files = new DiversityFiles(folder);
    for (int id = 0; id < 10; id++) {
      group.ok(
          "replica-keygen @m%d %d --host 127.0.0.1 --base-port %d"
              .formatted(id, id, group.basePort() + 10 * id));
    }
    workingPrograms();
  }

  private void workingPrograms() throws IOException {
    program("start", "cat m$2/replica-$2/public.yaml");
    program(
        "join",
        """
        cp "$LOCKSTEP_CLUSTER/cluster.yaml" "$LOCKSTEP_CLUSTER/views" m$1/
        touch m$1/wanted\
        """);
    program("stop", "");
  }

  private void program(String name, String body) throws IOException {
    String script = "#!/bin/sh -e\necho %s $* >> calls\n%s\n".formatted(name, body);
    assertThat(Files.writeString(group.path(name), script).toFile().setExecutable(true)).isTrue();
  }

  private void startGroup(String options) throws IOException {
    String members =
        IntStream.range(0, 4)
            .mapToObj(id -> group.path("m%d/replica-%d/public.yaml".formatted(id, id)).toString())
            .collect(Collectors.joining(","));
    group.ok("init @g --join " + members + " " + options);
    for (int id = 0; id < 4; id++) {
      Files.copy(group.path("g/cluster.yaml"), group.path("m" + id + "/cluster.yaml"));
      group.ok("up @m" + id + " --service kv");
    }
    ClientDirectory client = ClientDirectory.open(group.path("g/client"));
    proxy = ServiceProxy.builder(client.cluster(), client.credentials()).build();
    for (int i = 0; i < WRITERS; i++) {
      tasks.add(threads.submit(this::write));
    }
    tasks.add(threads.submit(this::startWantedReplicas));
  }

  private Void write() throws InterruptedException {
    KeyValueStore store = new KeyValueStore(proxy);
    while (running.get()) {
      byte[] key = ("k" + written.getAndIncrement()).getBytes(StandardCharsets.UTF_8);
      store.put(key, key);
      assertThat(store.get(key).orElseThrow().value()).isEqualTo(key);
      Thread.sleep(20);
    }
    return null;
  }

  private Void startWantedReplicas() throws InterruptedException {
    Set<Integer> started = new HashSet<>();
    while (running.get()) {
      for (int id = 4; id < 10; id++) {
        if (Files.exists(group.path("m" + id + "/wanted")) && started.add(id)) {
          group.ok("up @m" + id + " --service kv");
        }
      }
      Thread.sleep(50);
    }
    return null;
  }

  @AfterEach
  void noCallFailed() throws Exception {
    try {
      int before = written.get();
      Await.until(
          "the clients go on",
          () -> written.get() > before + WRITERS || tasks.stream().anyMatch(Future::isDone));
      running.set(false);
      for (Future<?> task : tasks) {
        task.get();
      }
      System.out.println("[measured] writes and reads without a failure: " + 2 * written.get());
    } finally {
      running.set(false);
      threads.shutdownNow();
      if (proxy != null) {
        proxy.close();
      }
      group.close();
    }
  }

  /** The members and the learners. */
  private List<Integer> replicas() throws IOException {
    return group.json("view @g show").path("replicas").findValues("id").stream()
        .map(JsonNode::asInt)
        .toList();
  }

  private List<String> calls() throws IOException {
    Path file = group.path("calls");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private void assertReplacedBy(int id) throws IOException {
    List<Integer> now = replicas();
    assertThat(now).isIn(List.of(0, 2, 3, id), List.of(1, 2, 3, id));
    assertThat(calls()).last().isEqualTo("stop " + (1 - now.get(0)));
    assertThat(files.run(0, "check")).doesNotContain("unfinished");
    assertThat(files.run(0, APPLY)).contains("No replacement is due");
  }

  @Test
  void aNewSharedFlawLeadsToOneReplacement() throws IOException {
    startGroup("");
    assertThat(files.run(0, APPLY)).contains("No replacement is due");
    files.publish("CVE-2099-0001", "A", "B");
    assertThat(files.run(0, "rotate @g")).contains("could replace");
    assertThat(calls()).isEmpty();
    assertThat(files.run(0, APPLY)).contains("has replaced", "can replace all replicas");
    assertReplacedBy(4);
    assertThat(String.join(",", calls())).matches("start [EF] 4,join 4,stop [01]");
    assertThat(files.json("plan").path("quarantined")).hasSize(1);

    files.publish("CVE-2099-0002", "C", "D");
    assertThat(files.run(0, APPLY)).contains("min-interval");
    files.editPool("threshold: 5", "threshold: 5\nmin-interval: 0s\nfaults: 0");
    assertThat(files.run(2, APPLY)).contains("the group has f = 1");
    files.editPool("faults: 0", "faults: 1");
    files.editPool("{id: 3,", "{id: 7,");
    assertThat(files.run(2, APPLY)).contains("the group has the members");
    files.editPool("{id: 7,", "{id: 3,");
    group.ok("down @m4");
    assertThat(files.run(1, APPLY)).contains("replicas [4] do not answer");
    assertThat(calls()).hasSize(3);
  }

  @Test
  void aFailedStartOrJoinLeavesTheMembersAlone() throws IOException {
    startGroup("");
    files.publish("CVE-2099-0001", "A", "B");
    program("start", "echo no capacity >&2; exit 3");
    assertThat(files.run(1, APPLY))
        .contains("exited with 3", "no capacity", "members are unchanged");
    program("start", "sleep 100");
    assertThat(files.run(1, APPLY + " --timeout 2")).contains("did not end within 2 s");
    program("start", "cat m9/replica-9/public.yaml");
    assertThat(files.run(1, APPLY)).contains("replica 9, not 6");
    workingPrograms();
    program("join", "exit 1");
    assertThat(files.run(1, APPLY)).contains("'join 7' exited with 1");
    program("join", "");
    assertThat(files.run(1, APPLY + " --timeout 2")).contains("replica 8 did not catch up");
    assertThat(replicas()).containsExactly(0, 1, 2, 3);
    assertThat(calls())
        .filteredOn(call -> call.startsWith("stop"))
        .containsExactly("stop 4", "stop 5", "stop 6", "stop 7", "stop 8");

    workingPrograms();
    program("stop", "exit 1");
    assertThat(files.run(1, APPLY)).contains("the next rotate tries again");
    workingPrograms();
    files.run(0, APPLY);
    assertReplacedBy(9);
  }

  /** No handler of the command catches this, so it leaves the files as a kill would. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void aRotationThatIsInterruptedAtEveryStepEndsInOneReplacement() throws IOException {
    startGroup("");
    files.publish("CVE-2099-0001", "A", "B");
    Set<String> steps = new LinkedHashSet<>();
    PrintWriter killer =
        new PrintWriter(new StringWriter()) {
          @Override
          public void println(String line) {
            String step = line.startsWith("View") ? line : line.replaceAll("\\d|\\b[A-F]\\b", "");
            if (line.matches("(Replica|View) .*") && steps.add(step)) {
              throw new Killed();
            }
          }
        };
    int kills = 0;
    for (boolean killed = true; killed; kills += killed ? 1 : 0) {
      String[] arguments = files.command(APPLY);
      try {
        assertThat(Main.commandLine(arguments).setOut(killer).execute(arguments)).isZero();
        killed = false;
      } catch (Killed e) {
        assertThat(replicas()).contains(2, 3).hasSizeBetween(4, 5);
      }
    }
    assertThat(kills).as("%s", steps).isGreaterThanOrEqualTo(9);
    assertReplacedBy(5);
    assertThat(group.json("view @g history")).hasSize(3);
  }

  @Test
  void aRotationThatIsKilledInEachProgramEndsInOneReplacement() throws Exception {
    startGroup("");
    files.publish("CVE-2099-0001", "A", "B");
    for (String name : List.of("start", "join", "stop")) {
      program(name, "touch waiting; while [ -f waiting ]; do sleep 0.1; done");
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(
          List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
      command.add(Main.class.getName());
      command.addAll(List.of(files.command(APPLY)));
      Process rotate =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(group.path("rotate.out").toFile())
              .start();
      try {
        Await.until(name + " runs", () -> Files.exists(group.path("waiting")));
        assertThat(files.run(1, APPLY)).contains("another rotate is running");
      } finally {
        List<ProcessHandle> programs = rotate.descendants().toList();
        rotate.destroyForcibly().waitFor();
        programs.forEach(ProcessHandle::destroyForcibly);
        Files.deleteIfExists(group.path("waiting"));
      }
      workingPrograms();
    }
    files.run(0, APPLY);
    assertThat(String.join(",", calls()))
        .matches("start . 4,stop 4,start . 5,join 5,join 5,stop [01],stop [01]");
    assertReplacedBy(5);
  }

  @Test
  void aReplicaOfAnotherCommandWithTheSameIdIsLeftAlone() throws IOException {
    startGroup("");
    files.publish("CVE-2099-0001", "A", "B");
    files.run(0, PROPOSE);
    group.ok("replica-keygen @other 4 --host 127.0.0.1 --base-port " + (group.basePort() + 150));
    group.ok("view @g add --public @other/replica-4/public.yaml");
    assertThat(files.run(1, APPLY + " --cancel")).contains("another replica the id 4");
    assertThat(replicas()).containsExactly(0, 1, 2, 3, 4);
    assertThat(calls()).hasSize(1);

    assertThat(files.run(0, PROPOSE)).contains("is void", "Replica 5: has its keys");
    assertThat(files.run(0, PROPOSE + " --cancel")).contains("Do not submit");
    assertThat(group.path("change")).doesNotExist();
    assertThat(calls()).last().isEqualTo("stop 5");
  }

  private void approveAndSubmit() {
    for (int owner = 1; owner < 4; owner++) {
      String approve = "view @m" + owner + " approve @change";
      String hash = group.ok(approve + " --dry-run").split("Hash: ")[1].split("\\s")[0];
      group.ok(approve + " --expect " + hash);
    }
    group.ok("view @g submit @change");
  }

  @Test
  void theOwnersApproveEachChangeAndCanCancel() throws IOException {
    startGroup("--managers members");
    files.publish("CVE-2099-0001", "A", "B");
    assertThat(files.run(1, APPLY)).contains("--propose");
    assertThat(calls()).isEmpty();

    assertThat(files.run(0, PROPOSE)).contains("manager key in its public.yaml");
    assertThat(files.run(0, PROPOSE)).contains("still waits");
    assertThat(files.run(1, "check")).contains("unfinished");
    approveAndSubmit();
    files.run(0, PROPOSE + " --cancel");
    approveAndSubmit();
    assertThat(files.run(0, PROPOSE + " --cancel")).contains("No replacement is in progress");
    assertThat(replicas()).containsExactly(0, 1, 2, 3);
    assertThat(calls()).last().isEqualTo("stop 4");

    files.run(0, PROPOSE);
    approveAndSubmit();
    assertThat(files.run(0, PROPOSE)).contains("has the state");
    assertThat(files.run(0, PROPOSE)).contains("still waits");
    approveAndSubmit();
    assertThat(files.run(0, PROPOSE)).contains("has replaced");
    assertReplacedBy(5);
  }
}
