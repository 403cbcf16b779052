package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.rolling.Pieces;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints whose pieces are shared files. A piece is named by the number in all its bytes. */
class SharedPiecesTest {
  private static final Path DATA = Path.of("data");
  private static final Digest CLUSTER = Digest.hash(new byte[1]);

  private CrashDisk disk = new CrashDisk(1, Long.MAX_VALUE);
  private CheckpointStore store;
  private Pieces pieces;

  @BeforeEach
  void start() throws IOException {
    store = CheckpointStore.open(disk, DATA, CLUSTER);
    pieces = store.share();
  }

  /** Short, which the files do not mind. */
  private static byte[] piece(int number) {
    byte[] piece = new byte[700];
    Arrays.fill(piece, (byte) number);
    return piece;
  }

  private void take(long instance, int... numbers) throws IOException {
    List<Digest> segments = new ArrayList<>();
    for (int number : numbers) {
      segments.add(pieces.put(piece(number)));
    }
    try (CheckpointWriter writer = store.begin(instance)) {
      writer.append(segments);
      writer.complete(Bytes.EMPTY);
      writer.publish();
    }
    pieces.release(segments);
  }

  private CheckpointReceiver receive(long instance, int... numbers) throws IOException {
    List<Digest> digests =
        IntStream.of(numbers).mapToObj(each -> Digest.hash(whole(each))).toList();
    return store.receive(
        new CheckpointManifest(
            instance,
            Bytes.EMPTY,
            (long) numbers.length * CheckpointManifest.PIECE_BYTES,
            digests));
  }

  private static byte[] whole(int number) {
    return Arrays.copyOf(piece(number), CheckpointManifest.PIECE_BYTES);
  }

  private List<String> files() {
    return disk.list(DATA.resolve(PieceFiles.FOLDER));
  }

  @Test
  void aPieceIsStoredOnceAndGoesWithItsLastCheckpoint() throws IOException {
    take(10, 1, 2, 3);
    take(20, 2, 3, 4, 4);
    assertThat(files()).hasSize(4);
    start();
    store.release(10);
    assertThat(files()).hasSize(3);
    assertThat(CheckpointStore.isWhole(store.open(20))).isTrue();
    store.release(20);
    assertThat(files()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void aCrashAtAnyStepLeavesEveryPublishedCheckpointWhole(boolean powerCut) throws IOException {
    int finished = 0;
    for (int run = 0; finished < 8; run++) {
      disk = new CrashDisk(run, run / 8);
      long published = 0;
      try {
        start();
        for (int instance = 1; instance <= 4; instance++) {
          take(instance, instance, instance + 1, instance + 2);
          published = instance;
          store.releaseBelow(instance - 1);
        }
        finished++;
      } catch (IOException crashed) {
        assertThat(disk.isDead()).isTrue();
      }
      disk = disk.after(powerCut, Long.MAX_VALUE);
      start();
      for (long instance : store.instances()) {
        assertThat(CheckpointStore.isWhole(store.open(instance))).as("run %d", run).isTrue();
      }
      CheckpointReader newest = store.openNewest();
      assertThat(newest == null ? 0 : newest.manifest().instance())
          .isGreaterThanOrEqualTo(published);
      // What the crash left behind is reused if it is whole, and deleted if it is not needed.
      take(9, 1, 2, 3, 4, 5, 6);
      assertThat(CheckpointStore.isWhole(store.open(9))).as("run %d", run).isTrue();
      assertThat(files()).hasSize(6);
    }
  }

  @Test
  void aTransferContinuesWithThePiecesOfOneThatWasOvertaken() throws IOException {
    try (CheckpointReceiver first = receive(10, 1, 2, 3)) {
      assertThat(first.put(0, whole(1)) && first.put(1, whole(2))).isTrue();
      assertThat(first.put(2, whole(9))).isFalse();
    }
    store.discardParts();
    try (CheckpointReceiver second = receive(20, 4, 2)) {
      assertThat(second.present().stream()).containsExactly(1);
      assertThat(files()).as("a liar's offers cannot pile up").hasSize(1);
      second.put(0, whole(4));
      second.publish();
    }
    assertThat(store.openNewest().piece(1)).isEqualTo(whole(2));
  }

  @Test
  void aDamagedPieceCountsAsMissingAndTheOthersAreReused() throws IOException {
    try (CheckpointReceiver first = receive(10, 1, 2)) {
      first.put(0, whole(1));
      first.put(1, whole(2));
      first.publish();
    }
    disk.put(store.files().path(Digest.hash(whole(1))), whole(3));
    assertThatThrownBy(() -> store.openNewest().piece(0)).hasMessageContaining("damaged");
    assertThat(store.openNewest()).isNull();
    assertThat(receive(20, 1, 2).present().stream()).containsExactly(1);
  }

  @Test
  void aTransferThatCannotFitIsRefusedBeforeItBegins() {
    disk.freeBytes = 257L << 20;
    assertThatThrownBy(() -> receive(10, 1, 2)).hasMessageContaining("needs 258 MiB");
  }
}
