package dev.lockstep.storage.rolling;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells waiting readers that a key which they have read was written. On the executing thread. */
@NullMarked
public final class KeyWatches {
  private static final int KEYS_PER_WATCH = 16;

  private final Map<ByteBuffer, Set<CompletableFuture<Void>>> byKey = new ConcurrentHashMap<>();
  private final List<Set<CompletableFuture<Void>>> due = new ArrayList<>();
  private @Nullable Set<ByteBuffer> read;

  KeyWatches() {}

  /**
   * Runs a read, and watches the first keys that it gets. Any thread may complete the future, which
   * ends the watch.
   */
  public CompletableFuture<Void> watch(Runnable reading) {
    Set<ByteBuffer> keys = new HashSet<>();
    read = keys;
    try {
      reading.run();
    } finally {
      read = null;
    }
    CompletableFuture<Void> watch = new CompletableFuture<>();
    for (ByteBuffer key : keys) {
      byKey.compute(key, (any, known) -> with(known, watch));
      watch.thenRun(() -> byKey.computeIfPresent(key, (any, known) -> without(known, watch)));
    }
    return watch;
  }

  private static Set<CompletableFuture<Void>> with(
      @Nullable Set<CompletableFuture<Void>> known, CompletableFuture<Void> watch) {
    Set<CompletableFuture<Void>> all = known == null ? ConcurrentHashMap.newKeySet() : known;
    all.add(watch);
    return all;
  }

  private static @Nullable Set<CompletableFuture<Void>> without(
      Set<CompletableFuture<Void>> known, CompletableFuture<Void> watch) {
    known.remove(watch);
    return known.isEmpty() ? null : known;
  }

  void onRead(byte[] key) {
    if (read != null && read.size() < KEYS_PER_WATCH) {
      read.add(ByteBuffer.wrap(key.clone()));
    }
  }

  void onWritten(byte[] key) {
    Set<CompletableFuture<Void>> watches =
        byKey.isEmpty() ? null : byKey.remove(ByteBuffer.wrap(key));
    if (watches != null) {
      due.add(watches);
    }
  }

  /**
   * Completes the watches whose keys were written. Outside the service, whose stack may be full.
   */
  public void completeDue() {
    due.forEach(watches -> watches.forEach(watch -> watch.complete(null)));
    due.clear();
  }
}
