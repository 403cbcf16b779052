package dev.lockstep.client;

import dev.lockstep.api.DiskFullException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.protocol.message.FullDisk;
import dev.lockstep.protocol.message.Message;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that have recently turned a client's requests away for lack of space. Thread-safe.
 */
@NullMarked
final class FullDisks {
  private static final Logger LOG = LoggerFactory.getLogger(FullDisks.class);

  /** Longer than the pause between two transmissions of a request. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Map<Integer, Long> saidAt = new ConcurrentSkipListMap<>();

  void onMessage(int replica, Message message) {
    if (FullDisk.isSaid(message) && saidAt.put(replica, System.nanoTime()) == null) {
      // A gateway's own protocol may have no words for it.
      LOG.warn("replica {} takes no writes, because its disk is full", replica);
    }
  }

  /** Adds them to the reason for a timeout. One faulty replica can say it, so the reason stays. */
  String explain(String reason) {
    return !areKnown()
        ? reason
        : reason
            + ": the disk is full on replicas "
            + saidAt.keySet()
            + ", so delete data or add space";
  }

  /** The failure of a refused call, if they explain it. */
  Optional<InvocationException> refusal() {
    return areKnown()
        ? Optional.of(new DiskFullException(explain("the operation was not executed")))
        : Optional.empty();
  }

  private boolean areKnown() {
    saidAt.values().removeIf(time -> System.nanoTime() - time > RECENT_NANOS);
    return !saidAt.isEmpty();
  }
}
