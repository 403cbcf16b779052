package dev.lockstep.protocol.replica.requests;

/** Told of pending requests that went without having been ordered. */
public interface Lost {
  /** Another request of the same client was executed at its place. */
  void conflict(PooledRequest request);

  /** Its session is over, or did not come. */
  void dropped(PooledRequest request);
}
