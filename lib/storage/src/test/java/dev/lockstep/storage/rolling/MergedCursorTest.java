package dev.lockstep.storage.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MergedCursorTest {
  /** The next entry of an index may lie behind any number of deleted ones. */
  @Test
  void itReadsNoFurtherThanItIsAsked() throws IOException {
    byte[] read = {0};
    MergedCursor merged =
        new MergedCursor(List.of(() -> new Change(new byte[] {++read[0]}, null)), false);
    assertThat(merged.next().key()).containsExactly(1).isEqualTo(read);
    assertThat(merged.next().key()).containsExactly(2).isEqualTo(read);
  }
}
