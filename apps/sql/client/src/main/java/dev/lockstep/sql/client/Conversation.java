package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SessionMessage.Work;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one transaction to replicas, and the last reply of each. One thread at a time,
 * but for the listener's methods and {@link #cancel}.
 */
@NullMarked
final class Conversation implements SessionLinks.Listener {
  private final ReplicatedSqlClient client;
  private final Header header;

  /** By replica, the attempt of the request that it may still answer. */
  private final Map<Integer, Integer> awaited = new HashMap<>();

  private final Map<Integer, Reply> replies = new HashMap<>();
  private final Set<Integer> waiting = new HashSet<>();
  private int attempt;
  private boolean isCancelled;

  Conversation(ReplicatedSqlClient client, Header header) {
    this.client = client;
    this.header = header;
    client.links().listen(header.transaction(), this);
  }

  /** Returns the attempt of the request. */
  int send(List<Integer> replicas, Position from, Work work) {
    return send(Map.of(from, replicas), work);
  }

  /** The same for replicas that stand at different positions. */
  int send(Map<Position, List<Integer>> replicas, Work work) {
    synchronized (this) {
      attempt++;
      replicas.values().forEach(some -> some.forEach(this::expect));
    }
    replicas.forEach(
        (from, some) -> client.links().send(some, new Request(header, attempt, from, work)));
    return attempt;
  }

  private void expect(int replica) {
    replies.remove(replica);
    waiting.remove(replica);
    awaited.compute(replica, (_, _) -> client.links().isConnected(replica) ? attempt : null);
  }

  /** For an end that nobody waits for. Any thread. */
  void sendUnanswered(List<Integer> replicas, Position from, Work work) {
    client.links().send(replicas, new Request(header, Request.UNANSWERED, from, work));
  }

  /** Whether a replica may still answer its last request. */
  synchronized boolean isAwaited(int replica) {
    return awaited.containsKey(replica);
  }

  /** Whether a replica has said that its last request waits for a lock. */
  synchronized boolean isWaiting(int replica) {
    return waiting.contains(replica);
  }

  synchronized @Nullable Reply replyOf(int replica) {
    return replies.get(replica);
  }

  /** Null if it is gone, or silent until then, or the statement is cancelled. */
  @Nullable Reply await(int replica, long until) throws SQLException {
    awaitAny(List.of(replica), until);
    return replyOf(replica);
  }

  /** Waits until one of the replicas has answered or is gone, or the statement is cancelled. */
  synchronized void awaitAny(List<Integer> replicas, long until) throws SQLException {
    try {
      while (awaited.keySet().containsAll(replicas)
          && !isCancelled
          && until - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlErrors.exception("57014", "interrupted while waiting for the replicas");
    }
  }

  /** Throws if the statement is cancelled, or its time is over. */
  synchronized void check(long deadline) throws SQLException {
    if (isCancelled) {
      throw SqlErrors.exception("57014", "the statement was cancelled");
    } else if (System.nanoTime() - deadline >= 0) {
      throw SqlErrors.exception("57014", "the statement was not done in time");
    }
  }

  /** Ends the present statement, or with false lets the next one run. */
  synchronized void cancel(boolean cancelled) {
    isCancelled = cancelled;
    notifyAll();
  }

  void close() {
    client.links().forget(header.transaction());
  }

  @Override
  public synchronized void onReply(int replica, Reply reply) {
    if (reply.state() == State.WAITING) {
      waiting.add(replica);

    } else if (awaited.remove(replica, reply.answer().attempt())) {
      replies.put(replica, reply);
      notifyAll();
    }
  }

  @Override
  public synchronized void onDisconnected(int replica) {
    awaited.remove(replica);
    notifyAll();
  }
}
