package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * What replicas say to one transaction, from the network's thread to the session's. A replica has
 * one answer for each question: nobody reads here while the application thinks, and one that lies
 * would fill the memory meanwhile.
 */
final class Answers {
  /**
   * What the network's thread tells.
   *
   * @param answerOrNull null if it is about the connection
   * @param connected whether there is one to this replica
   */
  record Event(int replica, SessionMessage.Answer answerOrNull, boolean connected) {}

  private record Question(int replica, int attempt, int index) {}

  private final Set<Question> open = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();

  /** These are about to be sent a step. */
  void expect(List<Integer> replicas, int attempt, int index) {
    replicas.forEach(replica -> open.add(new Question(replica, attempt, index)));
  }

  /** What was not answered yet need not be. */
  void expectNone() {
    open.clear();
  }

  /** Nothing that was asked or told counts any more. */
  void clear() {
    open.clear();
    events.clear();
  }

  void onAnswer(int replica, SessionMessage.Answer answer) {
    if (open.remove(new Question(replica, answer.attempt(), answer.index()))) {
      events.add(new Event(replica, answer, true));
    }
  }

  void onConnection(int replica, boolean connected) {
    events.add(new Event(replica, null, connected));
  }

  /**
   * The next event, or null if there is none until a time in {@link System#nanoTime}.
   *
   * @throws SQLException {@code 57014} if the thread is interrupted
   */
  Event nextOrNull(long until) throws SQLException {
    try {
      return events.poll(Math.max(1, until - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlErrors.exception("57014", "interrupted while waiting for the replicas");
    }
  }
}
