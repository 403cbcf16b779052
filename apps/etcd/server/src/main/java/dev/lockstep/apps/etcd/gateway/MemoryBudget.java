package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.store.EtcdError;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Bounds the heap that requests and fetched events occupy together. Thread-safe. */
@NullMarked
final class MemoryBudget {
  /** Roughly what the objects of a parsed record occupy beside its bytes. */
  static final int RECORD_OVERHEAD = 160;

  private final long limit;
  private final AtomicLong used = new AtomicLong();

  MemoryBudget(long limit) {
    this.limit = limit;
  }

  Reservation reservation() {
    return new Reservation();
  }

  /** The share of one request. */
  final class Reservation {
    private final AtomicLong own = new AtomicLong();

    /** Fails as too large if the request could never fit, and else as too many requests. */
    void add(long bytes) {
      long total = used.addAndGet(bytes);
      EtcdError.TOO_LARGE.unless(own.addAndGet(bytes) <= limit);
      EtcdError.TOO_MANY_REQUESTS.unless(total <= limit);
    }

    void release() {
      used.addAndGet(-own.getAndSet(0));
    }
  }
}
