package dev.lockstep.replica.log;

import dev.lockstep.replica.runtime.ReplicaCounters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts, logs and lists the damaged files of a replica. Thread-safe. */
@NullMarked
public final class StorageDamage {
  private static final Logger LOG = LoggerFactory.getLogger(StorageDamage.class);

  private final int self;
  private final ReplicaCounters counters;
  private final Map<Path, BooleanSupplier> open = new ConcurrentHashMap<>();
  private final AtomicLong found = new AtomicLong();

  public StorageDamage(int self, ReplicaCounters counters, MeterRegistry registry) {
    this.self = self;
    this.counters = counters;
    FunctionCounter.builder("lockstep.storage.damage", found, AtomicLong::get)
        .description("Times that a stored file was found damaged, missing or unreadable")
        .register(registry);
    Gauge.builder("lockstep.storage.damaged.files", open, Map::size)
        .description("Those that are not repaired yet")
        .register(registry);
  }

  /** Damage that is repaired before the replica goes on. */
  public void onFound(String what) {
    found.incrementAndGet();
    LOG.error("replica {}: {}; repairing it", self, what);
  }

  /** Returns whether it is news. */
  public boolean onFile(Path file, BooleanSupplier persists) {
    boolean isNew = open.put(file, persists) == null;
    if (isNew) {
      onFound(file + " is damaged, missing or unreadable");
    }
    return isNew;
  }

  public void onPiece(Path file, BooleanSupplier persists) {
    if (onFile(file, persists)) {
      counters.damagedPiece();
    }
  }

  /** Forgets what is repaired, and returns the rest. */
  public Set<Path> review() {
    open.forEach((file, persists) -> {
      if (!persists.getAsBoolean() && open.remove(file, persists)) {
        LOG.info("replica {}: {} is repaired or no longer needed", self, file);
      }
    });
    return new HashSet<>(open.keySet());
  }

  /** As of the last review. */
  public Optional<String> warning() {
    List<Path> files = open.keySet().stream().sorted().toList();
    return files.stream()
        .findFirst()
        .map(first ->
            "%s is damaged and not repaired yet%s"
                .formatted(
                    first, files.size() == 1 ? "" : ", like " + (files.size() - 1) + " more"));
  }
}
