package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The instances that this replica may vote on now, as far as it holds something of them: from the
 * last delivered one up to W above it. Their views are known (RULES 32); what comes for others is
 * {@link Early}.
 */
public final class Window {
  private final int window;
  private final VotingRule rule;
  private final DecisionLog log;
  private final Regency regency;
  private final ViewHistory views;
  private final Instances instances;

  /** Invariant: all above the last delivered instance, none above the horizon. */
  private final TreeMap<Long, Slot> slots = new TreeMap<>();

  /**
   * Slots with votes of this replica that a tentative state has passed, or that are above the
   * horizon since another one was taken up below them. When the horizon reaches them they are open
   * again, and the votes are not forgotten (RULES 26).
   */
  private final TreeMap<Long, Slot> aside = new TreeMap<>();

  /**
   * @param window W
   */
  public Window(
      int window,
      VotingRule rule,
      DecisionLog log,
      Regency regency,
      ViewHistory views,
      Instances instances) {
    this.window = window;
    this.rule = rule;
    this.log = log;
    this.regency = regency;
    this.views = views;
    this.instances = instances;
  }

  /** What is held of the instance, or null. */
  public Slot slotOrNull(long instance) {
    return slots.get(instance);
  }

  /** The instance below the window. */
  public long lastDelivered() {
    return log.last();
  }

  /** See {@link DecisionLog#lastApplied}. */
  public long lastApplied() {
    return log.lastApplied();
  }

  /** The highest instance that may be voted on: W above the last delivered one. */
  public long horizon() {
    return rule.horizon(log.last(), window);
  }

  /** What is held of an instance that {@linkplain #isVotable is votable}; made if there is none. */
  public Slot open(long instance) {
    if (!isVotable(instance)) {
      throw new IllegalArgumentException(instance + " is not within W of " + log.last());
    }
    Slot slot = slots.get(instance);
    if (slot == null) {
      slot = make(instance);
      slots.put(instance, slot);
    }
    return slot;
  }

  private Slot make(long instance) {
    Slot slot = new Slot(instance, views.at(instance), views.quorums(instance), instances);
    slot.consensus.stop(regency.installed());
    return slot;
  }

  /** All that is held, ascending. */
  public Collection<Slot> slots() {
    return slots.values();
  }

  /** Those above the {@linkplain #lastApplied last applied} instance. */
  public Collection<Slot> unapplied() {
    return slots.tailMap(lastApplied(), false).values();
  }

  /** All that is held, as a copy. */
  public List<Slot> copy() {
    return new ArrayList<>(slots.values());
  }

  public int size() {
    return slots.size();
  }

  /**
   * The slot's instance is delivered, or in the state that was taken up.
   *
   * @param tentative whether that state is not proved: then votes may be needed again
   * @return whether the slot is done with, and its values are not needed any more
   */
  public boolean pass(Slot slot, boolean tentative) {
    slots.remove(slot.instance);
    boolean voted = slot.consensus.votedIn() >= 0 || slot.consensus.state() != null;
    if (tentative && voted) {
      aside.put(slot.instance, slot);
      return false;
    }
    return true;
  }

  /**
   * The last delivered instance is another one, perhaps a lower one: what is above the horizon is
   * put aside, and what was put aside is open again as far as the horizon goes.
   */
  public void onMoved() {
    if (!aside.isEmpty() || highest() > horizon()) {
      exchange();
    }
    if (views.isChangeable()) {
      slots.replaceAll((instance, slot) -> ofRightView(slot));
    }
  }

  private void exchange() {
    aside.putAll(slots.tailMap(horizon(), false));
    slots.tailMap(horizon(), false).clear();
    Map<Long, Slot> again = aside.subMap(log.last(), false, horizon(), true);
    for (Slot slot : again.values()) {
      slot.consensus.stop(regency.installed());
      slot.proposal = null;
      slots.put(slot.instance, slot);
    }
    again.clear();
  }

  /** A state that was wrong may have named another view for the instance; nobody voted by that. */
  private Slot ofRightView(Slot slot) {
    View right = views.at(slot.instance);
    if (slot.view == right || slot.view.equals(right)) {
      return slot;
    }
    Slot again = make(slot.instance);
    again.values.putAll(slot.values);
    return again;
  }

  /** The state is proved: what was passed will not be needed again. */
  public List<Slot> takePassed() {
    Map<Long, Slot> passed = aside.headMap(log.last(), true);
    List<Slot> all = List.copyOf(passed.values());
    passed.clear();
    return all;
  }

  /** The highest instance of which something is held, or 0. */
  public long highest() {
    return Math.max(slots.isEmpty() ? 0 : slots.lastKey(), aside.isEmpty() ? 0 : aside.lastKey());
  }

  /** The highest instance on which this replica voted and that is not delivered, or 0. */
  public long highestVoted() {
    for (Slot slot : slots.descendingMap().values()) {
      if (slot.consensus.state() != null) {
        return slot.instance;
      }
    }
    return 0;
  }

  /** The instance that must be executed here before a read that arrives now is (RULES 29). */
  public long readBarrier() {
    for (Slot slot : slots.descendingMap().values()) {
      long voted =
          rule.decidingVote(slot.view, slot.consensus.votedIn(), slot.consensus.lockedIn());
      if (voted >= 0 && rule.holdsReads(voted, regency.installed()) && !isFreed(slot, voted)) {
        return rule.readBarrier(log.last(), slot.instance);
      }
    }
    return rule.readBarrier(log.last(), 0);
  }

  /** Whether the SYNC of the installed regency has freed this replica's lock in the slot. */
  public boolean isFreed(Slot slot) {
    return slot.consensus.lockedIn() >= 0 && isFreed(slot, slot.consensus.lockedIn());
  }

  private boolean isFreed(Slot slot, long votedIn) {
    return regency.isSynced()
        && regency.speaksFor(slot.view)
        && rule.isFreed(votedIn, regency.installed(), slot.instance, regency.selection().horizon());
  }

  /** The certificate of a decision, delivered or not, or null. */
  public Certificate decisionOrNull(long instance) {
    if (instance <= log.last()) {
      return log.certificateOrNull(instance);
    }
    Slot slot = slots.get(instance);
    return slot == null ? null : slot.consensus.decision();
  }

  /** Whether votes of this replica may be cast at the instance. */
  public boolean isVotable(long instance) {
    return instance > log.last() && instance <= horizon();
  }
}
