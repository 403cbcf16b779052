package dev.lockstep.protocol.replica.lease;

import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.replica.facts.Grants;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/** The follower's side of a lease (RULES 47). */
@NullMarked
public final class LeaseGrantor {
  private final Outbox out;
  private final Regency regency;
  private final Voice voice;
  private final Grants grants;
  private final LeaseRule rule;

  /** Creates the component. */
  public LeaseGrantor(Outbox out, Regency regency, Voice voice, Grants grants, LeaseRule rule) {
    this.out = out;
    this.regency = regency;
    this.voice = voice;
    this.grants = grants;
    this.rule = rule;
  }

  /**
   * Grants the lease, unless this replica wants another leader or does not know what it testified
   * in an earlier life. A refusal is silent: the leader asks again.
   */
  public void onAsk(int from, LeaseMessage ask) {
    View view = regency.view();
    long length = LeasePolicy.of(view);
    if (length > 0
        && ask.view() == view.id()
        && view.leader(ask.regency()) == from
        && rule.grants(ask.regency(), regency.installed())
        && regency.isSynced()
        && regency.isPromised()
        && !regency.isAsking()
        && voice.mayTestify()) {
      grants.grant(from, ask.regency(), ask.tenure(), length);
      out.send(from, ask.granted());
    }
  }

  /** The leader has given up its lease, so a change of leader need not wait for it. */
  public void onRelease(int from, LeaseMessage release) {
    grants.release(from, release.tenure());
  }
}
