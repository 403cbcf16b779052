package dev.lockstep.replica;

import dev.lockstep.network.Transports;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a replica that belong to no part alone, and what all of its threads are called.
 * The death of any of them ends the replica ({@link FailStop}).
 */
final class ReplicaThreads {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaThreads.class);
  private static final long END_SECONDS = 10;

  private final int self;
  private final FailStop failStop;
  private final EventLoopGroup protocolLoops;
  private final EventLoopGroup clientLoops;
  private final EventLoopGroup strangerLoops;
  private final ExecutorService reader;

  ReplicaThreads(int self, FailStop failStop) {
    this.self = self;
    this.failStop = failStop;
    protocolLoops = loops(1, "protocol", failStop::failed);
    clientLoops = loops(clientLoopCount(), "clients", failStop::failed);
    strangerLoops = loops(1, "strangers", this::strangerFailed);
    reader = Executors.newSingleThreadExecutor(named("reader"));
  }

  private EventLoopGroup loops(int count, String thread, Consumer<Throwable> onFailure) {
    return Transports.loops(count, named(thread), onFailure);
  }

  private static int clientLoopCount() {
    return Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
  }

  /** Netty's own tasks run here too, on what strangers send: what is no Error ends no replica. */
  private void strangerFailed(Throwable e) {
    if (e instanceof Error) {
      failStop.failed(e);
    } else {
      LOG.error("replica {}: a task for an unauthenticated connection failed", self, e);
    }
  }

  /** Makes threads for a part of the replica. */
  ThreadFactory named(String thread) {
    return failStop.threads(name(thread));
  }

  String name(String thread) {
    return "lockstep-" + self + "-" + thread;
  }

  /** Owns the protocol core and the channels to the other replicas. */
  EventLoop protocolLoop() {
    return protocolLoops.next();
  }

  /** Read what clients send, and write what they get. */
  EventLoopGroup clientLoops() {
    return clientLoops;
  }

  /** Where connections are accepted and authenticated, so that floods of them disturb nobody. */
  EventLoopGroup strangerLoops() {
    return strangerLoops;
  }

  /** Reads decisions and pieces of checkpoints for others, one at a time. */
  ExecutorService reader() {
    return reader;
  }

  /**
   * Ends them all, and waits for it.
   *
   * @param seconds for which the loops finish what they have begun
   */
  void end(int seconds) {
    reader.shutdown();
    try {
      if (!reader.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("replica {}: its reader thread does not stop", self);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (EventLoopGroup loops : List.of(strangerLoops, clientLoops, protocolLoops)) {
      loops.shutdownGracefully(0, seconds, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
