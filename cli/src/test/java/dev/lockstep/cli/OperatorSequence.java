package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Generates operator actions from a seed and runs them as commands against real replicas. A {@link
 * GroupModel} predicts whether each is accepted, and what the group is afterwards. The seed fixes
 * the actions, but not the timing.
 */
final class OperatorSequence implements AutoCloseable {
  private static final int MAX_REPLICAS = 6;

  /** A command that must be refused waits this long for replicas that are dead. */
  private static final String BRIEFLY = " --timeout 3";

  /** Returns false if it does not apply to the group as it is. */
  private interface Action {
    boolean run() throws Exception;
  }

  /**
   * @param kept the writes that it must hold
   * @param later the number of the first write that began after it
   */
  private record Saved(String name, Set<Integer> kept, int later) {}

  private final TestGroup group;
  private final Random random;
  private final SteadyWriter writer;
  private final List<String> story = new ArrayList<>();
  private final List<Saved> backups = new ArrayList<>();
  private GroupModel model;
  private int nextId;
  private int names;
  private int revoked;
  private int batchKibibytes;

  OperatorSequence(Path folder, long seed) throws IOException {
    group = new TestGroup(folder);
    random = new Random(new SplittableRandom(seed).nextLong());
    writer = new SteadyWriter(group.path("g/client"));
  }

  /** The commands so far, and the model. */
  String story() {
    return String.join("\n", story) + "\nmodel: " + model + "\nlog: " + group.log();
  }

  void run(int length) throws Exception {
    List<Action> actions =
        List.of(
            () -> add(false),
            () -> add(true),
            this::promote,
            this::remove,
            this::replace,
            this::setFaults,
            this::setWeight,
            this::setLimit,
            this::moveLeader,
            this::revoke,
            this::roll,
            this::backup,
            this::restore,
            this::restore,
            this::renewTlsKey,
            this::setAddress,
            this::loseMachine,
            this::loseMachine,
            this::loseDisk,
            this::bringBack,
            this::restartAll);
    begin();
    for (int done = 0; done < length; ) {
      if (pick(actions).run()) {
        done++;
        check();
      }
    }
    backup();
    for (int id : model.alive()) {
      ok("log @g/replica-" + id + " verify");
    }
  }

  private void begin() throws Exception {
    model = new GroupModel(random.nextBoolean());
    model.faults = 1;
    nextId = (model.byzantine ? 4 : 3) + random.nextInt(4) / 3;
    for (int id = 0; id < nextId; id++) {
      model.weights.put(id, 1);
    }
    String options =
        "--faults 1 --replicas %d --durability %s%s"
            .formatted(
                nextId, pick(List.of("durable", "memory")), model.byzantine ? "" : " --crash-only");
    // With the short period, logs are truncated and new replicas need a state transfer.
    int period = pick(List.of(20, 10_000));
    story.add("init @g " + options + " # checkpoint period " + period);
    group.init(options);
    Path file = group.path("g/cluster.yaml");
    Files.writeString(file, Files.readString(file).replace("period: 10000", "period: " + period));
    ok("up @g --service kv");
    writer.connect();
    backup();
  }

  // -------- what must hold after every action

  private void check() throws Exception {
    Set<Integer> acknowledged = writer.acknowledged();
    writer.write();
    assertThat(writer.stored()).as("acknowledged writes").containsAll(acknowledged);

    JsonNode view = group.json("view @g show");
    Map<Integer, Integer> weights = new TreeMap<>();
    Set<Integer> learners = new TreeSet<>();
    for (JsonNode replica : view.path("replicas")) {
      if (replica.path("member").asBoolean()) {
        weights.put(replica.path("id").asInt(), replica.path("weight").asInt());
      } else {
        learners.add(replica.path("id").asInt());
      }
    }
    assertThat(weights).as("members").isEqualTo(model.weights);
    assertThat(learners).as("learners").isEqualTo(model.learners);
    assertThat(view.path("faults").asInt()).as("f").isEqualTo(model.faults);
    assertThat(view.path("revoked").asInt()).as("revoked clients").isEqualTo(revoked);
    if (batchKibibytes > 0) {
      assertThat(view.path("batch_bytes").asInt()).isEqualTo(batchKibibytes << 10);
    }
    try {
      Await.until("all live replicas are healthy", () -> areHealthy(view.path("view").asInt()));
    } catch (AssertionError e) {
      throw new AssertionError(group.run("status @g").out(), e);
    }
  }

  private boolean areHealthy(int view) throws IOException {
    JsonNode status = group.json("status @g");
    for (JsonNode replica : status.path("replicas")) {
      if (replica.has("view") && replica.path("view").asInt() != view) {
        return false;
      }
    }
    return status.path("healthy").asInt() == model.alive().size();
  }

  // -------- changes of the view

  /** Runs a view command, which must be accepted exactly if the resulting group works. */
  private boolean change(String command, Consumer<GroupModel> effect) throws Exception {
    GroupModel next = model.copy();
    effect.accept(next);
    if (!next.works()) {
      assertThat(refused("view @g " + command + BRIEFLY)).containsAnyOf("refused", "no quorum");
      return true;
    }
    ok("view @g " + command);
    for (int id : model.alive()) {
      if (!next.everybody().contains(id)) {
        Path key = group.path("g/replica-" + id + "/signing-key.pem");
        Await.until("replica " + id + " erases its key", () -> !Files.exists(key));
      }
    }
    model = next;
    return true;
  }

  private boolean add(boolean learner) throws Exception {
    if (model.everybody().size() >= MAX_REPLICAS) {
      return false;
    }
    int id = nextId++;
    return learner
        ? change("add --learner", next -> next.learners.add(id))
        : change("add", next -> next.weights.put(id, 1));
  }

  private boolean promote() throws Exception {
    List<Integer> ready = model.alive().stream().filter(model.learners::contains).toList();
    if (ready.isEmpty()) {
      return false;
    }
    int id = pick(ready);
    return change(
        "promote " + id,
        next -> {
          next.learners.remove(id);
          next.weights.put(id, 1);
        });
  }

  private boolean remove() throws Exception {
    int id = pick(model.everybody());
    return change("remove " + id, next -> next.remove(id));
  }

  private boolean replace() throws Exception {
    int old = pick(model.everybody());
    int id = nextId++;
    return change("replace " + old, next -> next.replace(old, id));
  }

  private boolean setFaults() throws Exception {
    int faults = random.nextInt(3);
    return faults != model.faults && change("set-faults " + faults, next -> next.faults = faults);
  }

  private boolean setWeight() throws Exception {
    int id = pick(model.weights.keySet());
    int weight = pick(List.of(1, 2, 2, 5));
    return weight != model.weights.get(id)
        && change("set-weights " + id + "=" + weight, next -> next.weights.put(id, weight));
  }

  private boolean setLimit() throws Exception {
    batchKibibytes = 1 + random.nextInt(2048);
    return change("set-limits --batch-bytes " + batchKibibytes + "KiB", next -> {});
  }

  private boolean revoke() throws Exception {
    String name = "thief" + names++;
    ok("client-cert @g " + name + " --role writer");
    revoked++;
    return change("revoke " + name, next -> {});
  }

  private boolean moveLeader() {
    int id = pick(model.everybody());
    if (model.dead.contains(id) || model.learners.contains(id)) {
      refused("leader @g move " + id + BRIEFLY);
    } else {
      ok("leader @g move " + id);
    }
    return true;
  }

  private boolean setAddress() throws IOException {
    int id = pick(model.alive());
    if (!model.canSpare(id)) {
      return false;
    }
    ClusterConfig cluster = ClusterDirectory.open(group.path("g")).cluster();
    int highest = cluster.everybody().mapToInt(ClusterConfig.Member::peerPort).max().orElseThrow();
    ok("down @g --replica " + id);
    ok("view @g set-address " + id + " --base-port " + (highest + 10));
    ok("up @g");
    return true;
  }

  // -------- restarts and losses

  private boolean roll() {
    if (model.alive().stream().allMatch(id -> model.canSpare(id) || model.isEssential(id))) {
      ok("roll @g");
    } else {
      assertThat(refused("roll @g" + BRIEFLY)).contains("not form a quorum");
    }
    return true;
  }

  private boolean restartAll() {
    ok("down @g");
    ok("up @g");
    return true;
  }

  private boolean renewTlsKey() throws IOException {
    ok("replica-tls-key @g " + pick(model.alive()));
    writer.close();
    restartAll();
    writer.connect();
    return true;
  }

  /** The folder is moved away, so that no command starts the replica. */
  private boolean loseMachine() throws IOException {
    int id = pick(model.alive());
    if (!model.canSpare(id)) {
      return false;
    }
    ok("down @g --replica " + id);
    move("g/replica-" + id, "dead-" + id);
    model.dead.add(id);
    return true;
  }

  private boolean bringBack() throws IOException {
    if (model.dead.isEmpty()) {
      return false;
    }
    int id = pick(model.dead);
    move("dead-" + id, "g/replica-" + id);
    model.dead.remove(id);
    ok("up @g");
    return true;
  }

  private boolean loseDisk() throws IOException {
    int id = pick(model.alive());
    boolean tolerated = model.dead.isEmpty() && model.faults > 0;
    if (!tolerated && !model.learners.contains(id)) {
      return false;
    }
    ok("down @g --replica " + id);
    move("g/replica-" + id + "/data", "lost-" + names++);
    ok("up @g");
    return true;
  }

  // -------- backup and restore

  private boolean backup() throws Exception {
    int source = pick(model.alive());
    writer.write();
    Set<Integer> kept = writer.acknowledged();
    writer.write();
    long decided = 0;
    for (int id : model.alive()) {
      decided = Math.max(decided, lastDelivered(id));
    }
    long needed = decided;
    Await.until("the source has caught up", () -> lastDelivered(source) >= needed);
    String name = "backup-" + names++;
    ok("backup @g/replica-" + source + " @" + name);
    backups.add(new Saved(name, kept, writer.next()));
    return true;
  }

  private long lastDelivered(int id) throws IOException {
    JsonNode status = LocalReplica.in(group.path("g/replica-" + id)).ask().statusOrNull();
    return status == null ? -1 : status.path("lastDelivered").asLong();
  }

  /** Restores any backup since the last restore. Dead replicas get successors. */
  private boolean restore() throws Exception {
    Saved saved = pick(backups);
    writer.close();
    ok("down @g");
    for (int id : model.alive()) {
      move("g/replica-" + id + "/data", "before-" + names++);
    }
    StringBuilder command = new StringBuilder("restore @" + saved.name + " @g");
    for (int id : List.copyOf(model.dead)) {
      command.append(" --replace ").append(id);
      model.replace(id, nextId++);
    }
    ok(command + " --forget-later-decisions");
    ok("up @g");
    int first = writer.next();
    writer.keepOnly(saved.kept);
    writer.connect();
    assertThat(writer.stored())
        .as("writes after the backup are forgotten")
        .noneMatch(key -> key >= saved.later && key < first);
    backups.clear();
    check();
    return backup();
  }

  // -------- tools

  private <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }

  private void move(String from, String to) throws IOException {
    story.add("# mv " + from + " " + to);
    Files.move(group.path(from), group.path(to));
  }

  private void ok(String command) {
    story.add(command);
    group.ok(command);
  }

  private String refused(String command) {
    story.add("! " + command);
    return group.refused(command);
  }

  @Override
  public void close() {
    writer.close();
    group.close();
  }
}
