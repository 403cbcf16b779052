package dev.lockstep.protocol.replica.delivery;

import dev.lockstep.protocol.message.Message.Results;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.EffectRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;

/**
 * The comparison with replicas of release 0.4 and earlier, which have no {@link EffectComparison}:
 * each replica tells the others a checksum of its results, once in {@link #EVERY} instances.
 * Against mistakes, not against liars: these may say what they like, and f of them are not
 * believed. Results of a state that is not proved are left out: they may be those of a forgery.
 */
public final class ResultComparison {
  /** Instances whose results are summed up. */
  static final long EVERY = 1024;

  private static final class Said {
    Results last = new Results(0, 0);
  }

  private final ViewHistory views;
  private final Voice voice;
  private final Outbox out;
  private final PeerTable<Said> others;
  private Results own = new Results(0, 0);

  /** Of all results since the last multiple of {@link #EVERY}, if {@link #whole}. */
  private long checksum;

  private boolean whole;
  private long last;

  public ResultComparison(ViewHistory views, Voice voice, Outbox out) {
    this.views = views;
    this.voice = voice;
    this.out = out;
    others = views.perPeer(id -> new Said());
  }

  /** The service executed an instance; after a transfer of state it goes on further up. */
  public void onExecuted(long instance, List<ServiceResult> results) {
    if (instance % EVERY == 1) {
      checksum = 0;
      whole = true;
    } else if (instance != last + 1) {
      whole = false;
    }
    whole &= voice.mayPush();
    last = instance;
    for (ServiceResult result : results) {
      checksum = 31 * checksum + result.digest().a();
    }
    if (instance % EVERY == 0 && whole) {
      own = new Results(instance, checksum);
      out.broadcast(own);
      compare();
    }
  }

  /** What another replica's results come to. */
  public void onResults(int from, Results results) {
    others.of(from).last = results;
    compare();
  }

  private void compare() {
    View view = views.inForce().view();
    int differing = 0;
    for (View.Member member : view.members()) {
      Results said = others.of(member.replica()).last;
      differing += said.instance() == own.instance() && said.checksum() != own.checksum() ? 1 : 0;
    }
    if (EffectRule.STANDARD.isOutvoted(differing, view)) {
      out.count(Event.DIVERGED);
      own = new Results(0, 0); // said once
    }
  }
}
