package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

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

  /** Whether one of the values is such a text. */
  public static boolean among(List<SqlParameter> parameters) {
    return parameters.stream()
        .anyMatch(each -> each.valueOrNull() instanceof String text && mayBeTime(text));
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

  /** The statement with other words in those texts; null if it has none. */
  static @Nullable String probe(Tokens tokens) {
    List<Tokens.Edit> edits = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.is(i, Token.Kind.STRING) && mayBeTime(tokens.get(i).text())) {
        edits.add(tokens.replace(i, i, WORD.matcher(tokens.get(i).text()).replaceAll("not$1")));
      }
    }
    return edits.isEmpty() ? null : tokens.with(edits);
  }
}
