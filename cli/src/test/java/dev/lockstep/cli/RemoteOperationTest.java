package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.network.wire.StatusQuery;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The operator's commands in the folder {@code @g}, whose four replicas are in {@code @m0} to
 * {@code @m3}.
 */
@Tag("slow")
class RemoteOperationTest extends GroupTest {
  private final List<Integer> restarted = new ArrayList<>();

  private void start(String options) throws IOException {
    group.init("");
    for (int id = 0; id < 4; id++) {
      group.moveToMachine(id, "m" + id);
      group.edit(
          "m" + id + "/replica-" + id + "/replica.yaml",
          text -> text + "service:\n  stuck-after: 3s\n");
      group.ok("up @m" + id + " " + options);
    }
    Await.until("all are healthy", () -> group.run("status @g").code() == 0);
  }

  private int mayStopRoute(int id) throws IOException {
    URI route =
        URI.create(
            "http://127.0.0.1:"
                + ReplicaDirectory.open(group.path("m" + id + "/replica-" + id))
                    .settings()
                    .adminPort()
                + "/may-stop");
    return ((HttpURLConnection) route.toURL().openConnection()).getResponseCode();
  }

  /**
   * The restart command leaves a file, for which this thread restarts the replica with these
   * options.
   */
  private Commands.Output roll(String line, String upOptions) throws Exception {
    List<String> words = new ArrayList<>(group.arguments("roll " + line));
    words.addAll(
        List.of(
            "--restart",
            "test $HOST = 127.0.0.1 && touch '" + group.path("restart-") + "'$REPLICA"));
    FutureTask<Commands.Output> roll =
        new FutureTask<>(() -> Commands.run(words.toArray(String[]::new)));
    restarted.clear();
    new Thread(roll).start();
    while (!roll.isDone()) {
      for (int id = 0; id < 4; id++) {
        if (Files.deleteIfExists(group.path("restart-" + id))) {
          restarted.add(id);
          Files.deleteIfExists(group.path("elsewhere-" + id));
          group.ok("down @m" + id);
          group.run("up @m" + id + " --no-replay " + upOptions);
        }
      }
      Thread.sleep(20);
    }
    return roll.get();
  }

  @Test
  void withOneReplicaDownNothingStopsASecond() throws Exception {
    start("--service kv");
    assertThat(group.ok("status @g/client"))
        .contains("4 of 4 replicas healthy", "own word", "Members to spare: 1");
    assertThat(group.ok("status @m0")).contains("were not asked");
    assertThat(group.ok("may-stop @m0 --wait 30")).contains("Replica 0 may stop");
    assertThat(mayStopRoute(0)).isEqualTo(200);
    assertThat(group.refused("may-stop @g")).contains("--replica");
    assertThat(group.refused("may-stop @g --replica 9")).contains("no replica 9");
    assertThat(group.refused("roll @g")).contains("--restart");
    int leader = group.json("status @m0").at("/replicas/0/leader").asInt();
    assertThat(roll("@g", "").err()).isEmpty();
    assertThat(restarted).containsExactlyInAnyOrder(0, 1, 2, 3).endsWith(leader);

    group.ok("down @m2");
    Await.until("the route refuses", () -> mayStopRoute(0) == 503);
    assertThat(group.refused("may-stop @m0")).contains("[2]");
    assertThat(group.refused("may-stop @g --replica 0")).contains("[2]");
    group.ok("may-stop @g --replica 2");
    assertThat(group.json("may-stop @m1").required("mayStop").asBoolean()).isFalse();
    assertThat(group.refused("upgrade @g --yes")).contains("[2] do not answer");
    for (String folder : List.of("@g", "@m0")) {
      assertThat(roll(folder + " --timeout 1", "").err()).contains("is not restarted", "[2]");
      assertThat(restarted).isEmpty();
    }
    assertThat(group.run("status @g").code()).isOne();

    group.copy("g/client", "m0/client");
    assertThat(group.ok("status @m0"))
        .contains("1 of 1 replicas in this folder healthy", "3 of 4 replicas are healthy")
        .containsPattern("2 .* no answer +NO");
    JsonNode status = group.json("status @m0");
    assertThat(status.path("healthy").asInt()).isOne();
    assertThat(status.at("/group/spare").asInt(-1)).isZero();
    assertThat(status.at("/replicas/1/state").asText()).isEqualTo("elsewhere");
    assertThat(status.at("/replicas/1/reported/state").asText()).isEqualTo("running");
  }

  @Test
  void newCodePassesItsTrialBeforeAnyRestart() throws Exception {
    Shop.build(group, "v1", Shop.ANY_STEP);
    Shop.build(group, "bad", Shop.STEPS_OF_TEN);
    Shop.build(group, "v2", Shop.ANY_STEP + " if (x == -2) { reply = \"new\"; }");
    start("--service shop.Shop --classpath @v1");
    Shop.bid(group, 100, 105);
    group.ok("backup @m0/replica-0 @b");
    assertThat(group.refused("roll @g --restart false --classpath @v2")).contains("--backup");
    for (String line : List.of("@m1", "@g --backup @b")) {
      assertThat(roll(line + " --classpath @bad", "").err()).contains("nothing was changed");
      assertThat(restarted).isEmpty();
    }

    assertThat(roll("@m1 --classpath @bad --no-replay --timeout 10", "").err())
        .contains("runs its earlier code again");
    assertThat(group.refused("roll @m1 --restart false --classpath @v2")).contains("exited with 1");
    assertThat(group.path("m1/replica-1/data/service.yaml")).content().contains("v1");
    assertThat(roll("@m1 --classpath @v2", "--classpath @v1").err()).contains("runs other code");
    assertThat(roll("@m1 --classpath @v2", "").err()).isEmpty();
    assertThat(group.path("m1/replica-1/data/service.yaml")).content().contains("v2");

    assertThat(roll("@g", "--classpath @v2").err()).contains("was not tried");
    assertThat(restarted).hasSizeLessThan(3);
    assertThat(roll("@g --backup @b --classpath @v2", "--classpath @v2").err()).isEmpty();
    assertThat(group.ok("status @g"))
        .containsPattern("Service code .* runs on replicas \\[0, 1, 2, 3]");
  }

  @Test
  void stuckReplicasAreRestartedWithoutAQuorum() throws Exception {
    Shop.build(
        group,
        "v1",
        "while ("
            + Shop.isElsewhere(group)
            + ") { java.util.concurrent.locks.LockSupport.parkNanos(20_000_000); }");
    start("--service shop.Shop --classpath @v1");
    for (int id = 0; id < 4; id++) {
      Files.createFile(group.path("elsewhere-" + id));
    }
    try (ServiceProxy client = Shop.connect(group)) {
      client.invokeOrderedAsync(new byte[] {'7'});
      Await.until(
          "all are stuck",
          () ->
              group.json("status @g").findValuesAsText("code").stream()
                      .filter("service_stuck"::equals)
                      .count()
                  == 4);
      String told = new String(client.askOne(0, StatusQuery.QUESTION.array()).get(), UTF_8);
      assertThat(group.run("status @m0").out()).contains("shop.Shop.execute");
      assertThat(told)
          .as("what any client may know")
          .contains("on its machine has the details")
          .doesNotContain("instance", "process");
      assertThat(roll("@g", "").err()).isEmpty();
    } finally {
      for (int id = 0; id < 4; id++) {
        Files.deleteIfExists(group.path("elsewhere-" + id));
      }
    }
    assertThat(restarted).containsExactly(0, 1, 2, 3);
  }

  @Test
  void aCommandThatRestartsNothingStopsTheRoll() throws Exception {
    start("--service kv");
    assertThat(group.refused("roll @g --restart true --timeout 3")).contains("was not restarted");
  }
}
