package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.Forge;
import dev.lockstep.simulator.adversary.Lies;
import dev.lockstep.simulator.adversary.leader.RewritingLeader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Lies across the fast and the slow path (RULES 66). Now and then its WRITE reaches one replica
 * only, so that this one alone decides. As a leader it has a quorum lock one value, and the others
 * write another. It sends no ACCEPT for either. Its STOPDATA then hides its votes, lists both
 * values of a split, or claims a lock on a value of an earlier regency.
 */
@NullMarked
public final class SplitWrites extends Behaviour {
  public static final String NAME = "split-writes";

  private static final int SPLIT_PERCENT = 20;

  public SplitWrites() {
    super(NAME);
  }

  private boolean splits(long instance, long regency) {
    return chance(SPLIT_PERCENT, 1, instance, regency);
  }

  @Override
  protected void propose(AdversaryContext context, int to, Message.Propose propose) {
    long instance = propose.instance();
    long regency = propose.regency();
    Batch value = propose.batch();
    Forge.learn(context, value);
    if (splits(instance, regency) && !isInQuorum(context, to, instance)) {
      value = Forge.sibling(value, 0);
      Forge.learn(context, value);
    }
    context.send(to, new Message.Propose(instance, regency, value, propose.inlined()));
  }

  private boolean isInQuorum(AdversaryContext context, int peer, long instance) {
    return context.conspirators().contains(peer) || justEnough(context, 2, instance).contains(peer);
  }

  @Override
  protected void vote(
      AdversaryContext context,
      int to,
      Message.ReplicaMessage vote,
      long instance,
      long regency,
      Digest digest) {
    if (!splits(instance, regency)
        || (vote instanceof Message.Write && hears(context, to, instance, regency))) {
      context.send(to, vote);
    }
  }

  private boolean hears(AdversaryContext context, int peer, long instance, long regency) {
    return context.conspirators().contains(context.view().leader(regency))
        ? isInQuorum(context, peer, instance)
        : shuffledCorrect(context, 3, instance).indexOf(peer) <= 0;
  }

  @Override
  protected void stopData(AdversaryContext context, int to, Message.StopData data) {
    Testimony core = data.testimony().core();
    List<Testimony.Open> open = new ArrayList<>();
    for (long t = core.lastDelivered() + 1;
        t <= core.lastDelivered() + context.view().window();
        t++) {
      List<Batch> known = known(context, t, core.regency());
      if (known.size() > 1) {
        open.add(claim(t, known));
      }
    }
    Testimony told =
        new Testimony(
            core.regency(),
            core.replica(),
            core.incarnation(),
            core.lastDelivered(),
            core.prefix(),
            open,
            core.acknowledged());
    List<Certificate> certificates =
        data.certificates().stream()
            .filter(each -> each.instance() <= core.lastDelivered())
            .toList();
    context.send(to, Lies.message(context, told, certificates));
  }

  /** The values that were proposed for the instance before this regency, the oldest first. */
  private static List<Batch> known(AdversaryContext context, long instance, long regency) {
    return context.conspiracy().batches.values().stream()
        .filter(each -> each.instance() == instance && proposedIn(each) < regency)
        .sorted(Comparator.comparingLong(SplitWrites::proposedIn).thenComparing(Batch::digest))
        .toList();
  }

  private static long proposedIn(Batch batch) {
    return batch.header().proposedInRegency();
  }

  private static Testimony.Open claim(long instance, List<Batch> known) {
    Batch first = known.getFirst();
    Batch locked = proposedIn(first) < proposedIn(known.getLast()) ? first : known.getLast();
    return new Testimony.Open(
        instance,
        null,
        new Testimony.Lock(proposedIn(locked), locked.digest()),
        List.of(new Testimony.Written(proposedIn(first), first.digest())));
  }

  @Override
  public boolean onReceive(AdversaryContext context, int from, Message.ReplicaMessage message) {
    // Its own core must not decide a value that it has split, or it would tell the others.
    return !(message instanceof Message.Accept accept
            && leads(context, accept.regency())
            && splits(accept.instance(), accept.regency()))
        && RewritingLeader.serveValue(context, from, message);
  }
}
