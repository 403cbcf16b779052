package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.state.Standing;
import dev.lockstep.protocol.view.InstanceQuorums;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The requests that a replica holds before their delivery: what comes in, what is pending, and what
 * becomes of it at delivery. The documentation of this package draws the states of a request and
 * says which class answers for what.
 */
public final class RequestPool implements ViewListener {
  /** Several for each connection that a replica may have. */
  private static final int UNHELD_MOST = 1 << 15;

  private final RequestRule rule;
  private final InstanceQuorums views;
  private final Work work;
  private final boolean signed;
  private final Sessions sessions;
  final RequestIndex index = new RequestIndex();
  private final Pins pins = new Pins(index);
  final Vouches vouches;
  private final Sponsors sponsors;
  private final Greylist greylist;
  private final BatchChooser chooser;
  final PendingRequests pending;
  private final Deadlines deadlines;
  private final Greylisting greylisting;

  /**
   * Digests of requests that came from their clients and can have no effect any more. A leader that
   * did not know so may have proposed them, and its proposal is to be voted for all the same. A
   * client that sends one of them again lacks answers.
   */
  private final Map<Digest, Boolean> authenticButOver = new Remembering<>();

  /** Digests of requests that came from their clients, and found no room or lost their client. */
  private final Map<Digest, Boolean> unheld = new Remembering<>(UNHELD_MOST);

  /**
   * @param self id of this replica
   * @param work what a pinned value waits for is told there when it comes
   * @param sessions as of the last delivered instance; they say what a request can still come to
   */
  public RequestPool(
      InstanceQuorums views,
      int self,
      Work work,
      RequestRule rule,
      ProgressRule progress,
      Sessions sessions,
      RequestBudgets budgets) {
    this.views = views;
    this.work = work;
    this.rule = rule;
    QuorumSystem quorums = views.quorums(1);
    View view = quorums.view();
    this.sessions = sessions;
    signed = view.requestsAreSigned();
    vouches = new Vouches(quorums, self, view.byzantine() && !signed);
    sponsors = new Sponsors(budgets, index, vouches);
    greylist = new Greylist(quorums);
    chooser = new BatchChooser(sessions, index, vouches, greylist);
    pending =
        new PendingRequests(
            sessions, view.limits(), budgets, rule, progress, index, vouches, greylist, chooser);
    deadlines = pending.deadlines();
    greylisting = new Greylisting(signed, greylist, vouches, pending);
  }

  public Greylisting greylisting() {
    return greylisting;
  }

  @Override
  public void onEntered(View view) {
    QuorumSystem next = views.quorums(view.firstInstance());
    vouches.enter(next, index.all());
    greylist.enter(next);
    deadlines.enter(view.limits());
  }

  /** Whether requests are authentic by their client's signature, else by vouches. */
  public boolean isSigned() {
    return signed;
  }

  /** Whether its author can be trusted to have a valid signature already (SIGNED views). */
  public boolean isKnownAuthentic(Digest digest) {
    PooledRequest request = index.getOrNull(digest);
    return request != null && request.authentic;
  }

  public boolean isPending(Digest digest) {
    PooledRequest request = index.getOrNull(digest);
    return request != null && request.isPending();
  }

  /** The body of a request that is held, or null. */
  public Request bodyOrNull(Digest digest) {
    PooledRequest request = index.getOrNull(digest);
    return request == null ? null : request.request;
  }

  public int pendingCount() {
    return pending.count();
  }

  /** The weight of all pending requests. */
  public long pendingBytes() {
    return pending.bytes();
  }

  /** Whether its client has sent the request, and this replica did not keep it (RULES 65). */
  public boolean isUnheld(Digest digest) {
    return !unheld.isEmpty() && unheld.containsKey(digest);
  }

  private void rememberUnheld(Request request) {
    if (rule.remembersUnheld()) {
      unheld.put(request.digest(), true);
    }
  }

  /** The client has lost its last connection, or has one again. */
  public void setGone(ClientId client, boolean isGone, long nowMicros) {
    pending.setGone(client, isGone, nowMicros);
  }

  /** Drops what clients have left behind that went before this time. Returns how much that was. */
  public int dropAbandoned(long beforeMicros, long nowMicros) {
    List<Request> dropped = pending.dropAbandoned(beforeMicros, nowMicros);
    dropped.forEach(this::rememberUnheld);
    return dropped.size();
  }

  /** Commands of pending requests that a leader could propose, or has. */
  public int proposableCount() {
    return pending.proposable();
  }

  /** Requests held on the word of the replica alone. */
  public int sponsoredBy(int replica) {
    return sponsors.heldFor(replica);
  }

  /** For traces: what waits longest. */
  public String describe() {
    PooledRequest head = deadlines.headOrNull();
    return head == null
        ? "none timed"
        : deadlines.count() + " timed, first " + head.request + " vouchers " + head.vouchers;
  }

  /** Whether half of what the client may make this replica hold is taken. */
  public boolean isHalfFull(ClientId client) {
    return pending.isHalfFull(client);
  }

  /**
   * Whether the request at this place waits here and stands in no value. Then nobody can have an
   * answer to it, if this replica leads.
   */
  public boolean isUnproposed(ClientId client, long session, long sequence) {
    return pending.isUnproposed(client, session, sequence);
  }

  /** The client says that it has answers up to there. A replica that lags will be given that. */
  public void onAnswered(ClientId client, long session, long sequence, long nowMicros) {
    pending.onAnswered(client, session, sequence, nowMicros);
  }

  /** The request is not taken. A leader may have taken it, so it stays known as authentic. */
  void turnAway(Request request, long nowMicros) {
    if (isPinned(request.digest())) {
      supply(request, true);
    }
    authenticButOver.put(request.digest(), true);
    greylist.refused(request.client(), nowMicros);
  }

  /** A request from its client, authenticated by the channel or its verified signature. */
  public Admitted offerDirect(Request request, int replier, long nowMicros) {
    PooledRequest known = index.getOrNull(request.digest());
    if (known != null && known.isPending() && pending.discardIfOver(known, nowMicros)) {
      known = index.getOrNull(request.digest());
    }
    if (known != null && known.isPending()) {
      known.replier = replier;
      known.direct = true;
      return Admitted.TAKEN;
    }
    Standing standing = sessions.standing(request);
    if (standing.isOver()) {
      supply(request, true);
      boolean again = authenticButOver.containsKey(request.digest());
      rememberOver(request.digest(), standing);
      return switch (standing) {
        case DELIVERED -> Admitted.DELIVERED;
        case SUPERSEDED -> Admitted.SUPERSEDED;
        default -> again ? Admitted.VOID_AGAIN : Admitted.VOID;
      };
    }
    if (pending.isFull(request, 1)) {
      greylist.refused(request.client(), nowMicros);
      return Admitted.BUSY;
    }
    if ((known == null || known.pins == 0) && pending.isCrowded(request, 1)) {
      rememberUnheld(request);
      return Admitted.NO_ROOM;
    }
    // Admitting it would drop it, and with it the vouches that it has so far (F85).
    if (known != null && known.pins == 0 && pending.hasTwoVariants(request)) {
      return Admitted.EQUIVOCATION;
    }
    PooledRequest entry = known == null ? new PooledRequest(request.digest()) : known;
    if (signed || entry.request == null) {
      become(entry, request);
    }
    entry.direct = true;
    entry.replier = replier;
    return admit(entry, standing, nowMicros);
  }

  /**
   * A request with a valid client signature that came through a peer. Its own budget limits what a
   * faulty client can place through faulty peers.
   */
  public Admitted offerSigned(Request request, long nowMicros) {
    PooledRequest known = index.getOrNull(request.digest());
    if (known != null && known.isPending()) {
      return Admitted.TAKEN;
    }
    Standing standing = sessions.standing(request);
    if (standing.isOver()) {
      if (known != null) {
        supply(request, true);
      }
      return Admitted.DELIVERED;
    }
    if (pending.isFull(request, 2) || pending.isCrowded(request, 2 * vouches.members())) {
      return Admitted.BUSY;
    }
    PooledRequest entry = known == null ? new PooledRequest(request.digest()) : known;
    become(entry, request);
    return admit(entry, standing, nowMicros);
  }

  /** A member vouches for an unsigned request (RULES 12). True if it got authentic or pending. */
  public boolean vouch(int replica, Request request, long nowMicros) {
    PooledRequest entry = index.getOrNull(request.digest());
    if (entry == null) {
      if (sessions.standing(request).isOver()) {
        return false;
      }
      entry = index.expect(request.digest());
    }
    if (entry.request == null) {
      become(entry, request);
    }
    boolean couldStop = vouches.mayStop(entry);
    vouches.add(entry, replica);
    if (!couldStop && vouches.mayStop(entry)) {
      Forwarding.onFullyVouched(entry, nowMicros);
    }
    if (entry.isPending()) {
      return false;
    }
    // One that is authentic already was not taken from its client. It is from the others (F85).
    boolean wasAuthentic = entry.authentic;
    if (vouches.makeAuthentic(entry)) {
      admit(entry, sessions.standing(request), nowMicros);
      return !wasAuthentic || entry.isPending();
    }
    if (!wasAuthentic && entry.sponsor == PooledRequest.NOBODY) {
      sponsors.hold(entry, replica, nowMicros);
    }
    return false;
  }

  private void rememberOver(Digest digest, Standing standing) {
    if (standing == Standing.VOID) {
      authenticButOver.put(digest, true);
    }
  }

  /** A body that was asked for. Only bodies of pinned values are kept. */
  public void supply(Request request, boolean authentic) {
    PooledRequest entry = index.getOrNull(request.digest());
    if (entry == null) {
      return;
    }
    if (entry.request == null) {
      become(entry, request);
    }
    if (authentic && !entry.authentic) {
      entry.request = request;
      becomeAuthentic(entry);
      sponsors.release(entry);
      index.dropIfUseless(entry);
    }
  }

  private Admitted admit(PooledRequest entry, Standing standing, long nowMicros) {
    becomeAuthentic(entry);
    sponsors.release(entry);
    index.add(entry);
    Admitted admitted =
        entry.isPending() || standing.isOver()
            ? Admitted.DELIVERED
            : pending.add(entry, standing, nowMicros);
    if (admitted != Admitted.TAKEN) {
      index.dropIfUseless(entry);
    }
    return admitted;
  }

  private void become(PooledRequest entry, Request body) {
    entry.request = body;
    touchNaming(entry);
  }

  private void becomeAuthentic(PooledRequest entry) {
    if (!entry.authentic) {
      entry.authentic = true;
      touchNaming(entry);
    }
  }

  /** The values that name the request may be what a vote or a delivery waited for. */
  private void touchNaming(PooledRequest entry) {
    if (entry.pins == 1 && entry.pinnedAt > 0) {
      work.touch(entry.pinnedAt);
    } else if (entry.pins > 0) {
      work.touchAll();
    }
  }

  /** Keeps the bodies of a value, present or to come, until {@link #unpin}. */
  public void pin(Batch batch) {
    pins.pin(batch);
    // Where clients sign, the signature that came with the body decides.
    if (!signed && !(authenticButOver.isEmpty() && unheld.isEmpty())) {
      for (PooledRequest request : pins.named(batch)) {
        if (authenticButOver.containsKey(request.digest()) || isUnheld(request.digest())) {
          becomeAuthentic(request);
        }
      }
    }
  }

  public void unpin(Batch batch) {
    pins.unpin(batch);
  }

  /** Whether a pinned value names the request. */
  public boolean isPinned(Digest digest) {
    PooledRequest request = index.getOrNull(digest);
    return request != null && request.pins > 0;
  }

  /** The requests of a pinned value, in its order; those without a body are only expected. */
  public PooledRequest[] named(Batch batch) {
    return pins.named(batch);
  }

  public boolean hasAllBodies(Batch batch) {
    return pins.hasAllBodies(batch);
  }

  /** The bodies of a pinned value that are here, in its order. */
  public List<Request> bodies(Batch batch) {
    return pins.bodies(batch);
  }

  /** Requests of the pinned value whose body is missing or, if asked for, not authentic here. */
  public List<Digest> lacking(Batch batch, boolean authentic) {
    return pins.lacking(batch, authentic);
  }

  /** The requests of a pinned value that are here are not to be proposed again. */
  public void markInFlight(Batch batch) {
    pending.markInFlight(pins.named(batch), batch.references());
  }

  /** This replica votes for the pinned value in the current regency. */
  public void markVoted(Batch batch) {
    pins.markVoted(batch);
  }

  /** Requests for a fresh batch of this leader's. They are in flight from now on. */
  public List<PooledRequest> choose(Limits limits, long nowMicros) {
    List<PooledRequest> over = new ArrayList<>();
    List<PooledRequest> batch = chooser.choose(limits, nowMicros, over);
    for (PooledRequest each : over) {
      rememberOver(each.digest(), sessions.standing(each.request));
      pending.discardIfOver(each, nowMicros);
    }
    return batch;
  }

  /**
   * The sequence of the session was executed: everything of the session up to it goes, whatever its
   * digest, and its successor's time begins (RULES 10).
   */
  public void executed(Reference reference, long nowMicros, Lost lost) {
    greylist.onDelivered();
    if (!unheld.isEmpty()) {
      unheld.remove(reference.digest());
    }
    PooledRequest executed = index.getOrNull(reference.digest());
    if (executed != null && executed.sponsor != PooledRequest.NOBODY) {
      sponsors.release(executed);
      index.dropIfUseless(executed);
    }
    pending.executed(reference, executed, nowMicros, lost);
  }

  /** The request was answered otherwise (opened, expired, a duplicate, refused): it goes. */
  public void answered(Reference reference, long nowMicros) {
    pending.answered(reference, nowMicros);
  }

  /**
   * The request was ordered and refused: it goes. Replicas read such a client with pauses, each
   * with its own, so what one has of it the others have not.
   */
  public void refused(Reference reference, long nowMicros) {
    greylist.refused(reference.client(), nowMicros);
    pending.answered(reference, nowMicros);
  }

  /** Its turn had not come: it stays, to be proposed again. */
  public void outOfTurn(Reference reference) {
    pending.outOfTurn(reference);
  }

  /** A session was opened: what was sent in it before this replica knew of it gets its deadline. */
  public void opened(ClientId client, long session, long nowMicros) {
    pending.opened(client, session, nowMicros);
  }

  /** A session is over: nothing of it is held from here on (RULES 9). */
  public void ended(long session, long nowMicros, Lost lost) {
    pending.ended(session, nowMicros, remembering(lost));
  }

  private Lost remembering(Lost lost) {
    return new Lost() {
      @Override
      public void conflict(PooledRequest request) {
        lost.conflict(request);
      }

      @Override
      public void dropped(PooledRequest request) {
        rememberOver(request.digest(), sessions.standing(request.request));
        lost.dropped(request);
      }
    };
  }

  /**
   * Forgets what was held for a reason that may never come: requests of sessions that were not
   * opened, and those that too few have vouched for. Honest clients and peers send them again.
   *
   * @param earlyMicros how long the first are held
   * @param vouchedMicros how long the others are
   */
  public void forgetOld(long nowMicros, long earlyMicros, long vouchedMicros, Lost lost) {
    pending.forgetEarly(nowMicros - earlyMicros, nowMicros, lost);
    sponsors.forget(nowMicros - vouchedMicros);
  }

  /** The sessions are those of another instance now: what has an effect, and when, is seen anew. */
  public void rebase(long nowMicros) {
    pending.rebase(nowMicros);
  }

  /** A new regency begins: all waiting starts anew, nothing is in flight and nothing voted for. */
  public void restartTimers(long nowMicros) {
    pins.forgetVotes();
    pending.restart(nowMicros);
  }

  /** Whether a request waits that could become a reason for a STOP. */
  public boolean isLeaderAwaited() {
    return deadlines.isAnyBinding();
  }

  /** This replica's own service held a decision back for so long. */
  public void excuse(long micros) {
    deadlines.excuse(micros);
  }

  /** This request is overdue at the peer, so this leader proposes it soon (RULES 10). */
  public void urge(int peer, Digest request) {
    chooser.urge(peer, request);
  }

  /** The peer has forwarded this request behind an overdue one (RULES 10). */
  public void urgeNext(int peer, Digest request) {
    chooser.urgeNext(peer, request);
  }

  /** When {@link #onDeadline} should be called, in microseconds. */
  public long nextDeadline(long timeoutMicros) {
    return deadlines.next(timeoutMicros);
  }

  /** Handles expired deadlines; the caller forwards and suspects as told. */
  public Overdue onDeadline(long nowMicros, long timeoutMicros) {
    return deadlines.onDeadline(nowMicros, timeoutMicros);
  }

  /** Remembers who asked for a vouch that cannot be given yet (RULES 13). */
  public void rememberAsker(Digest digest, int replica) {
    vouches.rememberAsker(digest, replica);
  }

  /** Members whose question for the request is open, ascending; forgets them. */
  public List<Integer> takeAskers(Digest digest) {
    return vouches.takeAskers(digest);
  }

  /** Whether the request is pending, and did not come from its client. */
  public boolean isPendingByPeers(Digest digest) {
    return isPending(digest) && !index.getOrNull(digest).direct;
  }
}
