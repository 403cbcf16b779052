package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Notes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call of one of PostgreSQL's functions for advisory locks.
 *
 * @param function its name, in lower case
 */
record AdvisoryCall(String function, long key) {

  private static final Pattern QUESTION =
      Pattern.compile("(pg_(?:try_)?advisory_\\w+) (-?\\d+) \\d+");

  /** Reads an element of {@link Notes#lockCalls}; null if it is none. */
  static AdvisoryCall ofQuestionOrNull(String question) {
    Matcher parts = QUESTION.matcher(question);
    try {
      return parts.matches()
          ? new AdvisoryCall(parts.group(1), Long.parseLong(parts.group(2)))
          : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  boolean unlocks() {
    return function.contains("unlock");
  }

  boolean unlocksAll() {
    return function.endsWith("_all");
  }

  boolean isShared() {
    return function.endsWith("_shared");
  }

  /** Whether it answers false at once where the others wait. */
  boolean tries() {
    return function.contains("try");
  }

  /** Whether the lock ends with the transaction. */
  boolean isOfTransaction() {
    return function.contains("xact");
  }
}
