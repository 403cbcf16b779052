package dev.lockstep.sql.reader.release6.message;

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
   * With SQLState 40001: the transaction met no other one; a definition or a checkpoint came
   * between, so that it can be begun anew.
   */
  public static final int ENDED_BY_GROUP = 40_999;

  /**
   * With SQLState 40001: the group does not do it before enough replicas have said that they could.
   */
  public static final int UNTRIED = 40_998;

  private static final int CONFLICT = 40_997;

  /** With SQLState 40001: another transaction has the {@link SqlCommand.Lease}. */
  public static final int LEASED = 40_996;

  /** With SQLState 40001: the {@link SqlCommand.Lease} has ended, and what it did is undone. */
  public static final int LEASE_LOST = 40_995;

  /** With SQLState 54000: one command cannot hold it, though a {@link SqlCommand.Lease} may. */
  public static final int TOO_LARGE = 54_999;

  /** Of a transaction that another one has overtaken which changed the same. */
  public static SqlFailure conflict() {
    return new SqlFailure(
        "40001", CONFLICT, "the transaction conflicts with one that was committed; run it again");
  }

  /** Whether it is {@link #conflict}. */
  public boolean isConflict() {
    return sqlState.equals("40001") && vendorCode == CONFLICT;
  }

  /** Of a transaction that {@link SqlCommand.Commit#vouchers} are needed for. */
  public static SqlFailure untried() {
    return new SqlFailure(
        "40001",
        UNTRIED,
        "the statement may take long, and no replicas vouch for it; try it first");
  }

  /** The SQLState of a statement for which a replica has too little memory; others may have it. */
  public static final String OUT_OF_MEMORY = "53200";

  /** The SQLState of a statement that only a {@linkplain Ability#COMMITTEE committee} can run. */
  public static final String NEEDS_COMMITTEE = "0A005";

  public SqlFailure {
    Objects.requireNonNull(sqlState, "sqlState");
    Objects.requireNonNull(message, "message");
  }
}
