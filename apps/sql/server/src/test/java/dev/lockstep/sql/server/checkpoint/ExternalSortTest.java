package dev.lockstep.sql.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalSortTest {
  @TempDir Path folder;

  /** Replicas with different heaps must write the same checkpoint. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1_000, 5_000, Long.MAX_VALUE})
  void theOrderDoesNotDependOnTheMemory(long bytesMax) throws IOException {
    Random random = new Random(1);
    List<byte[]> expected = new ArrayList<>();
    List<byte[]> sorted = new ArrayList<>();
    try (ExternalSort sort = new ExternalSort(folder, bytesMax)) {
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

  @ParameterizedTest
  @ValueSource(ints = {0, 1, -1, -2, Integer.MAX_VALUE})
  void damageAnywhereInARunIsNoticed(int garbage) throws Exception {
    Field runs = ExternalSort.class.getDeclaredField("runs");
    runs.setAccessible(true);
    byte[] row = {9, 8, 7, 6, 5, 4};
    for (int position = 0; position < Integer.BYTES + row.length; position++) {
      try (ExternalSort sort = new ExternalSort(folder, 0)) {
        sort.add(row);
        FileChannel run = (FileChannel) ((List<?>) runs.get(sort)).get(0);
        run.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, garbage), position);

        assertThatThrownBy(() -> sort.drain(sorted -> {}))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("damaged");
      }
    }
  }
}
