package dev.lockstep.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.MessageContext;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.typed.ModelTypesTest.Sku;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoredMapTest {
  private static final UUID NIL = new UUID(0, 0);
  private static final UUID MAX = new UUID(-1, -1);

  record Owned(String owner, UUID id) {}

  record Pair(long first, int second) {}

  enum Status {
    OPEN,
    DONE
  }

  enum Grown {
    @Since(2)
    BLOCKED,
    DONE,
    OPEN
  }

  enum Careless {
    BLOCKED,
    DONE,
    OPEN
  }

  enum Shrunk {
    OPEN
  }

  record Box<T>(T content) {}

  record Task(Box<Status> status, long id) {}

  record GrownTask(Box<Grown> status, long id) {}

  record CarelessTask(Box<Careless> status, long id) {}

  record ShrunkTask(Box<Shrunk> status, long id) {}

  record Wide(
      boolean flag,
      Status status,
      Sku sku,
      Currency currency,
      LocalTime time,
      LocalDateTime local,
      Year year,
      YearMonth month) {}

  private final TestHost host = new TestHost(Map.of());
  private final MessageContext context = new TestContexts().ordered();
  private Scope scope;

  @AfterEach
  void close() {
    host.close();
  }

  /** The same map as new code would declare it. */
  private <K, V> StoredMap<K, V> map(Class<K> key, Class<V> value) {
    scope = new Scope(host.store());
    StoredMap<K, V> map = new StoredMap<>(scope, "m", key, Codecs.of(value, ""));
    scope.begin(context, 1, false);
    return map;
  }

  private <K> StoredMap<K, Long> map(Class<K> key) {
    return map(key, Long.class);
  }

  private static <K> List<K> pages(Map<K, Long> first, Function<K, Map<K, Long>> next) {
    List<K> all = new ArrayList<>();
    for (Map<K, Long> page = first; !page.isEmpty(); page = next.apply(all.get(all.size() - 1))) {
      assertThat(page).hasSizeLessThanOrEqualTo(7);
      all.addAll(page.keySet());
    }
    return all;
  }

  @Test
  void aPrefixHasAllItsEntriesAndNoOthersInBothDirections() {
    StoredMap<Owned, Long> map = map(Owned.class);
    Random random = new Random(1);
    List<Owned> all = new ArrayList<>();
    for (String owner : List.of("an", "ann", "ann\0", "anna")) {
      Stream.concat(
              Stream.of(NIL, MAX, new UUID(Long.MAX_VALUE, Long.MAX_VALUE)),
              Stream.generate(() -> new UUID(random.nextLong(), random.nextLong())).limit(20))
          .forEach(id -> all.add(new Owned(owner, id)));
    }
    all.forEach(key -> map.put(key, 1L));
    all.sort(Comparator.comparing(Owned::owner).thenComparing(Owned::id));
    List<Owned> anns = all.subList(23, 46);
    StoredSlice<Owned, Long> ann = map.withPrefix("ann");
    assertThat(pages(ann.first(7), key -> ann.after(key, 7))).isEqualTo(anns);
    assertThat(pages(map.first(7), key -> map.after(key, 7))).isEqualTo(all);
    assertThat(ann.after(all.get(0), 99).keySet()).containsExactlyElementsOf(anns);
    assertThat(ann.after(all.get(50), 99)).isEmpty();
    assertThat(ann.before(all.get(0), 99)).isEmpty();
    assertThat(ann.before(all.get(90), 99)).hasSize(23);
    assertThat(ann.last(0)).isEmpty();
    assertThat(map.withPrefix("ann", MAX).last(9)).containsOnlyKeys(new Owned("ann", MAX));
    Collections.reverse(all);
    assertThat(pages(ann.last(7), key -> ann.before(key, 7))).isEqualTo(all.subList(46, 69));
    assertThat(pages(map.last(7), key -> map.before(key, 7))).isEqualTo(all);
  }

  @Test
  void aPrefixMayEndInTheHighestBytes() {
    StoredMap<Pair, Long> map = map(Pair.class);
    List<Long> firsts = List.of(255L, 256L, Long.MAX_VALUE);
    firsts.forEach(first -> map.put(new Pair(first, 1), 1L));
    for (long first : firsts) {
      assertThat(map.withPrefix(first).last(9)).containsOnlyKeys(new Pair(first, 1));
    }
  }

  @Test
  void aWrongPrefixIsRefused() {
    StoredMap<Pair, Long> map = map(Pair.class);
    assertThatThrownBy(() -> map.withPrefix(1))
        .hasMessage("in the prefix, Pair.first must have the type Long");
    assertThatThrownBy(() -> map.withPrefix(1L, 2, 3)).hasMessageContaining("1 to 2 components");
    assertThatThrownBy(map::withPrefix).hasMessageContaining("1 to 2 components");
    assertThatThrownBy(() -> map(String.class).withPrefix("a")).hasMessageContaining("a record");
    assertThatThrownBy(() -> map(Owned.class).withPrefix("a".repeat(KeyCodec.MAX_BYTES)))
        .isInstanceOf(RefusedException.class);
  }

  @Test
  void boundsThatOnlyLookAscendingAreRefused() {
    assertThatThrownBy(() -> map(Owned.class).range(new Owned("a", NIL), new Owned("a", MAX), 9))
        .hasMessageContaining("use withPrefix");
    assertThatThrownBy(() ->
            map(ClientIdentity.class)
                .range(new ClientIdentity(NIL), new ClientIdentity(new UUID(0, -1)), 9))
        .hasMessageContaining("signed");
    assertThatThrownBy(() -> map(Status.class).range(Status.OPEN, Status.DONE, 9))
        .hasMessageContaining("by name");
  }

  @Test
  void otherReversedBoundsAndThoseOfOldLogsGiveNothing() {
    StoredMap<Owned, Long> map = map(Owned.class);
    map.put(new Owned("a", new UUID(1, 1)), 1L);
    assertThat(map.range(new Owned("a", MAX), new Owned("a", new UUID(2, 0)), 9)).hasSize(1);
    assertThat(map.range(new Owned("b", NIL), new Owned("a", MAX), 9)).isEmpty();
    assertThat(map.range(new Owned("a", new UUID(2, 0)), new Owned("a", NIL), 9)).isEmpty();
    MessageContext old = new MessageContext(context.batch().withRulesVersion(3), NIL, 0, 0, 0);
    for (MessageContext each : Arrays.asList(old, null)) {
      scope.begin(each, 1, false);
      assertThat(map.range(new Owned("a", NIL), new Owned("a", MAX), 9)).isEmpty();
    }
  }

  @Test
  void theBytesOfKeysAreFixed() {
    Wide key =
        new Wide(
            true,
            Status.OPEN,
            new Sku(1),
            Currency.getInstance("EUR"),
            LocalTime.ofNanoOfDay(2),
            LocalDateTime.of(1970, 1, 4, 0, 0, 0, 4),
            Year.of(-1),
            YearMonth.of(1970, 2));
    KeyCodec codec = KeyCodec.of(Wide.class, "");
    byte[] bytes = codec.encode(new byte[0], key);
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo(
            "8000000000000001 5051464f00 746c762e3200 46565300 8000000000000002"
                .concat("8000000000000003 8000000000000004 7fffffffffffffff 800000000000001f")
                .replace(" ", ""));
    assertThat(codec.decode(bytes, 0)).isEqualTo(key);
    assertThat(codec.shape())
        .isEqualTo(
            "(flag boolean, status enum, sku string, currency currency, time local-time,"
                + " local local-date-time, year year, month year-month)");
    assertThatThrownBy(() -> map(Sku.class).put(new Sku(-1), 1L))
        .hasMessageStartingWith("a key has a toString()");
  }

  @Test
  void keysSurviveNewAndMovedConstants() {
    map(Task.class).put(new Task(new Box<>(Status.OPEN), 1), 5L);
    StoredMap<GrownTask, Long> map = map(GrownTask.class);
    scope.shapes.check(host.store(), 2);
    assertThat(map.withPrefix(new Box<>(Grown.OPEN)).first(9))
        .containsOnlyKeys(new GrownTask(new Box<>(Grown.OPEN), 1));
    GrownTask blocked = new GrownTask(new Box<>(Grown.BLOCKED), 2);
    assertThat(map.get(blocked)).isEmpty();
    assertThatThrownBy(() -> map.put(blocked, 6L)).hasMessageContaining("must be one of");
    scope.begin(context, 2, false);
    map.put(blocked, 6L);
    assertThat(map.first(1)).containsOnlyKeys(blocked);
  }

  private void assertRefused(Class<?> key, Class<?> value, String message) {
    map(key, value);
    assertThatThrownBy(() -> scope.shapes.check(host.store(), 2))
        .hasMessage("version 1 of the service " + message);
  }

  @Test
  void eachChangeOfATypeGetsItsOwnAdvice() {
    map(Task.class, Pair.class).put(new Task(new Box<>(Status.DONE), 1), new Pair(1, 2));
    String constants = "'m.status.content{key}: one of \"DONE\", \"OPEN\"'";
    assertRefused(
        ShrunkTask.class,
        Pair.class,
        "had \"DONE\" in "
            + constants
            + ", which this code lacks; keep it, and let the methods refuse it");
    assertRefused(
        CarelessTask.class,
        Pair.class,
        "did not have \"BLOCKED\" in "
            + constants
            + "; mark what is new with @Since and a later version");
    assertRefused(
        Task.class,
        Long.class,
        "had 'm: object', but this code has 'm: long'; add a new one beside it");
    assertRefused(
        Task.class,
        Owned.class,
        "had 'm.first: long', which this code lacks; nothing can be removed or renamed");
    assertThatThrownBy(() -> map(ShrunkTask.class, Pair.class).first(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("a stored key is no Shrunk for this code");
  }
}
