package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.InvocationException;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client and the mover, on groups of one replica. */
@Timeout(300)
class ShardedStoreTest {
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz";

  private LocalStore store;
  private ShardedStore client;

  @BeforeEach
  void start(@TempDir Path folder) {
    store = new LocalStore(folder, 0, "a", "b");
    client = store.client();
    LETTERS
        .chars()
        .mapToObj(Character::toString)
        .map(key -> client.putAsync(bytes(key), bytes(key.repeat(5))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @AfterEach
  void stop() {
    store.close();
  }

  private static String keys(KeyValueStore.Page page) {
    return page.entries().stream()
        .map(entry -> new String(entry.key(), UTF_8))
        .collect(Collectors.joining());
  }

  @Test
  void rangesAndCountsSpanGroups() {
    store.mover().move(range("d", "g"), "b");
    store.mover().move(range("k0", "k9"), "b"); // holds no key
    store.mover().move(range("zz", null), "b");
    assertThat(client.count(Optional.empty(), Optional.empty())).isEqualTo(26);
    assertThat(client.count(Optional.of(bytes("e")), Optional.of(bytes("i")))).isEqualTo(4);
    assertThat(client.count(Optional.of(bytes("i")), Optional.of(bytes("e")))).isZero();
    for (int most : new int[] {3, 4, 11, 13, 26, 100}) {
      StringBuilder all = new StringBuilder();
      Optional<byte[]> next = Optional.empty();
      do {
        KeyValueStore.Page page = client.range(next, Optional.empty(), most);
        assertThat(page.entries()).hasSize(Math.min(most, 26 - all.length()));
        all.append(keys(page));
        next = page.next();
        assertThat(next.isPresent()).isEqualTo(all.length() < 26);
      } while (next.isPresent());
      assertThat(all).hasToString(LETTERS);
    }
    assertThatThrownBy(() -> client.put(new byte[9000], new byte[1]))
        .isInstanceOf(ServiceException.class);
    assertThat(Overview.of(store.admin).ranges())
        .extracting(Overview.Range::group)
        .containsExactly("a", "b", "a", "b", "a", "b");
  }

  @Test
  void aMoverThatIsAskedToStopFinishesItsSlicesFirst() {
    AtomicReference<Mover> mover = new AtomicReference<>();
    mover.set(
        new Mover(
            store.admin,
            (step, move, bytes) -> {
              if (step == Mover.Step.SEAL) {
                mover.get().stop();
              }
            }));
    assertThatThrownBy(() -> mover.get().drain("a", null)).hasMessageContaining("stopped");
    Overview overview = Overview.of(store.admin);
    assertThat(overview.unfinished()).isEmpty();
    assertThat(overview.ranges()).extracting(Overview.Range::group).containsExactly("b", "a");
    assertThat(client.count(Optional.empty(), Optional.empty())).isEqualTo(26);
  }

  @Test
  @Tag("integration")
  void callsWaitForAnInterruptedMoveAndKeepTheirOrder() {
    store.interruptedMove(range("m", null), "b", Mover.Step.SEAL);
    assertThat(Overview.of(store.admin).unfinished())
        .singleElement()
        .matches(each -> each.paused() > 0);
    List<CompletableFuture<Long>> writes =
        IntStream.range(0, 30).mapToObj(i -> client.putAsync(bytes("m"), bytes("" + i))).toList();
    client.put(bytes("z"), bytes("not paused"));
    assertThatThrownBy(() -> store.client(Duration.ofSeconds(1), "a").delete(bytes("m")))
        .isInstanceOfSatisfying(
            InvocationException.class,
            e -> assertThat(e.outcome()).isEqualTo(InvocationException.Outcome.NOT_EXECUTED));
    assertThat(store.mover().cancel()).isTrue();
    assertThat(client.get(bytes("m")).orElseThrow().value()).isEqualTo(bytes("29"));
    assertThat(writes.stream().map(CompletableFuture::join).toList()).isSorted();
    assertThat(store.admin.get("a").status().owned(range("z", null))).hasSize(1);
    assertThat(store.admin.get("b").status().incoming()).isEmpty();
  }

  @Test
  @Tag("slow")
  void clientsWithOldMapsFindEveryKeyAfterTheDrainedGroupIsStopped() throws InterruptedException {
    store.mover().move(range("m", null), "b");
    ShardedStore writer = store.client();
    writer.get(bytes("m"));
    store.mover().drain("b", null);
    client.get(bytes("a"));
    store.mover().move(range("m", null), "b");
    client.get(bytes("m"));
    store.mover().drain("b", null);
    store.clusters.get("b").kill(0);
    for (ShardedStore reader : List.of(client, store.client(LocalStore.TIMEOUT, "b", "a"))) {
      assertThat(keys(reader.range(Optional.empty(), Optional.empty(), 100))).isEqualTo(LETTERS);
    }
    TimeUnit.NANOSECONDS.sleep(Routes.SILENCE_NANOS); // a write within that time could be lost in b
    assertThat(
            writer.compareAndSet(bytes("x"), Expectation.value(bytes("xxxxx")), bytes("y")).done())
        .isTrue();
  }

  @Test
  @Tag("slow")
  void aClientThatLacksAGroupNamesItAndClosingEndsWaitingCalls() {
    store.mover().move(range("m", null), "b");
    assertThatThrownBy(() -> store.client(Duration.ofSeconds(3), "a").get(bytes("m")))
        .hasMessageContaining("group b, which is not in shards.yaml");
    ShardedStore lacking = store.client(LocalStore.TIMEOUT, "a");
    List<CompletableFuture<Long>> writes =
        IntStream.range(0, 4097).mapToObj(i -> lacking.putAsync(bytes("m"), bytes("v"))).toList();
    assertThatThrownBy(writes.get(4096)::join).hasMessageContaining("too much is in flight");
    lacking.close();
    assertThatThrownBy(writes.get(4095)::join).hasMessageContaining("closed");
  }

  @Test
  @Tag("slow")
  void aLeftoverReservationIsShownAndReleased() {
    store.interruptedMove(KeyRange.ALL, "b", Mover.Step.EXPECT);
    assertThat(Overview.of(store.admin).unfinished()).hasSize(1);
    assertThat(store.mover().resume()).isTrue();
    assertThat(Overview.of(store.admin).unfinished()).isEmpty();
  }

  @Test
  @Tag("slow")
  void twoMoversOfOneRangeFinishIt() {
    store.interruptedMove(KeyRange.ALL, "b", Mover.Step.PLAN);
    CompletableFuture<Boolean> other =
        CompletableFuture.supplyAsync(store.mover()::resume, task -> new Thread(task).start());
    store.mover().resume();
    other.join();
    assertThat(store.admin.get("b").status().owned(KeyRange.ALL)).containsExactly(KeyRange.ALL);
    assertThat(client.count(Optional.empty(), Optional.empty())).isEqualTo(26);
  }

  @Test
  @Tag("integration")
  void aWaitingClientDeliversTheSlicesOfADeadMover() {
    store.interruptedMove(range("m", null), "b", Mover.Step.SEAL);
    assertThat(store.client(Duration.ofSeconds(30), "a", "b").get(bytes("m"))).isPresent();
    assertThat(client.count(Optional.empty(), Optional.empty())).isEqualTo(26);
    assertThat(store.mover().resume()).isTrue();
  }

  /** Each attempt comes from a new router with the same identities. */
  private long keyedPut(String idempotencyKey, String value) {
    return store.clientAsAdmin().withIdempotencyKey(idempotencyKey).put(bytes("m"), bytes(value));
  }

  @Test
  void aKeyedCommandRunsOnceWhereverItsRangeMoves() {
    List<Long> versions = new ArrayList<>();
    for (String target : List.of("b", "a", "b")) {
      versions.add(keyedPut("put-" + versions.size(), "first"));
      long later = client.put(bytes("m"), bytes("later"));
      store.mover().move(range("k", "p"), target);
      for (int i = 0; i < versions.size(); i++) {
        assertThat(keyedPut("put-" + i, "first")).isEqualTo(versions.get(i));
      }
      assertThat(client.get(bytes("m")).orElseThrow().version()).isEqualTo(later);
    }
    assertThatThrownBy(() -> keyedPut("put-1", "other")).hasMessageContaining("another command");
  }

  @Test
  void keyedCommandsRunOnceWhileTheirRangeMoves() {
    CompletableFuture<Void> moves =
        CompletableFuture.runAsync(
            () -> List.of("b", "a", "b").forEach(to -> store.mover().move(range("m", "n"), to)));
    for (int i = 0; !moves.isDone(); i++) {
      KeyValueStore keyed = client.withIdempotencyKey("put-" + i);
      long version = keyed.put(bytes("m"), bytes("v"));
      assertThat(keyed.put(bytes("m"), bytes("v"))).isEqualTo(version);
      assertThat(client.get(bytes("m")).orElseThrow().version()).isEqualTo(version);
    }
    moves.join();
  }
}
