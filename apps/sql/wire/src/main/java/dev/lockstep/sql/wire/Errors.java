package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Failures as PostgreSQL reports them. */
@NullMarked
final class Errors {
  private static final Pattern PART =
      Pattern.compile("\n  (Detail|Hint|Where|Position|Internal Query|Internal Position): ");
  private static final Map<String, Character> PARTS =
      Map.of("Detail", 'D', "Hint", 'H', "Where", 'W');
  private static final Pattern CONSTRAINT =
      Pattern.compile("violates [a-z ]+ constraint \"(.*?)\"(?: on table \"(.*)\")?$");
  private static final Pattern TABLE = Pattern.compile("(?:relation|on table) \"(.*?)\" violates");
  private static final Pattern COLUMN =
      Pattern.compile("^null value in column \"(.*?)\" of relation");
  private static final Pattern UNKNOWN_WORD =
      Pattern.compile(".* is not possible in a replicated database(: tables, .*)?");

  private static final String TRANSACTION_TIMEOUT = "25P04";

  private Errors() {}

  static SQLException of(String state, String message) {
    return new SQLException(message, state);
  }

  static SQLException unsupported(String message) {
    return of("0A000", message);
  }

  /** It ends the connection, like every state of class 08. */
  static SQLException malformed(String message) {
    return of("08P01", message);
  }

  /** It ends the connection too. */
  static SQLException transactionTimeout() {
    return of(TRANSACTION_TIMEOUT, "terminating connection due to transaction timeout");
  }

  static boolean isFatal(SQLException failure) {
    return state(failure).startsWith("08") || state(failure).equals(TRANSACTION_TIMEOUT);
  }

  static String state(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    return state.matches("[0-9A-Z]{5}") ? state : "XX000";
  }

  /**
   * The fields of an error response. Replicas send only a state and a text, and further fields
   * would make the replies of different releases differ. So names are read from the text, which is
   * English under the locale C. The position is left out, because it refers to the rewritten
   * statement.
   */
  static Map<Character, String> fields(String severity, SQLException failure) {
    String text = String.valueOf(failure.getMessage());
    text = text.startsWith("ERROR: ") ? text.substring("ERROR: ".length()) : text;
    String[] parts = PART.split(text, -1);
    Map<Character, String> fields = notice(severity, state(failure), parts[0]);
    Matcher labels = PART.matcher(text);
    for (int i = 1; labels.find(); i++) {
      Character code = PARTS.get(labels.group(1));
      if (code != null) {
        fields.put(code, parts[i]);
      }
    }
    if (state(failure).startsWith("23")) {
      put(fields, 't', TABLE.matcher(parts[0]), 1);
      put(fields, 't', CONSTRAINT.matcher(parts[0]), 2);
      put(fields, 'c', COLUMN.matcher(parts[0]), 1);
      put(fields, 'n', CONSTRAINT.matcher(parts[0]), 1);
    } else if (UNKNOWN_WORD.matcher(parts[0]).matches()) {
      fields.put('H', "Check the spelling: unknown statements are refused with these words too.");
    } else if (parts[0].equals(Prepared.RESULT_CHANGED)) {
      // By this name drivers know that they can prepare the statement again.
      fields.put('R', "RevalidateCachedQuery");
    }
    return fields;
  }

  static Map<Character, String> notice(String severity, String state, String message) {
    Map<Character, String> fields = new LinkedHashMap<>();
    fields.put('S', severity);
    fields.put('V', severity);
    fields.put('C', state);
    fields.put('M', message);
    return fields;
  }

  private static void put(Map<Character, String> fields, char code, Matcher matcher, int group) {
    if (matcher.find() && matcher.group(group) != null) {
      fields.put(code, matcher.group(group));
    }
  }
}
