package dev.lockstep.client;

import dev.lockstep.protocol.client.Lane;

/** A session whose calls have another timeout. */
final class Hurried extends Caller {
  private final Caller session;
  private final long timeoutMicros;

  Hurried(Caller session, long timeoutMicros) {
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
  long timeoutMicros() {
    return timeoutMicros;
  }
}
