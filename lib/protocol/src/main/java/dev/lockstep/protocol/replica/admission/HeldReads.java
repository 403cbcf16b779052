package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/** The results of reads that saw a tentative state. They wait for its delivery (RULES 42). */
@NullMarked
final class HeldReads {
  /** Bytes of results for one client. A single result may be longer. */
  static final long CLIENT_BYTES = 16L << 20;

  /** Bytes of results for all clients, beyond which only short ones are held. */
  static final long TOTAL_BYTES = 4 * CLIENT_BYTES;

  /** The number of reads alone bounds results up to this length. */
  private static final int SHORT_BYTES = 256;

  /**
   * A read with its result.
   *
   * @param seen the last instance that the service had executed
   */
  record Held(Request read, int replier, ServiceResult result, long seen, long sinceMicros) {}

  /** In ascending order of what they saw. */
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  private final Map<ClientId, Long> clientBytes = new HashMap<>();
  private long totalBytes;

  /** Holds the result if there is room, and returns whether there was. */
  boolean add(Held read) {
    boolean isFull =
        totalBytes >= TOTAL_BYTES
            || clientBytes.getOrDefault(read.read().client(), 0L) >= CLIENT_BYTES;
    if (isFull && read.result().bytes().length() > SHORT_BYTES) {
      return false;
    }
    held.add(read);
    account(read, 1);
    return true;
  }

  /** Since when the oldest read is held; {@link Long#MAX_VALUE} if none is. */
  long oldestSinceMicros() {
    return held.isEmpty() ? Long.MAX_VALUE : held.getFirst().sinceMicros();
  }

  /** Removes the reads that saw nothing above the instance. */
  void takeUpTo(long instance, Consumer<Held> action) {
    while (!held.isEmpty() && held.getFirst().seen() <= instance) {
      action.accept(account(held.removeFirst(), -1));
    }
  }

  /** Removes the newest reads while the predicate holds for the last instance that they saw. */
  void takeNewest(LongPredicate seen, Consumer<Held> action) {
    while (!held.isEmpty() && seen.test(held.getLast().seen())) {
      action.accept(account(held.removeLast(), -1));
    }
  }

  private Held account(Held read, int sign) {
    long bytes = (long) sign * read.result().bytes().length();
    totalBytes += bytes;
    clientBytes.merge(read.read().client(), bytes, Long::sum);
    clientBytes.remove(read.read().client(), 0L);
    return read;
  }
}
