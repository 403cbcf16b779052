package dev.lockstep.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.apps.secret.Recovery;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.testsupport.Await;
import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A careless operator takes drawn steps, and now and then gives up what a refusal names. Every
 * other secret must stay readable and hidden from f replicas. The system properties {@code
 * sequences.count} and {@code sequences.seed} set the number of sequences and the first seed.
 */
@Tag("slow")
class SecretSequenceTest extends GroupTest {
  private static final int STEPS = 6;
  private static final Pattern GIVE_UP = Pattern.compile("--give-up ([a-z0-9,]+)");

  /** The reader is empty if it has none. */
  private record Secret(String value, String owner, String reader) {}

  private final SortedMap<String, Secret> secrets = new TreeMap<>();

  /** The lowest threshold with which the replicas were seen to store each value. */
  private final Map<String, Integer> lowest = new TreeMap<>();

  private final Map<String, String> firstValues = new TreeMap<>();
  private final List<String> story = new ArrayList<>();
  private final Set<String> wentBack = new HashSet<>();
  private EmbeddedReplicas replicas;
  private SplittableRandom random;
  private int names;

  static LongStream seeds() {
    long first = Long.getLong("sequences.seed", 1);
    return LongStream.range(first, first + Long.getLong("sequences.count", Sizes.of(2, 5)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void secretsOutliveTheSteps(long seed) throws Exception {
    random = new SplittableRandom(seed);
    try (EmbeddedReplicas started = new EmbeddedReplicas(group)) {
      replicas = started;
      group.ok(
          "secret init @g --faults 1 --base-port "
              + group.basePort()
              + " --replicas "
              + (random.nextInt(4) == 0 ? 7 : 4));
      replicas.follow();
      for (int step = 0; step < STEPS; step++) {
        while (secrets.size() < 2) {
          put(fresh(), fresh());
        }
        step(List.copyOf(secrets.keySet()).get(random.nextInt(secrets.size())));
        check();
      }
    } catch (Exception | AssertionError e) {
      throw new AssertionError(story + ": " + e, e);
    }
    System.out.println("secret sequence " + seed + " passed: " + story);
  }

  private String fresh() {
    return "n" + ++names;
  }

  private String client() {
    String name = fresh();
    group.ok("client-cert @g " + name + " --role admin");
    return name;
  }

  private void put(String name, String value) throws IOException {
    Secret secret = new Secret(value, client(), random.nextBoolean() ? client() : "");
    Files.writeString(group.path("value"), value);
    group.ok(
        "secret put @g/client-"
            + secret.owner
            + " "
            + name
            + " @value"
            + (secret.reader.isEmpty() ? "" : " --reader " + secret.reader));
    secrets.put(name, secret);
    firstValues.putIfAbsent(name, value);
    noteThresholds();
  }

  private void noteThresholds() {
    secrets.forEach((name, secret) ->
        lowest.merge(
            secret.value, new Recovery(replicas.host(), name).info().threshold(), Math::min));
  }

  /** The owners write again, and not all of them choose another value. */
  private void rotate() throws IOException {
    story.add("rotate");
    for (String name : List.copyOf(secrets.keySet())) {
      Secret old = secrets.get(name);
      boolean isNew = random.nextInt(4) > 0;
      String value = isNew ? fresh() : random.nextBoolean() ? old.value : firstValues.get(name);
      Files.writeString(group.path("value"), value);
      Commands.Output put =
          group.run(
              "secret put @g/client-"
                  + old.owner
                  + " "
                  + name
                  + " @value --co-owner"
                  + (isNew ? " --new-value" : ""));
      if (put.code() == 0) {
        secrets.put(name, new Secret(value, old.owner, old.reader));
        if (lowest.getOrDefault(value, Integer.MAX_VALUE) <= replicas.view().faults()) {
          wentBack.add(name);
        }
      } else {
        assertThat(put.err()).contains("its threshold needs f more members");
      }
    }
    noteThresholds();
  }

  private void step(String name) throws Exception {
    int size = replicas.members().size();
    int faults = replicas.view().faults();
    int some = replicas.members().get(random.nextInt(size));
    switch (random.nextInt(8)) {
      case 0 -> {
        String owner = secrets.get(name).owner;
        if (random.nextBoolean()) {
          promote(name);
        }
        attempt("view revoke @g " + owner);
      }
      case 1 -> loseKey(name);
      case 2 -> expire(name);
      case 3 -> {
        replicas.add();
        attempt("view remove @g " + some);
      }
      case 4 -> {
        if (size > 3) {
          attempt("view remove @g " + some + " --faults " + Math.min(faults, (size - 2) / 3));
        } else {
          replicas.add();
        }
      }
      case 5 -> {
        int next = faults < (size - 1) / 3 ? faults + 1 : Math.max(0, faults - 1);
        if (random.nextInt(4) > 0) {
          reshare(" --threshold " + (next + 1));
        }
        if (random.nextBoolean()) {
          rotate();
        }
        if (next != faults) {
          attempt("view set-faults @g " + next);
        }
      }
      case 6 -> reshare("");
      default -> restore();
    }
    replicas.follow();
  }

  private void reshare(String option) {
    story.add("reshare" + option);
    secrets.values().forEach(each -> group.run("secret reshare @g/client-" + each.owner + option));
    noteThresholds();
  }

  /** Returns whether the step was taken. */
  private boolean attempt(String line) {
    Commands.Output first = group.run(line);
    story.add(line + (first.code() == 0 ? "" : " (refused)"));
    if (first.code() == 0) {
      return true;
    }
    Matcher named = GIVE_UP.matcher(first.err());
    assertThat(named.find()).as(first.err()).isTrue();
    if (random.nextInt(3) > 0) {
      return false;
    }
    story.add(named.group());
    assertThat(group.ok(line + " " + named.group())).contains("given up");
    List.of(named.group(1).split(",")).forEach(secrets::remove);
    return true;
  }

  private boolean promote(String name) {
    Secret secret = secrets.get(name);
    if (!secret.reader.isEmpty()) {
      group.ok("secret promote @g " + name + " " + secret.reader);
      group.ok("secret revoke @g/client-" + secret.reader + " " + name + " " + secret.owner);
      secrets.put(name, new Secret(secret.value, secret.reader, ""));
    }
    return !secret.reader.isEmpty();
  }

  private void loseKey(String name) throws IOException {
    story.add("the owner of " + name + " loses its key");
    group.delete("g/client-" + secrets.get(name).owner + "/key.pem");
    if (!promote(name)) {
      String keys =
          holders(name).stream()
              .map(id -> " --signing-key @g/replica-" + id + "/signing-key.pem")
              .collect(Collectors.joining());
      assertThat(output("secret recover " + backup() + " " + name + keys))
          .isEqualTo(secrets.get(name).value);
      group.ok("secret discard @g " + name);
      put(name, fresh());
    }
  }

  private void expire(String name) throws Exception {
    story.add("the owner of " + name + " expires");
    Clients.renew(
        ClusterDirectory.open(group.path("g")), secrets.get(name).owner, Duration.ofMillis(1));
    Await.until(
        "the expiry",
        () ->
            group
                .json("secret status @g")
                .get("without_usable_owner")
                .toString()
                .contains('"' + name + '"'));
    group.ok("client-cert @g " + secrets.get(name).owner + " --renew --days 100");
  }

  private String backup() {
    String name = "@" + fresh();
    group.ok("backup @g/replica-" + replicas.host().replica() + " " + name + " --no-vouchers");
    return name;
  }

  /**
   * Of the replicas' folders only some signing keys are left. The operator finds one more after
   * each refusal.
   */
  private void restore() throws IOException {
    String backup = backup();
    List<Integer> lost = new ArrayList<>(replicas.members());
    Collections.shuffle(lost, new Random(random.nextLong()));
    replicas.close();
    Path away = Files.createDirectory(group.path(fresh()));
    for (int id : lost) {
      Files.move(group.path("g/replica-" + id), away.resolve("" + id));
    }
    do {
      int id = lost.remove(0);
      Files.copy(
          away.resolve(id + "/signing-key.pem"),
          Files.createDirectory(group.path("g/replica-" + id)).resolve("signing-key.pem"));
    } while (!attempt(
        "restore "
            + backup
            + " @g --forget-later-decisions --accept-unvouched"
            + lost.stream().map(id -> " --replace " + id).collect(Collectors.joining())));
    replicas.follow();
    group.ok("secret resume @g --accept-unvouched");
  }

  private String output(String line) throws IOException {
    String file = fresh();
    group.ok(line + " --out @" + file);
    return Files.readString(group.path(file));
  }

  /** The members whose keys do open a share. */
  private List<Integer> holders(String name) throws IOException {
    Recovery stored = new Recovery(replicas.host(), name);
    List<Integer> found = new ArrayList<>();
    for (int id : replicas.members()) {
      stored
          .seal(
              ReplicaCredentials.load(group.path("g/replica-" + id)),
              Recovery.publicKey(new byte[Recovery.KEY_BYTES]))
          .ifPresent(share -> found.add(id));
    }
    return found;
  }

  private void check() throws IOException {
    for (Map.Entry<String, Secret> each : secrets.entrySet()) {
      assertThat(output("secret get @g/client-" + each.getValue().owner + " " + each.getKey()))
          .isEqualTo(each.getValue().value);
    }
    noteThresholds();
    JsonNode status = group.json("secret status @g");
    for (JsonNode shown : status.get("secrets")) {
      String name = shown.get("name").asText();
      boolean isExposed = status.get("exposed").toString().contains('"' + name + '"');
      assertThat(holders(name)).hasSize(shown.get("shares").asInt());
      boolean isDoubtful = status.get("possibly_exposed").toString().contains('"' + name + '"');
      if (secrets.containsKey(name)) {
        // Only an owner that puts an exposed value back can get here with one.
        if (!isDoubtful || !wentBack.contains(name)) {
          assertThat(lowest.get(secrets.get(name).value))
              .isGreaterThan(Math.max(1, replicas.view().faults()));
        }
        assertThat(isExposed).isFalse();
        assertThat(shown.get("ownerless").asBoolean()).isFalse();
      } else {
        assertThat(
                shown.get("ownerless").asBoolean()
                    || shown.get("stale").asBoolean()
                    || isExposed
                    || isDoubtful)
            .as("status shows what was given up: %s", shown)
            .isTrue();
        group.ok("secret discard @g " + name);
      }
    }
  }
}
