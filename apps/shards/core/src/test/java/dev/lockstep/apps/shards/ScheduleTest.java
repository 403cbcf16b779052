package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.shards.DirectGroup.Parcel;
import dev.lockstep.apps.shards.DirectGroup.Redirect;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.kv.KeyValueStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three groups under seeded schedules: moves overlap, steps are late, repeated and cancelled, and
 * replicas restart. {@code -Dschedules=N} runs more seeds.
 */
class ScheduleTest {
  private static final List<String> KEYS = List.of("", "b", "c", "d", "e", "f", "g", "h", "i", "j");

  private final List<DirectGroup> groups = DirectGroup.store("a", "b", "c");
  private final Map<String, KeyValueStore.Entry> model = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private final List<Move> plans = new ArrayList<>();
  private final List<Parcel> parcels = new ArrayList<>();
  private RangeMap client = RangeMap.of("a", 0);
  private Random random;
  private int adoptions;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("schedules", 4));
  }

  private DirectGroup named(String name) {
    return groups.get(name.charAt(0) - 'a');
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private <T> T recent(List<T> all) {
    return any(random.nextInt(5) == 0 ? all : all.subList(Math.max(0, all.size() - 3), all.size()));
  }

  private List<DirectGroup> owners(String key) {
    return groups.stream().filter(group -> group.serves(key)).toList();
  }

  private void run(int steps) {
    for (int i = 0; i < steps; i++) {
      try {
        step();
      } catch (ShardException refused) {
        // Most late and repeated steps are refused.
      }
      for (String key : KEYS) {
        List<DirectGroup> owners = owners(key);
        assertThat(owners).as("owners of '%s'", key).hasSizeLessThan(2);
        owners.forEach(owner ->
            assertThat(owner.store().get(bytes(key)))
                .isEqualTo(Optional.ofNullable(model.get(key))));
      }
    }
  }

  private void step() {
    int choice = random.nextInt(20);
    if (choice < 5) {
      write(any(KEYS));
    } else if (choice < 8 || plans.isEmpty()) {
      plan();
    } else if (choice < 11 || parcels.isEmpty()) {
      Move plan = recent(plans);
      Optional.ofNullable(named(plan.source()).seal(plan)).ifPresent(parcels::add);
    } else if (choice < 14) {
      Parcel parcel = recent(parcels);
      named(parcel.slice().target()).adopt(parcel);
      adoptions++;
    } else if (choice < 16) {
      Move slice = recent(parcels).slice();
      Optional.ofNullable(named(slice.target()).attest(Operation.ATTEST_ADOPTED, slice, 0, 3))
          .ifPresent(note -> named(slice.source()).drop(slice, note));
    } else if (choice < 17) {
      any(groups).restart();
    } else if (choice < 19) {
      Move plan = recent(plans);
      switch (random.nextInt(4)) {
        case 0 -> named(plan.source()).call(Operation.CANCEL, plan::writeTo, ByteReader::flag);
        case 1 -> named(plan.target()).call(Operation.RELEASE, plan::writeTo);
        case 2 -> named(plan.source()).call(Operation.PLAN, plan::writeTo);
        default -> named(plan.target()).expect(plan, 0);
      }
    } else {
      resume(any(groups));
    }
  }

  private void plan() {
    DirectGroup source = any(groups);
    int from = random.nextInt(KEYS.size());
    int to = from + 1 + random.nextInt(KEYS.size());
    List<KeyRange> owned =
        source.status().owned(range(KEYS.get(from), to < KEYS.size() ? KEYS.get(to) : null));
    if (!owned.isEmpty() && source.status().outgoing() == null) {
      plans.add(source.plan(any(groups), any(owned)));
    }
  }

  /** Follows redirects as the router does. Returns false while the key is in transit. */
  private boolean write(String key) {
    while (true) {
      String owner = client.ownerOfStart(KeyRange.only(bytes(key)));
      try {
        if (random.nextInt(6) == 0) {
          named(owner).store().delete(bytes(key));
          model.remove(key);
        } else {
          byte[] value = bytes("v" + random.nextInt(1000));
          long version = named(owner).store().put(bytes(key), value);
          assertThat(version).isGreaterThan(versions.getOrDefault(key, 0L));
          versions.put(key, version);
          model.put(key, new KeyValueStore.Entry(bytes(key), value, version));
        }
        return true;
      } catch (Redirect redirect) {
        client = client.learn(redirect.claim, owner);
        if (client.ownerOfStart(KeyRange.only(bytes(key))).equals(owner)) {
          assertThat(owners(key)).as("a client waits only for a key in transit").isEmpty();
          return false;
        }
      }
    }
  }

  private void resume(DirectGroup source) {
    Move plan = source.status().outgoing();
    if (plan != null) {
      source.finish(plan, named(plan.target()));
    }
  }

  private void settle() {
    groups.forEach(this::resume);
    assertThat(groups).allMatch(group -> group.status().outgoing() == null);
    KEYS.forEach(key -> assertThat(owners(key)).as("owners of '%s'", key).hasSize(1));
    long served =
        KEYS.stream().filter(key -> owners(key).get(0).store().get(bytes(key)).isPresent()).count();
    assertThat(groups.stream().mapToLong(group -> group.data.size()).sum()).isEqualTo(served);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noKeyHasTwoOwnersOrLosesAWrite(int seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    KEYS.forEach(this::write);
    run(250);
    settle();
    assertThat(KEYS).allMatch(this::write);
    assertThat(adoptions).isPositive();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void afterRestoresEveryKeyHasOneOwnerAndOtherGroupsKeepTheirs(int seed) {
    random = new Random(seed * 0xC2B2AE3D27D4EB4FL);
    KEYS.forEach(this::write);
    Map<String, byte[]> backups = new HashMap<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      run(50);
      DirectGroup group = any(groups);
      backups.put(group.name, group.snapshot());
    }
    run(50);
    Map<String, Optional<KeyValueStore.Entry>> kept = new HashMap<>();
    KEYS.stream()
        .filter(key -> owners(key).stream().anyMatch(owner -> !backups.containsKey(owner.name)))
        .forEach(key -> kept.put(key, Optional.ofNullable(model.get(key))));
    backups.forEach((name, backup) -> named(name).restore(backup));

    new DirectStore(groups).reconcile("--give-up");
    KEYS.forEach(key -> assertThat(owners(key)).hasSizeLessThan(2));
    settle();
    kept.forEach(
        (key, entry) -> assertThat(owners(key).get(0).store().get(bytes(key))).isEqualTo(entry));

    // The old notes are still replayed, and clients start again.
    client = RangeMap.of("a", 0);
    versions.clear();
    model.clear();
    KEYS.forEach(key ->
        owners(key).get(0).store().get(bytes(key)).ifPresent(entry -> model.put(key, entry)));
    run(60);
    settle();
  }
}
