package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Flaws.believing;
import static dev.lockstep.simulator.mutant.Flaws.sending;
import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.rules.EntryRule;
import dev.lockstep.protocol.rules.SelectionRule;
import dev.lockstep.protocol.view.InstanceQuorums;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.TreeMap;

/**
 * Mutants of how a leader is replaced, and of what its successor may conclude from what others say.
 */
final class RegencyMutants {
  private RegencyMutants() {}

  static List<Mutant> all() {
    return List.of(
        // Who asks for another leader.
        breaks(
                "installed-too-early",
                "f+1 STOPs install a regency, so it may start without a quorum behind it")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public int install(View view) {
                    return view.faults() + 1;
                  }
                })
            .huntedIn(BFT),
        stalls("no-sync-timer", "nobody suspects a leader that does not start its regency")
            .at(
                sending((core, message) ->
                    core.status().isSynced() ? message : Flaws.withoutAsking(message)))
            .huntedIn(BFT.withAdversary("no-sync")),
        stalls("each-leader-once", "who has seen all leaders fail asks for no other")
            .at(
                sending((core, message) ->
                    core.regency() >= 6 ? Flaws.withoutAsking(message) : message))
            .huntedIn(FULL.withFault("leaderless").withWindow(1)),

        // What SYNC concludes.
        breaks("lock-at-zero", "no lock has the timestamp of the first regency (T1)")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public long time(Testimony.Lock lock) {
                    return Math.max(0, lock.regency());
                  }
                })
            .huntedIn(BFT),
        breaks(
                "leader-chooses-prefix",
                "the decided prefix is not the highest that the entries prove (T2)")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public long prefix(List<Testimony> entries) {
                    return entries.stream().mapToLong(Testimony::lastDelivered).min().orElse(0);
                  }
                })
            .huntedIn(ANY),
        breaks("range-too-short", "the range of SYNC ends at m + W - 1")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public long rangeEnd(long prefix, int window) {
                    return prefix + window - 1;
                  }
                })
            .huntedIn(ANY.withWindow(2)),
        stalls("holes-left-open", "an unbound instance below a bound one is not filled")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public Outcome evaluate(List<Testimony> entries, InstanceQuorums views) {
                    Outcome filled = SelectionRule.STANDARD.evaluate(entries, views);
                    if (filled == null) {
                      return null;
                    }
                    TreeMap<Long, Choice> choices = new TreeMap<>(filled.choices());
                    choices.replaceAll((t, choice) ->
                        choice.kind() == Kind.NOOP ? new Choice(Kind.FREE, null) : choice);
                    return new Outcome(filled.prefix(), filled.horizon(), choices);
                  }
                })
            .huntedIn(FULL.withWindow(4)),
        breaks(
                "certified-not-asked",
                "a lock binds although no correct replica is known to have written its value")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public boolean isCertified(
                      List<Row> rows, QuorumSystem quorums, long regency, Digest digest) {
                    return true;
                  }
                })
            .huntedIn(BFT.withAdversary("stopdata-fake-lock")),
        breaks("sync-not-checked", "entries are believed as they are sent, whatever they say")
            .in(
                EntryRule.class,
                new EntryRule() {
                  @Override
                  public boolean isValid(Testimony entry, long regency, int window, Proofs proofs) {
                    return true;
                  }
                })
            .at(believing("LOCKSTEP-STOPDATA"))
            .huntedIn(BFT.withAdversary("sync-invalid")),
        stalls("prefix-by-one-certificate", "one certificate proves a whole prefix (S2)")
            .in(
                EntryRule.class,
                new EntryRule() {
                  @Override
                  public long firstProof(long lastDelivered, int window) {
                    return Math.max(1, lastDelivered);
                  }
                })
            .huntedIn(BFT.withWindow(4).withAdversary("stopdata-high")));
  }
}
