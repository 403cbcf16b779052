package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlStatement;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A call of one of PostgreSQL's functions for advisory locks. A session recognizes a statement that
 * is nothing but a call with one integer. Only a committee runs other uses of them.
 *
 * @param function its name, in lower case
 */
record AdvisoryCall(String function, long key) {
  private static final Pattern CALL =
      Pattern.compile(
          "\\s*SELECT\\s+(pg_(?:try_)?advisory_(?:xact_)?lock|pg_advisory_unlock)"
              + "\\s*\\(\\s*(-?\\d{1,19}|\\?)\\s*\\)\\s*;?\\s*",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern QUESTION =
      Pattern.compile("(pg_(?:try_)?advisory_\\w+) (-?\\d+) \\d+");
  private static final Pattern UNLOCK_ALL =
      Pattern.compile("(?i)\\s*SELECT\\s+pg_advisory_unlock_all\\s*\\(\\s*\\)\\s*;?\\s*");

  /** Null if it is another statement, or its key is no 64-bit integer. */
  static AdvisoryCall ofOrNull(SqlStatement statement) {
    if (UNLOCK_ALL.matcher(statement.sql()).matches()) {
      return new AdvisoryCall("pg_advisory_unlock_all", 0);
    }
    Matcher parts = CALL.matcher(statement.sql());
    if (!parts.matches()) {
      return null;
    }
    boolean isMarker = parts.group(2).equals("?");
    if (statement.parameters().size() != (isMarker ? 1 : 0)) {
      return null;
    }
    Object key = isMarker ? statement.parameters().get(0).valueOrNull() : parts.group(2);
    try {
      return new AdvisoryCall(
          parts.group(1).toLowerCase(Locale.ROOT), Long.parseLong(String.valueOf(key)));
    } catch (NumberFormatException e) {
      return null;
    }
  }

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
