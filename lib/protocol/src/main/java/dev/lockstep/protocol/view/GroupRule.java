package dev.lockstep.protocol.view;

import org.jspecify.annotations.NullMarked;

/**
 * What each version of the group's rules changes in the protocol and around it (RULES 45). An
 * instance runs under the version of the view that orders it, so an old log replays as it ran.
 * {@code ExecutionRule} has the changes that a service can see.
 */
@NullMarked
public enum GroupRule {
  /** The managers of the present view approve a service's settings, and not the founders. */
  PRESENT_MANAGERS(2),
  /** An instance examines every view change, and not only the first four. */
  ALL_CHANGES_EXAMINED(2),
  /** A replica with a large snapshot takes fewer checkpoints. */
  GROWING_CHECKPOINT_INTERVAL(2),
  /** A group in crash mode can have leased reads. */
  LEASES(2),
  /** The service learns of each restore. */
  KNOWN_RESTORES(2),
  /** The replicas keep idempotency keys. */
  IDEMPOTENCY_KEYS(3),
  /** The managers switch the version of the service. */
  SERVICE_VERSIONS(3),
  /** A migration that fails leaves the earlier version in force. */
  UNDONE_MIGRATIONS(4),
  /** All results of a batch drive each other out of the reply cache. */
  RESULTS_COUNT_TOGETHER(4),
  /** A time that is ahead keeps the clocks' speed, and the managers can correct it. */
  STEADY_TIME(4),
  /** Idempotency keys age by the sessions' clock, and outlast the sessions. */
  KEYS_OUTLAST_SESSIONS(4),
  /** The limits on sessions are the same in a group that release 0.1 has founded. */
  SHARED_SESSION_LIMITS(5),
  /** A NOOP's time is no reading of a clock. */
  TIMELESS_NOOPS(5),
  /** A NOOP's seed follows from an earlier batch, so that no client can compute it. */
  SEEDED_NOOPS(5),
  /** The result of an ordered read is not replicated state. */
  LOCAL_READ_RESULTS(5),
  /** A switch of the service names the version of the code that migrates. */
  NAMED_MIGRATION_CODE(5),

  /** A switch of the service can name the {@link Build} of that code. */
  NAMED_BUILD(5),
  /** A keyed command can have a deadline. */
  KEYED_DEADLINES(5),
  /** A session has its client's endorsement, and a view can have an {@link Access}. */
  ORGANISATIONS(5),
  /** A view says when it was decided, and who approved it. */
  RECORDED_APPROVALS(5),

  /** An idle session ends when a new one needs its room. */
  IDLE_SESSIONS_GIVE_WAY(5),

  /** The WRITEs of all members decide an instance, and its ACCEPTs can follow later. */
  FAST_PATH(5),

  /** Reads and signed requests go through contacts too. */
  MORE_THROUGH_CONTACTS(5);

  private final int since;

  GroupRule(int since) {
    this.since = since;
  }

  /** The first version of the rules that has it. */
  public int since() {
    return since;
  }

  /** Whether this version of the rules has it. */
  public boolean holdsUnder(int rulesVersion) {
    return rulesVersion >= since;
  }

  /** Whether it holds for the instances that this view orders. */
  public boolean holdsIn(View view) {
    return holdsUnder(view.rulesVersion());
  }
}
