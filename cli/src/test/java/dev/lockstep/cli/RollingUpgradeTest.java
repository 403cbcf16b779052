package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group that an earlier release created and runs is rolled to this build, while clients of both
 * builds use it. Needs {@code -Dlockstep.released.jar=/absolute/path/to/lockstep.jar}.
 */
@Tag("slow")
@Timeout(900)
class RollingUpgradeTest {
  private static final String PROPERTY = "lockstep.released.jar";

  @TempDir private Path folder;
  private String jar;
  private RunningGroup group;
  private Process releasedClient;
  private MapWorkload load;

  @BeforeEach
  void findTheRelease() {
    String given = System.getProperty(PROPERTY, "");
    assumeTrue(!given.isEmpty(), "give the jar of an earlier release as -D" + PROPERTY + "=FILE");
    assertThat(Path.of(given)).as(PROPERTY).isAbsolute().isRegularFile();
    jar = given;
    group = new RunningGroup(folder.resolve("cluster"));
  }

  @AfterEach
  void end() {
    if (releasedClient != null) {
      releasedClient.destroyForcibly();
    }
    if (load != null) {
      load.close();
    }
    if (group != null) {
      group.close();
    }
  }

  @Test
  void noAcknowledgedWriteIsLost() throws Exception {
    runReleased("init", "--base-port", "" + TestGroup.freePorts());
    upReleased();
    startReleasedClient();
    load = new MapWorkload("current", group.clients("current", 2)).start(300, 200_000);
    step("released group", List.of(0, 1, 2, 3), List.of());

    for (String id : List.of("1", "2")) {
      group.run("down", "--replica", id);
      group.up();
    }
    step("two replicas upgraded", List.of(0, 3), List.of(1, 2));
    List<ServiceProxy> crowd = group.clients("crowd", 24);
    withCrowd("mixed", crowd, () -> true);
    assertThat(group.metric(0, "lockstep_client_bad_messages_total")).isZero();
    Commands.Output early =
        Commands.run(group.arguments("upgrade", "--yes").toArray(String[]::new));
    assertThat(early.code()).isNotZero();
    assertThat(early.err()).contains("replicas [0, 3] do not run");

    group.moveLeaderTo(0);
    group.kill(0);
    step("released leader killed", List.of(3), List.of(1, 2));
    assertThat(group.leaderSeenBy(3)).isNotZero();
    upReleased();

    group.moveLeaderTo(3);
    group.replace(0);
    assertThat(group.run("view", "show")).contains("4 replicas");
    step("member replaced under a released leader", List.of(3), List.of(1, 2, 4));

    group.run("roll", "--service", "map", "--timeout", "" + RunningGroup.TIMEOUT);
    step("rolled", List.of(), List.of(1, 2, 3, 4));
    withCrowd("rolled", crowd, () -> group.metric(1, "lockstep_contact_calls_total") > 500);
    crowd.forEach(ServiceProxy::close);

    group.run(
        "roll",
        "--service",
        VersionedMap.class.getName(),
        "--change-service",
        "--timeout",
        "" + RunningGroup.TIMEOUT);
    assertThat(group.run("view", "upgrade-service")).contains("runs version 2");
    step("service switched", List.of(), List.of(1, 2, 3, 4));
    assertThat(group.run("status")).contains("rules version 4").doesNotContain("differ");
    assertThat(group.run("upgrade", "--yes")).contains("is complete");
    assertThat(group.run("status")).contains("rules version " + RulesVersion.NEWEST + ".");
    step("rules switched", List.of(), List.of(1, 2, 3, 4));

    load.stop();
    assertThat(ask(ReleasedClient.VERDICT)).isEqualTo(ReleasedClient.OK);
    assertThat(load.withoutResult()).isZero();
    assertThat(load.verdict(group.clients("reader", 1).get(0))).isEmpty();
  }

  /**
   * So many clients that the replicas of this build offer to be contacts, also to released ones.
   */
  private void withCrowd(String name, List<ServiceProxy> clients, Callable<Boolean> enough)
      throws Exception {
    try (MapWorkload crowd = new MapWorkload(name, clients).start(2_000, 200_000)) {
      Await.more("operations of the crowd", 2_000, crowd.completions()::count);
      Await.until("calls go through contacts", enough);
      Await.more(
          "operations of released clients", 20, () -> Integer.parseInt(ask(ReleasedClient.COUNT)));
      crowd.stop();
      assertThat(crowd.withoutResult()).isZero();
      assertThat(crowd.verdict(clients.get(0))).isEmpty();
    }
  }

  /** Checks which build each replica runs, and that the clients of both builds make progress. */
  private void step(String what, List<Integer> released, List<Integer> current) throws Exception {
    for (int id : released) {
      assertThat(group.process(id).info().arguments().orElseThrow()).contains(jar);
    }
    for (int id : current) {
      assertThat(group.process(id).info().arguments().orElse(new String[0])).doesNotContain(jar);
    }
    RunningGroup.awaitProgress(() -> Integer.parseInt(ask(ReleasedClient.COUNT)));
    RunningGroup.awaitProgress(() -> load.completions().count());
    System.out.printf(
        "[measured] %s: %s operations of released clients, %d of current ones%n",
        what, ask(ReleasedClient.COUNT), load.completions().count());
  }

  private void upReleased() throws Exception {
    runReleased("up", "--service", "map", "--timeout", "" + RunningGroup.TIMEOUT);
  }

  private void runReleased(String command, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-jar", jar));
    arguments.addAll(group.arguments(command, options));
    Process process = java(arguments);
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private void startReleasedClient() throws Exception {
    URL testClasses = ReleasedClient.class.getProtectionDomain().getCodeSource().getLocation();
    String classPath = jar + File.pathSeparator + Path.of(testClasses.toURI());
    String cluster = folder.resolve("cluster").toString();
    releasedClient = java(List.of("-cp", classPath, ReleasedClient.class.getName(), cluster));
  }

  private static Process java(List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private String ask(String question) throws IOException {
    new PrintStream(releasedClient.getOutputStream(), true, StandardCharsets.UTF_8)
        .println(question);
    BufferedReader output = releasedClient.inputReader(StandardCharsets.UTF_8);
    StringBuilder log = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(ReleasedClient.ANSWER)) {
        return line.substring(ReleasedClient.ANSWER.length());
      }
      log.append(line).append('\n');
    }
    throw new IOException("the released client has ended:\n" + log);
  }
}
