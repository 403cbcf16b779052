package dev.lockstep.sql.server;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Transactions that sessions speak of before their beginning was ordered, or executed here. Guarded
 * by the monitor of its {@link Speculation}.
 */
final class EarlySteps {
  /** Transactions of which steps came before their beginning: most of all clients, and of one. */
  private static final int MAX = 1024;

  private static final int PER_CLIENT_MAX = 128;

  /** Transactions that are remembered to be over. */
  private static final int OVER_MAX = 4096;

  private final SpeculationBudget budget;
  private final Map<TransactionKey, SpeculativeTransaction> early = new LinkedHashMap<>();
  private final Set<TransactionKey> over = new LinkedHashSet<>();
  private final Set<TransactionKey> rolledBack = new LinkedHashSet<>();

  /**
   * Those that only read and have found no room, with the version at which they would have begun.
   */
  private final Map<TransactionKey, Long> refused = new LinkedHashMap<>();

  EarlySteps(SpeculationBudget budget) {
    this.budget = budget;
  }

  /** The transaction, new if nothing of it was heard before; there the oldest give way. */
  SpeculativeTransaction of(TransactionKey key) {
    SpeculativeTransaction known = early.get(key);
    if (known != null) {
      return known;
    }
    UUID client = key.client();
    long ofClient = early.keySet().stream().filter(each -> each.client().equals(client)).count();
    Iterator<SpeculativeTransaction> oldest = early.values().iterator();
    while (oldest.hasNext() && (ofClient >= PER_CLIENT_MAX || early.size() >= MAX)) {
      SpeculativeTransaction next = oldest.next();
      boolean its = next.key().client().equals(client);
      if (early.size() >= MAX || its) {
        next.release();
        oldest.remove();
        ofClient -= its ? 1 : 0;
      }
    }
    SpeculativeTransaction made = new SpeculativeTransaction(key, budget);
    early.put(key, made);
    return made;
  }

  /** It begins. */
  SpeculativeTransaction take(TransactionKey key) {
    rolledBack.remove(key);
    refused.remove(key);
    SpeculativeTransaction known = early.remove(key);
    return known == null ? new SpeculativeTransaction(key, budget) : known;
  }

  /** It is over, perhaps before it has begun here: other replicas were enough. */
  void end(TransactionKey key) {
    remember(key, over);
    forget(key);
  }

  /** Its steps are not needed. */
  void forget(TransactionKey key) {
    SpeculativeTransaction known = early.remove(key);
    if (known != null) {
      known.release();
    }
  }

  /** Whether it is over. Its beginning may come twice, asked and ordered, and both late. */
  boolean wasOver(TransactionKey key) {
    return over.contains(key);
  }

  /** The order has rolled it back, so steps that still arrive are late, not early. */
  void rollBack(TransactionKey key) {
    remember(key, rolledBack);
  }

  boolean wasRolledBack(TransactionKey key) {
    return rolledBack.contains(key);
  }

  void refuse(TransactionKey key, long version) {
    forget(key);
    refused.put(key, version);
    if (refused.size() > OVER_MAX) {
      refused.remove(refused.keySet().iterator().next());
    }
  }

  Long refusedAtOrNull(TransactionKey key) {
    return refused.get(key);
  }

  /** A client has no connection any more. */
  void gone(UUID client) {
    early.keySet().stream()
        .filter(key -> key.client().equals(client))
        .toList()
        .forEach(this::forget);
  }

  void clear() {
    early.values().forEach(SpeculativeTransaction::release);
    early.clear();
  }

  /** Keeps the newest. */
  private static void remember(TransactionKey key, Set<TransactionKey> in) {
    in.add(key);
    if (in.size() > OVER_MAX) {
      in.remove(in.iterator().next());
    }
  }
}
