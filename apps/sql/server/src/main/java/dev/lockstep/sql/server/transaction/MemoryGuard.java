package dev.lockstep.sql.server.transaction;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends statements before they fill the memory of the process. When little of it is free after a
 * garbage collection, the statements that have taken most since they began are ended. Only for what
 * is done ahead of the order: there one replica may fail to do what others can.
 *
 * <p>Safe for any number of threads.
 */
final class MemoryGuard implements NotificationListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryGuard.class);

  /** What lasting objects can fill: the old generation, which may be only 2/3 of the heap. */
  private static final Optional<MemoryPoolMXBean> OLD =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getUsage().getMax() > 0)
          .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));

  private static final long ROOM =
      OLD.map(pool -> pool.getUsage().getMax()).orElse(Runtime.getRuntime().maxMemory());

  private static final long SCARCE = ROOM / 4 * 3;

  /** The same after a full collection. It is lower, so that one does not follow the other. */
  private static final long STILL_SCARCE = ROOM / 3 * 2;

  /** What the statements that go on may have taken together. */
  private static final long SPARED = ROOM / 8;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static final Set<String> HEAP =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(MemoryPoolMXBean::getName)
          .collect(Collectors.toSet());

  /**
   * A statement that is being done.
   *
   * @param before what its thread had allocated when it began, in bytes
   * @param end ends it
   * @param ended whether it was told to end
   */
  private record Running(long thread, long before, Runnable end, AtomicBoolean ended) {
    long taken() {
      return THREADS.getThreadAllocatedBytes(thread) - before;
    }
  }

  private final Map<Long, Running> running = new ConcurrentHashMap<>();

  MemoryGuard() {
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      ((NotificationEmitter) collector).addNotificationListener(this, null, null);
    }
  }

  /**
   * The calling thread begins a statement.
   *
   * @param end ends it; any thread
   */
  void begin(Runnable end) {
    long thread = Thread.currentThread().threadId();
    long before = THREADS.getThreadAllocatedBytes(thread);
    Running statement = new Running(thread, before, end, new AtomicBoolean());
    running.put(thread, statement);
  }

  /** The calling thread has done its statement. */
  void end() {
    running.remove(Thread.currentThread().threadId());
  }

  private synchronized long usedAfterCollection() {
    System.gc();
    return usedNow();
  }

  @Override
  public void handleNotification(Notification notification, Object handback) {
    if (running.isEmpty()
        || !notification
            .getType()
            .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
      return;
    }
    long used =
        GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
            .getGcInfo()
            .getMemoryUsageAfterGc()
            .entrySet()
            .stream()
            .filter(pool -> HEAP.contains(pool.getKey()))
            .mapToLong(pool -> pool.getValue().getUsed())
            .sum();
    // A notification can be older than the last collection.
    if (used < SCARCE || usedNow() < SCARCE) {
      return;
    }
    List<Running> greedy = greediest();
    if (greedy.stream().anyMatch(each -> !each.ended.get())) {
      // A young collection leaves old garbage, such as that of the last statement that was ended.
      if (usedAfterCollection() < STILL_SCARCE) {
        return;
      }
      greedy = greediest();
    }
    long first = greedy.stream().filter(each -> !each.ended.getAndSet(true)).count();
    greedy.forEach(each -> each.end.run());
    if (first > 0) {
      LOG.warn("statements take too much memory: {} ended, with {} MB in use", first, used >> 20);
    }
  }

  private static long usedNow() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** All statements but the smallest, which have together taken at most {@link #SPARED}. */
  private List<Running> greediest() {
    List<Map.Entry<Running, Long>> bySize =
        running.values().stream()
            .map(each -> Map.entry(each, Math.max(0, each.taken())))
            .sorted(Map.Entry.comparingByValue())
            .toList();
    List<Running> greedy = new ArrayList<>();
    long sum = 0;
    for (Map.Entry<Running, Long> each : bySize) {
      sum += each.getValue();
      if (sum > SPARED) {
        greedy.add(each.getKey());
      }
    }
    return greedy;
  }

  @Override
  public void close() {
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      try {
        ((NotificationEmitter) collector).removeNotificationListener(this);
      } catch (ListenerNotFoundException e) {
        LOG.debug("closed before", e);
      }
    }
  }
}
