package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.MessageContext;
import dev.lockstep.testsupport.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A ledger never signs a tree that does not extend the ones that it signed before. */
@Timeout(20)
class SignedHistoryTest {
  private static final String SIGNED = "a/ledger-signed";
  private static final String ENTRIES = "a/ledger/entries";

  @TempDir Path root;
  private final List<HostedLedger> started = new ArrayList<>();

  /** Gives another result in one instance. */
  private static Tally changedAt(long instance) {
    return new Tally() {
      @Override
      public byte[] executeOrdered(byte[] command, MessageContext context) {
        byte[] result = super.executeOrdered(command, context);
        return context.instance() == instance ? bytes("changed") : result;
      }
    };
  }

  /** Makes no entry in instance 3. */
  private static final class Refusing extends Tally implements Admission {
    @Override
    public String refusal(byte[] command, MessageContext context) {
      return context.instance() == 3 ? "no" : null;
    }
  }

  @AfterEach
  void end() throws Exception {
    for (HostedLedger each : started) {
      each.stop();
    }
  }

  private HostedLedger start(String folder, Tally service, Long... restores) throws IOException {
    HostedLedger next = new HostedLedger(root.resolve(folder), service, List.of(restores));
    started.add(next);
    return next;
  }

  private HostedLedger start(String folder) throws IOException {
    return start(folder, new Tally());
  }

  private static void assertStops(ThrowingCallable step, String... words) {
    assertThatThrownBy(step).isInstanceOf(VirtualMachineError.class).hasMessageContainingAll(words);
  }

  private void overwrite(String file, long offset, byte[] bytes) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(root.resolve(file).toFile(), "rw")) {
      out.seek(offset);
      out.write(bytes);
    }
  }

  @Test
  void changedCodeStopsAtTheFirstEntryAndTheOldCodeHeals() throws IOException {
    Attesting.Statement signed = start("a").execute(1, 600).sign(600);
    byte[] archived = Files.readAllBytes(root.resolve(ENTRIES));
    for (int instance : new int[] {1, 256, 300, 600}) {
      HostedLedger changed = start("a", changedAt(instance)).execute(1, instance - 1);
      assertThat(changed.sign(instance - 1)).isNull();
      assertStops(
          () -> changed.execute(instance, instance),
          "entry %d (instance %d)".formatted(instance - 1, instance),
          "version of the service");
      assertThat(root.resolve(ENTRIES)).hasBinaryContent(archived);
    }
    assertThat(start("a").execute(1, 601).sign(600)).isEqualTo(signed);
  }

  @Test
  void aReplayThatEndsInAConflictLeavesNoCheckpoint() throws Exception {
    start("a").execute(1, 9).sign(9);
    HostedLedger changed = start("a", changedAt(8)).execute(1, 5);
    Future<?> refused = changed.beginCheckpoint();
    assertStops(() -> changed.execute(6, 9), "entry 7");
    assertThatThrownBy(refused::get).hasMessageContaining("entry 7");

    HostedLedger same = start("a").execute(1, 5);
    Future<?> written = same.beginCheckpoint();
    same.execute(6, 9);
    written.get();
  }

  @Test
  @Tag("slow")
  void aStalledReplayDoesNotHoldACheckpointForever() throws Exception {
    start("a").execute(1, 9).sign(9);
    start("a").execute(1, 5).beginCheckpoint().get();
  }

  @Test
  void aSignedEntryThatIsNoLongerMadeStopsTheReplay() throws IOException {
    start("a").execute(1, 3).sign(3);
    assertStops(() -> start("a", new Refusing()).execute(1, 3), "entry 2 (instance 3)");
  }

  @Test
  void unsignedEntriesMayChangeAndCoveredSizesCostNoWrite() throws IOException {
    HostedLedger first = start("a").execute(1, 5);
    first.sign(2);
    byte[] remembered = Files.readAllBytes(root.resolve(SIGNED));
    assertThat(first.execute(6, 300).sign(5)).isNotNull();
    assertThat(root.resolve(SIGNED)).hasBinaryContent(remembered);
    assertThat(start("a", changedAt(6)).execute(1, 300).sign(300)).isNotNull();
  }

  @Test
  void aStatementOfTheServiceIsRememberedToo() throws IOException {
    class Stating extends Tally implements Attesting {
      @Override
      public Statement attest(byte[] query, MessageContext context) {
        return new Statement("count", List.of("" + count));
      }
    }
    assertThat(start("a", new Stating()).execute(1, 3).attest(bytes("?"))).isNotNull();
    assertThat(start("a", new Stating()).execute(1, 2).attest(bytes("?"))).isNull();
  }

  @Test
  void aDamagedArchiveIsNoConflictAndHidesNone() throws IOException {
    Attesting.Statement signed = start("a").execute(1, 300).sign(300);
    overwrite(ENTRIES, 140, bytes("damage"));
    assertStops(() -> start("a", changedAt(7)).execute(1, 300), "first 300 entries");
    assertThat(start("a").execute(1, 300).sign(300)).isEqualTo(signed);
  }

  @Test
  void eitherCopyInTheFileIsEnough() throws IOException {
    HostedLedger first = start("a");
    first.execute(1, 1).sign(1);
    first.execute(2, 2).sign(2);
    byte[] older = Files.readAllBytes(root.resolve(SIGNED));
    first.execute(3, 3).sign(3);
    byte[] whole = Files.readAllBytes(root.resolve(SIGNED));
    int half = whole.length / 2;
    for (int copy : new int[] {0, half}) {
      for (int offset : new int[] {0, 4, 8, 13, 20, 400}) {
        Files.write(root.resolve(SIGNED), whole);
        overwrite(SIGNED, copy + offset, bytes("damage"));
        assertStops(() -> start("a", changedAt(3)).execute(1, 3), "entry 2");
      }
      byte[] halfWritten = whole.clone();
      System.arraycopy(older, copy, halfWritten, copy, half);
      Files.write(root.resolve(SIGNED), halfWritten);
      assertStops(() -> start("a", changedAt(3)).execute(1, 3), "entry 2");
    }
    Files.write(root.resolve(SIGNED), new byte[5]);
    assertStops(() -> start("a").execute(1, 1), "ledger-signed is damaged", "delete");
    Files.delete(root.resolve(SIGNED));
    assertThat(start("a").execute(1, 3).sign(3)).isNotNull();
  }

  @Test
  void nothingIsSignedThatCannotBeRemembered() throws IOException {
    HostedLedger ledger = start("a").execute(1, 1);
    Files.createDirectories(root.resolve(SIGNED).resolve("in the way"));
    assertStops(() -> ledger.sign(1), "ledger-signed");
  }

  @Test
  void aForgedTransferStopsNothingAndSignsNothing() throws IOException {
    HostedLedger ledger = start("a").execute(1, 10);
    ledger.sign(10);
    ledger.install(start("forged", changedAt(2)).execute(1, 5).snapshot());
    assertThat(ledger.execute(6, 20).sign(20)).isNull();
    ledger.install(start("b").execute(1, 30).snapshot()).onVerified();
    assertThat(ledger.sign(30)).isNotNull();
  }

  @Test
  void aCheckpointOrVerifiedStateOfAnotherHistoryStops() throws IOException {
    start("a").execute(1, 10).sign(10);
    for (int size : new int[] {5, 10, 20}) {
      byte[] other = start("b", changedAt(2)).execute(1, size).snapshot();
      assertStops(start("a").install(other)::onVerified, "signed");
      assertStops(() -> start("a").restore(other), "signed");
    }
  }

  @Test
  void aTransferFarAheadSignsOnceAPeerProvesIt() throws Exception {
    HostedLedger ledger = start("a").execute(1, 300);
    ledger.sign(300);
    HostedLedger correct = start("b").execute(1, 600);
    ledger.install(correct.snapshot()).onVerified();
    ledger.peer = start("byzantine", changedAt(290)).execute(1, 600);
    ledger.startBackground();
    Await.until("the warning", () -> ledger.warnings().contains("signs nothing"));
    assertThat(ledger.sign(600)).isNull();
    ledger.peer = correct;
    Await.until("it signs again", () -> ledger.sign(600) != null && ledger.warnings().isEmpty());
  }

  @Test
  void aTransferOfAnotherHistoryLeavesTheArchiveAlone() throws Exception {
    HostedLedger ledger = start("a").execute(1, 300);
    ledger.sign(300);
    byte[] archived = Files.readAllBytes(root.resolve(ENTRIES));
    ledger.peer = start("b", changedAt(2)).execute(1, 600);
    ledger.install(ledger.peer.snapshot()).onVerified();
    ledger.startBackground();
    assertThat(ledger.failure.get()).hasMessageContaining("first 300 entries");
    assertThat(root.resolve(ENTRIES)).hasBinaryContent(archived);
  }

  @Test
  void theArchiveOfAnEarlierReleaseCountsAsSigned() throws Exception {
    start("a").execute(1, 300);
    assertThat(root.resolve(SIGNED)).doesNotExist();
    assertStops(() -> start("a", changedAt(9)).execute(1, 300), "entry 8 (instance 9)");

    overwrite(ENTRIES, 512, new byte[4096]); // as after a power failure
    start("a").execute(1, 300).startBackground();
    Await.until("the signed file", () -> Files.exists(root.resolve(SIGNED)));
    assertStops(() -> start("a", changedAt(300)).execute(1, 300), "entry 299");
  }

  @Test
  void theCommandsOfAnEarlierReleaseCountUnlessTheReplicaNeverSigns() throws IOException {
    start("a").execute(1, 5);
    assertStops(() -> start("a", new Refusing()).execute(1, 5), "instance 4");
    HostedLedger notDurable = start("a", new Refusing());
    notDurable.attests = false;
    notDurable.execute(1, 5);
  }

  @Test
  void aRestoreKeepsWhatWasSignedUpToItsInstance() throws IOException {
    HostedLedger running = start("a").execute(1, 100);
    byte[] checkpoint = running.snapshot();
    running.execute(101, 800).sign(800);
    Archives.copy(new ByteArrayInputStream(checkpoint), root.resolve("a"), root.resolve("b"));
    assertStops(
        () -> start("b", changedAt(400), 400L).restore(checkpoint).execute(101, 400), "entry 399");
    assertThat(start("b", changedAt(401), 400L).restore(checkpoint).execute(101, 410).sign(410))
        .isNotNull();
    assertStops(
        () -> start("b", new Tally(), 400L).restore(checkpoint).execute(101, 410), "entry 400");
  }

  @Test
  void soDoesOneWithoutACheckpoint() throws IOException {
    start("a").execute(1, 3).sign(3);
    Archives.copy(new ByteArrayInputStream(new byte[0]), root.resolve("a"), root.resolve("b"));
    assertStops(() -> start("b", changedAt(3), 3L).execute(1, 3), "entry 2");
  }

  @Test
  void aRestoreThatLacksTheSignedTilesStillWorks() throws IOException {
    start("a").execute(1, 300).sign(300);
    Files.delete(root.resolve(ENTRIES));
    Archives.copy(new ByteArrayInputStream(new byte[0]), root.resolve("a"), root.resolve("b"));
    assertThat(start("b", changedAt(201), 200L).execute(1, 300).sign(300)).isNotNull();
  }
}
