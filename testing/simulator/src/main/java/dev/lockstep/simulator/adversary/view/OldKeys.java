package dev.lockstep.simulator.adversary.view;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Uses the keys of removed replicas. Once they are a quorum of the first view together with its
 * own, it sends a SYNC of that view for a regency that nobody asked for.
 *
 * <p>It attacks only replicas that say that they know later views. Nothing is promised to one that
 * still trusts the first view (RULES 35).
 */
@NullMarked
public final class OldKeys extends Behaviour {
  private static final int REGENCIES_AHEAD = 3;
  private static final int PERCENT_OF_STATUS = 10;

  public OldKeys() {
    super("old-keys");
  }

  @Override
  public boolean onReceive(AdversaryContext context, int from, Message.ReplicaMessage message) {
    View first = context.conspiracy().pastView;
    if (first != null
        && message instanceof Message.Status status
        && status.view() > 1
        && !context.conspirators().contains(from)
        && context.random().nextInt(100) < PERCENT_OF_STATUS) {
      attack(context, first, from, status.regency() + REGENCIES_AHEAD);
    }
    return true;
  }

  private static void attack(AdversaryContext context, View first, int victim, long lowest) {
    Map<Integer, Signer> keys = new TreeMap<>(context.conspiracy().signers);
    keys.putAll(context.conspiracy().removedSigners);
    keys.keySet().removeIf(id -> !first.contains(id));
    VoteSet held = new QuorumSystem(first, QuorumRule.STANDARD).none();
    keys.keySet().forEach(held::add);
    if (!held.isVoteQuorum()) {
      return;
    }
    long regency = lowest;
    Signer leader = keys.get(first.leader(regency));
    while (leader == null) {
      leader = keys.get(first.leader(++regency));
    }
    List<Message.SignedTestimony> entries = new ArrayList<>();
    for (Map.Entry<Integer, Signer> key : keys.entrySet()) {
      Testimony core = new Testimony(regency, key.getKey(), 0, 0, List.of(), List.of(), List.of());
      Bytes signature = key.getValue().sign(Statements.stopData(context.cluster(), core));
      entries.add(new Message.SignedTestimony(core, signature));
    }
    Bytes signature =
        leader.sign(Statements.sync(context.cluster(), regency, first.leader(regency), entries));
    context.send(victim, new Message.Sync(regency, entries, List.of(), List.of(), signature));
  }
}
