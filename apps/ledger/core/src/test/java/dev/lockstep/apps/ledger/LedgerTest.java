package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.LedgerReserve;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RequestVerifier;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The wrapper, called directly. */
class LedgerTest {
  private static final UUID AUDITOR = new UUID(0x12ab, 0x34cd);

  private final TestHost host = new TestHost(Map.of(Ledger.AUDITORS, "c12ab-34cd"));
  private final TestContexts contexts = new TestContexts();
  private Ledger ledger = Ledger.around(host, new Tally());

  private static final class DeclaredReads extends Tally implements ReadOnlyCommands {
    @Override
    public boolean isRead(byte[] command) {
      return command[0] == '?'; // throws for an empty command, which must then count as a write
    }
  }

  @AfterEach
  void end() throws IOException {
    ledger.close();
    host.close();
  }

  private byte[][] batch(byte[]... commands) {
    return ledger.executeOrdered(
        commands, contexts.batch(Collections.nCopies(commands.length, AUDITOR)));
  }

  private void fill(int count) {
    batch(Collections.nCopies(count, bytes("abc")).toArray(byte[][]::new));
  }

  private long size() {
    return ByteBuffer.wrap(
            ledger.executeUnordered(Operation.SIZE.withNumbers(), contexts.unordered()))
        .getLong();
  }

  private byte[] ask(UUID client, Operation operation, long... numbers) {
    return ledger.answer(operation.withNumbers(numbers), contexts.unordered(client));
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ledger.snapshot().writeTo(out);
    return out.toByteArray();
  }

  @Test
  void everyCallMakesOneEntryAndNoDeclaredReadDoes() {
    ledger = Ledger.around(host, new DeclaredReads());
    byte[][] replies =
        batch(
            bytes("plain"),
            bytes("?"),
            Operation.CALL.with(bytes("?")),
            Operation.CALL.with(bytes("throw")),
            Operation.SIZE.withNumbers(),
            Operation.APPEND.with(Merkle.sha256(bytes("file"))),
            Operation.APPEND.with(bytes("too short")));
    assertThat(replies)
        .isDeepEqualTo(
            new byte[][] {
              bytes("1"),
              bytes("1"),
              LedgerBatch.withNumber(Operation.NO_ENTRY, bytes("1")),
              bytes(""), // no index, which would make the failure look like a result
              LedgerBatch.withNumber(2, bytes("")),
              LedgerBatch.withNumber(2, bytes("")),
              bytes("3")
            });
    assertThat(size()).isEqualTo(4);
    List<Entry> blinded = new Frontier(4, ask(AUDITOR, Operation.FRONTIER, 4)).tile(0).entries();
    byte[] openings = ask(AUDITOR, Operation.OPENINGS, 0);
    List<Entry> entries =
        IntStream.range(0, 4)
            .mapToObj(i -> new Opening(openings, i * Opening.BYTES).open(blinded.get(i)))
            .toList();
    assertThat(entries.get(0).isCall(bytes("plain"), bytes("1"))).isTrue();
    assertThat(entries.get(1).isCall(bytes("throw"), bytes(""))).isTrue();
    assertThat(entries.get(2).isCall(bytes("file"), bytes("")))
        .as("an append is no call")
        .isFalse();
  }

  @Test
  void aReadThatIsOrderedReachesExecuteOrdered() {
    class Local extends Tally {
      @Override
      public byte[] executeUnordered(byte[] command, MessageContext context) {
        return bytes("differs between replicas");
      }
    }
    ledger = Ledger.around(host, new Local());
    assertThat(batch(Operation.CALL.with(bytes("?")))[0])
        .isEqualTo(LedgerBatch.withNumber(0, bytes("1")));
  }

  @Test
  void oneOversizedCallDoesNotLeaveTheLedgerFull() throws IOException {
    ledger.close();
    try (TestHost small = new TestHost(Map.of(LedgerQuota.PARAMETER, "1236B"))) {
      ledger = Ledger.around(small, new DeclaredReads());
      batch(new byte[1300]);
      fill(1);
      assertThat(ledger.conditions(new ServiceHealth.Group(List.of(0), List.of(0), ""))).isEmpty();
    }
  }

  @Test
  void callsBeyondTheQuotaAreNeitherExecutedNorRecorded() throws IOException {
    ledger.close();
    try (TestHost small = new TestHost(Map.of(LedgerQuota.PARAMETER, "1236B"))) {
      ledger = Ledger.around(small, new DeclaredReads());
      fill(2);
      assertThat(ledger.warnings()).isEmpty();
      ServiceHealth.Group group = new ServiceHealth.Group(List.of(0), List.of(0), "");
      assertThat(ledger.conditions(group)).isEmpty();
      batch(new byte[493]);
      assertThat(ledger.conditions(group))
          .singleElement()
          .asString()
          .contains("DEGRADED", "ledger quota");
      byte[] append = Operation.APPEND.with(new byte[32]);
      byte[][] replies =
          batch(new byte[493], append, new byte[0], bytes("x"), append, append, bytes("?"));
      for (int refused : new int[] {0, 3, 5}) {
        assertThatThrownBy(() -> ServiceWrapper.throwIfRefusal(replies[refused]))
            .hasMessageContaining("the ledger is full");
      }
      assertThat(replies[4]).isEqualTo(LedgerBatch.withNumber(4, new byte[0]));
      assertThat(replies[6]).isEqualTo(bytes("3"));
      assertThat(size()).isEqualTo(5);
      assertThat(small.directory().resolve("ledger/commands")).hasSize(5 * Opening.BYTES + 6);
      assertThat(ledger.warnings()).singleElement().asString().contains("1236 of its 1236");
    }
  }

  @Test
  void onlyAFreshApprovalChangesTheQuotaAndASnapshotKeepsIt() throws IOException {
    ledger.setApprovals(Arrays::equals);
    byte[] head = Operation.SET_QUOTA.withNumbers(1, 249);
    byte[] approved = ByteBuffer.allocate(48).put(head).put(head).array();
    byte[] otherSize = ByteBuffer.wrap(approved.clone()).putLong(16, 1000).array();
    byte[][] replies =
        batch(Operation.SET_QUOTA.withNumbers(1), head, otherSize, approved, approved);
    assertThat(replies[3]).isEqualTo(LedgerBatch.withNumber(1, new byte[0]));
    for (int refused : new int[] {0, 1, 2, 4}) {
      assertThatThrownBy(() -> ServiceWrapper.throwIfRefusal(replies[refused]))
          .hasMessageContaining("the quota stays");
    }
    fill(1);
    byte[] saved = snapshot();
    ledger.close();
    ledger = Ledger.around(host, new Tally());
    ledger.restore(new ByteArrayInputStream(saved));
    fill(1);
    assertThat(batch(Operation.QUOTA.withNumbers())[0])
        .isEqualTo(ByteBuffer.allocate(24).putLong(1).putLong(249).putLong(249).array());
  }

  @NullMarked
  private static final class Reserved extends Tally implements LedgerReserve {
    @Override
    public Claim claim(byte[] command, MessageContext context) {
      return Claim.RESERVE;
    }
  }

  /** How many of 100 calls of that client get an entry. */
  private long admitted(UUID client) {
    long before = size();
    ledger.executeOrdered(
        Collections.nCopies(100, bytes("abcd")).toArray(byte[][]::new),
        contexts.batch(Collections.nCopies(100, client)));
    return size() - before;
  }

  @Test
  void aClientLeavesHalfOfTheReserveToOthersUntilTheQuotaChanges() throws IOException {
    ledger.close();
    // Room for 64 entries, and for 8 in the reserve.
    try (TestHost small = new TestHost(Map.of(LedgerQuota.PARAMETER, "16000B"))) {
      ledger = Ledger.around(small, new Reserved());
      assertThat(admitted(AUDITOR)).isEqualTo(64 + 4);
      byte[] saved = snapshot();
      ledger.close();
      ledger = Ledger.around(small, new Reserved());
      ledger.restore(new ByteArrayInputStream(saved));
      assertThat(snapshot()).isEqualTo(saved);
      assertThat(admitted(AUDITOR)).isZero();
      assertThat(admitted(new UUID(1, 1))).isEqualTo(2);

      ledger.setApprovals(Arrays::equals);
      byte[] head = Operation.SET_QUOTA.withNumbers(1, 20_000);
      batch(ByteBuffer.allocate(48).put(head).put(head).array());
      assertThat(admitted(AUDITOR)).isEqualTo(10 + 5);
    }
  }

  /** Entries and snapshots are stored and signed, so their bytes must never change. */
  @Test
  void theFormatsKeepTheirBytes() throws IOException {
    MessageContext context =
        new MessageContext(
            new MessageContext.BatchContext(1, 2, 3, 4, 5), new UUID(6, 7), 8, 9, 10);
    ledger.executeOrdered(
        new byte[][] {HexFormat.of().parseHex("ff4c45444745520061")}, List.of(context));
    assertThat(HexFormat.of().formatHex(snapshot()))
        .isEqualTo(
            "01%016x%016x".formatted(1, 1)
                + "0100%016x%016x%08x%016x%016x".formatted(1, 2, 3, 4, 5)
                + "%016x%016x%016x%016x%08x%016x%08x".formatted(6, 7, 8, 9, 10, 0, 1)
                + HexFormat.of().formatHex(Merkle.sha256(bytes("a")))
                + HexFormat.of().formatHex(Merkle.sha256(bytes("1")))
                + "%016x%016x%016x".formatted(0, 16L << 30, 1));
  }

  @Test
  void onlyAuditorsAndPeersGetCommandsAndBadQueriesGetNothing() {
    fill(300);
    assertThat(ask(AUDITOR, Operation.COMMANDS, Opening.BYTES, 3)).isEqualTo(bytes("abc"));
    assertThat(ask(new UUID(0, 2), Operation.COMMANDS, Opening.BYTES, 3)).isEqualTo(bytes("abc"));
    assertThat(ask(new UUID(1, 2), Operation.COMMANDS, 1, 3)).isNull();
    for (long bad :
        new long[] {-1, 300 * (Opening.BYTES + 3) + 1, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE}) {
      assertThat(ask(AUDITOR, Operation.COMMANDS, bad, 1)).isNull();
      assertThat(ask(AUDITOR, Operation.COMMANDS, 0, bad)).isNull();
      assertThat(ask(AUDITOR, Operation.TILE, bad, 0)).isNull();
      assertThat(ask(AUDITOR, Operation.TILE, 0, bad)).isNull();
      assertThat(ask(AUDITOR, Operation.FRONTIER, bad)).isNull();
      assertThat(ask(AUDITOR, Operation.OPENINGS, bad)).isNull();
      assertThat(ledger.attest(Operation.HEAD.withNumbers(bad), contexts.unordered())).isNull();
    }
  }

  @Test
  void aDamagedTileIsNeitherServedNorAttested() throws IOException {
    fill(300);
    try (RandomAccessFile file =
        new RandomAccessFile(host.directory().resolve("ledger/entries").toFile(), "rw")) {
      file.write(0xff);
    }
    assertThat(ask(AUDITOR, Operation.TILE, 0, 0)).isNull();
    assertThat(ledger.attest(Operation.HEAD.withNumbers(100), contexts.unordered())).isNull();
    assertThat(ledger.attest(Operation.HEAD.withNumbers(299), contexts.unordered())).isNotNull();
  }

  @Test
  void anUnverifiedStateDoesNotTouchTheArchive() throws IOException {
    byte[] empty = snapshot();
    fill(300);
    byte[] real = snapshot();
    ledger.onUnverified();
    ledger.restore(new ByteArrayInputStream(empty));
    batch(Collections.nCopies(300, bytes("forged")).toArray(byte[][]::new));
    Archives.check(new ByteArrayInputStream(real), host.directory());
    assertThatThrownBy(() -> Archives.check(new ByteArrayInputStream(snapshot()), host.directory()))
        .hasMessageContaining("tile 0/0");
  }

  @Test
  void anArchiveThatCannotBeWrittenStopsTheReplica() throws IOException {
    Files.createDirectories(host.directory().resolve("ledger/commands"));
    assertThatThrownBy(() -> fill(1))
        .isInstanceOf(VirtualMachineError.class)
        .hasMessageContaining("archive");
  }

  @Test
  void theInnerReplierAndVerifierStillWork() {
    class Talkative extends Tally implements Replier, RequestVerifier {
      @Override
      public byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
        outbox.push(AUDITOR, command);
        return bytes("at " + count);
      }

      @Override
      public boolean isValid(UUID client, byte[] command) {
        return Arrays.equals(command, bytes("good"));
      }
    }
    assertThat(ledger).isNotInstanceOf(RequestVerifier.class);
    ledger = Ledger.around(host, new Talkative());
    RequestVerifier verifier = (RequestVerifier) ledger;
    assertThat(verifier.isValid(AUDITOR, Operation.CALL.with(bytes("good")))).isTrue();
    assertThat(verifier.isValid(AUDITOR, Operation.CALL.with(bytes("bad")))).isFalse();
    assertThat(verifier.isValid(AUDITOR, Operation.APPEND.with(new byte[32]))).isFalse();

    List<MessageContext> two = contexts.batch(List.of(AUDITOR, AUDITOR));
    byte[][] replies = ledger.executeOrdered(new byte[][] {bytes("a"), bytes("b")}, two);
    assertThat(replies).isDeepEqualTo(new byte[][] {bytes("at 1"), bytes("at 2")});
    List<byte[]> pushed = new ArrayList<>();
    ledger.reply(two.get(1), bytes("b"), replies[1], (client, message) -> pushed.add(message));
    assertThat(pushed).containsExactly(bytes("b"));
  }
}
