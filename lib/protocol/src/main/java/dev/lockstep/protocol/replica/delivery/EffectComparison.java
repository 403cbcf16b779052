package dev.lockstep.protocol.replica.delivery;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.EffectList;
import dev.lockstep.protocol.message.FetchEffects;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.EffectRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Compares what each instance did with what it did at every other member, and finds the first at
 * which f+1 of them differ from this replica (RULES 48). The finding changes no vote and no state.
 */
@NullMarked
public final class EffectComparison {
  static final long PERIOD_MICROS = 500_000;

  /** A peer that differs more often is either faulty, or has already shown the first difference. */
  static final int MAX_DIFFERENCES = 256;

  private static final class Peer {
    final NavigableSet<Long> otherReplies = new TreeSet<>();
    final NavigableSet<Long> otherState = new TreeSet<>();

    /** The first instance that has not been compared with it. */
    long next;

    boolean hasDiverged;

    void startOver() {
      otherReplies.clear();
      otherState.clear();
      next = 0;
    }
  }

  private final ViewHistory views;
  private final Clock clock;
  private final Voice voice;
  private final Outbox out;
  private final PeerCosts costs;
  private final EffectRule rule;
  private final PeerTable<Peer> peers;
  private final RecentEffects own = new RecentEffects();
  private Divergence found = Divergence.NONE;
  private long askAt = Long.MIN_VALUE;

  public EffectComparison(
      ViewHistory views, Clock clock, Voice voice, Outbox out, PeerCosts costs, EffectRule rule) {
    this.views = views;
    this.clock = clock;
    this.voice = voice;
    this.out = out;
    this.costs = costs;
    this.rule = rule;
    peers = views.perPeer(id -> new Peer());
  }

  /** The checksum is as in {@link RecentEffects}. */
  public void onExecuted(long instance, long checksum) {
    if (!voice.isTentative()) {
      if (instance != own.last() + 1) {
        peers.forEachState(Peer::startOver);
      }
      own.add(instance, checksum);
    }
  }

  /** A replica that has diverged goes on asking, so that all others keep hearing of it. */
  public void onTime() {
    if (clock.now() < askAt || !isCounted()) {
      return;
    }
    askAt = clock.now() + PERIOD_MICROS;
    for (int peer : out.others()) {
      if (found.isFound() || (views.certified().contains(peer) && next(peer) <= own.last())) {
        ask(peer);
      }
    }
  }

  private boolean isCounted() {
    return voice.mayPush();
  }

  private long next(int peer) {
    return Math.max(peers.of(peer).next, own.first());
  }

  private void ask(int peer) {
    out.send(peer, new FetchEffects(next(peer), own.last(), found.isFound()));
  }

  /** The peer may have restarted, and so executed its log again or been repaired. */
  public void onReconnect(int peer) {
    peers.of(peer).startOver();

    peers.of(peer).hasDiverged = false;
  }

  /** Answers with as much of the range as is here. */
  public void onFetch(int from, FetchEffects fetch) {

    peers.of(from).hasDiverged = fetch.diverged();
    long first = Math.max(fetch.first(), own.first());
    if (!isCounted()
        || first > own.last()
        || fetch.first() > fetch.last()
        || !costs.charge(from, Cost.QUESTION)) {
      return;
    }
    long last = Math.max(first - 1, Math.min(fetch.last(), own.last()));
    int bytes = Long.BYTES * (int) Math.min(last - first + 1, EffectList.MAX_INSTANCES);
    if (costs.charge(from, Cost.ANSWERED_BYTES, bytes)) {
      ByteBuffer checksums = ByteBuffer.allocate(bytes);
      for (long instance = first; checksums.hasRemaining(); instance++) {
        checksums.putLong(own.get(instance));
      }
      out.send(from, new EffectList(first, new Bytes(checksums.array())));
    }
  }

  /** Each instance is compared once per connection, which bounds the work that a peer can cause. */
  public void onList(int from, EffectList list) {
    Peer peer = peers.of(from);
    long begin = Math.max(next(from), list.first());
    if (!isCounted() || list.first() < 1) {
      return;
    } else if (begin > own.last()) {
      peer.next = own.last() + 1;
      return;
    }
    peer.otherReplies.headSet(own.first()).clear();
    peer.otherState.headSet(own.first()).clear();
    LongBuffer checksums = ByteBuffer.wrap(list.checksums().array()).asLongBuffer();
    long last = Math.min(own.last(), list.first() + list.size() - 1);
    for (peer.next = begin; peer.next <= last; peer.next++) {
      compare(peer, peer.next, checksums.get((int) (peer.next - list.first())));
    }
    if (peer.next - begin == EffectList.MAX_INSTANCES) {
      ask(from);
    }
  }

  private void compare(Peer peer, long instance, long theirs) {
    long ours = own.get(instance);
    if (RecentEffects.repliesDiffer(ours, theirs)
        && outvotes(peer, instance, each -> each.otherReplies)) {
      conclude(new Divergence(instance, 0));
    }
    if (RecentEffects.statesDiffer(ours, theirs)
        && outvotes(peer, instance, each -> each.otherState)) {
      conclude(new Divergence(0, instance));
    }
  }

  /** Notes a difference, and returns whether enough members have one at that instance. */
  private boolean outvotes(Peer peer, long instance, Function<Peer, Set<Long>> differences) {
    if (differences.apply(peer).size() >= MAX_DIFFERENCES) {
      return false;
    }
    differences.apply(peer).add(instance);
    View view = views.certified();
    int differing = 0;
    for (View.Member member : view.members()) {
      differing += differences.apply(peers.of(member.replica())).contains(instance) ? 1 : 0;
    }
    return rule.isOutvoted(differing, view);
  }

  /** Adds a finding, which may be that of an earlier process. None is ever taken back. */
  public void conclude(Divergence finding) {
    boolean isFirst = !found.isFound() && finding.isFound();
    found = found.and(finding);
    if (isFirst) {
      askAt = Long.MIN_VALUE;
      out.count(Event.DIVERGED);
    }
  }

  public Divergence found() {
    return found;
  }

  /** Whether the peer says so of itself. */
  public boolean hasDiverged(int peer) {
    return peers.of(peer).hasDiverged;
  }
}
