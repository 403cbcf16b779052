package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.Dialect;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Texts that PostgreSQL reads as a time of its own clock, if they are given a type of time. */
@NullMarked
public final class TimeTexts {
  private static final int CHARACTERS_MAX = 80;

  private static final Pattern WORD =
      Pattern.compile("(?i)(?<![a-z])(now|today|tomorrow|yesterday)(?![a-z])");

  private static final String[] TYPES = {
    "DATE", "TIME", "TIMETZ", "TIMESTAMP", "TIMESTAMPTZ", "DATERANGE", "TSRANGE", "TSTZRANGE"
  };

  private TimeTexts() {}

  static boolean mayBeTime(String text) {
    return text.length() <= CHARACTERS_MAX && WORD.matcher(text).find();
  }

  static boolean isType(Tokens tokens, int at) {
    return tokens.is(at, TYPES);
  }

  static boolean namesType(Tokens tokens) {
    return tokens.has(TYPES);
  }

  /** Whether something that is not a constant is cast to the type of time at this token. */
  static boolean isCastOfValue(Tokens tokens, int at) {
    return isType(tokens, at) && tokens.is(at - 1, "::", "AS") && !tokens.isConstant(at - 2);
  }

  /**
   * Whether {@code 'now'::text::date} or the like begins here, which old dumps have for the time.
   */
  static boolean isLateNow(Tokens tokens, int at) {
    return tokens.get(at).text().equalsIgnoreCase("'now'") && isCastLate(tokens, at);
  }

  /** Whether a text becomes a time only when it is evaluated, as in {@code 'today'::text::date}. */
  static boolean isCastLate(Tokens tokens, int at) {
    int cast = tokens.is(at + 3, ")") ? at + 4 : at + 3;
    return tokens.is(at + 1, "::")
        && tokens.is(at + 2, "TEXT")
        && tokens.is(cast, "::")
        && isType(tokens, cast + 1);
  }

  /** The condition that a column has such a text. */
  static String condition(String column) {
    return Dialect.quoted(column) + "::text ~* '^\\W*(now|today|tomorrow|yesterday)\\M'";
  }
}
