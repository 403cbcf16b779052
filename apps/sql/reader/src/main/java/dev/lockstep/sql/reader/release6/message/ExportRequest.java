package dev.lockstep.sql.reader.release6.message;

import org.jspecify.annotations.NullMarked;

/**
 * The two queries with which a client reads a script of the whole database. Replicas under version
 * 2 of the SQL rules answer them with rows of a {@link Part}'s name and a text. To older replicas
 * they are ordinary queries, whose answer has one column.
 */
@NullMarked
public final class ExportRequest {
  /** In a read-only transaction: the next parts of the script. No rows mean the end. */
  public static final String NEXT = "VALUES ('lockstep export: next')";

  /** With auto-commit: statements that put all sequences where they are now. */
  public static final String SEQUENCES = "VALUES ('lockstep export: sequences')";

  /** What the text of a row is. */
  public enum Part {
    /** A statement as JDBC takes it, which may have comments and escaped question marks. */
    STATEMENT,
    /** The name and the column list of the table whose rows follow. */
    TABLE,
    /** On PostgreSQL a line for COPY, on H2 a row for VALUES. */
    ROW
  }

  private ExportRequest() {}
}
