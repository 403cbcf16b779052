package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import org.jspecify.annotations.NullMarked;

/**
 * What a host tells its {@link Replica} of the service's use of time (RULES 56). In microseconds
 * since 1970.
 */
@NullMarked
public final class TimeEvents {
  private final Assembly parts;

  TimeEvents(Assembly parts) {
    this.parts = parts;
  }

  /**
   * The service wants a batch at this time, in place of what it wanted before.
   *
   * @param micros later than its last batch; {@link Long#MAX_VALUE} for none
   */
  public void onDeadline(long micros) {
    parts.deadline.set(micros);
  }

  /** In place of {@link Replica#onRead}, for a read that asked for the time. */
  public void onRead(Request request, int replier, ServiceResult result, long seenMicros) {
    if (!parts.voice.isHalted()) {
      parts.readBarrier.onDoneAt(request, replier, result, seenMicros);
    }
  }
}
