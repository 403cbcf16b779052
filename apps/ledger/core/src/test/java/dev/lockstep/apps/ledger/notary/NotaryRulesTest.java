package dev.lockstep.apps.ledger.notary;

import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.COMMITTED;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.CONFLICT;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.FORBIDDEN;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.FULL;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.ID_REUSED;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.MALFORMED;
import static dev.lockstep.apps.ledger.notary.NotaryWire.Status.REPEATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotaryRulesTest {
  private static final UUID ALICE = new UUID(1, 1);
  private static final UUID BOB = new UUID(2, 2);
  private static final TimeWindow WINDOW = new TimeWindow(100, 200);
  private static final StateRef INPUT = state(1);
  private static final StateRef REFERENCE = state(2);

  private NotaryService notary = notary(Map.of());

  private static NotaryService notary(Map<String, String> parameters) {
    return new NotaryService(new TestHost(parameters));
  }

  static TxId id(long number) {
    return new TxId(new Digest(number, 0, 0, number));
  }

  static StateRef state(int number) {
    return new StateRef(id(-1 - number / 3), number % 3);
  }

  private static Transaction spending(long id, StateRef... inputs) {
    return new Transaction(id(id), List.of(inputs), List.of(), TimeWindow.ALWAYS);
  }

  private static MessageContext at(long micros, UUID client) {
    return new MessageContext(new MessageContext.BatchContext(1, 0, 0, micros, 0), client, 1, 1, 0);
  }

  private NotaryWire.Status commit(Transaction transaction, long micros, UUID client) {
    return NotaryWire.Status.values()[
        notary.executeOrdered(transaction.command(), at(micros, client))[1]];
  }

  private NotaryWire.Status commit(Transaction transaction, long micros) {
    return commit(transaction, micros, ALICE);
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    notary.snapshot().writeTo(out);
    return out.toByteArray();
  }

  /** A shape has i for an input, r for a reference and w for a window. */
  private static Transaction shaped(String shape) {
    return new Transaction(
        id(1),
        shape.contains("i") ? List.of(INPUT) : List.of(),
        shape.contains("r") ? List.of(REFERENCE) : List.of(),
        shape.contains("w") ? WINDOW : TimeWindow.ALWAYS);
  }

  @ParameterizedTest
  @CsvSource({
    // shape, too early or too late, after both states were spent, the same and too late
    "w,   OUTSIDE_WINDOW, COMMITTED, OUTSIDE_WINDOW",
    "r,   COMMITTED,      CONFLICT,  CONFLICT",
    "rw,  OUTSIDE_WINDOW, CONFLICT,  CONFLICT",
    "i,   COMMITTED,      CONFLICT,  CONFLICT",
    "iw,  OUTSIDE_WINDOW, CONFLICT,  CONFLICT",
    "ir,  COMMITTED,      CONFLICT,  CONFLICT",
    "irw, OUTSIDE_WINDOW, CONFLICT,  CONFLICT"
  })
  void eachCombinationInEachSituation(
      String shape,
      NotaryWire.Status outside,
      NotaryWire.Status spent,
      NotaryWire.Status spentAndLate) {
    Transaction transaction = shaped(shape);
    assertThat(commit(transaction, 100)).as("fresh").isEqualTo(COMMITTED);
    assertThat(commit(transaction, 100)).as("repeated in its batch").isEqualTo(REPEATED);
    assertThat(commit(transaction, 150)).as("repeated").isEqualTo(REPEATED);
    assertThat(commit(transaction, 200)).as("repeated after the window").isEqualTo(REPEATED);
    assertThat(commit(spending(2, REFERENCE), 201))
        .as("a reference stays unspent")
        .isEqualTo(COMMITTED);
    assertThat(commit(transaction, 202))
        .as("repeated after its reference was spent")
        .isEqualTo(REPEATED);
    assertThat(commit(spending(3, INPUT), 203))
        .isEqualTo(shape.contains("i") ? CONFLICT : COMMITTED);

    for (long time : new long[] {99, 200}) {
      notary = notary(Map.of());
      assertThat(commit(transaction, time)).isEqualTo(outside);
      assertThat(commit(transaction, 199)).isEqualTo(outside == COMMITTED ? REPEATED : COMMITTED);
    }

    notary = notary(Map.of());
    commit(spending(2, INPUT, REFERENCE), 1);
    assertThat(commit(transaction, 200)).isEqualTo(spentAndLate);
    assertThat(commit(transaction, 150)).isEqualTo(spent);
  }

  @Test
  void aConflictConsumesNothingAndNamesEachStateWithTheHashOfItsConsumer() throws IOException {
    commit(spending(7, INPUT, REFERENCE), 1);
    byte[] before = snapshot();
    Transaction second =
        new Transaction(id(8), List.of(state(5), INPUT), List.of(REFERENCE), WINDOW);
    Encoder expected = CONFLICT.start().i32(2);
    INPUT.encodeTo(expected).flag(false).digest(id(7).hash());
    REFERENCE.encodeTo(expected).flag(true).digest(id(7).hash());
    assertThat(notary.executeOrdered(second.command(), at(150, ALICE)))
        .isEqualTo(expected.toByteArray());
    assertThat(snapshot()).isEqualTo(before);
  }

  @Test
  void anIdCannotBeUsedForOtherContent() {
    commit(shaped("irw"), 100);
    for (String other : List.of("", "ir", "iw", "rw")) {
      assertThat(commit(shaped(other), 100)).isEqualTo(ID_REUSED);
    }
  }

  @Test
  void malformedCommandsChangeNothing() throws IOException {
    List<StateRef> most = IntStream.range(0, 9_999).mapToObj(NotaryRulesTest::state).toList();
    assertThatThrownBy(() -> new Transaction(id(1), most, List.of(state(10_000)), WINDOW))
        .hasMessageContaining("at most 9999");
    assertThatThrownBy(() -> new Transaction(id(1), List.of(INPUT), List.of(INPUT), WINDOW))
        .hasMessageContaining("twice");
    assertThatThrownBy(() -> new TimeWindow(5, 5)).hasMessageContaining("empty");

    byte[] before = snapshot();
    byte[] good = spending(1, INPUT, REFERENCE).command();
    List<byte[]> bad = new ArrayList<>(List.of(Arrays.copyOf(good, good.length + 1)));
    IntStream.range(0, good.length).forEach(length -> bad.add(Arrays.copyOf(good, length)));
    for (int secondIndex : new int[] {INPUT.index(), 0, -1}) { // twice, unsorted, negative
      bad.add(ByteBuffer.wrap(good.clone()).putInt(good.length - 8, secondIndex).array());
    }
    bad.add(ByteBuffer.wrap(good.clone()).putLong(34, Long.MAX_VALUE).array()); // an empty window
    bad.forEach(command ->
        assertThat(notary.executeOrdered(command, at(1, ALICE))).isEqualTo(MALFORMED.alone()));
    assertThat(notary.executeUnordered(good, new TestContexts().unordered()))
        .isEqualTo(MALFORMED.alone());
    assertThat(snapshot()).isEqualTo(before);

    Transaction largest = new Transaction(id(1), most, List.of(), WINDOW);
    assertThat(largest.command()).hasSizeLessThan(512 << 10);
    assertThat(commit(largest, 100)).isEqualTo(COMMITTED);
  }

  @Test
  void quotasHoldAcrossASnapshot() throws IOException {
    Map<String, String> parameters = Map.of("notary.states", "5", "notary.clients", "c1-1:2, c2-2");
    notary = notary(parameters);
    assertThat(commit(spending(1), 1, new UUID(3, 3))).isEqualTo(FORBIDDEN);
    assertThat(commit(spending(1, state(1), state(2)), 1)).isEqualTo(COMMITTED);
    byte[] saved = snapshot();
    notary = notary(parameters);
    notary.restore(new ByteArrayInputStream(saved));
    assertThat(commit(spending(2), 1)).as("no inputs count as one").isEqualTo(FULL);
    assertThat(notary.warnings()).isEmpty();
    assertThat(commit(spending(2, state(3), state(4)), 1, BOB)).isEqualTo(COMMITTED);
    assertThat(notary.warnings()).singleElement().asString().contains("4 of its 5");
    ServiceHealth.Group group = new ServiceHealth.Group(List.of(0), List.of(0), "");
    assertThat(notary.conditions(group)).as("one client's quota").isEmpty();
    assertThat(commit(spending(3, state(5), state(6)), 1, BOB)).isEqualTo(FULL);
    assertThat(notary.conditions(group))
        .singleElement()
        .asString()
        .contains("DEGRADED", "notary limits");
    assertThat(commit(spending(3, state(5)), 1, BOB)).isEqualTo(COMMITTED);
    assertThat(commit(spending(3, state(5)), 1, BOB)).isEqualTo(REPEATED);
  }

  @Test
  void oneOversizedCommitDoesNotLeaveTheNotaryFull() {
    notary = notary(Map.of("notary.states", "2"));
    assertThat(commit(spending(1, state(1), state(2), state(3)), 1)).isEqualTo(FULL);
    assertThat(commit(spending(2, state(1)), 1)).isEqualTo(COMMITTED);
    assertThat(notary.conditions(new ServiceHealth.Group(List.of(0), List.of(0), ""))).isEmpty();
  }

  @Test
  void aSnapshotIsFrozenAndRestoresEveryRow() throws IOException {
    IntStream.range(0, 5000).forEach(i -> commit(spending(i, state(i)), i));
    byte[] saved = snapshot();
    Snapshot early = notary.snapshot();
    IntStream.range(5000, 9000).forEach(i -> commit(spending(i, state(i)), i));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    early.writeTo(out);
    assertThat(out.toByteArray()).isEqualTo(saved);
    notary.restore(new ByteArrayInputStream(saved));
    assertThat(snapshot()).isEqualTo(saved);
    for (int i = 0; i < 9000; i++) {
      assertThat(commit(spending(10_000 + i, state(i)), 1))
          .isEqualTo(i < 5000 ? CONFLICT : COMMITTED);
    }
    saved[saved.length - 3] = 1; // a consumer that does not exist
    assertThatThrownBy(() -> notary.restore(new ByteArrayInputStream(saved)))
        .hasMessageContaining("invalid");
  }

  /** Commands and snapshots are stored, and verifiers make commands and replies again. */
  @Test
  void theFormatsKeepTheirBytes() throws IOException {
    String id = "%016x%032x%016x".formatted(1, 0, 1);
    String source = "f".repeat(16) + "0".repeat(32) + "f".repeat(16);
    byte[] command = shaped("irw").command();
    assertThat(HexFormat.of().formatHex(command))
        .isEqualTo(
            "4e00%s%016x%016x00000001%s0000000100000001%s00000002"
                .formatted(id, 100, 200, source, source));
    assertThat(notary.executeOrdered(command, at(100, ALICE))).containsExactly('N', 0);
    assertThat(notary.executeOrdered(command, at(100, ALICE))).containsExactly('N', 1);
    assertThat(HexFormat.of().formatHex(snapshot()))
        .isEqualTo(
            "4e01%016x00000001%s%s%016x00000001%s%016x%016x"
                .formatted(1, id, TxId.hex(Digest.hash(command)), 100, source, 1, 0));
  }

  @Test
  @Tag("release")
  void fiveMillionStatesFitTheirEstimate() {
    long before = usedHeap();
    for (int i = 0; i < 2_500_000; i++) {
      commit(spending(i, state(2 * i), state(2 * i + 1)), i);
    }
    long bytes = usedHeap() - before;
    System.out.printf(
        "[measured] 5,000,000 states of 2,500,000 transactions: %d MB of heap%n",
        bytes / 1_000_000);
    assertThat(commit(spending(-1), 1)).isEqualTo(FULL);
    assertThat(bytes).isLessThan(notary.stateBytes() * 11 / 10);
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
