package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Has the master keep the rows of a transaction at READ COMMITTED through each {@link Renewal}. */
@NullMarked
final class Reservation {
  private final SessionLinks links;

  /** The replica that keeps them, if any, and the number under which it does. */
  private List<Integer> keeper = List.of();

  private long number;

  Reservation(SessionLinks links) {
    this.links = links;
  }

  /** Before the first step on each snapshot, and at each master. */
  synchronized void moveTo(int master, long transaction) {
    if (!keeper.contains(master)) {
      release();
      keeper = List.of(master);
      number = transaction;
    }
    links.send(keeper, new SessionMessage.Reserve(transaction, number));
    number = transaction;
  }

  synchronized void release() {
    if (!keeper.isEmpty()) {
      links.send(keeper, new SessionMessage.Release(number));
      keeper = List.of();
    }
  }
}
