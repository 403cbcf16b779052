package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code LISTEN} and {@code UNLISTEN} of one connection. As in PostgreSQL, they take effect at the
 * commit, and notifications arrive between transactions.
 */
@NullMarked
final class Listening {
  private static final Logger LOG = LoggerFactory.getLogger(Listening.class);
  private static final long WAIT_MILLIS = 1000;

  /** A null channel stands for all. */
  private record Change(boolean listens, @Nullable String channel) {}

  private final Link link;
  private final int processId;
  private final List<Change> changes = new ArrayList<>();
  private @Nullable Thread sender;
  private boolean isIdle;

  Listening(Link link, int processId) {
    this.link = link;
    this.processId = processId;
  }

  Result change(Sql sql) throws SQLException {
    sql.requireEnd(2);
    boolean listens = sql.has(0, "LISTEN");
    if (!sql.is(1, Sql.Kind.WORD) && !sql.is(1, Sql.Kind.NAME) && (listens || !sql.has(1, "*"))) {
      throw sql.syntaxError(1);
    }
    changes.add(new Change(listens, sql.has(1, "*") ? null : sql.value(1)));
    return Result.of(sql.word(0));
  }

  /** The query that does what a {@code NOTIFY} does. */
  static SqlStatement notification(Sql sql) throws SQLException {
    if (!sql.is(1, Sql.Kind.WORD) && !sql.is(1, Sql.Kind.NAME)) {
      throw sql.syntaxError(1);
    }
    boolean hasPayload = sql.has(2, ",") && sql.is(3, Sql.Kind.STRING);
    sql.requireEnd(hasPayload ? 4 : 2);
    return SqlStatement.of("SELECT pg_notify(?, ?)", sql.value(1), hasPayload ? sql.value(3) : "");
  }

  int mark() {
    return changes.size();
  }

  void returnTo(int mark) {
    changes.subList(Math.min(mark, changes.size()), changes.size()).clear();
  }

  void commit(SqlSession session) throws SQLException {
    while (!changes.isEmpty()) {
      Change change = changes.remove(0);
      if (change.listens) {
        session.listen(change.channel);
        start(session);
      } else {
        session.unlisten(change.channel);
      }
    }
  }

  private void start(SqlSession session) {
    if (sender == null) {
      sender = new Thread(() -> send(session), "lockstep-wire-notifications");
      sender.setDaemon(true);
      sender.start();
    }
  }

  /** While it is idle, the connection's own thread writes nothing. */
  synchronized void setIdle(boolean idle) {
    isIdle = idle;
    notifyAll();
  }

  private void send(SqlSession session) {
    try {
      try {
        while (!Thread.currentThread().isInterrupted()) {
          send(session, session.notifications(WAIT_MILLIS));
        }
      } catch (SQLException e) {
        synchronized (this) {
          awaitIdle();
          link.report('E', Errors.fields("FATAL", e));
          link.flush();
          link.close();
        }
      }
    } catch (IOException | InterruptedException e) {
      LOG.debug("a listening connection has ended: {}", e.toString());
    }
  }

  private synchronized void send(SqlSession session, List<Notification> notifications)
      throws IOException, InterruptedException {
    if (!notifications.isEmpty()) {
      awaitIdle();
      for (Notification each : notifications) {
        link.begin('A')
            .int32(session.hasSent(each) ? processId : 0)
            .string(each.channel())
            .string(each.payload())
            .send();
      }
      link.flush();
    }
  }

  private synchronized void awaitIdle() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    while (!isIdle) {
      wait();
    }
  }

  /** Before its session is closed. */
  void close() {
    Optional.ofNullable(sender).ifPresent(Thread::interrupt);
    sender = null;
  }
}
