package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.RowLock;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How the locks of a statement are found . The statement returns the keys of the rows that it locks
 * in hidden columns, behind its own. Where that is not possible, it counts as locking whole tables.
 *
 * @param tables the locks that it takes whatever rows it meets
 * @param keyed for each hidden column, the lock that goes with its keys
 * @param query a {@code SELECT ... FOR UPDATE} with the hidden columns; null for other statements
 * @param recorded whether the rows that it locks may depend on the engine's plan
 */
@NullMarked
public record Locking(
    Set<RowLock> tables, List<RowLock> keyed, @Nullable String query, boolean recorded) {

  static final Locking NONE = new Locking(Set.of(), List.of(), null, false);
}
