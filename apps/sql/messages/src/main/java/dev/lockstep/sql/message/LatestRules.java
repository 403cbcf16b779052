package dev.lockstep.sql.message;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The newest version of the SQL rules that this release has. */
@NullMarked
public final class LatestRules {
  private LatestRules() {}

  /** Asks whether a group follows it, and switches nothing. {@link SqlReply.Done} means yes. */
  public static SqlCommand question() {
    return new SqlCommand.UpgradeTo6(Map.of());
  }
}
