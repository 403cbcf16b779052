package dev.lockstep.protocol.replica.recovery;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.RecoverReply;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/**
 * When a replica that kept its votes may answer reads again after a start (RULES 29). It may have
 * delivered an instance, and told a client of it, that its disk does not know: the votes of others
 * decided it while its own record waited.
 *
 * <pre>
 *   start -&gt; RECOVER(0) to all -&gt; each answers how far it ever voted
 *         -&gt; delivered as far as each of a quorum, this replica included -&gt; reads are answered
 * </pre>
 *
 * <p>Whatever was delivered in the earlier life had the durable votes of a quorum by then, and each
 * quorum meets that one in a correct replica.
 */
public final class ReadGate implements DeliveryListener {
  private static final class Member {
    /** The lowest answer to how far it ever voted: any one since the start is far enough. */
    long voted = Long.MAX_VALUE;
  }

  private final int self;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Voice voice;
  private final RestartRule rule;
  private final Digest entropy;
  private final long periodMicros;
  private final PeerTable<Member> members;
  private long nonce;
  private long nextRequest = Timers.NEVER;

  /**
   * @param periodMicros how often those are asked who have not answered
   */
  public ReadGate(
      int self,
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Voice voice,
      RestartRule rule,
      Digest entropy,
      long periodMicros) {
    this.self = self;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.voice = voice;
    this.rule = rule;
    this.entropy = entropy;
    this.periodMicros = periodMicros;
    members = views.perPeer(id -> new Member());
  }

  /** The replica was started again, with its votes. */
  public void start() {
    voice.setReadsWait(true);
    nonce = new Encoder(64).label("LOCKSTEP-READS").digest(entropy).i64(clock.now()).hash().a();
    nextRequest = clock.now();
    maybeOpen();
  }

  /** When {@link #onTime} wants to be called, in microseconds. */
  public long nextDeadline() {
    return nextRequest;
  }

  public void onTime() {
    if (clock.now() < nextRequest) {
      return;
    }
    nextRequest = clock.now() + periodMicros;
    for (int peer : out.others()) {
      if (members.of(peer).voted == Long.MAX_VALUE) {
        out.send(peer, new Message.Recover(nonce, 0, Bytes.EMPTY));
      }
    }
  }

  /** An answer; those to a replica that lost its votes are none of this one's. */
  public void onReply(int from, RecoverReply reply) {
    if (nextRequest != Timers.NEVER && reply.nonce() == nonce) {
      Member member = members.of(from);
      member.voted = Math.min(member.voted, Math.max(reply.voted(), reply.lastDelivered()));
      maybeOpen();
    }
  }

  @Override
  public void onDelivered() {
    if (nextRequest != Timers.NEVER) {
      maybeOpen();
    }
  }

  /** Its own votes are no question: reads wait for them in any case. */
  private void maybeOpen() {
    VoteSet passed = views.installing().none();
    passed.add(self);
    members.forEach((id, member) -> {
      if (member.voted <= log.last()) {
        passed.add(id);
      }
    });
    if (rule.mayRead(passed)) {
      voice.setReadsWait(false);
      nextRequest = Timers.NEVER;
    }
  }
}
