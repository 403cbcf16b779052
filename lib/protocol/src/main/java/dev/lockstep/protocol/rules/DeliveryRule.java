package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;

/** What delivery decides about sequences and about ordered time (RULES 7, 9, 10). */
public interface DeliveryRule {
  DeliveryRule STANDARD = new DeliveryRule() {};

  /**
   * The rules of release 7ce7ce7. A group that it made keeps them until it has {@link
   * GroupRule#SHARED_SESSION_LIMITS}, so that each replica gets the same state from the old log,
   * from whichever checkpoint it starts.
   */
  DeliveryRule LEGACY =
      new DeliveryRule() {
        @Override
        public DeliveryRule in(View view) {
          return GroupRule.SHARED_SESSION_LIMITS.holdsIn(view) ? STANDARD : this;
        }

        @Override
        public boolean isFarAhead(long groupMicros, long proposed) {
          return false;
        }

        @Override
        public boolean isCrowded(int taken, int limit) {
          return false;
        }

        @Override
        public int rememberedPerSession(int usual, int sessionWindow) {
          return sessionWindow;
        }
      };

  /** Microseconds by which one instance can bring the expiry of sessions nearer at most (F12). */
  long SESSION_TIME_STEP_MICROS = 1_000_000;

  /** More than the longest timeout and any sensible clock bound. */
  long FAR_AHEAD_MICROS = 60_000_000;

  /** The rules for the instances that this view orders. */
  default DeliveryRule in(View view) {
    return this;
  }

  /** Whether the sequence was executed already; it must never be executed again (RULES 10). */
  default boolean isDuplicate(long lastExecuted, long sequence) {
    return sequence <= lastExecuted;
  }

  /** Whether it is the sequence's turn; one whose turn has not come stays pending (F8). */
  default boolean isNext(long lastExecuted, long sequence) {
    return sequence == lastExecuted + 1;
  }

  /**
   * How far the clock by which sessions expire advances when ordered time advances. The bound means
   * that a group that stood still for an hour does not expire every session with its next batch,
   * before any client could speak (RULES 9, F12).
   *
   * @param previousTime ordered time of the instance before, in microseconds
   * @param time ordered time of this instance, in microseconds
   * @return microseconds
   */
  default long sessionTimeStep(long previousTime, long time) {
    return Math.max(0, Math.min(time - previousTime, SESSION_TIME_STEP_MICROS));
  }

  /**
   * Ordered time of an instance before version 4 of the rules, in microseconds: strictly increasing
   * (RULES 7).
   *
   * <p>Usually that is the proposed one. Clocks that were wrong together may have brought the
   * group's time far ahead of what is proposed since: then it goes on at half the speed of what is
   * proposed until that has caught up, so that deadlines pass and sessions expire meanwhile (F23).
   *
   * @param previous that of the instance before
   * @param pace the highest time proposed since it is far ahead, 0 if it is not or was not before
   */
  default long deliveredTime(long previous, long proposed, long pace) {
    long least = previous + 1;
    return pace > 0 && isFarAhead(previous, proposed)
        ? Math.max(least, previous + (proposed - pace) / 2)
        : Math.max(least, proposed);
  }

  /**
   * Whether the group's time is so far ahead of what is proposed that no slow proposal explains it:
   * those are behind the clocks by the clock bound and a timeout at most.
   */
  default boolean isFarAhead(long groupMicros, long proposed) {
    return groupMicros - proposed > FAR_AHEAD_MICROS;
  }

  /** Whether a time that is ahead keeps the clocks' speed, until the managers correct it (F96). */
  default boolean keepsSpeed(View view) {
    return GroupRule.STEADY_TIME.holdsIn(view);
  }

  /** Whether the time of a NOOP is passed over (F108). */
  default boolean skipsNoops(View view) {
    return GroupRule.TIMELESS_NOOPS.holdsIn(view);
  }

  /**
   * Proposed times that differ by more than this come from clocks that were set. It is well above
   * the range in which voters let a leader choose, so a Byzantine one cannot feign that.
   */
  default long leapMicros(Limits limits) {
    return FAR_AHEAD_MICROS + 3 * Math.min(limits.clockBoundMicros(), Long.MAX_VALUE / 8);
  }

  /** Whether idempotency keys age by the sessions' clock, and outlast them (RULES 57, F97). */
  default boolean keysOutlastSessions(View view) {
    return GroupRule.KEYS_OUTLAST_SESSIONS.holdsIn(view);
  }

  /** Whether the results of ordered reads stay out of the replicated state (RULES 11, F110). */
  default boolean keepsReadsLocal(int rulesVersion) {
    return GroupRule.LOCAL_READ_RESULTS.holdsUnder(rulesVersion);
  }

  /** Whether only the code that a switch of the service names may execute it (RULES 49, F112). */
  default boolean bindsSwitchToCode(View view) {
    return GroupRule.NAMED_MIGRATION_CODE.holdsIn(view);
  }

  /** Whether a keyed command is refused after its deadline (RULES 57, F111). */
  default boolean refusesLateAttempts() {
    return true;
  }

  /** Whether an idle session ends when a new one needs its room (RULES 9, F117). */
  default boolean endsIdleSessions(View view) {
    return GroupRule.IDLE_SESSIONS_GIVE_WAY.holdsIn(view);
  }

  /** Whether so many sessions or OPENs leave room only for clients that have few. */
  default boolean isCrowded(int taken, int limit) {
    return taken >= limit - limit / 10;
  }

  /** For how many request digests there is room, for each session that the limits allow. */
  default int rememberedPerSession(int usual, int sessionWindow) {
    return usual;
  }
}
