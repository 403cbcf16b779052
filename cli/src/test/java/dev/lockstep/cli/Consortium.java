package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The machines and manager keys of a group in a generated sequence. The folder {@code g} has the
 * client and the authority. With separate owners, {@code oN} has replica N and its owner's key, and
 * only what the manual says is copied between them. Otherwise everything is in {@code g}.
 */
final class Consortium implements AutoCloseable {
  final SortedSet<Integer> members = new TreeSet<>();
  final boolean hasOwners;

  /** The folder of each present manager's key, by its member; 0 for a single manager. */
  final SortedMap<Integer, String> keys = new TreeMap<>();

  /** Keys that were replaced or whose owners have left. Somebody has kept copies of all. */
  final List<ManagerKey> formerKeys = new ArrayList<>();

  private final TestGroup group;
  private final Workload workload;
  private final List<String> story;
  private final Jvms jvms;
  private final Jvms older;
  private int nextId;
  private int names;

  Consortium(TestGroup group, Workload workload, int size, List<String> story) {
    this.group = group;
    this.workload = workload;
    this.story = story;
    hasOwners = size > 1 && !workload.needsOneFolder();
    jvms = Jvms.ofThisBuild(group);
    older = Jvms.ofOlderRelease(group);
    IntStream.range(0, size).forEach(members::add);
    nextId = size;
  }

  String ok(String command) {
    story.add(command);
    return group.ok(command);
  }

  Commands.Output run(String command) {
    story.add("? " + command);
    Commands.Output done = group.run(command);
    assertThat(done.code()).as(done.err()).isNotEqualTo(Main.INTERNAL_ERROR);
    return done;
  }

  String refused(String command) {
    story.add("! " + command);
    return group.refused(command);
  }

  String okInOlderRelease(String command) throws Exception {
    story.add("(last release) " + command);
    return older.ok(command);
  }

  String newName(String kind) {
    return kind + "-" + names++;
  }

  String home(int id) {
    return hasOwners ? "o" + id : "g";
  }

  String replica(int id) {
    return home(id) + "/replica-" + id;
  }

  // -------- founding, starting and stopping

  void found(boolean byOlderRelease, int checkpointPeriod) throws Exception {
    String options = " --faults " + members.size() / 4 + " --base-port " + group.basePort();
    if (hasOwners) {
      List<String> files = new ArrayList<>();
      for (int id : members) {
        files.add(keygen(id, byOlderRelease));
      }
      options = " --managers members --join " + String.join(",", files);
    }
    String init = workload.init() + " @g" + options;
    if (byOlderRelease) {
      okInOlderRelease(init);
    } else {
      ok(init);
    }
    group.edit(
        "g/cluster.yaml",
        text -> text.replaceFirst("(?m)^  period: \\d+", "  period: " + checkpointPeriod));
    for (int id : members) {
      handOut("g", home(id));
      if (hasOwners) {
        keys.put(id, home(id) + "/manager-" + id);
      } else if (Files.exists(group.path("g/manager"))) {
        keys.put(0, "g/manager");
      }
      if (byOlderRelease) {
        story.add("(last release) replica @" + replica(id));
        older.startReplica(replica(id), workload.replica());
      }
    }
    if (!byOlderRelease) {
      up(members);
    }
  }

  /** Makes the keys of a replica on its machine, and returns its public file. */
  private String keygen(int id, boolean byOlderRelease) throws Exception {
    String line =
        ("replica-keygen @%s %d --host 127.0.0.1 --base-port %d%s"
            .formatted(
                home(id), id, group.basePort() + 10 * id, hasOwners ? "" : " --no-manager-key"));
    if (byOlderRelease) {
      okInOlderRelease(line);
    } else {
      ok(line);
    }
    return "@" + replica(id) + "/public.yaml";
  }

  /** A replica that is not in the group yet. */
  record Newcomer(int id, String publicFile) {}

  Newcomer newcomer() throws Exception {
    int id = nextId++;
    return new Newcomer(id, keygen(id, false));
  }

  /** Copies the two public files. */
  void handOut(String from, String to) throws IOException {
    for (String file : List.of("/cluster.yaml", "/views")) {
      if (!from.equals(to) && Files.exists(group.path(from + file))) {
        group.copy(from + file, to + file);
      }
    }
  }

  /** Starts these replicas together, because each waits for a quorum. */
  void up(Collection<Integer> ids) throws Exception {
    if (workload.needsOwnJvm()) {
      startInOwnJvms(ids);
      return;
    }
    List<CompletableFuture<String>> starting = new ArrayList<>();
    for (int id : ids) {
      String command = "up @" + home(id) + workload.service();
      story.add(command);
      starting.add(
          CompletableFuture.supplyAsync(() -> group.ok(command), task -> new Thread(task).start()));
    }
    starting.forEach(CompletableFuture::join);
  }

  void startInOwnJvms(Collection<Integer> ids) throws Exception {
    for (int id : ids) {
      story.add(workload.replica() + " @" + replica(id) + " &");
      jvms.startReplica(replica(id), workload.replica());
    }
    for (int id : ids) {
      LocalReplica local = LocalReplica.in(group.path(replica(id)));
      Await.until("replica " + id + " is healthy", () -> local.ask().isHealthy());
    }
  }

  /** Kills a replica that has its own JVM, and stops any other. */
  void stop(int id) {
    Jvms running = jvms.runs(replica(id)) ? jvms : older;
    if (running.runs(replica(id))) {
      story.add("# kill -9 replica " + id);
      running.kill(replica(id));
    } else {
      ok("down @" + home(id) + " --replica " + id);
    }
  }

  /** A replica that has left the group may have ended by itself. */
  void stopIfRunning(int id) {
    if (jvms.runs(replica(id))) {
      jvms.kill(replica(id));
    } else {
      group.run("down @" + home(id) + " --replica " + id);
    }
  }

  /** Waits until a replica has all that any member has delivered. */
  void awaitCaughtUp(int id) throws Exception {
    long newest = 0;
    for (int member : members) {
      newest = Math.max(newest, lastDelivered(member));
    }
    long needed = newest;
    Await.until("replica " + id + " has caught up", () -> lastDelivered(id) >= needed);
  }

  private long lastDelivered(int id) throws IOException {
    JsonNode status = LocalReplica.in(group.path(replica(id))).ask().statusOrNull();
    return status == null ? -1 : status.path("lastDelivered").asLong();
  }

  // -------- managers

  /** Makes a new key beside a manager's old one, and returns its folder. */
  String newKey(int manager) {
    String name = newName("key");
    ok("manager-keygen @" + home(manager) + " " + name);
    return home(manager) + "/manager-" + name;
  }

  /** The manager no longer has its key, and somebody else does. */
  void loseKey(int manager) throws IOException {
    String folder = keys.remove(manager);
    if (folder != null) {
      story.add("# lose " + folder);
      formerKeys.add(ManagerKey.load(group.path(folder + "/key.pem")));
      group.delete(folder);
    }
  }

  /** Proposes a command, has these managers approve it on their machines, and submits it. */
  Commands.Output carryOut(String command, Collection<Integer> approvers) {
    String file = "@" + newName("proposal");
    Commands.Output proposed = run(command + " --propose " + file);
    if (proposed.code() != 0) {
      return proposed;
    }
    for (int manager : approvers) {
      Commands.Output shown = run("view @" + home(manager) + " approve --dry-run " + file);
      Commands.Output signed =
          run(
              "view @%s approve %s --expect %s"
                  .formatted(
                      home(manager), file, shown.out().replaceFirst("(?s).*Hash: (\\w+).*", "$1")));
      if (signed.code() != 0) {
        return signed;
      }
    }
    return run("view @g submit " + file);
  }

  /** The same with all present managers, and it must succeed. */
  void decide(String command) {
    Commands.Output done = carryOut(command, keys.keySet());
    assertThat(done.code())
        .as("the present managers can do everything: %s%n%s", command, done.err())
        .isZero();
  }

  /** The newcomer takes the place of a member, which is stopped. */
  void swap(int old, Newcomer next) throws IOException {
    members.remove(old);
    members.add(next.id);
    if (hasOwners) {
      loseKey(old);
      keys.put(next.id, home(next.id) + "/manager-" + next.id);
    }
  }

  @Override
  public void close() {
    jvms.close();
    older.close();
  }
}
