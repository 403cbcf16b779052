package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.replica.facts.Sources;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.Quorums;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/** Which decisions each peer says that it has. The word of one that fell silent does not count. */
final class Archives {
  private static final class Archive {
    /** The last instance that it claims to have delivered. */
    long last;

    /** Oldest decision that it still has, by its word. */
    long first = 1;
  }

  private final int self;
  private final ViewHistory views;
  private final Clock clock;
  private final Sources sources;
  private final long freshMicros;
  private final PeerTable<Archive> archives;

  /**
   * @param sources knows when each peer spoke last
   * @param freshMicros how long the word of a peer about itself counts
   */
  Archives(int self, ViewHistory views, Clock clock, Sources sources, long freshMicros) {
    this.self = self;
    this.views = views;
    this.clock = clock;
    this.sources = sources;
    this.freshMicros = freshMicros;
    archives = views.perPeer(id -> new Archive());
  }

  /** The peer says itself how far it is. */
  void onLast(int peer, long last) {
    archives.of(peer).last = last;
  }

  /** The peer says itself what it has. */
  void onRange(int peer, long first, long last) {
    archives.of(peer).first = first;
    archives.of(peer).last = last;
  }

  /** The last instance that the peer claims to have delivered, however long ago. */
  long lastOf(int peer) {
    return archives.of(peer).last;
  }

  /** The last instance that anybody claims to have delivered, or 0. */
  long highest() {
    long highest = 0;
    for (int i = 0; i < archives.size(); i++) {
      if (isFresh(archives.idAt(i))) {
        highest = Math.max(highest, archives.at(i).last);
      }
    }
    return highest;
  }

  /** The last instance that peers of which one is correct claim to have delivered. */
  long reachedByOneCorrect() {
    return views.inForce().reachedByOneCorrect(this::lastOf);
  }

  boolean has(int peer, long instance) {
    Archive archive = archives.of(peer);
    return isFresh(peer) && archive.last >= instance && archive.first <= instance;
  }

  boolean anybodyHas(long instance) {
    for (int i = 0; i < archives.size(); i++) {
      if (archives.idAt(i) != self && has(archives.idAt(i), instance)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a peer had the decision when it last spoke, however long ago. */
  boolean anybodyClaimed(long instance) {
    for (int i = 0; i < archives.size(); i++) {
      if (archives.at(i).first <= instance && instance <= archives.at(i).last) {
        return true;
      }
    }
    return false;
  }

  /** Those who have delivered the instance and dropped its decision. */
  VoteSet droppedBy(Quorums among, long instance) {
    VoteSet dropped = among.none();
    for (int i = 0; i < archives.size(); i++) {
      int id = archives.idAt(i);
      Archive archive = archives.at(i);
      if (id != self && isFresh(id) && archive.last >= instance && archive.first > instance) {
        dropped.add(id);
      }
    }
    return dropped;
  }

  private boolean isFresh(int peer) {
    return clock.now() - sources.heardAt(peer) <= freshMicros;
  }
}
