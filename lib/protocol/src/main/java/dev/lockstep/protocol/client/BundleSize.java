package dev.lockstep.protocol.client;

import dev.lockstep.protocol.view.Limits;

/**
 * How many calls of one kind a bundle takes, so that the results of a session's whole window fit
 * into what replicas hold. Only results tell how long they are: so it begins with one call, and
 * doubles with each request whose results were short.
 */
final class BundleSize {
  /** Of the results that replicas hold, one session's window is meant to take this part. */
  private static final int PART = 4;

  private final int most;
  private final long resultBytes;
  private long bytesEach;

  /**
   * @param most calls that a bundle of this kind may have
   */
  BundleSize(int most, Limits limits) {
    // Who has more in a batch than half of it leaves too little to other clients.
    this.most = Math.min(most, limits.batchCommands() / 2);
    resultBytes = Math.max(1, limits.replyCacheBytes() / PART / limits.sessionWindow());
    bytesEach = resultBytes;
  }

  int calls() {
    return (int) Math.max(1, Math.min(most, resultBytes / bytesEach));
  }

  /** Results were under way for which replicas had no room. */
  void onForgotten() {
    bytesEach = resultBytes;
  }

  /** So many calls had results of so many bytes together. */
  void onResults(int calls, int bytes) {
    bytesEach = Math.max(1, Math.max(bytes / calls, bytesEach / 2));
  }
}
