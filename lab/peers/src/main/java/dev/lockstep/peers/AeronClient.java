package dev.lockstep.peers;

import dev.lockstep.benchmarks.compare.Contestant;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A session with an Aeron cluster, on a thread of its own, with many calls outstanding. */
final class AeronClient implements Contestant.Connection {
  /** Replies are looked for after so many offers at the latest. */
  private static final int BURST = 64;

  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MediaDriver driver;
  private final AeronCluster cluster;
  private final Queue<Call> unsent = new ConcurrentLinkedQueue<>();
  private final Map<Long, Call> outstanding = new HashMap<>();
  private final Thread thread = new Thread(this::run, "aeron-client");
  private long next;
  private volatile boolean closed;

  private static final class Call extends CompletableFuture<byte[]> {
    private final UnsafeBuffer message;

    Call(byte[] operation) {
      message = new UnsafeBuffer(new byte[AeronNullService.NUMBER_BYTES + operation.length]);
      message.putBytes(AeronNullService.NUMBER_BYTES, operation);
    }
  }

  AeronClient(String mediaFolder, String ingressEndpoints, String ingressChannel) {
    driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(mediaFolder)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .termBufferSparseFile(true)
                .threadingMode(ThreadingMode.SHARED));
    cluster =
        AeronCluster.connect(
            new AeronCluster.Context()
                .aeronDirectoryName(mediaFolder)
                .ingressChannel(ingressChannel)
                .ingressEndpoints(ingressEndpoints)
                .egressChannel("aeron:udp?endpoint=127.0.0.1:0")
                .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30))
                .egressListener(
                    (session, timestamp, buffer, offset, length, header) ->
                        reply(buffer, offset, length)));
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public CompletableFuture<byte[]> call(byte[] operation) {
    Call call = new Call(operation);
    unsent.add(call);
    return call;
  }

  private void run() {
    BackoffIdleStrategy idle = new BackoffIdleStrategy();
    long alive = System.nanoTime();
    while (!closed) {
      int work = 0;
      for (Call call = unsent.peek(); call != null && work < BURST; call = unsent.peek()) {
        call.message.putLong(0, next);
        long position = cluster.offer(call.message, 0, call.message.capacity());
        if (position == Publication.CLOSED || position == Publication.MAX_POSITION_EXCEEDED) {
          unsent.remove();
          call.completeExceptionally(new IllegalStateException("the session has ended"));
          continue;
        }
        if (position < 0) {
          break;
        }
        unsent.remove();
        outstanding.put(next++, call);
        work++;
      }
      work += cluster.pollEgress();
      if (System.nanoTime() - alive > KEEP_ALIVE_NANOS) {
        cluster.sendKeepAlive();
        alive = System.nanoTime();
      }
      idle.idle(work);
    }
    cluster.close();
    driver.close();
  }

  private void reply(DirectBuffer buffer, int offset, int length) {
    byte[] result = new byte[length - AeronNullService.NUMBER_BYTES];
    buffer.getBytes(offset + AeronNullService.NUMBER_BYTES, result);
    outstanding.remove(buffer.getLong(offset)).complete(result);
  }

  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
