package dev.lockstep.sql.reader.release6.server;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Transactions that sessions speak of before their beginning was ordered, or executed here. Guarded
 * by the monitor of its {@link Speculation}.
 */
final class EarlySteps {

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

  /** It begins. */
  SpeculativeTransaction take(TransactionKey key) {
    rolledBack.remove(key);
    refused.remove(key);
    SpeculativeTransaction known = early.remove(key);
    return known == null ? new SpeculativeTransaction(key, budget) : known;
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

  void refuse(TransactionKey key, long version) {
    forget(key);
    refused.put(key, version);
    if (refused.size() > OVER_MAX) {
      refused.remove(refused.keySet().iterator().next());
    }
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
