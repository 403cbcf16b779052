package dev.lockstep.sql.reader.release6.message;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The rows that one step of a transaction wrote. Replicas apply them instead of executing the step.
 * Together with {@code resultHash} they are the preimage of the step's claim.
 *
 * @param resultHash {@link ResultHash#withoutRows} of the step's result
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public record WrittenRows(byte[] resultHash, byte[] rows) {
  /** Whether these are the rows of a claim. */
  public boolean belongTo(SqlCommand.Claim claim) {
    return Arrays.equals(claim.hash(), ResultHash.withRows(resultHash, ResultHash.digest(rows)));
  }
}
