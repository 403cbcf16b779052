package dev.lockstep.sql.reader.release6.message;

import org.jspecify.annotations.NullMarked;

/**
 * What each version of the SQL rules has added. A log is replayed with the abilities that its group
 * had when it was written, so none of them may change its meaning.
 */
@NullMarked
public enum Ability {
  /**
   * Statements are analyzed, and a commit carries the rows of those that depend on the order of
   * rows. Sequences are replicated state.
   */
  RECORDED_ROWS(2, false),
  /** The order checks row locks and advisory locks against the commits since a snapshot. */
  CHECKED_LOCKS(3, false),
  /**
   * PostgreSQL's parse tree decides what is deterministic. Definitions keep their time, and are
   * checked for what depends on one database.
   */
  PROVED_STATEMENTS(3, false),
  /** Masters and signatures follow the group's view. */
  CHANGING_MEMBERS(3, false),
  /** A base ends by the number and the age of its written rows. */
  BOUNDED_BASES(3, false),
  /** Very many row locks count for their table. */
  LOCK_ESCALATION(4, false),
  /** A definition for which a replica lacks memory stops that replica instead of failing. */
  EXHAUSTION_IS_LOCAL(4, false),
  /** One transaction can have the whole database, and change the schema. */
  SCHEMA_LEASE(4, true),
  /** A session's search path and settings travel with its statements. */
  SESSION_SCOPES(4, true),
  /** Each written row is checked to load from a checkpoint. */
  LOADABLE_ROWS(4, true),
  /**
   * Replicas compare the answers of queries whose order is open, instead of refusing or completing
   * them.
   */
  OPEN_ORDERS(4, true),
  /** f+1 replicas run each statement, and a commit carries only rows. */
  COMMITTEE(5, true);

  /** The version that this release switches a group to. */
  public static final int LATEST_VERSION = 5;

  private final int since;
  private final boolean needsPostgres;

  Ability(int since, boolean needsPostgres) {
    this.since = since;
    this.needsPostgres = needsPostgres;
  }

  /** The first version that has it. */
  public int since() {
    return since;
  }

  /** Whether a group with this version of the rules and this engine has it. */
  public boolean isIn(int version, boolean isPostgres) {
    return version >= since && (isPostgres || !needsPostgres);
  }
}
