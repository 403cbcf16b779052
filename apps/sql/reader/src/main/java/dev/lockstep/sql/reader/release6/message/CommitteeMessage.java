package dev.lockstep.sql.reader.release6.message;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What goes between a session and one replica under {@link Ability#COMMITTEE}, on the connection of
 * {@link SessionMessage}s. docs/internals/sql-transactions.md explains the exchange.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public sealed interface CommitteeMessage {

  /**
   * Answers a {@link Listen}.
   *
   * @param after more than was asked for if the replica has forgotten some
   */
  record Notified(long after, List<Notification> notifications) implements CommitteeMessage {}
}
