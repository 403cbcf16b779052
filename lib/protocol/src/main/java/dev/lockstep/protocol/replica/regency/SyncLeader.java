package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Message.SignedTestimony;
import dev.lockstep.protocol.message.Message.StopData;
import dev.lockstep.protocol.message.Message.Sync;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.rules.SelectionRule;
import dev.lockstep.protocol.rules.SelectionRule.Outcome;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the leader of an installed regency does: it collects STOPDATA, and as soon as the entries of
 * a vote quorum settle every open instance it sends them to all as SYNC.
 *
 * <pre>
 *   STOPDATA(r) of each, checked -&gt; entries of a vote quorum and sound -&gt; SYNC(r) with all entries
 * </pre>
 */
public final class SyncLeader implements RegencyListener, DeliveryListener {
  /** Most bytes of values in a SYNC: all of it has to fit a message, and to arrive in time. */
  private static final long VALUE_BYTES = 4 << 20;

  private final int self;
  private final Genesis genesis;
  private final ViewHistory views;
  private final Outbox out;
  private final Window window;
  private final Regency regency;
  private final Voice voice;
  private final Entries check;
  private final Signer signer;
  private final SoundSet sound;
  private final SyncFollower follower;
  private final PeerCosts costs;

  /** Regencies up to here may have had their SYNC from this replica before it started again. */
  private long ledBefore;

  /** The regency that {@link #entries} and {@link #proofs} belong to. */
  private long collecting;

  /** Of each sender the first valid entry of its newest incarnation, in the order of arrival. */
  private final LinkedHashMap<Integer, SignedTestimony> entries = new LinkedHashMap<>();

  /** What was checked of what the entries show of others. */
  private final Set<Claim> genuine = new HashSet<>();

  private final Map<Long, Map<Digest, Certificate>> proofs = new HashMap<>();

  /**
   * STOPDATA that cannot be judged yet: of regencies not installed, or of senders so far ahead that
   * the view may have changed since. Of each sender the highest.
   */
  private final TreeMap<Integer, StopData> early = new TreeMap<>();

  /**
   * @param signer may be null in crash mode
   * @param follower takes this replica's own SYNC
   */
  public SyncLeader(
      int self,
      Genesis genesis,
      ViewHistory views,
      Outbox out,
      Window window,
      Regency regency,
      Voice voice,
      Entries check,
      Signer signer,
      SelectionRule rule,
      SyncFollower follower,
      PeerCosts costs) {
    this.self = self;
    this.genesis = genesis;
    this.views = views;
    this.out = out;
    this.window = window;
    this.regency = regency;
    this.voice = voice;
    this.check = check;
    this.signer = signer;
    this.sound = new SoundSet(check, rule);
    this.follower = follower;
    this.costs = costs;
  }

  /** Storage says that this was promised before the restart. */
  public void restore(long promise) {
    ledBefore = promise;
  }

  /**
   * Whether this replica may have sent a SYNC of the installed regency in an earlier life. A second
   * one may fix another value; in crash mode both would then be voted for in one regency, and
   * nobody could tell later which of them was decided (trace F31).
   */
  private boolean mayHaveLed() {
    return regency.installed() <= ledBefore || voice.isLearner();
  }

  @Override
  public void onInstalled(long installed) {
    judgeEarly(installed);
  }

  @Override
  public void onDelivered() {
    judgeEarly(regency.installed());
  }

  /** The promise of the installed regency is durable: a SYNC may have waited for that. */
  public void onPromised() {
    if (collecting == regency.installed()
        && !regency.isSynced()
        && !entries.isEmpty()
        && !mayHaveLed()) {
      maybeSync();
    }
  }

  private void judgeEarly(long installed) {
    for (int from : List.copyOf(early.keySet())) {
      StopData message = early.get(from);
      if (message != null && message.testimony().core().regency() <= installed) {
        early.remove(from);
        onStopData(from, message);
      }
    }
  }

  public void onStopData(int from, StopData message) {
    Testimony core = message.testimony().core();
    if (core.replica() != from) {
      out.count(Event.BAD_STOPDATA, from);
      return;
    }
    if (core.regency() > regency.installed()) {
      keepEarly(from, message);
      return;
    }
    if (core.regency() < regency.installed() || regency.isSynced()) {
      out.count(Event.STALE_REGENCY, from);
      return;
    }
    if (!regency.startersOf(regency.installed()).contains(self)) {
      out.count(Event.NOT_LEADER, from);
      return;
    }
    if (mayHaveLed()) {
      return; // the others ask for the next leader
    }
    if (!views.isKnown(core.lastDelivered() + genesis.window())) {
      keepEarly(from, message);
      return;
    }
    begin();
    SignedTestimony before = entries.get(from);
    if (before != null && before.core().incarnation() >= core.incarnation()) {
      return; // resent, or outdated; the first one counts
    }
    // Only who lost its votes since has a second one for the same regency: that happens rarely.
    long quorums = 1L + message.certificates().size() + core.acknowledged().size();
    if (before != null ? !costs.charge(from, Cost.FALSE_PROOF, quorums) : isOverBudget(from)) {
      return;
    }
    Map<Long, Map<Digest, Certificate>> offered = provedOrNull(message);
    if (offered == null
        || !check.isValid(core, regency.installed(), offered)
        || !check.areGenuine(core.acknowledged(), genuine)) {
      costs.charge(from, Cost.FALSE_PROOF, quorums);
      out.count(Event.BAD_STOPDATA, from);
      return;
    }
    entries.put(from, message.testimony());
    offered.forEach(
        (t, byDigest) -> proofs.computeIfAbsent(t, any -> new HashMap<>()).putAll(byDigest));
    maybeSync();
  }

  private boolean isOverBudget(int from) {
    if (from == self || costs.has(from, Cost.FALSE_PROOF)) {
      return false;
    }
    out.count(Event.OVER_BUDGET, from);
    return true;
  }

  /** What the certificates beside an entry prove; null if anything about it is wrong. */
  private Map<Long, Map<Digest, Certificate>> provedOrNull(StopData message) {
    return message.certificates().size() > 2 * genesis.window()
            || !check.isAuthentic(message.testimony())
        ? null
        : check.verifiedOrNull(
            message.certificates(), Entries.decidedIn(List.of(message.testimony().core())));
  }

  /** Unchecked, so only of regencies that this replica will lead, and one of each sender. */
  private void keepEarly(int from, StopData message) {
    long wanted = message.testimony().core().regency();
    if (!regency.startersOf(wanted).contains(self)) {
      out.count(Event.NOT_LEADER, from);
      return;
    }
    if (!Entries.areShort(List.of(message.testimony().core()))) {
      out.count(Event.OVER_BUDGET, from);
      return;
    }
    StopData before = early.get(from);
    if (before == null || before.testimony().core().regency() < wanted) {
      early.put(from, message);
    }
  }

  /** What was collected for a lower regency says nothing in this one. */
  private void begin() {
    if (collecting != regency.installed()) {
      collecting = regency.installed();
      entries.clear();
      proofs.clear();
      genuine.clear();
    }
  }

  private void maybeSync() {
    if (!regency.isPromised()) {
      return; // after a power cut this replica would not know that it led (trace F36)
    }
    SoundSet.Found found = sound.findOrNull(List.copyOf(entries.values()), views);
    if (found == null
        || regency.leaderAt(found.outcome().prefix() + 1, regency.installed()) != self) {
      return;
    }
    List<SignedTestimony> set = found.entries();
    Outcome result = found.outcome();
    List<Certificate> certificates = proofsOf(set);
    Bytes signature =
        genesis.byzantine()
            ? signer.sign(Statements.sync(genesis.cluster(), regency.installed(), self, set))
            : Bytes.EMPTY;
    Sync sync = new Sync(regency.installed(), set, certificates, valuesOf(result), signature);
    out.broadcast(sync);
    follower.process(sync, result);
  }

  /** The certificates of all that the entries call decided, ascending. */
  private List<Certificate> proofsOf(List<SignedTestimony> set) {
    Set<Testimony.Decided> wanted =
        Entries.decidedIn(set.stream().map(SignedTestimony::core).toList());
    List<Certificate> certificates = new ArrayList<>();
    new TreeMap<>(proofs)
        .forEach((t, byDigest) ->
            new TreeMap<>(byDigest)
                .forEach((digest, certificate) -> {
                  if (wanted.contains(new Testimony.Decided(t, digest))) {
                    certificates.add(certificate);
                  }
                }));
    return certificates;
  }

  /** The chosen values that are here, as far as they are not too much; the rest is asked for. */
  private List<Batch> valuesOf(Outcome result) {
    List<Batch> values = new ArrayList<>();
    long[] room = {VALUE_BYTES};
    result
        .choices()
        .forEach((t, choice) -> {
          Slot slot = window.slotOrNull(t);
          Batch value =
              slot == null || choice.digest() == null ? null : slot.values.get(choice.digest());
          room[0] -= value == null ? 0 : (long) Reference.BYTES * value.references().size();
          if (value != null && room[0] >= 0) {
            values.add(value);
          }
        });
    return values;
  }

  /** For stall reports. */
  public String describe() {
    begin();
    return regency.isLeader() ? " entries of " + entries.keySet() : "";
  }
}
