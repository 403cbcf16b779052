package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the slices for which a client has waited too long, as after the death of their mover.
 * Thread-safe.
 */
@NullMarked
final class StalledSlices {
  /** A living mover needs a small part of this for a slice. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final Logger LOG = LoggerFactory.getLogger(StalledSlices.class);

  private final Groups groups;
  private final Set<List<String>> busy = ConcurrentHashMap.newKeySet();

  StalledSlices(Groups groups) {
    this.groups = groups;
  }

  /** Does not block. Each source has its own thread, so that a silent one delays no other. */
  void deliverTo(Group target) {
    for (Group source : groups.all()) {
      List<String> pair = List.of(source.name(), target.name());
      if (!source.name().equals(target.name()) && busy.add(pair)) {
        Thread thread = new Thread(() -> deliver(source, target, pair), "lockstep-mover");
        thread.setDaemon(true);
        thread.start();
      }
    }
  }

  private void deliver(Group source, Group target, List<String> pair) {
    try {
      for (Move slice : source.status().sealed()) {
        SliceDelivery delivery = new SliceDelivery(source, target, slice);
        if (slice.target().equals(target.name()) && delivery.adopt().isPresent()) {
          delivery.drop();
        }
      }
    } catch (InvocationException e) {
      LOG.debug("no slice of group {} was delivered: {}", source.name(), e.getMessage());
    } finally {
      CompletableFuture.delayedExecutor(PATIENCE_NANOS, TimeUnit.NANOSECONDS)
          .execute(() -> busy.remove(pair));
    }
  }
}
