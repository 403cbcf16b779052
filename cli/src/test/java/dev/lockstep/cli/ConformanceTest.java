package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.JvmLauncher;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes every registered application through an operator's life. {@code -Dapplications=REGEX}
 * chooses some. {@link ReleaseCoverageTest} demands the fixtures of each.
 */
@Tag("slow")
class ConformanceTest extends GroupTest {
  private static final String CLIENT = "g/client";

  private final Deque<String> mounts = new ArrayDeque<>();
  private Usage usage;
  private int writes;
  private volatile boolean rolling = true;

  static Stream<Usage> applications() {
    return Usage.all().filter(each -> each.name.matches(System.getProperty("applications", ".*")));
  }

  @ParameterizedTest
  @MethodSource("applications")
  @Timeout(900)
  void anOperatorsLife(Usage application) throws Exception {
    usage = application;
    usage.group = group;
    mount("g");
    usage.found();
    group.copy("g/cluster.yaml", "first-day.yaml");

    if (Applications.extensionOf(ClusterDirectory.open(group.path("g"))).nodes().isPresent()) {
      BackgroundProcesses.launcher = new JvmLauncher(Main.class);
    }
    startUnderASupervisor();
    rollUnderLoad();
    fillTheDisk();
    fillTheQuota();
    replaceBehindAReadOnlyClient();
    replaceAllFounders();
    backUpAndRestore();
  }

  @AfterEach
  void stop() throws Exception {
    group.run("down @g");
    for (String folder : mounts) {
      assertThat(shell("umount --lazy @" + folder)).isZero();
    }
  }

  private int shell(String line) throws Exception {
    return new ProcessBuilder(group.arguments(line)).start().waitFor();
  }

  private void mount(String folder) throws Exception {
    Files.createDirectory(group.path(folder));
    assumeTrue(shell("mount -t tmpfs -o size=3g tmpfs @" + folder) == 0, "mounting needs root");
    mounts.push(folder);
  }

  private void up() {
    group.ok("up @g --timeout 180" + usage.options());
  }

  private Object writeAndCheck(String client, String step) throws Exception {
    usage.write(client, writes++);
    Object state = usage.state(writes);
    usage.expected(writes).ifPresent(expected -> assertThat(state).as(step).isEqualTo(expected));
    System.out.printf("%s: %s, %d writes%n", usage, step, writes);
    return state;
  }

  private void startUnderASupervisor() throws Exception {
    String unit = Files.readString(Path.of("../deploy/systemd/lockstep@.service"));
    String command = unit.replaceFirst("(?s).*ExecStart=\\S+ (.*?) /var.*", "$1");
    up();
    usage.prepare();
    group.ok("down @g --replica 6");
    try (Jvms supervisor = Jvms.ofThisBuild(group)) {
      supervisor.startReplica("g/replica-6", command);
      Await.until(
          "it is ready", () -> LocalReplica.in(group.path("g/replica-6")).ask().isHealthy());
      writeAndCheck(CLIENT, "started");
    }
    up();
  }

  private void rollUnderLoad() throws Exception {
    FutureTask<Void> load =
        new FutureTask<>(() -> {
          while (rolling) {
            usage.write(CLIENT, writes++);
            Thread.sleep(500);
          }
          return null;
        });
    new Thread(load).start();
    try {
      group.ok("roll @g --timeout 180");
    } finally {
      rolling = false;
    }
    load.get();
    writeAndCheck(CLIENT, "rolled");
  }

  private long fullReplicas() throws IOException {
    return group.json("status @g").findValues("conditions").stream()
        .filter(each -> each.toString().contains("disk_full"))
        .count();
  }

  private void fillTheDisk() throws Exception {
    long free = Files.getFileStore(group.path("g")).getUsableSpace();
    assertThat(shell("fallocate -l " + (free - (400 << 20)) + " @g/filler")).isZero();
    Await.until("all report disk_full", () -> fullReplicas() >= Usage.OWNERS);
    assertThat(group.run("status @g").code()).isOne();
    assertThatThrownBy(() -> usage.write(CLIENT, writes))
        .hasMessageFindingMatch("disk is full|space exceeded");
    group.delete("g/filler");
    Await.until("the condition ends", () -> fullReplicas() == 0);
    writeAndCheck(CLIENT, "filled");
  }

  private void fillTheQuota() throws Exception {
    if (usage.limit(true, writes)) {
      isRefusedAndStatusSays("quota");
      usage.limit(false, writes);
      awaitHealth();
      writeAndCheck(CLIENT, "reached the quota");
    }
  }

  private void isRefusedAndStatusSays(String remedy) {
    assertThatThrownBy(() -> usage.use(CLIENT, writes));
    Await.until(
        "status fails, and names '" + remedy + "'",
        () -> {
          Commands.Output status = group.run("status @g");
          return status.code() == 1
              && status.out().contains("DEGRADED")
              && status.out().contains(remedy);
        });
  }

  private void awaitHealth() {
    Await.until("the group is healthy", () -> group.run("status @g").code() == 0);
  }

  /** The client cannot store the view that it learns. */
  private void replaceBehindAReadOnlyClient() throws Exception {
    usage.outlive(Usage.OWNERS - 1);
    mount("program");
    for (String name : group.path("g").toFile().list()) {
      if (name.equals("client") || name.endsWith(".yaml")) {
        group.copy("g/" + name, "program/" + name);
      }
    }
    assertThat(shell("mount -o remount,ro @program")).isZero();
    usage.replace(usage.replaced++);
    assertThat(ClusterDirectory.open(group.path("g")).view().members())
        .extracting(View.Member::replica)
        .containsExactly(1, 2, 3, 4, 5, 6, 7);
    writeAndCheck("program/client", "replaced a member");
  }

  private void replaceAllFounders() throws Exception {
    usage.outlive(Usage.OWNERS);
    while (usage.replaced < Usage.OWNERS) {
      usage.replace(usage.replaced++);
    }
    writeAndCheck(CLIENT, "replaced all founders");
  }

  /** The files that were kept are those of the first day, and the founders have left nothing. */
  private void backUpAndRestore() throws Exception {
    Object saved = usage.state(writes);
    assertThat(group.json("backup @g/replica-9 @backup").required("vouched").asBoolean()).isTrue();
    Object latest = writeAndCheck(CLIENT, "backed up");
    usage.keepCopy();
    loseData(IntStream.range(Usage.OWNERS, 2 * Usage.OWNERS).toArray());
    for (int founder = 0; founder < Usage.OWNERS; founder++) {
      group.delete("g/replica-" + founder);
    }
    group.delete("g/views");
    group.copy("first-day.yaml", "g/cluster.yaml");
    assertThat(group.ok("restore @backup @g --forget-later-decisions"))
        .contains(usage.resumption());
    up();
    if (!usage.resumption().isEmpty()) {
      isRefusedAndStatusSays(usage.resumption());
    }
    boolean hasLatest = usage.resume();
    writes -= hasLatest ? 0 : 1;
    assertThat(usage.state(writes)).isEqualTo(hasLatest ? latest : saved);
    writeAndCheck(CLIENT, "restored");
    awaitHealth();
  }
}
