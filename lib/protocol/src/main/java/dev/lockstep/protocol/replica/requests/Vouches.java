package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Who vouched for which request, and what that is enough for: f+1 others make an unsigned request
 * authentic (RULES 12); 2f+1, this replica among them, make sure that every correct replica will
 * come to hold it, so that it may be a reason for a STOP (RULES 13).
 */
final class Vouches {
  private final int selfId;
  private final boolean needsVouchesToStop;

  /** Of each member by its id the requests that it wants vouched for when that is possible. */
  private final Map<Integer, Map<Digest, Boolean>> askers = new TreeMap<>();

  /** Requests that need vouches, for which none were asked yet; no more than a batch has. */
  private final Set<Digest> unasked = new LinkedHashSet<>();

  private View view;
  private QuorumSystem quorums;
  private long self;

  /**
   * @param needsVouchesToStop false where a request is authentic without the word of others
   */
  Vouches(QuorumSystem quorums, int self, boolean needsVouchesToStop) {
    selfId = self;
    this.needsVouchesToStop = needsVouchesToStop;
    enter(quorums, List.of());
  }

  /**
   * Another view is in force: its members' words count.
   *
   * @param requests all that there are: those who vouched have other positions now, or none
   */
  void enter(QuorumSystem next, Iterable<PooledRequest> requests) {
    for (PooledRequest request : requests) {
      request.vouchers = quorums.translated(request.vouchers, next);
    }
    view = next.view();
    quorums = next;
    self = next.bit(selfId);
    askers.keySet().removeIf(replica -> !view.contains(replica));
  }

  int members() {
    return view.size();
  }

  /** A member vouches for the request. */
  void add(PooledRequest request, int replica) {
    request.vouchers |= quorums.bit(replica);
  }

  /** The word of a member is forgotten. */
  void withdraw(PooledRequest request, int replica) {
    request.vouchers &= ~quorums.bit(replica);
  }

  void withdrawAll(PooledRequest request) {
    request.vouchers = 0;
  }

  /** One of the members whose word is remembered, or {@link PooledRequest#NOBODY}. */
  int anyVoucher(PooledRequest request) {
    return request.vouchers == 0
        ? PooledRequest.NOBODY
        : view.members().get(Long.numberOfTrailingZeros(request.vouchers)).replica();
  }

  /** Whether a correct one of the others says that the client made the request. */
  boolean makeAuthentic(PooledRequest request) {
    return quorums.hasOneCorrect(request.vouchers & ~self);
  }

  /** Whether the request, authentic here, may be a reason for a STOP. */
  boolean mayStop(PooledRequest request) {
    return !needsVouchesToStop || quorums.isInstall(request.vouchers | self);
  }

  /**
   * Whether the request, which this replica has forwarded, is authentic wherever all that arrives.
   */
  boolean reachedLeader(PooledRequest request) {
    return !needsVouchesToStop || quorums.hasOneCorrect(request.vouchers | self);
  }

  /** The request cannot be proposed without vouches. */
  void want(PooledRequest request) {
    if (!mayStop(request) && unasked.size() < view.limits().batchRequests()) {
      unasked.add(request.digest());
    }
  }

  boolean hasUnasked() {
    return !unasked.isEmpty();
  }

  /** What was wanted since the last time. */
  List<Digest> takeUnasked() {
    List<Digest> taken = List.copyOf(unasked);
    unasked.clear();
    return taken;
  }

  /** Remembers who asked for a vouch that cannot be given yet (RULES 13). */
  void rememberAsker(Digest digest, int replica) {
    if (view.contains(replica)) {
      askers.computeIfAbsent(replica, any -> new Remembering<>()).put(digest, true);
    }
  }

  /** Members whose question for the request is open, ascending; forgets them. */
  List<Integer> takeAskers(Digest digest) {
    List<Integer> taken = List.of();
    if (askers.isEmpty()) {
      return taken;
    }
    for (Map.Entry<Integer, Map<Digest, Boolean>> each : askers.entrySet()) {
      if (each.getValue().remove(digest) != null) {
        if (taken.isEmpty()) {
          taken = new ArrayList<>();
        }
        taken.add(each.getKey());
      }
    }
    return taken;
  }
}
