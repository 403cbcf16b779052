package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.shards.DirectGroup.Parcel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restores any subset of three groups from any earlier backups, in any order, and follows the
 * advice of {@code reconcile}. {@code -Drestores=N} runs more seeds.
 */
@Tag("integration")
class RestoreOrderTest {
  private static final List<String> KEYS = List.of("", "b", "c", "d", "e", "f", "g", "h");
  private static final Pattern EARLIER = Pattern.compile("an earlier one of group ([abc or]+)\\b");
  private static final Pattern ADD = Pattern.compile("--group ([abc])=DIR");
  private static final Pattern KEEP = Pattern.compile("--keep ([abc])");

  /** A value counts the writes, and so shows which of two is newer. */
  private record Backup(byte[] state, Map<String, Integer> values) {}

  private final DirectStore all = new DirectStore(DirectGroup.store("a", "b", "c"));

  /** The groups that the store's file lists. */
  private final DirectStore store = new DirectStore(new ArrayList<>(all.groups()));

  private final Map<String, List<Backup>> backups = new HashMap<>();
  private final Map<String, Backup> chosen = new TreeMap<>();
  private final Map<String, Integer> latest = new HashMap<>();
  private final Set<String> unreconciled = new HashSet<>();
  private Random random;
  private int writes;
  private boolean isUnreliable;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("restores", 8));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void write() {
    String key = any(KEYS);
    if (store.owner(key) != null) {
      store.put(key, Integer.toString(++writes));
      latest.put(key, writes);
    }
  }

  /** Like the commands, it first finishes interrupted moves. It may be interrupted itself. */
  private void move() {
    store.resume();
    DirectGroup source = store.owner(any(KEYS));
    DirectGroup target = any(store.groups().stream().filter(each -> each != source).toList());
    int from = random.nextInt(KEYS.size());
    int to = from + 1 + random.nextInt(KEYS.size());
    KeyRange keys = range(KEYS.get(from), to < KEYS.size() ? KEYS.get(to) : null);
    if (source == null || source.status().owned(keys).isEmpty()) {
      return;
    }
    Move plan = source.plan(target, source.status().owned(keys).get(0));
    int stop = random.nextInt(6);
    Parcel parcel = stop > 0 ? source.seal(plan) : null;
    if (stop == 2) {
      target.adopt(parcel);
    } else if (stop > 2) {
      source.finish(plan, target);
    }
  }

  private void backUp(DirectGroup group) {
    GroupStatus status = group.status();
    Map<String, Integer> values = new HashMap<>(latest);
    values
        .keySet()
        .removeIf(key ->
            !group.serves(key)
                && (store.owner(key) != null
                    || status.sealed().stream()
                        .noneMatch(slice -> slice.range().contains(Fixtures.bytes(key)))));
    backups
        .computeIfAbsent(group.name, name -> new ArrayList<>())
        .add(new Backup(group.snapshot(), values));
  }

  private void live(int steps, boolean withBackups) {
    for (int i = 0; i < steps; i++) {
      int choice = random.nextInt(withBackups ? 8 : 6);
      if (choice < 4) {
        write();
      } else if (choice < 6) {
        move();
      } else {
        backUp(any(store.groups()));
      }
    }
  }

  private void drain(DirectGroup group) {
    store.resume();
    store.groups().remove(group);
    group.status().owned(KeyRange.ALL).forEach(keys -> group.move(any(store.groups()), keys));
  }

  private void list(String name) {
    if (!store.groups().contains(all.named(name))) {
      store.groups().add(all.named(name));
    }
  }

  private void restore(String name) {
    store.named(name).restore(chosen.get(name).state());
    unreconciled.add(name);
  }

  /** Returns what the command says, and checks that it deletes no key's last copy unasked. */
  private String reconcile(String... options) {
    Set<String> before = storedKeys();
    String said;
    try {
      said = String.join("\n", store.reconcile(this::dieSometimes, options));
      unreconciled.clear();
    } catch (ShardException refused) {
      said = refused.getMessage();
    } catch (LocalStore.Killed killed) {
      said = reconcile(options);
    }
    if (!List.of(options).toString().contains("--keep")) {
      assertThat(storedKeys()).as(said).containsAll(before);
    }
    return said;
  }

  private void dieSometimes() {
    if (isUnreliable && random.nextInt(5) == 0) {
      throw new LocalStore.Killed();
    }
  }

  private Set<String> storedKeys() {
    return store.groups().stream()
        .flatMap(group -> group.storedKeys().stream())
        .collect(Collectors.toSet());
  }

  /** Restores again the groups that the advice names, and gives up what is missing after that. */
  private boolean followAdvice() {
    Set<String> repeated = new HashSet<>();
    List<String> options = new ArrayList<>();
    boolean choseBetweenCopies = false;
    for (int round = 0; round < 12; round++) {
      String said = reconcile(options.toArray(String[]::new));
      List<String> named =
          EARLIER
              .matcher(said)
              .results()
              .flatMap(found -> Pattern.compile(" or ").splitAsStream(found.group(1)))
              .filter(name -> chosen.containsKey(name) && repeated.add(name))
              .toList();
      Matcher keep = KEEP.matcher(said);
      Matcher add = ADD.matcher(said);
      if (add.find()) {
        list(add.group(1));
      } else if (!named.isEmpty()) {
        named.forEach(this::restore);
      } else if (said.contains("--give-up")) {
        options.add("--give-up");
      } else if (keep.find()) {
        options.add(keep.group());
        choseBetweenCopies = true;
      } else {
        return choseBetweenCopies;
      }
    }
    throw new AssertionError("the advice does not end");
  }

  private void restoreSome(boolean keepsRunning) {
    List<String> order = new ArrayList<>(List.of("a", "b", "c"));
    Collections.shuffle(order, random);
    chosen.clear();
    List<String> subset = order.subList(0, 1 + random.nextInt(3));
    subset.forEach(this::list);
    for (String name : subset) {
      chosen.put(name, any(backups.get(name)));
      restore(name);
      if (random.nextInt(4) > 0) {
        reconcile();
      }
      if (keepsRunning && unreconciled.isEmpty()) {
        live(4, false);
      }
    }
  }

  private void begin(int seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    store.groups().forEach(this::backUp);
    live(40, true);
    if (random.nextInt(3) == 0) {
      drain(any(store.groups()));
    }
  }

  private void assertServing() {
    KEYS.forEach(key -> assertThat(store.get(key)).isNotEqualTo("not served"));
    assertThat(store.reconcile()).isEmpty();
    live(6, false);
    store.resume();
  }

  /** Giving up is no excuse here: it may only concern data that no restored backup held. */
  @ParameterizedTest
  @MethodSource("seeds")
  void everyKeyOfARestoredBackupIsServedWithAValueThatIsNotOlder(int seed) {
    begin(seed);
    restoreSome(false);
    assertThat(followAdvice()).as("had to choose between copies").isFalse();
    for (Backup backup : chosen.values()) {
      backup
          .values()
          .forEach((key, value) -> {
            assertThat(store.get(key)).as("key '%s'", key).containsOnlyDigits();
            assertThat(Integer.parseInt(store.get(key))).isGreaterThanOrEqualTo(value);
          });
    }
    assertServing();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void repeatedRestoresWithWritesMovesAndKillsDeleteNoLastCopyUnasked(int seed) {
    begin(-seed);
    isUnreliable = true;
    for (int incident = 0; incident < 3; incident++) {
      restoreSome(true);
      followAdvice();
      assertServing();
      live(12, true);
    }
  }
}
