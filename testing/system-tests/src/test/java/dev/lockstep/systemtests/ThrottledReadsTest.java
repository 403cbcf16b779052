package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.testkit.LocalCluster;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A correct client that asks for more expensive reads than its share, beside one that writes. */
@Tag("slow")
@Timeout(180)
class ThrottledReadsTest {
  private static final int REPLICAS = 4;
  private static final int READS = 120;
  private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final byte[] READ = {1};
  private static final byte[] WRITE = {2};

  /** Summed over all replicas. */
  private final AtomicInteger orderedReads = new AtomicInteger();

  private final class SlowReads implements Service {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      if (command[0] != READ[0]) {
        return command;
      }
      orderedReads.incrementAndGet();
      return executeUnordered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      LockSupport.parkNanos(READ_NANOS);
      return new byte[1000]; // long enough that only one replica sends it whole
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {
      // There is no state.
    }
  }

  @Test
  void readsAreSlowedDownButCompleteWithoutBeingOrdered() {
    try (LocalCluster<SlowReads> cluster = LocalCluster.of(REPLICAS, 1, SlowReads::new)) {
      ServiceProxy writer = cluster.newClient();
      ServiceProxy reader = cluster.newClient();
      for (int i = 0; i < 200; i++) {
        writer.invokeOrdered(WRITE);
      }
      reader.invokeUnordered(READ);

      long began = System.nanoTime();
      List<CompletableFuture<byte[]>> reads = new ArrayList<>();
      while (reads.size() < READS || !reads.stream().allMatch(CompletableFuture::isDone)) {
        writer.invokeOrdered(WRITE);
        if (reads.size() < READS) {
          reads.add(reader.invokeUnorderedAsync(READ));
        }
      }
      long took = System.nanoTime() - began;

      int ordered = orderedReads.get() / REPLICAS;
      report("%d reads of 5 ms took %d ms; %d were ordered", READS, took / 1_000_000, ordered);
      assertThat(reads).allSatisfy(read -> assertThat(read.join()).hasSize(1000));
      // The share is a tenth, but a stall of the writer lets the reader catch up.
      assertThat(took).isGreaterThan(4 * READS * READ_NANOS);
      // A stall of the whole machine can still time a read out before any BUSY.
      assertThat(ordered).isLessThan(READS / 10);
    }
  }
}
