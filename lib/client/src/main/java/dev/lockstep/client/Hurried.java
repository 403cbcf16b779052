package dev.lockstep.client;

import dev.lockstep.protocol.client.Lane;

/** A session whose calls have another timeout, or report exceptions. */
final class Hurried extends Caller {
  private final Caller session;
  private final long timeoutMicros;
  private final boolean reportsExceptions;

  Hurried(Caller session, long timeoutMicros, boolean reportsExceptions) {
    this.reportsExceptions = reportsExceptions;
    this.session = session;
    this.timeoutMicros = timeoutMicros;
  }

  @Override
  ServiceProxy proxy() {
    return session.proxy();
  }

  @Override
  Lane lane() {
    return session.lane();
  }

  @Override
  boolean isOver() {
    return session.isOver();
  }

  @Override
  boolean reportsExceptions() {
    return reportsExceptions;
  }

  @Override
  long timeoutMicros() {
    return timeoutMicros;
  }
}
