package dev.lockstep.client;

import dev.lockstep.protocol.client.Lane;

/**
 * A session of its own within a proxy: its calls are executed in their order, and do not wait
 * behind those that other sessions have queued. It costs the group nothing: calls of all sessions
 * of a proxy travel together. Only one that uses comparators, extractors or listeners, or had a
 * call refused, takes one of the sessions that the group's limits allow. Safe for any number of
 * threads.
 */
public final class ClientSession extends Caller implements AutoCloseable {
  private final ServiceProxy proxy;
  private final Lane lane;
  private volatile boolean closed;

  ClientSession(ServiceProxy proxy, long handle) {
    this.proxy = proxy;
    lane = new Lane(handle);
  }

  @Override
  ServiceProxy proxy() {
    return proxy;
  }

  @Override
  Lane lane() {
    return lane;
  }

  @Override
  boolean isOver() {
    return closed;
  }

  @Override
  long timeoutMicros() {
    return proxy.timeoutMicros();
  }

  /**
   * Ends the session. Calls under way fail, with what is then known about them; later ones fail as
   * not executed. Closing again does nothing.
   */
  @Override
  public void close() {
    closed = true;
    proxy.loop().closeSession(lane);
  }
}
