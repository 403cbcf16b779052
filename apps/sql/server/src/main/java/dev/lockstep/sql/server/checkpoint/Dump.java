package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;

/**
 * The rows of a database in one order, the same on all replicas: tables by schema and name, rows by
 * their primary key. Rows of tables without one are sorted here.
 */
public final class Dump {

  private Dump() {}

  interface Sink {
    void row(byte[] encoded) throws IOException;
  }

  /** Carries what a sink throws through an engine. */
  private static final class SinkFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final IOException failure;

    SinkFailed(IOException failure) {
      super(failure);
      this.failure = failure;
    }
  }

  static void rows(EngineTransaction transaction, TableInfo table, Sink sink)
      throws IOException, SQLException {
    try {
      if (!table.primaryKey().isEmpty()) {
        transaction.forEachRow(table, row -> give(sink, ResultHash.encoded(row)));
        return;
      }
      try (ExternalSort sort =
          new ExternalSort(Path.of(System.getProperty("java.io.tmpdir")), ExternalSort.BYTES_MAX)) {
        transaction.forEachRow(table, row -> give(sort::add, ResultHash.encoded(row)));
        sort.drain(sink);
      }
    } catch (SinkFailed e) {
      throw e.failure;
    }
  }

  private static void give(Sink sink, byte[] encoded) {
    try {
      sink.row(encoded);
    } catch (IOException e) {
      throw new SinkFailed(e);
    }
  }

  /** One line for each table: its name, a tab, and the digest of its rows. */
  public static String report(EngineTransaction transaction, List<TableInfo> tables)
      throws IOException, SQLException {
    StringBuilder report = new StringBuilder();
    for (TableInfo table : tables) {
      MessageDigest digest = sha256();
      digest.update(
          String.join(
                  ",", table.columns().stream().map(c -> c.name() + " " + c.typeName()).toList())
              .getBytes(StandardCharsets.UTF_8));
      try {
        rows(transaction, table, row -> digest.update(sha256().digest(row)));
      } catch (IOException e) {
        throw new IOException("cannot sort " + table.name() + " in a temporary file: " + e, e);
      }
      transaction.rewind();
      report
          .append(table.schema())
          .append('.')
          .append(table.name())
          .append('\t')
          .append(HexFormat.of().formatHex(digest.digest()))
          .append('\n');
    }
    return report.toString();
  }

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
