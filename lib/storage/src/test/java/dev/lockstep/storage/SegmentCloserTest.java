package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SegmentCloserTest {
  private static final int DECISIONS = 10;

  @TempDir private Path directory;
  private final TestListener listener = new TestListener();
  private final SlowDisk disk = new SlowDisk();

  private ReplicaLog openWithDecisions(LogMode mode) throws Exception {
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    LogConfig config = LogFixture.DURABLE.withMode(mode).withSegmentBytes(4096);
    ReplicaLog log = ReplicaLog.open(disk, directory, config, listener);
    log.start();
    for (long instance = 1; instance <= DECISIONS; instance++) {
      log.append(instance, LogFixture.decided(instance, 3000));
    }
    log.append(DECISIONS + 1, new Record.Promised(1));
    log.flush();
    listener.awaitDurable(DECISIONS + 1);
    return log;
  }

  @ParameterizedTest
  @EnumSource(LogMode.class)
  void syncsRecordsWhileTheSpaceOfDroppedSegmentsIsFreed(LogMode mode) throws Exception {
    try (ReplicaLog log = openWithDecisions(mode)) {
      try {
        log.truncateBelow(DECISIONS);
        disk.freeing.get(20, TimeUnit.SECONDS);

        log.append(DECISIONS + 2, new Record.Promised(2));
        log.flush();

        listener.awaitDurable(DECISIONS + 2);
      } finally {
        disk.freed.complete(null);
      }
    }
    assertThat(listener.failure()).isNull();
    assertThat(LogFixture.segments(directory)).hasSizeLessThan(3);
    assertThat(disk.open).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(LogMode.class)
  void evictsAllButTheLastTwoSegmentsFromThePageCache(LogMode mode) throws Exception {
    openWithDecisions(mode).close();

    List<Path> segments = LogFixture.segments(directory);
    assertThat(disk.evicted).isNotEmpty().isEqualTo(segments.subList(0, segments.size() - 2));
  }

  @Test
  void restsAfterEachSegmentUnlessManyWait() throws Exception {
    long freeing = TimeUnit.MILLISECONDS.toNanos(20);
    BlockingQueue<Long> begun = new LinkedBlockingQueue<>();
    SegmentCloser closer = new SegmentCloser(disk, Environment.SYSTEM, listener::onFailure);
    for (int i = 0; i < 2; i++) {
      Path path = directory.resolve("segment " + i);
      Runnable slowly =
          () -> {
            long begin = System.nanoTime();
            begun.add(begin);
            while (System.nanoTime() - begin < freeing) {
              Thread.onSpinWait();
            }
          };
      closer.release(new Segment(new WatchedFile(disk.create(path), slowly), null, path, null));
    }
    long first = begun.take();

    assertThat(begun.take() - first).isGreaterThanOrEqualTo(4 * freeing);
    assertThat(SegmentCloser.restNanos(freeing, SegmentCloser.MAX_RESTING_BACKLOG + 1)).isZero();
    closer.finish();
  }

  @Test
  void failsTheLogIfFreeingFails() throws Exception {
    disk.freed.completeExceptionally(new IOException("device error"));
    try (ReplicaLog log = openWithDecisions(LogMode.DURABLE)) {
      log.truncateBelow(DECISIONS);

      assertThat(listener.awaitFailure()).hasRootCauseMessage("device error");
    }
    assertThat(disk.open).isEmpty();
  }

  /** Frees the first segment slowly, when it has lost both its name and its open file. */
  private static final class SlowDisk implements Disk {
    private final CompletableFuture<Void> freeing = new CompletableFuture<>();
    private final CompletableFuture<Void> freed = new CompletableFuture<>();
    private final Set<String> open = ConcurrentHashMap.newKeySet();
    private final List<Path> evicted = new CopyOnWriteArrayList<>();
    private volatile boolean deleted;

    @Override
    public void evict(Path path) {
      evicted.add(path);
    }

    @Override
    public DiskFile create(Path path) throws IOException {
      String name = path.getFileName().toString().replace(LogRecovery.TEMPORARY, "");
      open.add(name);
      return new WatchedFile(
          Disk.super.create(path),
          () -> {
            open.remove(name);
            freeIfUnused(name);
          });
    }

    @Override
    public void delete(Path path) throws IOException {
      Disk.super.delete(path);
      deleted |= path.endsWith(Segment.name(1));
      freeIfUnused(path.getFileName().toString());
    }

    private void freeIfUnused(String name) {
      if (name.equals(Segment.name(1)) && deleted && !open.contains(name)) {
        freeing.complete(null);
        freed.join();
      }
    }
  }

  private record WatchedFile(DiskFile file, Runnable onClosed) implements DiskFile {
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      file.write(source, position);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void close() throws IOException {
      file.close();
      onClosed.run();
    }
  }
}
