package dev.lockstep.client;

import dev.lockstep.protocol.client.Lane;

/** A session whose calls have another timeout, or are made for a user. */
final class Hurried extends Caller {
  private final Caller session;
  private final long timeoutMicros;
  private final String user;

  Hurried(Caller session, long timeoutMicros, String user) {
    this.user = user;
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

  @Override
  String user() {
    return user;
  }
}
