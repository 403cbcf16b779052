package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How the locks of a statement are found under version 3 of the SQL rules. The statement returns
 * the keys of the rows that it locks in hidden columns, behind its own. Where that is not possible,
 * it counts as locking whole tables.
 *
 * @param tables the locks that it takes whatever rows it meets
 * @param unkeyed the same for the rows that it writes, unless those are recorded
 * @param keyed for each hidden column, the lock that goes with its keys
 * @param columns the expressions of the hidden columns
 * @param query a {@code SELECT ... FOR UPDATE} with the hidden columns; null for other statements
 * @param recorded whether the rows that it locks may depend on the engine's plan
 */
@NullMarked
public record Locking(
    Set<RowLock> tables,
    Set<RowLock> unkeyed,
    List<RowLock> keyed,
    List<String> columns,
    @Nullable String query,
    boolean recorded) {
  static final Locking NONE = new Locking(Set.of(), Set.of(), List.of(), List.of(), null, false);
}
