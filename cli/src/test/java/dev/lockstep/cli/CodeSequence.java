package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Generates the life of a user's service from a seed: compatible, versioned and careless code,
 * rollbacks, switches, lost disks, restores, and a replica in another environment. The service
 * stores every reply, so one read shows whether an acknowledged result has changed.
 */
final class CodeSequence implements AutoCloseable {
  private static final String RULE =
      """
      byte[] all = {2};
      String past = store.get(all) == null ? "" : new String(store.get(all));
      if (x < 0) return past.getBytes();
      if (x >= n + %d + 3 * context.serviceVersion()) { n = x; reply = "accepted"; }
      store.put(all, (past + x + reply).getBytes());
      store.put(new byte[] {3}, ("" + %s).getBytes());
      String build = "%s";
      """;

  /** Careless code changes the {@code step} of all versions. */
  private record Code(String folder, int step, int version) {}

  private interface Action {
    void run() throws Exception;
  }

  private final TestGroup group;
  private final Random random;
  private final List<String> story = new ArrayList<>();
  private final List<Code> deployed = new ArrayList<>();
  private final boolean hasLedger;
  private final int size;
  private Code running;
  private int version = 1;
  private String acknowledged = "";
  private long bid;
  private int names;
  private int restores;

  CodeSequence(Path folder, long seed) throws IOException {
    group = new TestGroup(folder);
    random = new Random(new SplittableRandom(seed).nextLong());
    hasLedger = random.nextInt(3) == 0;
    size = hasLedger || random.nextBoolean() ? 4 : 3;
  }

  String story() {
    return String.join("\n", story);
  }

  void run(int length) throws Exception {
    List<Action> actions =
        List.of(
            () -> deploy(build(running.step, running.version)),
            () -> deploy(build(running.step, running.version + 1)),
            () -> deploy(careless()),
            () -> deploy(careless()),
            () -> deploy(pick(deployed)),
            () -> deploy(deployed.get(0)),
            this::switchVersion,
            this::switchVersion,
            hasLedger ? this::deployWithoutDigests : this::changeThePast,
            this::moveOneReplica,
            this::loseDisk,
            () -> {
              restore();
              ok("up @g");
            });
    ok(
        "init @g --base-port %d --replicas %d %s"
            .formatted(
                group.basePort(), size, hasLedger ? "--ledger" : size == 3 ? "--crash-only" : ""));
    // With the short period, each replica replays another part of the history.
    int period = pick(List.of(24, 10_000));
    story.add("# checkpoint period " + period);
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: " + period));
    running = build(0, 1);
    deployed.add(running);
    ok("up @g --service shop.Shop --classpath @" + running.folder);
    useAndCheck();
    for (int done = 0; done < length; done++) {
      pick(actions).run();
      useAndCheck();
      Await.until("all replicas are healthy", () -> group.run("status @g").code() == 0);
    }
  }

  private void useAndCheck() throws Exception {
    if (hasLedger) {
      mirror();
    }
    try (ServiceProxy proxy = Shop.connect(group)) {
      assertThat(call(proxy, -1)).as("acknowledged results").isEqualTo(acknowledged);
      for (int left = 1 + random.nextInt(10); left > 0; left--) {
        bid += 1 + random.nextInt(12);
        acknowledged += bid + call(proxy, bid);
      }
    }
  }

  /** It fails if the group signs a head that does not extend the last one. */
  private void mirror() {
    group.ok("ledger mirror @g @mirror-" + restores);
  }

  private static String call(ServiceProxy proxy, long command) {
    return new String(proxy.invokeOrdered(Long.toString(command).getBytes(UTF_8)), UTF_8);
  }

  private Code careless() throws Exception {
    return build(running.step + pick(List.of(1, 8)), running.version);
  }

  private Code build(int step, int newest) throws Exception {
    Code code = new Code("code-" + names++, step, newest);
    story.add("# " + code);
    Shop.build(
        group,
        code.folder,
        RULE.formatted(step, Shop.isElsewhere(group), code.folder),
        1,
        newest,
        "host.store().put(new byte[] {4}, new byte[version]);");
    return code;
  }

  private void deploy(Code code) throws Exception {
    String command = pick(List.of("roll @g", "roll @g --no-replay", "up @g"));
    if (command.startsWith("up")) {
      ok("down @g");
    }
    attempt(command, code);
  }

  /** Careless code may pass, if it happens to keep the results that are replayed. */
  private void attempt(String command, Code code) {
    Commands.Output done = run(command + " --classpath @" + code.folder);
    if (done.code() == 0) {
      assertThat(code.version)
          .as("code without the version in force")
          .isGreaterThanOrEqualTo(version);
      running = code;
      deployed.add(code);
      return;
    }
    assertThat(code.step != running.step || code.version < version)
        .as("compatible code is refused: %s", done)
        .isTrue();
    assertThat(done.out() + done.err())
        .containsAnyOf("gives other", "cannot be undone", "differs from its first execution");
    if (command.contains("--no-replay")) {
      ok("down @g");
    }
    ok("up @g --classpath @" + running.folder);
  }

  /** As after a power failure. Only the record of what was signed is left to stop the code. */
  private void deployWithoutDigests() throws Exception {
    mirror();
    ok("down @g");
    for (int id = 0; id < size; id++) {
      group.delete("g/replica-" + id + "/data/effects-000000000000000.dig");
    }
    attempt("up @g --no-replay --timeout 15", careless());
  }

  private void switchVersion() throws Exception {
    if (running.version == version) {
      deploy(build(running.step, version + 1));
    }
    ok("view @g upgrade-service");
    version = running.version;
  }

  private void changeThePast() throws Exception {
    restore();
    running = careless();
    String up = "up @g --classpath @" + running.folder;
    Commands.Output first = run(up);
    if (first.code() != 0) {
      ok(up + ChangedResultsTest.acceptance(first.err()));
      try (ServiceProxy proxy = Shop.connect(group)) {
        acknowledged = call(proxy, -1);
      }
    }
  }

  private void moveOneReplica() throws Exception {
    int id = random.nextInt(size);
    story.add("# replica " + id + " is in another environment");
    Files.createFile(group.path("elsewhere-" + id));
    useAndCheck();
    Await.until(
        "status names the diverged replica",
        () -> group.run("status @g").out().contains("Replica " + id + ": its writes"));
    group.delete("elsewhere-" + id);
    assertThat(ok("repair @g")).containsOnlyOnce(": repaired");
  }

  private void loseDisk() throws IOException {
    int id = random.nextInt(size);
    ok("down @g --replica " + id);
    group.delete("g/replica-" + id + "/data");
    ok("up @g");
  }

  /** From the replica that is furthest, so that nothing acknowledged is discarded. */
  private void restore() throws IOException {
    List<Long> delivered =
        group.json("status @g").findValues("lastDelivered").stream().map(JsonNode::asLong).toList();
    ok("down @g");
    ok(
        "backup @g/replica-%d @backup-%d --no-require-recent"
            .formatted(delivered.indexOf(Collections.max(delivered)), ++restores));
    for (int id = 0; id < size; id++) {
      group.delete("g/replica-" + id + "/data");
    }
    ok("restore @backup-" + restores + " @g --forget-later-decisions --accept-unvouched");
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Commands.Output run(String command) {
    Commands.Output done = group.run(command);
    story.add((done.code() == 0 ? "" : "! ") + command);
    return done;
  }

  private String ok(String command) {
    story.add(command);
    return group.ok(command);
  }

  @Override
  public void close() {
    group.close();
  }
}
