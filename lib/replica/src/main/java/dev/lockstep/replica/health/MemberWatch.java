package dev.lockstep.replica.health;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.Streak;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the evidence about the other members, and finds the conditions of the group. On the
 * protocol loop.
 */
@NullMarked
public final class MemberWatch {
  /** The silence of a member that has sent no heartbeat yet is longer. */
  private static final long NEVER_MICROS = Long.MAX_VALUE / 4;

  private final int self;
  private final ProtocolLoop protocol;
  private final IntPredicate isOutvoted;
  private final Links links;
  private final SortedMap<Integer, MemberEvidence> members = new TreeMap<>();
  private final Streak linksBroken = new Streak();
  private final Streak tooFew = new Streak();
  private boolean wasLevel;

  public MemberWatch(int self, ProtocolLoop protocol, IntPredicate isOutvoted, Links links) {
    this.self = self;
    this.protocol = protocol;
    this.isOutvoted = isOutvoted;
    this.links = links;
  }

  private Map<Integer, MemberEvidence.Sight> sights(Replica core) {
    CoreStatus own = core.status();
    List<Integer> connected = protocol.connected();
    Map<Integer, MemberEvidence.Sight> sights = new TreeMap<>();
    for (int id : core.peers()) {
      if (id != self && own.view().contains(id)) {
        sights.put(
            id,
            new MemberEvidence.Sight(
                connected.contains(id),
                core.inspect().peer(id),
                own,
                isOutvoted.test(id),
                links.isCloned(id)));
      }
    }
    members.keySet().retainAll(sights.keySet());
    return sights;
  }

  private MemberEvidence evidence(int id) {
    return members.computeIfAbsent(id, any -> new MemberEvidence());
  }

  /** Returns the {@link Signals} of this replica's links. */
  long look(Replica core, boolean countsItself) {
    Map<Integer, MemberEvidence.Sight> sights = sights(core);
    sights.forEach((id, sight) -> evidence(id).look(sight, wasLevel, links.isPoor(id)));
    wasLevel = countsItself && highestHeard(core) <= core.lastDelivered() + core.view().window();
    Voters voters = voters(core);
    linksBroken.look(!voters.brokenLinks().isEmpty());
    tooFew.look(voters.reachesQuorum() && voters.spare(countsItself) < 0);
    return sights.keySet().stream()
        .filter(id -> !voters.answering().contains(id))
        .mapToLong(Signals::noLinkTo)
        .reduce(0, (one, other) -> one | other);
  }

  Voters voters(Replica core) {
    List<Integer> answering = new ArrayList<>();
    SortedMap<Integer, Long> available = new TreeMap<>();
    SortedMap<Integer, String> missing = new TreeMap<>();
    sights(core)
        .forEach((id, sight) -> {
          Optional<String> fault = evidence(id).fault(sight);
          if (evidence(id).answers(sight)) {
            answering.add(id);
          }
          if (fault.isEmpty()) {
            available.put(id, sight.peer().signals());
          } else if (evidence(id).isLongUnavailable()) {
            missing.put(id, fault.get());
          }
        });
    return new Voters(self, core.view(), answering, available, missing);
  }

  /**
   * The highest instance that a correct member is known to have delivered. The core counts only
   * fresh heartbeats, and a replica that is busy catching up may have none.
   */
  long highestHeard(Replica core) {
    Map<Integer, Long> positions = positions(core);
    return Math.max(
        core.inspect().highestHeard(),
        new QuorumSystem(core.view(), QuorumRule.STANDARD)
            .reachedByOneCorrect(id -> positions.getOrDefault(id, 0L)));
  }

  /** The last instance of each member that answers and has sent a heartbeat, however long ago. */
  private Map<Integer, Long> positions(Replica core) {
    Map<Integer, Long> positions = new TreeMap<>();
    sights(core)
        .forEach((id, sight) -> {
          if (evidence(id).answers(sight) && sight.peer().silentMicros() < NEVER_MICROS) {
            positions.put(id, sight.peer().lastDelivered());
          }
        });
    return positions;
  }

  /** What the greetings of these replicas have shown, learners included. */
  static List<Condition> ofIdentities(Links links, List<Integer> peers) {
    List<Condition> all = new ArrayList<>();
    for (int id : peers) {
      if (links.isOfAnotherGeneration(id)) {
        all.add(
            Code.OTHER_GENERATION.because(
                "replica "
                    + id
                    + " runs in another generation of this group, from before or after a restore"));
      }
      if (links.isCloned(id)) {
        all.add(Code.CLONED.because("two processes run with the keys of replica " + id));
      }
    }
    return all;
  }

  List<Condition> conditions(Replica core) {
    Voters voters = voters(core);
    List<Condition> all = new ArrayList<>(ofIdentities(links, core.peers()));
    if (!voters.reachesQuorum()) {
      all.add(
          Code.NO_QUORUM.because(
              "it reaches "
                  + (voters.answering().isEmpty()
                      ? "no other member"
                      : "only replicas " + voters.answering())));
    } else if (tooFew.isLasting()) {
      all.add(Code.TOO_FEW_VOTERS.because("too few members can vote and execute"));
    }
    if (voters.reachesQuorum() && !voters.isQuorumWith(positions(core).keySet())) {
      all.add(Code.BEHIND.because("it has not heard yet how far the others are"));
    }
    voters
        .missing()
        .forEach((id, why) -> {
          // Without a quorum, the survivors cannot vote either.
          if (voters.reachesQuorum() || !voters.answering().contains(id)) {
            all.add(Code.MEMBER_UNAVAILABLE.because("replica " + id + " " + why));
          }
        });
    if (linksBroken.isLasting()) {
      voters.brokenLinks().stream()
          .limit(members.size())
          .forEach(link ->
              all.add(
                  Code.LINK_BROKEN.because(
                      "one of replicas " + link + " says that it does not reach the other")));
    }
    voters.answering().stream()
        .filter(id -> evidence(id).isLinkPoor())
        .forEach(id ->
            all.add(
                Code.LINK_POOR.because(
                    "its link to replica " + id + " loses packets or is congested")));
    return all;
  }
}
