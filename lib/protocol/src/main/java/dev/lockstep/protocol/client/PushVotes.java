package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * Which replicas pushed what. A push is accepted once members of the current view, among which one
 * is correct, have sent the same bytes for its place. Votes are kept by replica id, so they outlast
 * a view change. A learner's votes are kept too, and count once it is a member.
 *
 * <p>Each replica has its own budget for open votes, so a faulty one can evict only its own.
 * Accepted places are remembered apart, because no faulty replica alone can add to them.
 */
final class PushVotes {
  /** Most open votes of one replica, and most places that are remembered as done. */
  private static final int PLACES = 4096;

  /** Most bytes in the open votes of one replica. */
  private static final long BYTES = 16L << 20;

  private static final Comparator<Message.Push> IN_ORDER =
      Comparator.comparingLong(Message.Push::instance)
          .thenComparingInt(Message.Push::position)
          .thenComparingInt(Message.Push::index);

  private record Place(long instance, int position, int index) {
    static Place of(Message.Push push) {
      return new Place(push.instance(), push.position(), push.index());
    }
  }

  /** The pushes of one replica that are not accepted yet. */
  private static final class OpenVotes {
    /** The oldest first. */
    final LinkedHashMap<Place, Message.Push> pushes = new LinkedHashMap<>();

    long bytes;

    void remove(Place place) {
      Message.Push removed = pushes.remove(place);
      bytes -= removed == null ? 0 : removed.payload().length();
    }

    /** Returns whether it had to evict a vote. */
    boolean makeRoom() {
      int before = pushes.size();
      while (pushes.size() > PLACES || bytes > BYTES) {
        remove(pushes.keySet().iterator().next());
      }
      return pushes.size() < before;
    }
  }

  private final QuorumRule rule;
  private final IntConsumer onEvicted;
  private QuorumSystem quorums;

  /** By replica id. */
  private Map<Integer, OpenVotes> open = new TreeMap<>();

  private final LinkedHashMap<Place, Boolean> done =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Place, Boolean> eldest) {
          return size() > PLACES;
        }
      };

  /**
   * @param onEvicted gets the replica whose oldest open vote was dropped
   */
  PushVotes(View view, QuorumRule rule, IntConsumer onEvicted) {
    this.rule = rule;
    this.onEvicted = onEvicted;
    quorums = new QuorumSystem(view, rule);
  }

  /**
   * Returns true when this vote makes enough; once for each place.
   *
   * @param replica id of a member or a learner of the current view
   */
  boolean add(int replica, Message.Push push) {
    Place place = Place.of(push);
    OpenVotes votes = open.computeIfAbsent(replica, id -> new OpenVotes());
    if (done.containsKey(place) || votes.pushes.putIfAbsent(place, push) != null) {
      return false; // the first vote of each replica counts
    }
    votes.bytes += push.payload().length();
    boolean accepted = accept(place, push.payload());
    if (votes.makeRoom()) {
      onEvicted.accept(replica);
    }
    return accepted;
  }

  /** Counts by the next view from now on. Returns the pushes that have enough votes in it. */
  List<Message.Push> enter(View next) {
    Map<Integer, OpenVotes> kept = new TreeMap<>();
    List<Message.Push> candidates = new ArrayList<>();
    open.forEach((replica, votes) -> {
      int voter = rule.voterIn(next, quorums.view(), replica);
      if (voter >= 0) {
        kept.put(voter, votes);
        candidates.addAll(votes.pushes.values());
      }
    });
    open = kept;
    quorums = new QuorumSystem(next, rule);
    candidates.sort(IN_ORDER);
    List<Message.Push> accepted = new ArrayList<>();
    for (Message.Push push : candidates) {
      if (accept(Place.of(push), push.payload())) {
        accepted.add(push);
      }
    }
    return accepted;
  }

  /** Closes the place if enough members have sent this payload for it. */
  private boolean accept(Place place, Bytes payload) {
    VoteSet agreeing = quorums.none();
    open.forEach((replica, votes) -> {
      Message.Push vote = votes.pushes.get(place);
      if (vote != null && vote.payload().equals(payload)) {
        agreeing.add(replica);
      }
    });
    if (!agreeing.hasOneCorrect()) {
      return false;
    }
    open.values().forEach(votes -> votes.remove(place));
    done.put(place, true);
    return true;
  }
}
