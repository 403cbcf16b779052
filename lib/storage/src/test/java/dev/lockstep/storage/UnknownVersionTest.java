package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.record.Record;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of a later release are refused and left alone, not set aside as damaged. */
class UnknownVersionTest {
  @TempDir private Path data;
  private Path checkpoint;

  @BeforeEach
  void write() throws Exception {
    ReplicaLog.create(data, LogFixture.CLUSTER, LogFixture.MEMORY.replica());
    try (ReplicaLog log = openLog()) {
      log.start();
      log.append(1, new Record.Promised(4));
      log.flush();
    }
    try (CheckpointWriter writer = CheckpointStore.open(data, LogFixture.CLUSTER).begin(7)) {
      writer.complete(Bytes.EMPTY);
      writer.publish();
    }
    checkpoint = data.resolve("checkpoint-0000000000000000007.ckpt");
  }

  private ReplicaLog openLog() throws Exception {
    return ReplicaLog.open(data, LogFixture.MEMORY, new TestListener());
  }

  private void openCheckpoint() throws Exception {
    CheckpointStore.open(data, LogFixture.CLUSTER).openNewest();
  }

  /** Sets the version byte, and the checksum of the bytes from {@code from} to {@code to}. */
  private static void refused(
      Path file, int versionAt, int from, int to, int checksumAt, ThrowingCallable open)
      throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    bytes[versionAt] = 3;
    ByteBuffer.wrap(bytes).putInt(checksumAt, Frame.crc(bytes, from, to - from));
    Files.write(file, bytes);
    assertThatThrownBy(open).hasMessageContaining("has format version 3, but this program reads");
    assertThat(file).hasBinaryContent(bytes);
  }

  @Test
  void aSegment() throws Exception {
    refused(data.resolve(Segment.name(1)), 11, 0, 80, 80, () -> openLog().close());
  }

  @Test
  void aCheckpoint() throws Exception {
    refused(checkpoint, 11, 0, 52, 52, this::openCheckpoint);
  }

  @Test
  void aManifest() throws Exception {
    int size = (int) Files.size(checkpoint);
    int start = CheckpointFile.CONTENT;
    refused(checkpoint, start, start, size - 16, size - 12, this::openCheckpoint);
  }
}
