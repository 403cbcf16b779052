package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Grants;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.Resends;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.Quorums;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.HashMap;
import java.util.Map;

/**
 * Who asks for which regency, when this replica joins in, and when the next one is installed; and
 * the timer that asks for another one when a regency does not get going (RULES 20, 22).
 *
 * <pre>
 *   suspect -&gt; STOP(r) to all      f+1 STOPs: join      2f+1 STOPs: install r
 * </pre>
 */
public final class Stops implements Suspicion, DeliveryListener, Resends {
  /** Beyond this no regency is wanted in earnest, and numbers above it could overflow. */
  static final long HIGHEST = Long.MAX_VALUE / 4;

  /** For so many timeouts a restarted replica waits for the link of a leader that others follow. */
  static final int CONNECTING_TIMEOUTS = 8;

  private static final class Wanted {
    /** The highest regency that the replica asked for. */
    long regency;
  }

  private final int self;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Regency regency;
  private final Voice voice;
  private final Timeouts timeouts;
  private final Grants grants;
  private final PreVote preVote;
  private final ProgressRule rule;
  private final RegencyListener life;
  private final PeerTable<Wanted> stops;

  /** By replica: when this one last suspected it as a leader, in microseconds. */
  private final Map<Integer, Long> suspectedAt = new HashMap<>();

  /** When the installed regency must have got going, in microseconds. */
  private long deadline = Long.MAX_VALUE;

  /** When that deadline was set, in microseconds. */
  private long armedAt;

  /** It has restarted without a SYNC, and the usual time for that has not begun. */
  private boolean isConnecting;

  public Stops(
      int self,
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Regency regency,
      Voice voice,
      Timeouts timeouts,
      Grants grants,
      PreVote preVote,
      ProgressRule rule,
      RegencyListener life) {
    this.self = self;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.regency = regency;
    this.voice = voice;
    this.timeouts = timeouts;
    this.grants = grants;
    this.preVote = preVote;
    this.rule = rule;
    this.life = life;
    stops = views.perPeer(id -> new Wanted());
  }

  /** Takes up where storage says that this replica had promised to be. */
  public void restore(long promise) {
    regency.restore(promise);
    isConnecting = !regency.isSynced();
  }

  /**
   * After a restart, the time for the SYNC begins with the links. Where the regency is going, the
   * leader's link may be the last to come (F123).
   */
  private void armAfterRestart(int from, Message.Status status) {
    if (from == regency.leader() || !status.synced()) {
      arm();
    } else if (deadline == Long.MAX_VALUE) {
      armedAt = clock.now();
      deadline = armedAt + CONNECTING_TIMEOUTS * timeouts.current();
    }
  }

  /** This replica has a reason of its own to replace the leader of the installed regency. */
  @Override
  public void suspect(String reason) {
    suspect(reason, preVote::onStalled);
  }

  private void suspect(String reason, Runnable signal) {
    if (regency.isAsking() || !voice.maySuspect()) {
      return;
    }
    if (!regency.isLeader()) {
      suspectedAt.keySet().retainAll(out.others());
      suspectedAt.put(regency.leader(), clock.now());
    }
    if (preVote.isNeeded()) {
      out.trace("pre-vote", reason);
      signal.run();
      countPreVotes();
    } else {
      replaceLeader(reason);
    }
  }

  /** Due before this replica sends STATUS. */
  public void countPreVotes() {
    if (preVote.review()) {
      replaceLeader("no quorum is content with it");
    }
  }

  /** A STATUS is also a STOP, for a replica that lost the STOP itself. */
  public void onStatus(int from, Message.Status status) {
    if (isConnecting) {
      armAfterRestart(from, status);
    }
    onStop(from, status.nextRegency());
    if (status.regency() > regency.installed()
        && status.regency() <= regency.asked()
        && rule.believesInstalled(regency.view())
        && views.installing().contains(from)) {
      install(status.regency());
    }
    countPreVotes();
  }

  /** The leader stays within the timeouts, but misses what the policy expects (RULES 43). */
  void suspectAsSlow() {
    out.count(Event.SLOW_LEADER, regency.leader());
    suspect("most clients wait longer than expected", preVote::onSlowLeader);
  }

  /**
   * When this replica last suspected another, which had not abdicated; long ago if it never did.
   */
  public long suspectedAt(int replica) {
    return suspectedAt.getOrDefault(replica, Long.MIN_VALUE / 2);
  }

  /** The leader of this regency let others' RECONFIGUREs displace a signed change (RULES 32). */
  public void onDisplacedChange(long proposedIn) {
    if (proposedIn == regency.installed()) {
      String reason = "it displaced a change that the managers signed";
      suspect(reason, () -> replaceLeader(reason)); // the batch is proof enough
    }
  }

  private void replaceLeader(String reason) {
    if (regency.isAsking() || !voice.maySuspect()) {
      return;
    }
    out.count(Event.SUSPECTED_LEADER, regency.leader());
    out.trace("suspect", reason);
    ask(regency.installed() + 1);
  }

  /** The leader's term is over: asks for this regency, without accusing anybody. */
  void rotateTo(long wanted) {
    if (voice.maySuspect() && wanted > regency.asked()) {
      timeouts.onTermEnded();
      ask(wanted);
    }
  }

  private void ask(long wanted) {
    if (wanted <= regency.asked()) {
      return;
    }
    regency.ask(wanted);
    stops.of(self).regency = wanted;
    out.broadcast(new Message.Stop(wanted));
    countStops();
  }

  /** STOP(r) asks for every regency up to r, so the highest of each member is all that counts. */
  public void onStop(int from, long wanted) {
    if (wanted > HIGHEST) {
      out.count(Event.BAD_STOP, from);
      return;
    }
    grants.onAsked(from, wanted);
    if (wanted <= stops.of(from).regency) {
      return; // said before, in each STATUS: no refusal
    }
    stops.of(from).regency = wanted;
    countStops();
    // A leader that asks for its own replacement needs no second opinion.
    if (wanted > regency.installed() && from == regency.leader()) {
      replaceLeader("the leader abdicates");
    }
  }

  private void countStops() {
    Quorums quorums = views.installing();
    long joinable = quorums.reachedByOneCorrect(id -> stops.of(id).regency);
    long installable = quorums.reachedByInstall(id -> stops.of(id).regency);
    if (joinable > regency.asked() && regency.isMember()) {
      ask(joinable);
      return;
    }
    if (installable > regency.installed()) {
      install(installable);
    }
  }

  /** A higher regency begins here: enough ask for it, or its SYNC shows that enough did. */
  void install(long installed) {
    regency.install(installed);
    stops.of(self).regency = Math.max(stops.of(self).regency, installed);
    timeouts.onRegencyInstalled();
    arm();
    out.count(Event.INSTALLED_REGENCY);
    out.trace("install", "leader " + regency.leader());
    life.onInstalled(installed);
    countPreVotes();
  }

  @Override
  public void resend(Lack lack) {
    if (regency.isAsking()) {
      out.send(lack.peer(), new Message.Stop(regency.asked()));
    }
  }

  /** The regency has this long to get going. */
  void arm() {
    isConnecting = false;
    armedAt = clock.now();
    deadline = armedAt + timeouts.current();
  }

  /** The timeout has fallen back, also for the regency that has begun. */
  public void onBackOffEnded() {
    if (deadline != Long.MAX_VALUE && !isConnecting) {
      deadline = Math.min(deadline, clock.now() + timeouts.current());
    }
  }

  /** The regency got going: every instance that SYNC fixed is delivered. */
  public void maybeDisarm() {
    if (regency.isSynced() && log.last() >= regency.selection().horizon()) {
      deadline = Long.MAX_VALUE;
    }
  }

  /** When {@link #onTime} wants to be called, in microseconds. */
  public long nextDeadline() {
    if (deadline == Long.MAX_VALUE) {
      return deadline;
    }
    // No SYNC can come while leases hold the STOPDATAs back.
    long held = regency.isSynced() ? 0 : Math.max(0, grants.end() - armedAt);
    return held
        + (timeouts.isLeaderLost() ? Math.min(deadline, armedAt + timeouts.forLeader()) : deadline);
  }

  public void onTime() {
    if (clock.now() < nextDeadline()) {
      return;
    }
    arm();
    boolean behind = regency.isSynced() && log.last() < regency.selection().prefix();
    if (!behind) {
      suspect("the regency does not get going");
    }
  }

  @Override
  public void onDelivered() {
    maybeDisarm();
    countPreVotes();
    if (views.isChangeable()) {
      countStops(); // others may count now, or fewer be needed
    }
  }

  @Override
  public void onProved() {
    maybeDisarm();
  }

  /** For stall reports. */
  public String describe() {
    StringBuilder wanted = new StringBuilder();
    stops.forEachState(each -> wanted.append(wanted.isEmpty() ? "" : ", ").append(each.regency));
    return "regency "
        + regency.installed()
        + (regency.isSynced() ? " synced" : " NOT synced")
        + " next "
        + regency.asked()
        + " stops ["
        + wanted
        + "] m="
        + regency.selection().prefix()
        + " h="
        + regency.selection().horizon();
  }
}
