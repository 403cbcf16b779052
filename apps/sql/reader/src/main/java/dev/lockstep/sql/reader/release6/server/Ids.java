package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.DrawnId;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Where the values come from that a statement draws. */
@NullMarked
public interface Ids {
  /** The values for a step that draws from these; null if they must be reserved first. */
  @Nullable List<Long> valuesOrNull(List<String> sources, List<DrawnId> given) throws RefusedSql;
}
