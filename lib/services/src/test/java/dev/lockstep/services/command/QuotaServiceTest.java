package dev.lockstep.services.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Snapshot;
import dev.lockstep.services.DirectInvoker;
import dev.lockstep.services.Hostile;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.services.map.MapListService;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class QuotaServiceTest {
  private static final int KV = 0x21;

  /** In these tests a statement is its own approval. */
  private static final UnaryOperator<byte[]> MANAGER = statement -> statement;

  private final KeyValueService service = managed(new KeyValueService());
  private final DirectInvoker invoker = new DirectInvoker(service);
  private final KeyValueStore store = new KeyValueStore(invoker);

  private static <S extends QuotaService> S managed(S service) {
    service.setApprovals(Arrays::equals);
    return service;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void assertOverQuota(Runnable write) {
    assertThatThrownBy(write::run)
        .isInstanceOfSatisfying(
            ServiceException.class, e -> assertThat(e.status()).isEqualTo(Status.QUOTA_EXCEEDED));
  }

  @Test
  void aWriteMayFillTheQuotaExactly() {
    store.quota().set(0, OptionalLong.of(107), MANAGER);
    assertOverQuota(() -> store.put(bytes("a"), new byte[11]));
    assertThat(store.put(bytes("a"), new byte[10])).isEqualTo(1);
    assertOverQuota(() -> store.compareAndSet(bytes("a"), Expectation.version(1), new byte[11]));
    assertThat(store.quota().usage()).contains(new QuotaClient.Usage(1, OptionalLong.of(107), 107));
  }

  @Test
  void aStateAboveItsQuotaCanBeReadRestoredAndShrunk() throws IOException {
    store.put(bytes("a"), new byte[1000]);
    store.put(bytes("b"), new byte[1000]);
    store.quota().set(0, OptionalLong.of(200), MANAGER);
    KeyValueService restored =
        DirectInvoker.restoredInto(new KeyValueService(), DirectInvoker.snapshotOf(service));
    KeyValueStore again = new KeyValueStore(new DirectInvoker(restored));
    assertOverQuota(() -> again.put(bytes("c"), new byte[0]));
    assertThat(again.get(bytes("a"))).isPresent();
    again.put(bytes("a"), new byte[1000]);
    again.put(bytes("a"), new byte[1]);
    again.delete(bytes("b"));
    again.put(bytes("c"), new byte[0]);
    assertThat(restored.stateBytes()).isEqualTo(98 + 97);
    Hostile.corrupt(new KeyValueService(), DirectInvoker.snapshotOf(restored), 1);
  }

  @Test
  void anApprovalCountsOnceAndOnlyForItsQuota() {
    QuotaClient quota = store.quota();
    assertThat(quota.set(0, OptionalLong.of(5), statement -> QuotaService.statement(KV, 1, 6)))
        .isFalse();
    assertThat(quota.set(0, OptionalLong.of(5), MANAGER)).isTrue();
    assertThat(quota.set(1, OptionalLong.empty(), MANAGER)).isTrue();
    assertThat(quota.set(0, OptionalLong.of(5), MANAGER)).isFalse();
    assertThat(service.quotaBytes()).isEmpty();
  }

  @Test
  void untilAQuotaIsSetRepliesAndSnapshotsAreThoseOfARelease() throws IOException {
    byte[] forged =
        new ByteWriter().u8(KV).u8(0xf1).i64(1).i64(1).bytes(new byte[65]).toByteArray();
    List<byte[]> commands = List.of(forged, Arrays.copyOf(forged, 9), new byte[] {KV, (byte) 0xf0});
    for (byte[] command : commands) {
      String reason = "This service has no operation " + (command[1] & 0xff) + ".";
      assertThat(invoker.invokeOrdered(command))
          .isEqualTo(new ByteWriter().u8(KV).u8(3).text(reason).toByteArray());
    }
    byte[] released = HexFormat.of().parseHex("000b6c6f636b737465702f6b7601" + "00".repeat(16));
    assertThat(DirectInvoker.snapshotOf(service)).isEqualTo(released);

    store.quota().set(0, OptionalLong.of(1), MANAGER);
    DirectInvoker.restoredInto(service, released);
    assertThat(service.quotaBytes()).isEmpty();
  }

  @Test
  void aRefusalHasAStatusThatOlderClientsKnow() {
    store.quota().set(0, OptionalLong.of(1), MANAGER);
    byte[] put = new ByteWriter().u8(KV).u8(1).text("k").text("v").toByteArray();
    assertThat(invoker.invokeOrdered(put)).startsWith(KV, Status.TOO_LARGE.ordinal());
  }

  @Test
  void theStoreCountsTheSameAsARestoredCopy() throws IOException {
    store.quota().set(0, OptionalLong.of(700), MANAGER);
    checkRandomWrites(
        service,
        KeyValueService::new,
        random -> {
          byte[] key = new byte[random.nextInt(8)];
          byte[] value = new byte[random.nextInt(200)];
          switch (random.nextInt(5)) {
            case 0 -> store.delete(key);
            case 1 -> store.putIfAbsent(key, value);
            case 2 ->
                store
                    .get(key)
                    .ifPresent(e -> store.compareAndDelete(key, Expectation.version(e.version())));
            default -> store.put(key, value);
          }
        });
  }

  @Test
  void theMapCountsTheSameAsARestoredCopy() throws IOException {
    MapListService tables = managed(new MapListService());
    BftMapList map = new BftMapList(new DirectInvoker(tables));
    map.quota().set(0, OptionalLong.of(1200), MANAGER);
    checkRandomWrites(
        tables,
        MapListService::new,
        random -> {
          String name = "t".repeat(random.nextInt(4));
          String entry = "ä".repeat(random.nextInt(100));
          switch (random.nextInt(12)) {
            case 0 -> map.put(name, List.of(entry, "x"));
            case 1 -> map.putIfAbsent(name, List.of(entry));
            case 2 -> map.set(name, List.of());
            case 3 -> map.remove(name);
            case 4 -> map.delete(name);
            case 5 -> map.removeEntry(name, random.nextInt(2));
            case 6, 7 -> map.setEntry(name, random.nextInt(2), entry);
            default -> map.putEntry(name, entry);
          }
          if (random.nextInt(100) == 0) {
            map.clear();
          }
        });
  }

  private static void checkRandomWrites(
      QuotaService service, Supplier<QuotaService> another, Consumer<Random> write)
      throws IOException {
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 1000; i++) {
      byte[] before = DirectInvoker.snapshotOf(service);
      try {
        write.accept(random);
      } catch (ServiceException e) {
        refused++;
        assertThat(e.status()).isEqualTo(Status.QUOTA_EXCEEDED);
        assertThat(DirectInvoker.snapshotOf(service)).isEqualTo(before);
      }
      QuotaService copy =
          DirectInvoker.restoredInto(another.get(), DirectInvoker.snapshotOf(service));
      assertThat(service.stateBytes())
          .isEqualTo(copy.stateBytes())
          .isLessThanOrEqualTo(copy.quotaBytes().orElseThrow());
    }
    assertThat(refused).isBetween(20, 800);
  }

  @Test
  void revertUndoesWritesAndQuotasAndLeavesOlderSnapshotsAlone() throws IOException {
    store.put(bytes("a"), bytes("1"));
    final byte[] first = DirectInvoker.snapshotOf(service);
    final long size = service.stateBytes();
    final Snapshot checkpoint = service.snapshot();
    final Snapshot savepoint = service.snapshot();
    store.put(bytes("a"), new byte[100]);
    store.quota().set(0, OptionalLong.of(10), MANAGER);

    assertThat(savepoint.revert()).isTrue();

    assertThat(DirectInvoker.snapshotOf(service)).isEqualTo(first);
    assertThat(service.stateBytes()).isEqualTo(size);
    assertThat(store.put(bytes("a"), bytes("2"))).isEqualTo(2);
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    checkpoint.writeTo(written);
    assertThat(written.toByteArray()).isEqualTo(first);
  }
}
