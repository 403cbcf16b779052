package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SqlColumn;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** What engines that are reached by JDBC have in common: connections, and their reuse. */
abstract class JdbcEngine implements Engine {
  /** Idle connections that are kept. */
  private static final int IDLE_MAX = 64;

  /** Answers that differ between replicas, or are no business of clients. */
  private static final Set<String> PRIVATE_PROPERTIES =
      Set.of("getURL", "getUserName", "isReadOnly", "hashCode", "toString");

  private static final AtomicLong GENERATIONS = new AtomicLong();

  private volatile long generation = GENERATIONS.incrementAndGet();

  // Guarded by this.
  private final Deque<JdbcConnection> idle = new ArrayDeque<>();
  private final Set<JdbcConnection> inUse = new HashSet<>();

  /** In use while tables changed: a read that has ended may give its connection back later. */
  private final Set<JdbcConnection> outdated = new HashSet<>();

  private boolean closed;

  /** Makes a connection that does not commit by itself. */
  abstract Connection connect() throws SQLException;

  /** For the transaction on a connection. */
  abstract PostgresTransactionControl controlOf(JdbcConnection connection);

  /** The query for the rows that checkpoints and exports hold of a table. */
  String select(TableInfo table) {
    return table.select();
  }

  /** The columns of a result, with names of types that do not depend on the connection's past. */
  abstract List<SqlColumn> withCurrentTypes(
      ResultSet results, List<SqlColumn> columns, String schema) throws SQLException;

  /** A number that no other state of the schema has. */
  final long generation() {
    return generation;
  }

  /**
   * A definition has been made. A new connection costs more than most definitions, so those stay
   * that cannot remember anything of it.
   *
   * @param isLocal see {@link EngineControl.Change#isLocal}. Otherwise types may have other names
   *     than the driver knows
   */
  final void onDefined(boolean isLocal) {
    generation = GENERATIONS.incrementAndGet();
    List<JdbcConnection> dropped;
    synchronized (this) {
      if (!isLocal) {
        outdated.addAll(inUse);
      }
      dropped = idle.stream().filter(each -> !isLocal || each.isStale()).toList();
      idle.removeAll(dropped);
    }
    dropped.forEach(JdbcConnection::discard);
  }

  /** Takes a connection for a while. */
  final JdbcConnection take() throws SQLException {
    synchronized (this) {
      if (closed) {
        throw new SQLException("the database is closed", "08003");
      }
      JdbcConnection known = idle.poll();
      if (known != null) {
        inUse.add(known);
        return known;
      }
    }
    JdbcConnection made = new JdbcConnection(this, connect());
    synchronized (this) {
      inUse.add(made);
    }
    return made;
  }

  /** Gives it back, without an open transaction. */
  final void giveBack(JdbcConnection connection, boolean reusable) {
    connection.follow(this);
    synchronized (this) {
      inUse.remove(connection);
      if (!outdated.remove(connection)
          && reusable
          && !connection.isNested()
          && !connection.isStale()
          && !closed
          && idle.size() < IDLE_MAX) {
        idle.push(connection);
        return;
      }
    }
    connection.discard();
  }

  @Override
  public Map<String, Object> properties() throws SQLException {
    JdbcConnection connection = take();
    try {
      DatabaseMetaData metadata = connection.jdbc().getMetaData();
      Map<String, Object> properties = new TreeMap<>();
      for (Method method : DatabaseMetaData.class.getMethods()) {
        boolean plain =
            method.getParameterCount() == 0
                && Modifier.isAbstract(method.getModifiers())
                && (method.getReturnType() == boolean.class
                    || method.getReturnType() == int.class
                    || method.getReturnType() == String.class);
        if (plain && !PRIVATE_PROPERTIES.contains(method.getName())) {
          properties.put(method.getName(), method.invoke(metadata));
        }
      }
      return properties;
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof SQLException cause
          ? cause
          : new SQLException("the driver does not describe its database", e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a method of a public interface", e);
    } finally {
      connection.rollbackQuietly();
      giveBack(connection, true);
    }
  }

  @Override
  public void close() {
    Set<JdbcConnection> all;
    synchronized (this) {
      closed = true;
      all = new HashSet<>(inUse);
      all.addAll(idle);
      idle.clear();
    }
    all.forEach(JdbcConnection::discard);
  }
}
