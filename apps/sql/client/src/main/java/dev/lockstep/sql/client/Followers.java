package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/** Passes the steps that the master has done on to the other replicas. One thread at a time. */
@NullMarked
final class Followers {
  /**
   * The others are sent steps when the master has done so many, or after so long, or at the commit.
   * A short step costs them less than its message, and of a transaction that meets a conflict they
   * need not hear at all.
   */
  private static final int HELD_STEPS = 16;

  private static final long HELD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ReplicatedSqlClient client;
  private final Claims claims;

  /** Steps of this attempt that the other replicas were sent, and when that was last. */
  private int passedOn;

  private long passedOnNanos;
  private final AtomicBoolean hasNewConnection = new AtomicBoolean();

  Followers(ReplicatedSqlClient client, Claims claims) {
    this.client = client;
    this.claims = claims;
  }

  /** An attempt begins, of which they know nothing. */
  void reset() {
    passedOn = 0;
    passedOnNanos = System.nanoTime();
  }

  /** What was sent to that replica before is lost. Any thread. */
  void onConnected() {
    hasNewConnection.set(true);
  }

  /** The others follow the master, by several steps at a time. */
  boolean isDue() {
    return claims.size() - passedOn >= HELD_STEPS
        || System.nanoTime() - passedOnNanos >= HELD_NANOS;
  }

  /** Has the other replicas do what the master has done. */
  void passOn(long transaction, int attempt, int master) {
    List<SessionMessage> messages = new ArrayList<>();
    if (hasNewConnection.getAndSet(false)) {
      passedOn = 0;
    }
    for (; passedOn < claims.size(); passedOn++) {
      messages.add(
          new SessionMessage.Operation(
              transaction, attempt, passedOn, false, claims.step(passedOn)));
    }
    messages.add(new SessionMessage.Confirm(transaction, attempt, passedOn));
    client.links().send(client.others(master), messages);
    passedOnNanos = System.nanoTime();
  }
}
