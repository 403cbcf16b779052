package dev.lockstep.sql.server.migration;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The migration cannot be made, for reasons that all replicas find. Its message has a line for
 * each.
 */
@NullMarked
public final class MigrationRefused extends Exception {
  private static final long serialVersionUID = 1L;

  MigrationRefused(List<String> reasons) {
    super(String.join("\n", reasons));
  }
}
