package dev.lockstep.sql.server.engine;

import org.jspecify.annotations.NullMarked;

/** Takes written rows. */
@NullMarked
public interface RowSink {
  /**
   * @param table its qualified name
   * @param row the texts of its stored columns, encoded
   * @param copies that were added, or removed if negative
   */
  void count(String table, byte[] row, int copies);
}
