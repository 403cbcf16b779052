package dev.lockstep.sql.client;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.message.WrittenRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The steps of a transaction with what they came to, as its commit will claim them. */
@NullMarked
final class Claims {

  private final List<SqlCommand.Claim> claims = new ArrayList<>();

  /** Hashes of what the application saw. */
  private final List<byte[]> shown = new ArrayList<>();

  private final Map<Integer, WrittenRows> written = new TreeMap<>();

  /** Steps whose rows the commit may leave out. */
  private final Set<Integer> optional = new HashSet<>();

  private boolean wrote;

  List<SqlCommand.Claim> all() {
    return claims;
  }

  int size() {
    return claims.size();
  }

  /** Whether a step has changed rows. */
  boolean haveWritten() {
    return wrote;
  }

  SqlStep step(int index) {
    return claims.get(index).step();
  }

  void add(SqlStep step, StepResult result) {
    claims.add(new SqlCommand.Claim(step, ResultHash.of(result)));
    shown.add(
        result instanceof StepResult.Wrote
            ? ResultHash.of(result.visible())
            : claims.get(size() - 1).hash());

    wrote |= result instanceof StepResult.Wrote;
    noteRows(size() - 1, result);
  }

  /**
   * Takes the result of a step that was done again, on another snapshot or by another master.
   *
   * @return false if the application would have seen something else
   */
  boolean replace(int index, StepResult result) {
    if (!Arrays.equals(ResultHash.of(result.visible()), shown.get(index))) {
      return false;
    }
    claims.set(index, new SqlCommand.Claim(step(index), ResultHash.of(result)));
    noteRows(index, result);
    return true;
  }

  private void noteRows(int index, StepResult result) {
    written.remove(index);
    optional.remove(index);
    if (result instanceof StepResult.Wrote wrote && wrote.carry() != StepResult.Wrote.Carry.NEVER) {
      written.put(index, new WrittenRows(ResultHash.withoutRows(wrote), wrote.rows()));
      if (wrote.carry() == StepResult.Wrote.Carry.IF_ROOM) {
        optional.add(index);
      }
    }
  }

  /** The commit, without the optional rows if it would have more than so many bytes. */
  SqlCommand.Commit commit(long transaction, Map<Integer, byte[]> vouchers, int bytesMax) {
    if (vouchers.isEmpty() && !written.isEmpty()) {
      // Only asks whether the transaction is still open; the group will want vouchers.
      return new SqlCommand.Commit(transaction, claims, vouchers);
    }
    SqlCommand.Commit whole = new SqlCommand.Commit(transaction, claims, vouchers, written);
    if (optional.isEmpty() || whole.encode().length <= bytesMax) {
      return whole;
    }
    Map<Integer, WrittenRows> needed = new TreeMap<>(written);
    needed.keySet().removeAll(optional);
    return new SqlCommand.Commit(transaction, claims, vouchers, needed);
  }
}
