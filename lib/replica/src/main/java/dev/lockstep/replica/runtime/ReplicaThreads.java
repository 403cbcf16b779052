package dev.lockstep.replica.runtime;

import dev.lockstep.network.Transports;
import dev.lockstep.replica.execution.HeapGuard;
import dev.lockstep.storage.SystemEnvironment;
import dev.lockstep.storage.TaskQueue;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads and clocks of a real replica, and what its threads are called. The death of any of
 * them ends the replica ({@link FailStop}).
 */
public final class ReplicaThreads extends SystemEnvironment {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaThreads.class);

  private final int self;
  private final FailStop failStop;
  private final EventLoopGroup protocolLoops;
  private final EventLoopGroup clientLoops;
  private final EventLoopGroup strangerLoops;
  private final InstantSource clock;
  private final TaskQueue heap = super.queue("heap");
  private final List<Executor> pausable = new CopyOnWriteArrayList<>();

  public ReplicaThreads(int self, FailStop failStop, InstantSource clock) {
    this.self = self;
    this.failStop = failStop;
    protocolLoops = loops(1, "protocol", failStop::failed);
    clientLoops = loops(clientLoopCount(), "clients", failStop::failed);
    strangerLoops = loops(1, "strangers", this::strangerFailed);
    this.clock = clock;
  }

  @Override
  public long wallMicros() {
    return clock.millis() * 1000;
  }

  /** The watch on the service's commands needs no thread of its own. */
  @Override
  public TaskQueue queue(String name) {
    return switch (name) {
      case "protocol" -> new LoopQueue(protocolLoop());
      case "watch" -> new LoopQueue(strangerLoops.next());
      case "service" -> super.queue(name);
      default -> pausable(super.queue(name));
    };
  }

  private TaskQueue pausable(TaskQueue queue) {
    pausable.add(queue);
    return queue;
  }

  /** From now on the other threads stand still while such a read is filling the heap. */
  public void guardHeap(Supplier<Object> runningRead) {
    for (EventLoopGroup loops : List.of(strangerLoops, clientLoops, protocolLoops)) {
      loops.forEach(loop -> pausable.add(new LoopQueue((EventLoop) loop)));
    }
    Runtime jvm = Runtime.getRuntime();
    // The pools of young objects support no threshold.
    List<MemoryPoolMXBean> old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();
    HeapGuard guard =
        new HeapGuard(
            runningRead,
            pausable,
            () -> jvm.totalMemory() - jvm.freeMemory(),
            () -> old.stream().mapToLong(pool -> pool.getUsage().getUsed()).sum(),
            jvm.maxMemory());
    heap.repeat(guard::look, HeapGuard.LOOK_MILLIS);
  }

  @Override
  protected Thread newThread(String name, Runnable work) {
    if (name.equals("gate")) {
      return super.newThread(self + "-" + name, work); // it only collects warnings
    }
    Thread thread = named(name).newThread(work);
    // A log stays open if the checkpoint thread outlasts the replica, and must not keep the JVM.
    thread.setDaemon(name.startsWith("log"));
    return thread;
  }

  record LoopQueue(EventLoop loop) implements TaskQueue {
    @Override
    public void execute(Runnable task) {
      try {
        loop.execute(task);
      } catch (RejectedExecutionException ended) {
        // As in any queue that has ended.
      }
    }

    /** A scheduled task of Netty would keep what it throws to itself. */
    @Override
    public void schedule(Runnable task, long nanos) {
      if (!loop.isShuttingDown()) {
        loop.schedule(() -> execute(task), nanos, TimeUnit.NANOSECONDS);
      }
    }

    /** The loop goes on for the connections, until all threads end. */
    @Override
    public CompletableFuture<Void> end() {
      return CompletableFuture.runAsync(() -> {}, loop);
    }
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
  public ThreadFactory named(String thread) {
    return failStop.threads(name(thread));
  }

  public String name(String thread) {
    return "lockstep-" + self + "-" + thread;
  }

  /** Owns the protocol core and the channels to the other replicas. */
  public EventLoop protocolLoop() {
    return protocolLoops.next();
  }

  /** Read what clients send, and write what they get. */
  public EventLoopGroup clientLoops() {
    return clientLoops;
  }

  /** Where connections are accepted and authenticated, so that floods of them disturb nobody. */
  public EventLoopGroup strangerLoops() {
    return strangerLoops;
  }

  /**
   * Ends them all, and waits for it.
   *
   * @param seconds for which the loops finish what they have begun
   */
  public void end(int seconds) {
    heap.end();

    for (EventLoopGroup loops : List.of(strangerLoops, clientLoops, protocolLoops)) {
      loops.shutdownGracefully(0, seconds, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
