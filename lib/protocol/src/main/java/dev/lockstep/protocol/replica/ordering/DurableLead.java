package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.kernel.Durable;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a leader from proposing before a restart would know that it led (RULES 25). PROPOSE has no
 * record of its own: a leader that restarts proposes no more in its regency. It finds out that it
 * led from its promise and from the views in its log, so both must be durable first (trace F34).
 */
@NullMarked
public final class DurableLead {
  private final Regency regency;
  private final Durable durable;
  private final RestartRule rule;

  /** The newest view for which storage was asked to sync. */
  private int requestedView;

  /** The newest view that a restart would know. */
  private int durableView;

  /**
   * Creates the guard.
   *
   * @param firstView id of the view that this replica knows without its log
   */
  public DurableLead(Regency regency, Durable durable, RestartRule rule, int firstView) {
    this.regency = regency;
    this.durable = durable;
    this.rule = rule;
    requestedView = firstView;
    durableView = firstView;
  }

  /**
   * Whether a restart would know that this replica leads in the view. If not, asks storage to sync,
   * once for each view. The decision that made the view must have been delivered.
   */
  boolean secure(View view) {
    int id = view.id();
    if (id > requestedView) {
      requestedView = id;
      // A promise is synced in every mode, and with it all records before it.
      durable.persist(new Record.Promised(regency.installed()), () -> durableView = id);
    }
    return rule.mayPropose(id <= durableView && regency.isPromised());
  }
}
