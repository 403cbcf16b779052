package dev.lockstep.sql.message;

import java.util.Objects;

/**
 * Why a statement or a transaction failed.
 *
 * @param sqlState five characters
 * @param vendorCode the engine's own number, or 0
 * @param message for people; may differ between replicas, so it is part of no hash
 */
public record SqlFailure(String sqlState, int vendorCode, String message) {
  /**
   * With SQLState 40001: the transaction met no other one, but has lost its locks or its snapshot.
   */
  public static final int ENDED_BY_GROUP = 40_999;

  private static final int CONFLICT = 40_997;

  /** Of a transaction that another one has overtaken which changed the same. */
  public static SqlFailure conflict() {
    return new SqlFailure(
        "40001", CONFLICT, "the transaction conflicts with one that was committed; run it again");
  }

  /** Whether it is {@link #conflict}. */
  public boolean isConflict() {
    return sqlState.equals("40001") && vendorCode == CONFLICT;
  }

  /** The SQLState of a statement for which a replica has too little memory; others may have it. */
  public static final String OUT_OF_MEMORY = "53200";

  /** The SQLState of a statement with auto-commit that leaves more statements to its session. */
  public static final String NEEDS_TRANSACTION = "0A006";

  /** See {@link #ENDED_BY_GROUP}. */
  public boolean isEndedByGroup() {
    return sqlState.equals("40001") && vendorCode == ENDED_BY_GROUP;
  }

  public SqlFailure {
    Objects.requireNonNull(sqlState, "sqlState");
    Objects.requireNonNull(message, "message");
  }
}
