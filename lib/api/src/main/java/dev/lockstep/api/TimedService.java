package dev.lockstep.api;

import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that acts when a time has come, even if no client calls. The service
 * keeps its deadlines in its replicated state, so they survive restarts. It is never executed
 * tentatively.
 */
@NullMarked
public interface TimedService {
  /** In place of a deadline. */
  long NEVER = Long.MAX_VALUE;

  /**
   * The {@linkplain MessageContext#position position} of {@link #onDeadline}, which no command has.
   */
  int POSITION = Integer.MAX_VALUE;

  /**
   * The earliest deadline, in microseconds since 1970, or {@link #NEVER}. It must follow from the
   * state alone. It is asked for around every batch on the executing thread, so it should be quick.
   */
  long nextDeadlineMicros();

  /**
   * Called once in each batch whose time has reached the next deadline, before the batch's
   * commands. It may change the state as a command does, and must remove the deadlines that it has
   * handled. Those that remain get another batch.
   *
   * @param context its client is the nil UUID
   */
  void onDeadline(MessageContext context, Replier.Outbox outbox);

  /**
   * Called first in a batch whose time the managers have set back. It may change the state as a
   * command does. Move deadlines that stand for durations back by as much, or they come that much
   * later. A wrapper should pass the call on.
   *
   * @param micros how far this batch's time is before that of the last one
   * @param context as for {@link #onDeadline}
   */
  default void onTimeSetBack(long micros, MessageContext context) {}

  /** The context of {@link #onDeadline} in this batch. */
  static MessageContext contextIn(MessageContext.BatchContext batch) {
    return new MessageContext(batch, new UUID(0, 0), 0, 0, POSITION);
  }
}
