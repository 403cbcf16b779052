package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSortTest {
  /** Replicas with different heaps must write the same checkpoint. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1_000, 5_000, Long.MAX_VALUE})
  void theOrderDoesNotDependOnTheMemory(long bytesMax) throws IOException {
    Random random = new Random(1);
    List<byte[]> expected = new ArrayList<>();
    List<byte[]> sorted = new ArrayList<>();
    try (ExternalSort sort = new ExternalSort(bytesMax)) {
      for (int i = 0; i < 300; i++) {
        byte[] row = new byte[random.nextInt(4)];
        random.nextBytes(row);
        expected.add(row);
        sort.add(row);
      }
      sort.drain(sorted::add);
    }
    expected.sort(Arrays::compareUnsigned);
    assertThat(sorted).containsExactlyElementsOf(expected);
  }
}
