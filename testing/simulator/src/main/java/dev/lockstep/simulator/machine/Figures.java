package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.port.Event;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What happened in a run, in numbers: what correct replicas counted, and faults that were real. */
public final class Figures {
  /** Events of which a summary speaks. */
  private static final List<Event> TOLD =
      List.of(
          Event.CHECKPOINTED,
          Event.FAST_DECISION,
          Event.TENTATIVE_BATCH,
          Event.ROLLED_BACK,
          Event.TRANSFER_BEGUN,
          Event.TRANSFER_INSTALLED,
          Event.TRANSFER_DONE,
          Event.TRANSFER_BLAMED,
          Event.SOURCE_REPLACED);

  /** Members, and as many that may join. */
  private static final int MAX_REPLICAS = 128;

  /** Gets everything that correct replicas count. */
  public interface CountListener {
    void counted(int replica, Event event);
  }

  // Regencies, each once.
  private final Set<Long> installed = new HashSet<>();
  private final Set<Long> synced = new HashSet<>();
  private final Set<Long> bound = new HashSet<>();
  private final Set<Long> noop = new HashSet<>();

  private final Map<String, Long> faults = new TreeMap<>();
  private final long[] counts = new long[Event.values().length];
  private final long[] workedNanos = new long[MAX_REPLICAS];
  private CountListener countListener;

  public void onCount(CountListener listener) {
    countListener = listener;
  }

  /** A correct replica counted something. */
  void counted(int replica, Event event, long regency) {
    if (countListener != null) {
      countListener.counted(replica, event);
    }
    counts[event.ordinal()]++;
    switch (event) {
      case INSTALLED_REGENCY -> installed.add(regency);
      case SYNC_PROCESSED -> synced.add(regency);
      case SYNC_BOUND -> bound.add(regency);
      case SYNC_NOOP -> noop.add(regency);
      default -> {}
    }
  }

  void worked(int replica, long nanos) {
    workedNanos[replica] += nanos;
  }

  /** How long the protocol thread of a correct replica has been busy, by the cost model. */
  public long workedNanos(int replica) {
    return workedNanos[replica];
  }

  /** A fault really happened. */
  public void happened(String fault) {
    faults.merge(fault, 1L, Long::sum);
  }

  /** What is to be said beyond the plan: faults that happened, and events that matter. */
  public Map<String, Long> told() {
    Map<String, Long> told = new TreeMap<>(faults);
    for (Event event : TOLD) {
      if (count(event) > 0) {
        told.put(event.name().toLowerCase(Locale.ROOT).replace('_', '-'), count(event));
      }
    }
    return told;
  }

  public long count(Event event) {
    return counts[event.ordinal()];
  }

  public int regencyChanges() {
    return installed.size();
  }

  public int syncPhases() {
    return synced.size();
  }

  public int boundPhases() {
    return bound.size();
  }

  public int noopPhases() {
    return noop.size();
  }
}
