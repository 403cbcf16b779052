package dev.lockstep.sql.message;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The queries with which a client reads a script of the database or its sequences. Replicas answer
 * them with rows of a {@link Part}'s name and a text.
 */
@NullMarked
public final class ExportRequest {
  private static final Pattern PAGE =
      Pattern.compile("VALUES \\('lockstep export: page ([0-9]{1,9})'\\)");

  /** With auto-commit: statements that put all sequences where they are now. */
  public static final String SEQUENCES = "VALUES ('lockstep export: sequences')";

  private static final Pattern RAISE =
      Pattern.compile("VALUES \\('lockstep export: sequences raised by ([1-9][0-9]{0,9})'\\)");

  /** What the text of a row is. */
  public enum Part {
    /** A statement as JDBC takes it, which may have comments and escaped question marks. */
    STATEMENT,
    /** The same, of those that make the schema on an empty database. They come first. */
    DEFINITION,
    /** The name and the column list of the table whose rows follow. */
    TABLE,
    /** A line for COPY. */
    ROW
  }

  private ExportRequest() {}

  /**
   * In a transaction with one snapshot: a page of the script, counted from 0. No rows mean the end.
   */
  public static String page(int number) {
    return "VALUES ('lockstep export: page " + number + "')";
  }

  /** The number of a query of {@link #page}; -1 for any other text. */
  public static int pageOf(String sql) {
    Matcher page = PAGE.matcher(sql);
    return page.matches() ? Integer.parseInt(page.group(1)) : -1;
  }

  /** With auto-commit: statements that skip values in the sequences which wait since a restore. */
  public static String raise(int count) {
    return "VALUES ('lockstep export: sequences raised by " + count + "')";
  }

  /** The count of a query of {@link #raise}; 0 for any other text. */
  public static int raisedBy(String sql) {
    Matcher raise = RAISE.matcher(sql);
    return raise.matches() ? (int) Math.min(Integer.MAX_VALUE, Long.parseLong(raise.group(1))) : 0;
  }

  /** Whether it is one of the queries that must be ordered. */
  public static boolean isOfSequences(@Nullable String sql) {
    return sql != null && (SEQUENCES.equals(sql) || raisedBy(sql) > 0);
  }
}
