package dev.lockstep.simulator.check;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Crashed;
import dev.lockstep.simulator.Sighting.Delivered;
import dev.lockstep.simulator.Sighting.Persisted;
import dev.lockstep.simulator.Sighting.Persisting;
import dev.lockstep.simulator.Sighting.Proved;
import dev.lockstep.simulator.Sighting.Received;
import dev.lockstep.simulator.Sighting.Sent;
import dev.lockstep.simulator.Sighting.Started;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * I4: how a correct replica votes, also across restarts.
 *
 * <ul>
 *   <li>one WRITE digest and one ACCEPT digest for each instance and regency, even across a loss;
 *   <li>no vote that is new in a lower regency than it promised, none outside its window;
 *   <li>no vote and no STOPDATA before the record behind it is persisted;
 *   <li>ACCEPT only for what a quorum WROTE to it, its own persisted WRITE included;
 *   <li>no vote and no STOPDATA while its log is shorter than its votes (RULES 26), nor after a
 *       loss before it is entitled to them (RULES 27);
 *   <li>no vote where it is no member of the view that orders the instance (RULES 32);
 *   <li>a STOPDATA that conceals no vote: "not listed" asserts "never voted" (RULES 23).
 * </ul>
 *
 * <p>Sending the same vote again is always allowed, except for a replica that lost its votes.
 */
public final class VoteChecker implements Observer {
  private final Groups groups;
  private final List<VoteHistory> histories = new ArrayList<>();

  public VoteChecker(CheckContext context) {
    groups = new Groups(context);
    long window = context.view().window();
    for (int i = 0; i < Groups.REPLICAS; i++) {
      histories.add(new VoteHistory(i, window));
    }
  }

  private VoteHistory of(int replica) {
    return histories.get(replica);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    groups.saw(sighting);
    if (sighting instanceof Started seen) {
      of(seen.replica()).started(seen.state());
    } else if (sighting instanceof Crashed seen) {
      of(seen.replica()).crashed();
    } else if (sighting instanceof Proved seen) {
      of(seen.replica()).delivered = seen.instance();
      of(seen.replica()).applied = 0;

    } else if (sighting instanceof Sent seen) {
      sent(seen.from(), seen.message());
    } else if (sighting instanceof Received seen) {
      received(seen.from(), seen.to(), seen.message());
    } else if (sighting instanceof Persisting seen) {
      of(seen.replica()).persisting(seen.ticket(), seen.record());
    } else if (sighting instanceof Persisted seen) {
      of(seen.replica()).persisted(seen.ticket());
    } else if (sighting instanceof Delivered seen && seen.isFast()) {
      applied(seen.replica(), seen.delivery().instance());
    } else if (sighting instanceof Delivered seen) {
      of(seen.replica()).delivered = seen.delivery().instance();
    }
  }

  /** I28. */
  private void applied(int replica, long instance) {
    Group group = groups.at(instance);
    for (VoteHistory.Ballot b = of(replica).ballots.get(instance); b != null; b = b.next) {
      if (b.wrote != null
          && group.view().hasFastPath()
          && Long.bitCount(b.writers(b.wrote) | group.bit(replica)) == group.view().size()) {
        of(replica).applied = instance;
        return;
      }
    }
    throw new Violation(
        "I28",
        "replica " + replica + " applies " + instance + " without the WRITEs of all members");
  }

  private void received(int from, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Write write) {
      of(to)
          .ballotOrNew(write.instance(), write.regency())
          .receive(write.digest(), groups.at(write.instance()).bit(from));
    }
  }

  private void sent(int from, Message.ReplicaMessage message) {
    if (message instanceof Message.Write write) {
      write(from, write);
    } else if (message instanceof Message.Accept accept) {
      accept(from, accept);
    } else if (message instanceof Message.Propose propose) {
      propose(from, propose);
    } else if (message instanceof Message.StopData stop) {
      stopData(from, stop.testimony().core());
    }
  }

  private void write(int replica, Message.Write write) {
    VoteHistory history = of(replica);
    mayVote(replica, history, write.instance(), write);
    VoteHistory.Ballot ballot = history.ballotOrNew(write.instance(), write.regency());
    if (write.digest().equals(ballot.sentWrite)) {
      return;
    }
    history.only("sends a WRITE", write.digest(), ballot.sentWrite, write);
    mayVoteAnew(replica, history, write.instance(), write.regency(), write);
    if (!write.digest().equals(ballot.wrote)) {
      throw new Violation(
          "I4", "replica " + replica + " sends before its record is persisted: " + write);
    }
    ballot.sentWrite = write.digest();
    history.highestVote = Math.max(history.highestVote, write.instance());
  }

  private void accept(int replica, Message.Accept accept) {
    VoteHistory history = of(replica);
    mayVote(replica, history, accept.instance(), accept);
    VoteHistory.Ballot ballot = history.ballotOrNew(accept.instance(), accept.regency());
    if (accept.digest().equals(ballot.sentAccept)) {
      return;
    }
    history.only("sends an ACCEPT", accept.digest(), ballot.sentAccept, accept);
    mayVoteAnew(replica, history, accept.instance(), accept.regency(), accept);
    Group group = groups.at(accept.instance());
    boolean byzantine = group.isByzantineMode();
    if (!accept.digest().equals(byzantine ? ballot.locked : ballot.wrote)) {
      throw new Violation(
          "I4", "replica " + replica + " sends before its record is persisted: " + accept);
    }
    if (byzantine) {
      long writers = ballot.writers(accept.digest());
      if (accept.digest().equals(ballot.wrote)) {
        writers |= group.bit(replica);
      }
      if (!group.isVoteQuorum(writers)) {
        throw new Violation(
            "I4",
            "replica "
                + replica
                + " accepts with WRITEs of the set "
                + Long.toBinaryString(writers)
                + " only: "
                + accept);
      }
    }
    ballot.sentAccept = accept.digest();
    history.highestVote = Math.max(history.highestVote, accept.instance());
  }

  private void mayVote(int replica, VoteHistory history, long instance, Object vote) {
    if (!groups.at(instance).isMember(replica)) {
      throw new Violation("I4", "replica " + replica + " votes, but is no member: " + vote);
    }
    if (history.lost || instance <= history.muteUntil) {
      throw new Violation(
          "I4",
          "replica "
              + replica
              + (history.lost
                  ? " lost its votes and"
                  : " is mute up to " + history.muteUntil + " and")
              + " votes: "
              + vote);
    }
  }

  private void mayVoteAnew(
      int replica, VoteHistory history, long instance, long regency, Object vote) {
    String fault = null;
    if (regency < history.promised) {
      fault = "after it promised " + history.promised;
    } else if (!history.isOpen(instance)) {
      fault = "outside its window";
    } else if (history.delivered < history.mustReach) {
      fault = "although its old votes need a prefix of " + history.mustReach;
    }
    if (fault != null) {
      throw new Violation(
          "I4",
          "replica "
              + replica
              + " with a prefix of "
              + history.delivered
              + " votes "
              + fault
              + ": "
              + vote);
    }
  }

  private void propose(int replica, Message.Propose propose) {
    if (groups.viewAt(propose.instance()).leader(propose.regency()) != replica
        || propose.regency() < of(replica).promised) {
      throw new Violation(
          "I4",
          "replica "
              + replica
              + " proposes in regency "
              + propose.regency()
              + ", which is not its");
    }
  }

  private void stopData(int replica, Testimony core) {
    VoteHistory history = of(replica);
    String fault = null;
    if (core.regency() > history.promisePersisted) {
      fault = "before the promise is persisted";
    } else if (core.regency() < history.promised) {
      fault = "after it promised " + history.promised;
    } else if (history.lost || history.delivered < history.muteUntil) {
      fault = "before it made up for its loss, mute until " + history.muteUntil;
    } else if (history.delivered < history.mustReach) {
      fault = "although its old votes need a prefix of " + history.mustReach;
    } else if (core.lastDelivered() > history.delivered) {
      fault = "with a prefix that it did not deliver";
    }
    for (long t = core.lastDelivered() + 1; fault == null && t <= history.highestVote; t++) {
      for (VoteHistory.Ballot b = history.ballots.get(t); fault == null && b != null; b = b.next) {
        // Votes of its regency and of later ones came after the STOPDATA was made.
        if (b.regency < core.regency()) {
          fault = concealed(core, t, b);
        }
      }
    }
    if (fault != null) {
      throw new Violation(
          "I4",
          "replica "
              + replica
              + " with a prefix of "
              + history.delivered
              + " sends a STOPDATA "
              + fault
              + ": "
              + core);
    }
  }

  private static String concealed(Testimony core, long instance, VoteHistory.Ballot ballot) {
    if (ballot.sentWrite == null && ballot.sentAccept == null) {
      return null;
    }
    for (Testimony.Open open : core.open()) {
      if (open.instance() != instance) {
        continue;
      }
      if (open.decided() != null) {
        return null;
      }
      long lock = open.lock().regency();
      if (ballot.sentAccept != null
          && (lock < ballot.regency
              || (lock == ballot.regency && !open.lock().digest().equals(ballot.sentAccept)))) {
        return "that conceals its ACCEPT at " + instance + " in regency " + ballot.regency;
      }
      for (Testimony.Written written : open.writeSet()) {
        if (written.regency() >= ballot.regency && written.digest().equals(ballot.sentWrite)) {
          return null;
        }
      }
      return ballot.sentWrite == null
          ? null
          : "that conceals its WRITE at " + instance + " in regency " + ballot.regency;
    }
    return "that conceals its votes at " + instance;
  }
}
