package dev.lockstep.testkit.workload;

import dev.lockstep.histories.History.Call;
import dev.lockstep.histories.KvOperation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A history of registers whose calls are numbered. Thread-safe.
 *
 * @deprecated use {@link dev.lockstep.histories.History}
 */
@Deprecated
@NullMarked
public final class History {
  private final dev.lockstep.histories.History history = new dev.lockstep.histories.History();
  private final Map<Long, Call> open = new HashMap<>();
  private long calls;

  /** Notes that a write begins, and returns the number of the call. */
  public long put(long register, long value) {
    return invoke(KvOperation.put(register, value));
  }

  /** Notes that a read begins, and returns the number of the call. */
  public long get(long register) {
    return invoke(KvOperation.get(register));
  }

  private synchronized long invoke(KvOperation operation) {
    open.put(++calls, history.invoked(operation));
    return calls;
  }

  /** The call returned the value that it read, or that the register had before it wrote. */
  public synchronized void returned(long call, long value) {
    history.returned(end(call), value);
  }

  /** The call ended, and may or may not take effect. */
  public synchronized void unknown(long call) {
    history.unknown(end(call));
  }

  private Call end(long call) {
    Call ended = open.remove(call);
    if (ended == null) {
      throw new IllegalStateException("call " + call + " is not in flight");
    }
    return ended;
  }

  /** The number of calls so far. */
  public synchronized long size() {
    return calls;
  }

  /** Why the history is not linearizable, or empty if it is. */
  public Optional<String> violation() {
    return history.violation();
  }
}
