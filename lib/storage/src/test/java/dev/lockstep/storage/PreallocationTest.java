package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.record.Record;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreallocationTest {
  private static final int MIB = 1 << 20;

  @TempDir private Path directory;
  private final TestListener listener = new TestListener();
  private long ticket;

  /** Returns how many zeros follow the record. */
  private int store(ReplicaLog log, Record record) throws Exception {
    log.append(++ticket, record);
    log.flush();
    listener.awaitDurable(ticket);
    byte[] bytes = Files.readAllBytes(directory.resolve(Segment.name(1)));
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return bytes.length - end;
  }

  @Test
  void pausesNearLargeWritesAndResumesAfterThem() throws Exception {
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    try (ReplicaLog log = ReplicaLog.open(directory, LogFixture.DURABLE, listener)) {
      log.start();
      assertThat(store(log, LogFixture.wrote(1, 100))).isGreaterThan(MIB / 2);

      assertThat(store(log, LogFixture.wrote(2, 2 * MIB))).isZero();
      assertThat(store(log, LogFixture.locked(2))).isZero();

      for (int instance = 3; instance < 20; instance++) {
        store(log, LogFixture.wrote(instance, 100));
      }
      assertThat(store(log, LogFixture.locked(3))).isGreaterThan(MIB / 2);
    }
  }
}
