package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The years of a group of any application, generated from a seed: owners leave, keys are lost,
 * certificates end, files are damaged and backups are restored. Unlike {@link OperatorSequence},
 * the owners have separate folders, and each error is answered with the remedy that it names.
 */
final class YearsSequence implements AutoCloseable {
  /** Returns false if it does not apply to the group as it is. */
  private interface Action {
    boolean run() throws Exception;
  }

  private static final String REMEDY = "add( --new-generation)";

  private record Saved(String name, Set<Integer> kept) {}

  private final TestGroup group;
  private final Random random;
  private final Workload workload;
  private final Consortium owners;
  private final Verifiers verifiers;
  private final List<String> story = Collections.synchronizedList(new ArrayList<>());
  private final List<Saved> backups = new ArrayList<>();
  private final Set<Digest> generations = new HashSet<>();

  /** The writes that the group must have. */
  private final Set<Integer> acknowledged = new TreeSet<>();

  private Saved lastRestored;
  private int writes;
  private int commands = 100;

  YearsSequence(Path folder, long seed) throws IOException {
    group = new TestGroup(folder);
    random = new Random(new SplittableRandom(seed).nextLong());
    workload =
        pick(
            Stream.concat(
                    Stream.of(Workload.values()),
                    Stream.of(Workload.NOTARY, Workload.NOTARY, Workload.LEDGER))
                .toList());
    owners = new Consortium(group, workload, size(), story);
    verifiers = new Verifiers(group, owners, workload, random);
  }

  /** An SQL group tolerates at least one fault. */
  private int size() {
    if (workload == Workload.SQL) {
      return 4;
    }
    return workload.needsOneFolder() ? 1 : pick(List.of(1, 2, 4));
  }

  /** The commands so far. */
  String story() {
    return String.join("\n", story) + "\nlog: " + group.log();
  }

  /** Returns the application and the actions. */
  String run(int length) throws Exception {
    Map<String, Action> actions = new TreeMap<>();
    actions.put("replace an owner", this::replaceOwner);
    actions.put("rotate a key", this::rotateKey);
    actions.put("lose a key", this::loseKey);
    actions.put("end a certificate", this::endCertificate);
    actions.put("back up", this::backUp);
    actions.put("damage a backup", this::damageBackup);
    actions.put("damage a mirror", this::damageMirror);
    actions.put("lose a machine", this::loseMachine);
    actions.put("restore", () -> restore(pick(backups), ""));
    actions.put(
        "restore again", () -> restore(lastRestored == null ? backups.get(0) : lastRestored, ""));
    actions.put("kill -9", this::kill);
    actions.put("switch the rules", this::switchRules);
    List<String> done = new ArrayList<>(List.of(workload + " on " + owners.members.size()));
    // A database of release 0.6 cannot be rolled.
    if (random.nextInt(5) == 0 && Jvms.hasOlderRelease() && workload != Workload.SQL) {
      done.add("upgrade");
      foundInOlderRelease();
    } else {
      owners.found(false, pick(List.of(20, 10_000)));
      workload.prepare(group);
      backUp();
    }
    generations.add(cluster().cluster().domains().now());
    if (owners.keys.isEmpty()) {
      assertThat(owners.refused("view @g show")).contains("'lockstep restore --managers'");
      restoreWithNewKey(0);
    }
    check();
    for (int steps = 0; steps < length; ) {
      String name = pick(actions.keySet());
      story.add("## " + name);
      if (actions.get(name).run()) {
        done.add(name);
        steps++;
        check();
      }
    }
    return String.join(", ", done);
  }

  private void foundInOlderRelease() throws Exception {
    owners.found(true, pick(List.of(20, 10_000)));
    workload.prepare(group);
    write();
    owners.awaitCaughtUp(0);
    owners.okInOlderRelease("backup @" + owners.replica(0) + " @older");
    owners.ok("log @older verify");
    backups.add(new Saved("older", Set.copyOf(acknowledged)));
    for (int id : owners.members) {
      owners.stop(id);
      owners.up(List.of(id));
      write();
    }
  }

  // -------- what must hold after every action

  private void check() throws Exception {
    assertThat(workload.stored(group, writes)).as("acknowledged writes").containsAll(acknowledged);
    write();
    if (workload.hasLedger()) {
      verifiers.checkReceipt();
    }
    if (workload == Workload.NOTARY) {
      int state = random.nextInt(writes);
      if (verifiers.spendAgain(state)) {
        assertThat(acknowledged.add(state))
            .as("a restore had said that the spend of %d is lost", state)
            .isTrue();
      }
    }
    checkPresentManagers();
    if (!owners.formerKeys.isEmpty()) {
      FormerManagers.assertPowerless(group, owners, someManagers(), workload, commands++, random);
    }
  }

  private void write() {
    int number = writes++;
    story.add("# write " + number);
    workload.write(group, number);
    acknowledged.add(number);
  }

  /** As few of the present managers as a change needs. */
  private List<Integer> someManagers() throws IOException {
    List<Integer> managers = new ArrayList<>(owners.keys.keySet());
    Collections.shuffle(managers, random);
    return managers.subList(0, Math.min(managers.size(), cluster().view().managers().needed()));
  }

  private void checkPresentManagers() throws IOException {
    String command =
        random.nextInt(4) == 0
            ? "view @g revoke c2-" + commands++
            : workload.managersCommand(commands++);
    Commands.Output done = owners.carryOut(command, someManagers());
    assertThat(done.code()).as("the present managers can do everything: %s", done.err()).isZero();
  }

  // -------- owners and keys

  private boolean switchRules() throws IOException {
    if (cluster().view().hasNewestRules()) {
      return false;
    }
    owners.decide("upgrade @g --yes");
    return true;
  }

  private boolean replaceOwner() throws Exception {
    int old = pick(owners.members);
    replace(old);
    owners.stopIfRunning(old);
    return true;
  }

  private void replace(int old) throws Exception {
    Consortium.Newcomer next = owners.newcomer();
    String command = "view @g replace " + old + " --public " + next.publicFile();
    owners.decide(command);
    owners.handOut("g", owners.home(next.id()));
    owners.up(List.of(next.id()));
    owners.decide(command);
    owners.swap(old, next);
  }

  private boolean rotateKey() throws IOException {
    int manager = pick(owners.keys.keySet());
    String key = replaceKey(manager);
    owners.loseKey(manager);
    owners.keys.put(manager, key);
    return true;
  }

  private String replaceKey(int manager) {
    String key = owners.newKey(manager);
    owners.decide(
        "view @g "
            + (owners.hasOwners ? "replace-manager " + manager + " --public" : "set-managers")
            + " @"
            + key
            + "/public.yaml");
    return key;
  }

  private boolean loseKey() throws Exception {
    int manager = pick(owners.keys.keySet());
    owners.loseKey(manager);
    if (owners.keys.size() < 3) {
      assertThat(owners.refused("view @g revoke c3-1"))
          .containsAnyOf("--propose", "'lockstep restore --managers'");
      restoreWithNewKey(manager);
    } else if (owners.carryOut("view @g set-faults 0", owners.keys.keySet()).code() != 0) {
      // Had the others been allowed to lower f, the next check would find them locked out.
      owners.keys.put(manager, replaceKey(manager));
    }
    return true;
  }

  private void restoreWithNewKey(int manager) throws Exception {
    owners.keys.put(manager, owners.newKey(manager));
    backUp();
    List<String> keys = new ArrayList<>();
    for (String folder : owners.keys.values()) {
      keys.add(
          new SigningPublicKey(ManagerKey.load(group.path(folder + "/key.pem")).publicKey())
              .toString());
    }
    restore(backups.get(backups.size() - 1), " --managers " + String.join(",", keys));
  }

  private boolean endCertificate() throws Exception {
    Instant end =
        Clients.renew(cluster(), "client", Duration.ofSeconds(1))
            .certificate()
            .getNotAfter()
            .toInstant();
    Await.until("the certificate's end", () -> Instant.now().isAfter(end));
    assertThatThrownBy(() -> workload.stored(group, writes))
        .hasMessageContaining("expired")
        .hasMessageContaining("--renew");
    owners.ok("view @g show");
    owners.ok("client-cert @g client --renew --days 365");
    return true;
  }

  // -------- crashes, damage and restores

  private boolean kill() throws Exception {
    int id = pick(owners.members);
    owners.stop(id);
    owners.startInOwnJvms(List.of(id));
    write();
    write();
    owners.stop(id);
    owners.up(List.of(id));
    return true;
  }

  private boolean backUp() throws Exception {
    write();
    int id = pick(owners.members);
    owners.awaitCaughtUp(id);
    String name = owners.newName("backup");
    owners.ok("backup @" + owners.replica(id) + " @" + name);
    backups.add(new Saved(name, Set.copyOf(acknowledged)));
    return true;
  }

  /** A copy of the newest backup loses its last log file, or the end of any file. */
  private boolean damageBackup() throws Exception {
    backUp();
    String copy = owners.newName("damaged");
    group.copy(backups.get(backups.size() - 1).name, copy);
    List<Path> files;
    try (Stream<Path> all = Files.walk(group.path(copy))) {
      files =
          all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 2)
              .sorted()
              .toList();
    }
    List<Path> segments = files.stream().filter(file -> file.toString().endsWith(".seg")).toList();
    if (random.nextBoolean() && !segments.isEmpty()) {
      story.add("# the last log file is lost");
      Files.delete(segments.get(segments.size() - 1));
    } else {
      Path file = pick(files);
      story.add("# cut " + file);
      byte[] bytes = Files.readAllBytes(file);
      Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length - 2)));
    }
    owners.refused("log @" + copy + " verify");
    return true;
  }

  private boolean damageMirror() throws Exception {
    if (workload.hasLedger()) {
      verifiers.damageMirror(acknowledged);
    }
    return workload.hasLedger();
  }

  /** A machine is gone with all its keys. Four owners replace it, and fewer must restore. */
  private boolean loseMachine() throws Exception {
    int old = pick(owners.members);
    owners.stop(old);
    if (owners.hasOwners) {
      owners.loseKey(old);
    }
    group.delete(owners.hasOwners ? owners.home(old) : owners.replica(old));
    if (owners.members.size() == 4 && random.nextBoolean()) {
      replace(old);
      return true;
    }
    Consortium.Newcomer next = owners.newcomer();
    owners.members.remove(old);
    List<Integer> machines = stopAll();
    owners.swap(old, next);
    machines.add(next.id());
    restoreOn(machines, pick(backups), " --successor " + old + "=" + next.publicFile());
    return true;
  }

  private boolean restore(Saved saved, String options) throws Exception {
    if (workload == Workload.NOTARY && random.nextInt(4) > 0) {
      verifiers.mirror(acknowledged);
      if (random.nextBoolean()) {
        write();
      }
    }
    restoreOn(stopAll(), saved, options);
    return true;
  }

  /**
   * Returns the members in a random order. Each loses its data, or all but its keys and settings.
   */
  private List<Integer> stopAll() throws Exception {
    boolean losesVolumes = random.nextBoolean();
    List<Integer> machines = new ArrayList<>(owners.members);
    int view = cluster().view().id();
    for (int id : machines) {
      Await.until(
          "replica " + id + " has recorded the view",
          () -> ClusterDirectory.open(group.path(owners.home(id))).view().id() >= view);
    }
    for (int id : machines) {
      owners.stop(id);
      for (String name : group.path(owners.replica(id)).toFile().list()) {
        if (name.equals("data") || (losesVolumes && name.startsWith("restored-"))) {
          group.delete(owners.replica(id) + "/" + name);
        }
      }
    }
    Collections.shuffle(machines, random);
    return machines;
  }

  private void restoreOn(List<Integer> machines, Saved saved, String options) throws Exception {
    String first = owners.home(machines.get(0));
    String restore =
        "restore @"
            + saved.name
            + " @%s --forget-later-decisions"
            + (saved.name.equals("older") ? " --accept-unvouched" : "");
    String begin = restore.formatted(first) + options;
    Commands.Output done = owners.run(begin);
    for (int remedies = 0; done.code() != 0; remedies++) {
      assertThat(remedies).as(done.err()).isLessThan(2);
      assertThat(done.err()).containsPattern(REMEDY);
      begin += done.err().replaceFirst("(?s).*" + REMEDY + ".*", "$1");
      done = owners.run(begin);
    }
    assertThat(done.out()).contains("cannot know what was decided after that");
    for (int id : machines.subList(1, owners.hasOwners ? machines.size() : 1)) {
      group.copy(first + "/cluster.yaml", owners.home(id) + "/cluster.yaml");
      owners.ok(
          restore.formatted(owners.home(id))
              + done.out().replaceFirst("(?s).*( --join \\w+).*", "$1"));
    }
    owners.handOut(first, "g");
    assertThat(generations.add(cluster().cluster().domains().now()))
        .as("two histories never share an origin")
        .isTrue();
    owners.up(machines);
    lastRestored = saved;
    acknowledged.clear();
    acknowledged.addAll(saved.kept);
    if (workload.hasLedger()) {
      acknowledged.addAll(verifiers.onRestored());
    } else if (workload == Workload.SHARDS) {
      assertThat(owners.refused("kv @s count")).contains("shards reconcile");
      Commands.Output reconciled = owners.run("shards reconcile @s --apply");
      if (reconciled.code() != 0) {
        assertThat(switchRules()).as(reconciled.err()).isTrue();
        owners.ok("shards reconcile @s --apply");
      }
    }
  }

  private ClusterDirectory cluster() throws IOException {
    return ClusterDirectory.open(group.path("g"));
  }

  private <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }

  @Override
  public void close() {
    owners.close();
    group.close();
  }
}
