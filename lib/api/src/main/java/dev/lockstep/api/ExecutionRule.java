package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/**
 * What each version of the group's rules changes in the execution of commands. A logged command
 * runs under the version that ordered it, so it keeps its effect. For Lockstep's own classes.
 */
@NullMarked
public enum ExecutionRule {
  /**
   * The managers change a ledger's auditors and a notary's limits, and a notary notices a restore.
   */
  MANAGED_LEDGER(2),
  /** An etcd store has retention, an alarm and large deletions. */
  ETCD_RETENTION(2),
  /** A batch fires a bounded number of a typed service's timers. */
  BOUNDED_TIMERS(4),
  /** A typed range that is reversed by a UUID's sign or an enum's name throws, and is not empty. */
  CHECKED_RANGES(4),
  /** A typed service has a quota. */
  TYPED_QUOTA(4),
  /** A typed call can be a step of a load. */
  LOAD_STEPS(5),

  /** {@link MessageContext#random} and new ids are hashes of a seed of 128 bits. */
  HASHED_RANDOM(5),
  /** A ledger's entries have salted hashes, and no seed. */
  BLINDED_ENTRIES(5),
  /** A typed service's events have their time, which clients can ask for. */
  EVENT_TIMES(5),
  /** A client can ask a replica to tell it when a read's result may have changed. */
  WATCHED_READS(5),

  /** A client can have a ledger record its enrolment with a call. */
  NAMED_CALLS(5),

  /** A full ledger takes the commands that its service names as a {@link LedgerReserve}. */
  LEDGER_RESERVE(5),

  /** A command that throws has no result, where it had an empty one. */
  NO_RESULT_AFTER_EXCEPTION(5),
  /** Each {@link StoredService} has a quota, and gets even the smallest first one. */
  STORE_QUOTA(5),
  /** A shard records its recent handovers, and executes commands for one tenure of their keys. */
  SHARD_TENURES(5),
  /** A shard's reconciliation raises its numbers, even if another group was restored. */
  RECONCILED_NUMBERS(5);

  private final int since;

  ExecutionRule(int since) {
    this.since = since;
  }

  /** Whether this version of the group's rules has it. */
  public boolean holdsUnder(int rulesVersion) {
    return rulesVersion >= since;
  }

  /** Whether it holds for this command. */
  public boolean holdsIn(MessageContext context) {
    return holdsUnder(context.rulesVersion());
  }
}
