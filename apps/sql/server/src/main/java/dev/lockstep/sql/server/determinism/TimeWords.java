package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.server.engine.Dialect;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the words that PostgreSQL reads from its clock when a text becomes a time, in texts of any
 * length and with any quoting.
 */
@NullMarked
final class TimeWords {
  private static final String WORDS = "(now|today|tomorrow|yesterday)";
  private static final Pattern WORD = Pattern.compile("(?i)(?<![a-z])" + WORDS + "(?![a-z])");

  /** Arrays, ranges and rows may have these anywhere within an element. */
  private static final Pattern QUOTING = Pattern.compile("[\\\\\"]");

  /** An escape of an E'' literal that can stand for a letter. */
  private static final Pattern CODE = Pattern.compile("\\\\[0-7xuU]");

  /** An escape that can stand for a space. */
  private static final Pattern SPACE = Pattern.compile("\\\\[bfnrtv]");

  private static final int PROBES_MAX = 50;

  private TimeWords() {}

  /** Whether a value is a text with such a word. */
  static boolean areIn(@Nullable Object value) {
    return value instanceof String text
        && (WORD.matcher(text).find() || WORD.matcher(QUOTING.matcher(text).replaceAll("")).find());
  }

  /** Whether the literal at a token may have one. */
  static boolean mayBeIn(Tokens tokens, int at) {
    return WORD.matcher(tokens.get(at).text()).find() || mayHide(tokens, at);
  }

  /** Whether a literal may have one that cannot be seen in its text. */
  private static boolean mayHide(Tokens tokens, int at) {
    String text = tokens.get(at).text();
    boolean escapes = Character.toUpperCase(text.charAt(0)) == 'E';
    String unseen = WORD.matcher(text).replaceAll(" ");
    return (tokens.is(at - 1, "&") && tokens.is(at - 2, "U"))
        || tokens.is(at + 1, Token.Kind.STRING)
        || (escapes
            && (CODE.matcher(text.replace("\\\\", "")).find()
                || areIn(SPACE.matcher(unseen).replaceAll(" "))))
        || areIn(unseen);
  }

  /** The condition that a column has one. */
  static String condition(String column) {
    return "translate("
        + Dialect.quoted(column)
        + "::text, E'\\\\\"', '') ~* '(?<![a-z])"
        + WORDS
        + "(?![a-z])'";
  }

  /**
   * For each such word in a definition, the definition with another word in its place. That one
   * fails as an invalid time if the word would have been read as a time.
   */
  static List<String> probes(Tokens tokens) throws RefusedSql {
    List<String> probes = new ArrayList<>();
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.is(i, Token.Kind.STRING)) {
        if (mayHide(tokens, i)) {
          throw new RefusedSql(
              "0A000",
              "a text in this definition could hide a time such as 'now'; write it in one piece and without escapes");
        }
        for (MatchResult word : WORD.matcher(tokens.get(i).text()).results().toList()) {
          if (probes.size() == PROBES_MAX) {
            throw new RefusedSql(
                "0A000",
                "a definition can have words such as 'now' and 'today' at most "
                    + PROBES_MAX
                    + " times; make it in parts");
          }
          int begin = tokens.get(i).begin() + word.start();
          probes.add(tokens.with(List.of(new Tokens.Edit(begin, begin, "un"))));
        }
      }
    }
    return probes;
  }
}
