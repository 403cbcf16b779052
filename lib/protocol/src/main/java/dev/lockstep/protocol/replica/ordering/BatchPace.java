package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.view.Limits;

/**
 * How long a leader lets a batch fill. An instance costs all replicas about the same whatever is in
 * it, so on busy machines many small ones at a time only stand in each other's way; where the time
 * of an instance is that of long wires, they do not. The two are told apart by how much longer
 * instances take than the quickest did. Times are in microseconds.
 */
final class BatchPace {
  /** Many commands are enough for this part of a batch. */
  static final int MANY = 32;

  /** A batch fills for so many times as long as instances are held up. */
  static final int PER_DELAY = 4;

  /** No batch fills for more pauses than these. */
  static final int MOST_PAUSES = 16;

  /** Nor for more than this part of the time after which a request is overdue. */
  static final int OF_TIMEOUT = 8;

  /** Pauses for which the same many clients, just answered, are waited for at least. */
  static final int RETURN_PAUSES = 2;

  /** Instances after which the quickest is forgotten, roughly: wires change too. */
  private static final int QUICKEST_MEMORY = 1024;

  /** Instances over which the delay is a mean, roughly. */
  private static final int DELAY_MEMORY = 8;

  private final long pause;

  private long proposedAt = Long.MIN_VALUE / 2;
  private long deliveredAt = Long.MIN_VALUE / 2;

  /** The instance whose time is being taken, or 0, and when it was proposed. */
  private long timed;

  private long timedSince;

  /** The least time from a proposal to its delivery. */
  private long quickest = Long.MAX_VALUE;

  /** How much longer instances took of late. */
  private long delay;

  /** Mean size of the operations of the last batch that had any. */
  private long bytesEach;

  /** Mean number of commands in its requests. */
  private long commandsEach = 1;

  /** Commands worth waiting for: as many as were answered last, and waited then. */
  private int awaited;

  /** They are just as many as the time before. */
  private boolean areSame;

  /**
   * @param pause see {@code batchPause}; 0 if no batch is to wait
   */
  BatchPace(long pause) {
    this.pause = pause;
  }

  /** This leader proposed so many requests, with so many commands and bytes together. */
  void onProposed(long instance, int requests, int commands, long bytes, long now) {
    proposedAt = now;
    if (requests > 0) {
      bytesEach = bytes / commands;
      commandsEach = commands / requests;
    }
    if (timed == 0) {
      timed = instance;
      timedSince = now;
    }
  }

  void onDelivered(long instance, long now) {
    deliveredAt = now;
    if (timed != 0 && instance >= timed) {
      timed = 0;
      long took = now - timedSince;
      quickest = took < quickest ? took : quickest + (took - quickest) / QUICKEST_MEMORY;
      delay += (Math.min(took - quickest, MOST_PAUSES * pause) - delay) / DELAY_MEMORY;
    }
  }

  /**
   * All that was proposed is delivered, and so many commands are there or were answered last.
   * Clients that wait for their replies would fall into groups that take turns, each with an
   * instance of its own, if the next batch did not wait for them. That they are such clients shows
   * in their number, which stays the same. Then they have longer, and more so on busy machines;
   * calls that come by the clock would only be later for it.
   */
  void await(int commands) {
    areSame = commands == awaited;
    awaited = commands;
  }

  /** What was proposed before says nothing about how long an instance takes. */
  void onRegency() {
    timed = 0;
  }

  /**
   * Until when the next batch may fill where the members are far apart. The instances of a window
   * are spread over the time that one takes: a burst of them would use up the window, and the next
   * request would wait for a whole instance. Jitter is no sign of busy machines there.
   */
  long spacedUntil(int fresh, Limits limits, int window) {
    if (fresh >= full(limits) || pause == 0) {
      return proposedAt;
    }
    return proposedAt + Math.max(pause, quickest == Long.MAX_VALUE ? 0 : quickest / window);
  }

  private long fit(Limits limits) {
    return Math.min(limits.batchCommands(), limits.batchBytes() / Math.max(1, bytesEach));
  }

  private long full(Limits limits) {
    return Math.min(fit(limits), limits.batchRequests() * commandsEach);
  }

  /**
   * Until when the next batch may fill; a time that has passed if it need not.
   *
   * @param fresh commands that are there for it
   * @param isUnderWay whether an earlier one of this leader's is not delivered
   * @param timeout after which a request is overdue
   */
  long fillsUntil(int fresh, boolean isUnderWay, Limits limits, long timeout) {
    if (fresh >= full(limits) || (!isUnderWay && fresh >= awaited)) {
      return proposedAt;
    }
    long most = Math.min(MOST_PAUSES * pause, timeout / OF_TIMEOUT);
    if (isUnderWay) {
      return proposedAt + Math.max(pause, Math.min(most, PER_DELAY * delay));
    }
    boolean areMany = awaited > Math.min(fit(limits), limits.batchRequests()) / MANY;
    long forMany = areSame ? RETURN_PAUSES * pause + PER_DELAY * delay : pause;
    long returning = Math.max(delay, areMany ? forMany : 0);
    return Math.max(proposedAt + pause, deliveredAt + Math.min(most, returning));
  }
}
