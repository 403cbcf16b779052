package dev.lockstep.protocol.port;

/** What is counted: refusals of what came from outside, by reason, and what is worth watching. */
public enum Event {
  BAD_SIGNATURE,
  BAD_CERTIFICATE,
  /** It asks for a regency that nobody can want in earnest. */
  BAD_STOP,
  BAD_STOPDATA,
  BAD_SYNC,
  BAD_REQUEST,
  NOT_LEADER,
  NOT_MEMBER,
  OUT_OF_WINDOW,
  STALE_REGENCY,
  DOUBLE_VOTE,
  DOUBLE_PROPOSE,
  OVER_BUDGET,
  READ_DROPPED,
  INVALID_PROPOSAL,
  WAITING_PROPOSAL,
  EQUIVOCATING_CLIENT,
  SUSPECTED_LEADER,
  INSTALLED_REGENCY,
  SYNC_PROCESSED,
  SYNC_BOUND,
  SYNC_NOOP,
  SYNC_FREE,
  SYNC_DECIDED,
  GREYLISTED_CLIENT,
  /** A client's requests came late to others so often that this leader now asks them first. */
  LATE_CLIENT,
  FORWARDED,
  DECISION_PUSHED,
  /** A peer was silent or slow when it was asked for decisions: another one was asked. */
  SOURCE_REPLACED,
  /** A checkpoint of this replica became durable. */
  CHECKPOINTED,
  /** The log of the others does not reach back: a checkpoint of theirs is wanted. */
  TRANSFER_BEGUN,
  /** A checkpoint of others was taken up, and its state is not proved yet. */
  TRANSFER_INSTALLED,
  /** Its state is proved: the transfer is done. */
  TRANSFER_DONE,
  /** What a peer sent of a checkpoint, or said of its hash, was wrong. */
  TRANSFER_BLAMED,
  RESENT,
  /** The service gives other results than that of a correct replica. */
  DIVERGED,
  LEARNER,
  RECOVERED,
  /** A batch went to the service before it was decided. */
  TENTATIVE_BATCH,
  /** Batches that were executed tentatively are undone. */
  ROLLED_BACK,
  /** Most clients have waited longer than expected, so this replica wants another leader. */
  SLOW_LEADER,
  /** The leader answers a read alone. */
  LEASED_READ,
  /** A change of leader waits for a lease that this replica may have granted. */
  WAITED_FOR_LEASE,
  /** A peer has shown this replica a word of its own that its data lacks. */
  OLD_COPY,
  /** A request was answered BUSY, because those of all clients together fill their room. */
  REQUESTS_FULL,
  /** An OPEN met a limit on sessions. It ended an idle session, or was refused. */
  SESSIONS_FULL,
  /** A waiting request was dropped, because its client has gone. */
  ABANDONED_REQUEST,
  /** A batch went to the service on the WRITEs of all members, before its certificate. */
  FAST_DECISION,
  /** A deferred ACCEPT has waited in vain for that, so the fast path pauses. */
  FAST_PATH_MISSED
}
