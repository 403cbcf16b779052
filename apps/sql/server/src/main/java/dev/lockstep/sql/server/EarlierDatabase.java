package dev.lockstep.sql.server;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.replica.ViewFollower;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.SequenceState;
import dev.lockstep.sql.server.state.Definition;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A database of an earlier release, which executes its own log until it is migrated. Service thread
 * only.
 */
@NullMarked
public interface EarlierDatabase extends Service, ViewFollower, AutoCloseable {
  /** Opens an empty one. It may use the replica's PostgreSQL until it is closed. */
  interface Opener {
    EarlierDatabase open(Host host) throws IOException, SQLException;
  }

  /**
   * What it needs of its replica.
   *
   * @param folder the service's
   */
  record Host(
      int self,
      int founders,
      int faults,
      LongFunction<byte[]> clusterAt,
      Verification.Checker checker,
      Optional<Path> data,
      Path folder,
      Set<String> skipped,
      SqlService.Observer observer) {}

  /**
   * Its schema, in the terms of PostgreSQL. The same on all replicas.
   *
   * @param commands how many it has executed
   * @param hasPostgresDefaults false if PostgreSQL's clients began at REPEATABLE READ
   * @param definitions those that PostgreSQL has accepted before
   * @param translations those that follow them, and that an operator may replace
   */
  record Contents(
      long commands,
      boolean hasPostgresDefaults,
      List<Definition> definitions,
      List<Translation> translations,
      List<Position> positions,
      List<Table> tables) {}

  /**
   * The statements that make one object of another engine.
   *
   * @param doubt why they may mean something else in PostgreSQL; empty if they do not
   */
  record Translation(String name, List<String> statements, String doubt) {}

  /** Where a sequence stands; or, with a column, the one that numbers that column of a table. */
  record Position(String name, Optional<String> column, SequenceState state) {}

  /** A column whose texts are bytes in hexadecimal, or not. */
  record Column(String name, boolean isBinary) {}

  /** A table with its rows. */
  record Table(String schema, String name, List<Column> columns, Rows rows) {
    /** The name of its {@link Translation}. */
    public String title() {
      return "table " + schema + "." + name;
    }
  }

  /** Reads the rows of a table, with each value as PostgreSQL prints it. */
  interface Rows {
    void forEach(EngineTransaction.RowConsumer consumer) throws SQLException;
  }

  /** Undoes what is not committed, and describes the rest. No command may follow. */
  Contents finish() throws SQLException;

  @Override
  default byte[] executeUnordered(byte[] query, MessageContext context) {
    return Migration.PENDING.encode();
  }

  @Override
  void close();
}
