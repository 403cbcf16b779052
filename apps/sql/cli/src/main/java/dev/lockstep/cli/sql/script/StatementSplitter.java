package dev.lockstep.cli.sql.script;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Splits text that arrives line by line into statements, and removes the comments. A statement ends
 * at a semicolon outside of quotes, comments and the {@code BEGIN ATOMIC} body of a function.
 */
@NullMarked
final class StatementSplitter {
  /** Limits the memory that an unclosed quote can take. */
  static final int CHARACTERS_MAX = 64 << 20;

  static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\p{N}_]*)?\\$");

  /** A statement without its semicolon, and the line on which it begins. */
  record Statement(String sql, long line) {}

  /** What becomes of PostgreSQL's operators with a question mark, which JDBC writes with two. */
  enum QuestionMarks {
    KEEP,
    ESCAPE,
    UNESCAPE
  }

  private final QuestionMarks questionMarks;
  private final StringBuilder sql = new StringBuilder();
  private long firstLine;

  /** What closes the quote that is open, or an empty string. */
  private String closing = "";

  private long openedLine;
  private boolean backslashEscapes;
  private int commentDepth;
  private int blockDepth;
  private String lastWord = "";
  private boolean standardStrings = true;

  StatementSplitter(QuestionMarks questionMarks) {
    this.questionMarks = questionMarks;
  }

  /** Follows {@code SET standard_conforming_strings}. If off, strings become escape strings. */
  void standardStrings(boolean on) {
    standardStrings = on;
  }

  /** Adds a line and returns the statements that end in it. */
  List<Statement> add(String text, long line) throws ScriptException {
    List<Statement> ended = new ArrayList<>();
    for (int at = 0; at < text.length(); ) {
      if (commentDepth > 0) {
        at = inComment(text, at);
      } else if (!closing.isEmpty()) {
        at = inQuote(text, at);
      } else if (text.startsWith("--", at)) {
        int end = text.indexOf('\r', at); // ends a comment
        at = end < 0 ? text.length() : end;
      } else if (text.charAt(at) == ';' && blockDepth == 0) {
        take(ended);
        at++;
      } else {
        at = inStatement(text, at, line);
      }
    }
    if (!sql.isEmpty()) {
      sql.append('\n');
    }
    if (sql.length() > CHARACTERS_MAX) {
      throw new ScriptException(
          firstLine, "the statement is longer than 64 MiB; a quote or a semicolon may be missing");
    }
    return ended;
  }

  private int inComment(String text, int at) {
    int change = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
    commentDepth += change;
    return at + (change == 0 ? 1 : 2);
  }

  private int inQuote(String text, int from) {
    int at = from;
    while (at < text.length()) {
      if (backslashEscapes && (text.charAt(at) == '\\' || text.startsWith("''", at))) {
        at = Math.min(text.length(), at + 2);
      } else if (text.startsWith(closing, at)) {
        at += closing.length();
        closing = "";
        break;
      } else {
        at++;
      }
    }
    sql.append(text, from, at);
    return at;
  }

  private int inStatement(String text, int at, long line) {
    char c = text.charAt(at);
    if (text.startsWith("/*", at)) {
      commentDepth = 1;
      openedLine = line;
      sql.append(sql.isEmpty() ? "" : " ");
      return at + 2;
    } else if (sql.isEmpty() && isBlank(c)) {
      return at + 1;
    } else if (sql.isEmpty()) {
      firstLine = line;
    }
    int end = at + 1;
    if (c == '\'' || c == '"') {
      boolean prefixed = at > 0 && (isWordPart(text.charAt(at - 1)) || text.charAt(at - 1) == '&');
      boolean legacy = c == '\'' && !standardStrings && !prefixed;
      sql.append(legacy ? " E" : "");
      open(String.valueOf(c), legacy || (c == '\'' && prefixed && lastWord.equals("E")), line);
    } else if (c == '$') {
      Matcher quote = DOLLAR_QUOTE.matcher(text).region(at, text.length());
      if (quote.lookingAt()) {
        open(quote.group(), false, line);
        end = quote.end();
      }
    } else if (c == '?' && questionMarks != QuestionMarks.KEEP) {
      sql.append(questionMarks == QuestionMarks.ESCAPE ? "??" : "?");
      return text.startsWith("??", at) ? at + 2 : end;
    } else if (isWordPart(c)) {
      while (end < text.length() && (isWordPart(text.charAt(end)) || text.charAt(end) == '$')) {
        end++;
      }
      onWord(text.substring(at, end).toUpperCase(Locale.ROOT));
    }
    sql.append(text, at, end);
    return end;
  }

  /** Includes the byte order mark, which concatenated files have in the middle, and Ctrl-Z. */
  static boolean isBlank(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0xfeff || c == 0x1a;
  }

  static boolean isWordPart(char c) {
    return Character.isLetterOrDigit(c) || c == '_';
  }

  private void open(String closer, boolean escapes, long line) {
    closing = closer;
    backslashEscapes = escapes;
    openedLine = line;
  }

  private void onWord(String word) {
    if (blockDepth > 0 ? word.equals("CASE") : word.equals("ATOMIC") && lastWord.equals("BEGIN")) {
      blockDepth++;
    } else if (blockDepth > 0 && word.equals("END")) {
      blockDepth--;
    }
    lastWord = word;
  }

  /** Returns the last statement if it has no semicolon. */
  List<Statement> end() throws ScriptException {
    if (commentDepth > 0 || !closing.isEmpty()) {
      throw new ScriptException(
          openedLine,
          (commentDepth > 0 ? "the comment" : "the quote " + closing)
              + " that opens here is not closed");
    }
    List<Statement> ended = new ArrayList<>();
    take(ended);
    return ended;
  }

  /** Whether a statement or a comment has begun and not ended. */
  boolean isWithinStatement() {
    return !sql.isEmpty() || commentDepth > 0;
  }

  /** Forgets the statement that has begun. */
  void clear() {
    sql.setLength(0);
    closing = "";
    commentDepth = 0;
    blockDepth = 0;
    lastWord = "";
  }

  private void take(List<Statement> ended) {
    if (!sql.isEmpty()) {
      ended.add(new Statement(sql.toString().strip(), firstLine));
    }
    clear();
  }
}
