package dev.lockstep.storage.rolling;

import static dev.lockstep.storage.rolling.TestStore.PIECE;
import static dev.lockstep.storage.rolling.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.Digest;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a liar can put into the content of a checkpoint. */
class ForgedContentTest {
  private final TestStore liar = new TestStore();
  private final TestStore victim = new TestStore();

  private Segment segment(byte[] from, byte[] to, Change... changes) throws IOException {
    List<Digest> digests = new ArrayList<>();
    try (DataOutputStream out =
        new DataOutputStream(
            new PieceOutput(PIECE, piece -> digests.add(liar.pieces.put(piece))))) {
      for (Change change : changes) {
        change.writeTo(out);
      }
      Change.writeKey(out, null);
    }
    return new Segment(from, to, digests);
  }

  private byte[] content(Changes open, Segment... segments) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Front(0, 0, List.of(segments), open).writeTo(out, own -> {}, PIECE);
    for (Segment segment : segments) {
      for (Digest piece : segment.pieces) {
        out.write(liar.pieces.get(piece));
      }
    }
    return out.toByteArray();
  }

  private static Change entry(int number) {
    return new Change(key(number), new byte[] {1});
  }

  private void assertRefused(String reason, Segment... segments) throws IOException {
    byte[] content = content(new Changes(), segments);
    assertThatThrownBy(() -> victim.restore(content))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(victim.entries()).isEmpty();
  }

  @Test
  void anExtraEntryOfAnOldSegmentIsGoneWhenASliceCoversIt() throws IOException {
    victim.restore(
        content(
            new Changes(),
            segment(Segment.START, key(5), entry(1), entry(7)),
            segment(key(5), null, entry(6))));
    assertThat(victim.entries()).containsExactly("00000001=01", "00000006=01");
  }

  @Test
  void slicesMustCoverAllKeysInOrder() throws IOException {
    assertRefused("cover all keys", segment(Segment.START, key(5)));
    assertRefused("cover all keys", segment(key(5), null), segment(Segment.START, key(4)));
    assertRefused(
        "slices are not in ascending",
        segment(Segment.START, key(5)),
        segment(key(5), key(5)),
        segment(key(5), null));
  }

  @Test
  void keysMustBeSortedAndLengthsBounded() throws IOException {
    assertRefused("keys are not in ascending", segment(Segment.START, null, entry(2), entry(1)));
    assertRefused(
        "a length is",
        segment(Segment.START, null, new Change(new byte[SortedStore.MAX_KEY_BYTES + 1], null)));
    Digest huge =
        liar.pieces.put(
            ByteBuffer.allocate(PIECE).putShort((short) 1).putInt(Integer.MAX_VALUE).array());
    assertRefused("a length is", new Segment(Segment.START, null, List.of(huge)));
  }

  @Test
  void openChangesAreBounded() throws IOException {
    Changes open = new Changes();
    for (int i = 0; i < 20; i++) {
      open.add(entry(i), 0);
    }
    byte[] content = content(open);
    assertThatThrownBy(() -> victim.restore(content)).hasMessageContaining("too many open changes");
  }

  /** The verification of a transfer relies on this: the entries follow from the bytes alone. */
  @Test
  void whateverIsAcceptedGivesTheSameEntriesAsInANewStore() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      liar.store.put(key(random.nextInt(60)), key(i));
    }
    byte[] truth = liar.checkpoint();
    int accepted = 0;
    for (int i = 0; i < 3_000; i++) {
      victim.restore(truth);
      byte[] forged = truth.clone();
      forged[random.nextInt(forged.length)] ^= (byte) (1 << random.nextInt(8));
      try {
        victim.restore(forged);
      } catch (IOException refused) {
        continue;
      }
      accepted++;
      for (int writes = random.nextInt(40); writes > 0; writes--) {
        victim.store.put(key(random.nextInt(60)), key(writes));
      }
      TestStore fresh = new TestStore();
      fresh.restore(victim.checkpoint());
      assertThat(victim.entries()).isEqualTo(fresh.entries());
    }
    assertThat(accepted).isBetween(100, 2_900);
  }
}
