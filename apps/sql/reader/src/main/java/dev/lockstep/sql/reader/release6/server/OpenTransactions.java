package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The transactions that have begun in the order and not ended there. Service thread only. */
@NullMarked
final class OpenTransactions {
  /** One of them. */
  record Open(SpeculativeTransaction transaction, long begunMicros) {
    /** How many transactions had changed the database when it began. */
    long version() {
      return transaction.beginning().version();
    }
  }

  private final Speculation speculation;
  private final SqlSettings settings;

  /** Oldest first. */
  private final Map<TransactionKey, Open> open = new LinkedHashMap<>();

  OpenTransactions(Speculation speculation, SqlSettings settings) {
    this.speculation = speculation;
    this.settings = settings;
  }

  @Nullable Open get(TransactionKey key) {
    return open.get(key);
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Why a client cannot begin another one; null if it can. */
  @Nullable SqlReply refusal(UUID client) {
    long ofClient = open.keySet().stream().filter(key -> key.client().equals(client)).count();
    if (open.size() < settings.transactionsMax()
        && ofClient < settings.transactionsPerClientMax()) {
      return null;
    }
    return new SqlReply.Failed(tooMany(settings));
  }

  static SqlFailure tooMany(SqlSettings settings) {
    return new SqlFailure(
        "53300",
        0,
        "too many transactions are open: at most "
            + settings.transactionsMax()
            + ", and "
            + settings.transactionsPerClientMax()
            + " of one client");
  }

  void add(TransactionKey key, Open transaction) {
    open.put(key, transaction);
  }

  /** Takes one out to be committed. */
  void seize(Open transaction) {
    open.remove(transaction.transaction.key());
    speculation.seize(transaction.transaction);
  }

  /** Rolls one back, if it is open. */
  void abandon(TransactionKey key) {
    Open ending = open.remove(key);
    if (ending != null) {
      speculation.expel(ending.transaction);
      ending.transaction.rollback();
    }
  }

  /** Rolls all back for a reason of the group's, after which their clients may begin again. */
  void interruptAll(ReplicatedState state) {
    open.forEach((key, each) -> state.interrupt(key, each.transaction.beginning().circumstances()));
    abandonAll();
  }

  void abandonAll() {
    List.copyOf(open.keySet()).forEach(this::abandon);
  }

  /**
   * Rolls back those that have been open for too long, or since before a correction of the time.
   */
  void expire(long nowMicros) {
    for (Open each : List.copyOf(open.values())) {
      if (Math.abs(nowMicros - each.begunMicros) <= settings.transactionMicrosMax()) {
        return; // those behind are younger
      }
      abandon(each.transaction.key());
    }
  }
}
