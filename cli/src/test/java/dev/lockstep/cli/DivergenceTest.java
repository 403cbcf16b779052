package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.launch.Launcher;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas find out that their effects differ, and the operator repairs them. */
@Timeout(180)
@Tag("integration")
class DivergenceTest extends GroupTest {
  private static final String STAMP =
      " store.put(new byte[] {2}, (\"\" + System.nanoTime()).getBytes());";

  private JsonNode status(int id) throws IOException {
    return group.json("status @g").path("replicas").path(id);
  }

  private void awaitDiverged(int... ids) throws Exception {
    for (int id : ids) {
      Await.until(
          "replica " + id + " diverges",
          () ->
              status(id).path("divergedAt").asLong() > 0
                  && status(id).path("divergedPeers").size() == ids.length - 1);
    }
  }

  @Test
  void oneReplicaInAnotherEnvironmentIsNamedAndRepaired() throws Exception {
    group.init("--replicas 3 --crash-only");
    Files.createFile(group.path("elsewhere-1"));
    Shop.start(group, Shop.ANY_STEP + " if (x == 105 && " + Shop.isElsewhere(group) + ") n++;");
    awaitDiverged(1);
    long instance = status(1).path("divergedAt").asLong();
    assertThat(group.ok("log @g/replica-0 show --commands --from %d --to %<d".formatted(instance)))
        .contains("105");
    assertThat(group.run("status @g").code()).isOne();
    Await.until("the others do without it", () -> status(0).path("available").size() == 1);

    group.delete("elsewhere-1");
    group.ok("down @g --replica 1");
    assertThat(group.ok("up @g")).contains("HAS DIVERGED");
    assertThat(group.run("status @g").out())
        .contains("2 of 3", "writes or pushes at instance " + instance);
    assertThat(group.refused("repair @g --timeout 0")).contains("at least 1");
    Shop.build(group, "v2", Shop.STEPS_OF_TEN);
    assertThat(group.refused("repair @g --classpath @v2")).contains("nothing was changed");
    assertThat(group.ok("repair @g")).contains("replica 1: repaired");
    assertThat(group.path("g/replica-1/data/diverged-data-1/log.header")).exists();
    group.ok("status @g");
    group.ok("down @g --replica 0");
    assertThat(Shop.highest(group)).isEqualTo(105);
  }

  /** Replica 1 runs {@code @faulty}, which mishandles a bid of 200. */
  private void startWithOneFaultyReplica(String mistake) throws Exception {
    group.init("--replicas 3 --crash-only --store disk");
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 10"));
    Shop.start(group, Shop.ANY_STEP);
    for (int bid = 0; bid < 10; bid++) {
      Shop.bid(group, bid);
    }
    Shop.build(group, "faulty", Shop.ANY_STEP + " if (x == 200) " + mistake);
    group.ok("down @g --replica 1");
    group.ok("up @g --classpath @faulty");
  }

  private void makeItDiverge() throws Exception {
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync("200".getBytes(UTF_8));
      awaitDiverged(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n++;", "reply += 1;"})
  void aDivergedReplicaDoesNotReplaceASoundBackup(String mistake) throws Exception {
    startWithOneFaultyReplica(mistake);
    long sound = group.json("backup @g/replica-1 @nightly").path("lastDecision").asLong();
    makeItDiverge();
    long instance = status(1).path("divergedAt").asLong();

    assertThat(group.refused("backup @g/replica-1 @nightly"))
        .contains("since instance " + instance, "another replica");
    group.ok("down @g --replica 1");
    assertThat(group.refused("backup @g/replica-1 @nightly --no-require-recent"))
        .contains("another replica");
    JsonNode kept = group.json("log verify @nightly");
    assertThat(kept.path("lastDecision").asLong()).isEqualTo(sound);
    assertThat(kept.path("divergedAt").asLong(-1)).isZero();

    for (int run = 0; run < 2; run++) {
      assertThat(
              group
                  .json("backup @g/replica-1 @own --no-require-recent")
                  .path("divergedAt")
                  .asLong())
          .isEqualTo(instance);
    }
    assertThat(group.json("log verify @own").path("divergedAt").asLong()).isEqualTo(instance);
    assertThat(group.ok("log verify @own")).contains("differed from others");
    assertThat(group.json("backup @g/replica-0 @own").path("divergedAt").asLong(-1)).isZero();
  }

  @Test
  void aSplitLedgerKeepsTheBackupFromWhichItCanGoOn() throws Exception {
    group.init("--ledger --store disk");
    Shop.start(group, Shop.ANY_STEP + " if (x == 200) reply += host.replica();");
    group.ok("backup @g/replica-0 @nightly");
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync("200".getBytes(UTF_8));
      awaitDiverged(0, 1, 2, 3);
    }
    assertThat(group.refused("backup @g/replica-0 @nightly")).contains("is kept");
  }

  /** Runs a command that finds no process of {@code up}. */
  private String underSupervisor(String command) {
    Launcher real = BackgroundProcesses.launcher;
    InvocationHandler findsNothing =
        (proxy, method, arguments) ->
            method.getName().equals("find") ? Optional.empty() : method.invoke(real, arguments);
    BackgroundProcesses.launcher =
        (Launcher)
            Proxy.newProxyInstance(
                Launcher.class.getClassLoader(), new Class<?>[] {Launcher.class}, findsNothing);
    try {
      return group.ok(command);
    } finally {
      BackgroundProcesses.launcher = real;
    }
  }

  @Test
  void aSupervisedReplicaGetsTheCodeOfItsRepair() throws Exception {
    startWithOneFaultyReplica("n++;");
    makeItDiverge();
    String said = underSupervisor("repair @g --classpath @v1");

    group.ok("down @g --replica 1");
    assertThat(group.ok("up @g")).doesNotContain("DIVERGED");
    assertThat(Set.copyOf(group.json("status @g").findValuesAsText("fingerprint"))).hasSize(1);
    assertThat(said).contains("Restart it now", "--classpath");
  }

  @Test
  void aRestartWithTheRightCodeLeadsToTheRepair() throws Exception {
    group.init("--replicas 3 --crash-only");
    Shop.start(group, Shop.ANY_STEP);
    Shop.build(group, "faulty", Shop.ANY_STEP + " if (x == 200) n++;");
    group.ok("down @g --replica 1");
    group.ok("up @g --classpath @faulty");
    makeItDiverge();
    long instance = status(1).path("divergedAt").asLong();
    group.ok("down @g --replica 1");
    group.moveToMachine(1, "m");

    assertThat(
            List.of(
                group.refused("up @m --classpath @v1"),
                group.refused("replica @m/replica-1 --classpath @v1")))
        .allSatisfy(
            said -> assertThat(said).contains("since instance " + instance, "lockstep repair"));
    assertThat(group.refused("repair @m --classpath @v1")).contains("code that it last ran");

    group.ok("up @m");
    EndedCommandsTest.endBeforeStart(this, "repair @m --classpath @v1");
    assertThat(group.ok("repair @m --classpath @v1")).contains("replica 1: repaired");
  }

  @Test
  @Tag("slow")
  void aRepairNeedsTheOthersAndNoticesThatTheCauseIsStillThere() throws Exception {
    group.init("");
    Files.createFile(group.path("elsewhere-2"));
    Shop.start(group, Shop.ANY_STEP + " if (" + Shop.isElsewhere(group) + ") reply += 1;");
    awaitDiverged(2);
    assertThat(status(2).path("healthy").asBoolean()).isFalse();
    assertThat(group.refused("repair @g")).contains("diverged again");
    assertThat(group.refused("roll @g --timeout 2")).contains("[2]", "diverged");
    group.ok("down @g --replica 3");
    assertThat(group.refused("repair @g")).contains("replicas [3] are down");
  }

  @Test
  void repliesThatDifferByDesignAreOnlyReported() throws Exception {
    group.init("--replicas 3 --crash-only --store disk");
    Shop.build(group, "v1", "if (x == 1) reply += host.replica();");
    group.ok("up @g --service shop.Shop --classpath @v1");
    Shop.bid(group, 2);
    Await.until("it logs the bid", () -> group.run("backup @g/replica-0 @running").code() == 0);
    group.ok("backup @g/replica-0 @stopped");
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync(new byte[] {'1'});
      awaitDiverged(0, 1, 2);
    }
    assertThat(group.ok("status @g")).contains("3 of 3", "its replies at instance");

    assertThat(group.json("backup @g/replica-0 @running --no-vouchers").path("divergedAt").asLong())
        .isPositive();
    group.ok("down @g --replica 0");
    assertThat(
            group
                .json("backup @g/replica-0 @stopped --no-require-recent")
                .path("divergedAt")
                .asLong())
        .isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--ledger"})
  @Tag("slow")
  void aSplitGroupIsFixedAndRestoredFromOneReplica(String options) throws Exception {
    group.init(options);
    Shop.start(group, Shop.ANY_STEP + STAMP);
    awaitDiverged(0, 1, 2, 3);
    assertThat(group.refused("repair @g")).contains("no quorum");
    group.ok("roll @g");

    Shop.build(
        group,
        "v2",
        Shop.ANY_STEP + STAMP.replace("System.nanoTime()", "context.timestampMicros()"));
    group.ok("down @g");
    assertThat(group.run("backup @g/replica-0 @b --no-require-recent").err())
        .contains("differs from others");
    loseData(0, 1, 2, 3);
    assertThat(group.ok("restore @b @g --forget-later-decisions --accept-unvouched"))
        .contains("differed from others");
    String refusal = group.refused("up @g --classpath @v2");
    group.ok("up @g --classpath @v2" + ChangedResultsTest.acceptance(refusal));
    Thread.sleep(2000); // four rounds of the comparison
    group.ok("status @g");
    assertThat(Shop.highest(group)).isEqualTo(105);
  }

  @Test
  @Tag("slow")
  void aLedgerWhoseRepliesDifferIsRestoredToTheInstanceBefore() throws Exception {
    group.init("--ledger");
    Shop.start(group, Shop.ANY_STEP + " if (x == 200) reply += System.nanoTime();");
    group.ok("ledger mirror @g @m");
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync("200".getBytes(UTF_8));
      awaitDiverged(0, 1, 2, 3);
    }
    long instance = status(0).path("divergedAt").asLong();
    group.ok("backup @g/replica-0 @b --no-require-recent");
    loseData(0, 1, 2, 3);
    group.ok("restore @b @g --forget-later-decisions --accept-unvouched --until " + (instance - 1));
    Shop.build(group, "v2", Shop.ANY_STEP);
    group.ok("up @g --classpath @v2");
    assertThat(Shop.highest(group)).isEqualTo(105);
    Shop.bid(group, 200);
    group.ok("ledger mirror @g @after");
  }

  private void startWithField() throws Exception {
    group.init("");
    Shop.buildWithField(group, "v1", "n += x; reply += n;");
    Shop.buildWithField(group, "v2", "n += x == 7 ? 50 : x; reply += n;");
    group.ok("up @g --service shop.Shop --classpath @v1");
    Shop.bid(group, 1);
  }

  @Test
  @Tag("slow")
  void aCarelessRollUnderLoadStopsWhileTheGroupStillAnswers() throws Exception {
    startWithField();
    CompletableFuture<String> roll =
        CompletableFuture.supplyAsync(() -> group.refused("roll @g --classpath @v2"));
    Await.until(
        "one has the new code",
        () -> Set.copyOf(group.json("status @g").findValuesAsText("fingerprint")).size() == 2);
    Shop.bid(group, 7);
    assertThat(roll.join()).contains("the roll stops", "lockstep repair");
    assertThat(Shop.highest(group)).isEqualTo(8);
    group.ok("repair @g");
    group.ok("status @g");
  }

  @Test
  void aGroupThatNewCodeHasSplitIsNotHealthy() throws Exception {
    startWithField();
    group.ok("down @g --replica 2");
    group.ok("down @g --replica 3");
    group.ok("up @g --classpath @v2");
    try (ServiceProxy proxy = Shop.connect(group)) {
      proxy.invokeOrderedAsync(new byte[] {'7'});
      awaitDiverged(0, 1, 2, 3);
    }
    assertThat(group.run("status @g").out()).contains("2 of 4 replicas healthy");
  }
}
