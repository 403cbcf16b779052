package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.FastPath;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.Genesis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Ends the wait of deferred ACCEPTs (RULES 66). Those of applied instances leave in groups, under
 * one signature. If an instance is not applied in time, the fast path pauses, and each ACCEPT
 * leaves by itself. Times are in microseconds.
 */
@NullMarked
public final class DeferredAccepts implements RegencyListener, DeliveryListener {

  /** With larger groups, longer paths would cost what fewer signatures save. */
  private static final int LARGEST_GROUP = 16;

  private final int self;
  private final Genesis genesis;
  private final Clock clock;
  private final Outbox out;
  private final Window window;

  private final FastPath fast;
  private final Signer signer;
  private final VotingRule rule;

  public DeferredAccepts(
      int self,
      Genesis genesis,
      Clock clock,
      Outbox out,
      Window window,
      FastPath fast,
      Signer signer,
      VotingRule rule) {
    this.self = self;
    this.genesis = genesis;
    this.clock = clock;
    this.out = out;
    this.window = window;

    this.fast = fast;
    this.signer = signer;
    this.rule = rule;
  }

  /** A member's ACCEPT without a path shows that it waits for the certificate. */
  public void onAccept(int from, Message.Accept accept) {
    Slot slot = window.slotOrNull(accept.instance());
    if (slot != null && slot.view.contains(from) && !AcceptSignatures.hasPath(accept.signature())) {
      pause(accept.instance());
    }
  }

  /** Sends all that wait, and has the other members do the same. */
  public void sendAll() {
    if (!fast.deferred().isEmpty()) {
      pause(fast.deferred().lastKey());
    }
  }

  private void pause(long instance) {
    fast.pause(instance);
    while (!fast.deferred().isEmpty() && fast.deferred().firstKey() <= fast.pausedUpTo()) {
      send(fast.deferred().pollFirstEntry().getValue(), null);
    }
  }

  private static void send(FastPath.Deferred accept, @Nullable Bytes signature) {
    accept.slot().consensus.accept(accept.regency(), accept.digest(), signature);
  }

  /** Sends the groups that are complete. All members end a group at the same instance. */
  public void advance() {
    if (!fast.deferred().isEmpty()) {
      int size = Math.clamp(genesis.window() / 2, 1, LARGEST_GROUP);
      sendTogether(window.lastApplied() / size * size);
    }
  }

  private void sendTogether(long upTo) {
    NavigableMap<Long, FastPath.Deferred> deferred = fast.deferred();
    while (!deferred.isEmpty() && deferred.firstKey() <= upTo) {
      List<FastPath.Deferred> group = new ArrayList<>();
      while (group.size() < LARGEST_GROUP && !deferred.isEmpty() && deferred.firstKey() <= upTo) {
        FastPath.Deferred next = deferred.pollFirstEntry().getValue();
        if (window.slotOrNull(next.slot().instance) == next.slot()) {
          group.add(next);
        }
      }
      if (!group.isEmpty()) {
        List<Bytes> signatures =
            AcceptSignatures.signTogether(signer, group.stream().map(this::statement).toList());
        for (int i = 0; i < group.size(); i++) {
          send(group.get(i), signatures.get(i));
        }
      }
    }
  }

  private byte[] statement(FastPath.Deferred accept) {
    Slot slot = accept.slot();
    return rule.acceptStatement(
        genesis.domains().at(slot.instance),
        slot.view.id(),
        slot.instance,
        accept.regency(),
        accept.digest(),
        self);
  }

  /** When {@link #endTurn} has something to send. */
  public long nextDeadline() {
    return fast.deferred().isEmpty() ? Timers.NEVER : Math.min(missedAt(), overdueAt());
  }

  private long missedAt() {
    Map.Entry<Long, FastPath.Deferred> next = fast.deferred().higherEntry(window.lastApplied());
    return next == null ? Timers.NEVER : next.getValue().since() + fast.patience();
  }

  private long overdueAt() {
    FastPath.Deferred first = fast.deferred().firstEntry().getValue();
    return first.slot().instance <= window.lastApplied()
        ? first.since() + FastPath.LONGEST_WAIT
        : Timers.NEVER;
  }

  /**
   * Sends what is due. To be called at the end of a turn: if this replica was late itself, the
   * missing WRITE is among that turn's messages.
   */
  public void endTurn() {
    if (nextDeadline() > clock.now()) {
      return;
    }
    if (missedAt() <= clock.now()) {
      out.count(Event.FAST_PATH_MISSED);
      sendAll();
    } else {
      sendTogether(window.lastApplied());
    }
  }

  @Override
  public void onInstalled(long regency) {
    fast.deferred().clear();
    fast.pause(window.horizon());
  }

  /** A slot that is put aside may return, and must not wait for ever then. */
  @Override
  public void onAdopted(long instance) {
    sendAll();
  }
}
