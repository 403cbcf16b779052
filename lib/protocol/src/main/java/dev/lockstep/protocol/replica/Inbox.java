package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.message.EffectList;
import dev.lockstep.protocol.message.FetchEffects;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.MessageHandler;
import dev.lockstep.protocol.message.Seen;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Early.Kind;

/**
 * What every kind of message between replicas does, a few lines each: read this page first. A kind
 * that is forgotten does not compile.
 *
 * <p>Before it, {@link Replica#onMessage} has seen to it that the sender is another member and that
 * this replica has not halted.
 */
final class Inbox implements MessageHandler {
  private final Assembly parts;

  Inbox(Assembly parts) {
    this.parts = parts;
  }

  // -------- the normal phase

  @Override
  public void onPropose(int from, Message.Propose propose) {
    onPropose(from, propose, parts.clock.now());
  }

  /**
   * @param since when it came, in microseconds
   */
  private void onPropose(int from, Message.Propose propose, long since) {
    if (propose.regency() < 0
        || !parts.regency.mayPropose(from, propose.instance(), propose.regency())) {
      parts.out.count(Event.NOT_LEADER, from);
    } else if (propose.regency() < parts.regency.installed()) {
      parts.out.count(Event.STALE_REGENCY, from);
    } else if (parts.voter.isOversized(propose)) {
      parts.out.count(Event.OUT_OF_WINDOW, from);
    } else if (isOpen(Kind.PROPOSE, from, propose, () -> onPropose(from, propose, since))) {
      parts.voter.onPropose(propose, since);
    }
  }

  @Override
  public void onWrite(int from, Message.Write write) {
    if (isOpen(Kind.WRITE, from, write, () -> onWrite(from, write))) {
      parts.voter.onWrite(from, write);
    }
  }

  @Override
  public void onAccept(int from, Message.Accept accept) {
    parts.peers.onVote(from);
    parts.oldCopies.onAccept(from, accept);
    if (isOpen(Kind.ACCEPT, from, accept, () -> onAccept(from, accept))) {
      parts.voter.onAccept(from, accept);
      parts.deferred.onAccept(from, accept);
    }
  }

  /**
   * Whether the message can be judged: its instance is open, and so its view known. One far above
   * shows that this replica lags; one in between waits.
   *
   * @param again handles the message once more, when its time has come
   */
  private boolean isOpen(Kind kind, int from, Message.InstanceMessage message, Runnable again) {
    long instance = message.instance();
    if (instance <= parts.log.last()) {
      return false;
    }
    if (!parts.early.isNear(instance) || message.regency() < 0) {
      parts.out.count(Event.OUT_OF_WINDOW, from);
      parts.fetcher.onHint(from, instance - parts.genesis.window());
      return false;
    }
    if (instance > parts.window.horizon()) {
      parts.early.keep(kind, from, instance, again);
      return false;
    }
    return true;
  }

  /** What came too early and can be judged now is handled as if it came now. */
  void handleEarly() {
    for (Runnable next = next(); next != null; next = next()) {
      next.run();
    }
  }

  private Runnable next() {
    return parts.early.pollOrNull(parts.window.horizon());
  }

  @Override
  public void onValue(int from, Message.Value value) {
    parts.decisions.onValue(value.batch());
  }

  @Override
  public void onDecision(int from, Message.Decision decision) {
    long instance = decision.batch().instance();
    if (instance > parts.window.horizon()) {
      if (parts.early.keepDecision(from, decision, () -> onDecision(from, decision))) {
        parts.fetcher.onDecision(from, instance);
      } else {
        parts.out.count(Event.OUT_OF_WINDOW, from);
      }
      return;
    }
    switch (parts.decisions.onDecision(from, decision)) {
      case GOOD -> parts.fetcher.onDecision(from, instance);
      case FALSE -> {
        parts.early.forgetDecisions(from);
        parts.fetcher.onFalseDecision(from);
      }
      case UNWANTED -> {}
    }
  }

  @Override
  public void onResults(int from, Message.Results results) {
    // Only replicas of release 0.6 send it, and they compare effects too.
  }

  @Override
  public void onFetchEffects(int from, FetchEffects fetch) {
    parts.effects.onFetch(from, fetch);
  }

  @Override
  public void onSeen(int from, Seen seen) {
    parts.oldCopies.onSeen(from, seen);
  }

  @Override
  public void onEffectList(int from, EffectList list) {
    parts.effects.onList(from, list);
  }

  // -------- requests

  @Override
  public void onForwarded(int from, Message.Forwarded forwarded) {
    parts.admission.onForwarded(from, forwarded);
  }

  @Override
  public void onVouched(int from, Message.Vouched vouched) {
    parts.admission.onVouched(from, vouched);
  }

  @Override
  public void onRequestBodies(int from, Message.RequestBodies bodies) {
    parts.admission.onBodies(from, bodies);
  }

  @Override
  public void onMissing(int from, Message.Missing missing) {
    parts.admission.onMissing(from, missing);
  }

  // -------- change of regency

  @Override
  public void onStop(int from, Message.Stop stop) {
    parts.stops.onStop(from, stop.regency());
  }

  @Override
  public void onStopData(int from, Message.StopData stopData) {
    parts.status.noteLastDelivered(from, stopData.testimony().core().lastDelivered());
    parts.syncLeader.onStopData(from, stopData);
  }

  @Override
  public void onSync(int from, Message.Sync sync) {
    parts.syncFollower.onSync(from, sync);
  }

  // -------- catching up

  @Override
  public void onStatus(int from, Message.Status status) {
    parts.peers.onStatus(from, status);
    parts.clocks.onTold(from, status.clockMicros());
    parts.fetcher.onClaim(from, status.lastDelivered());
    parts.checkpointServer.onStatus(from, status.lastDelivered());
    parts.returns.onHeard(from);
    parts.oldCopies.onStatus(from);
    parts.stops.onStatus(from, status);
    parts.status.onStatus(from, status);
  }

  @Override
  public void onFetchDecisions(int from, Message.FetchDecisions fetch) {
    parts.server.onFetch(from, fetch);
  }

  @Override
  public void onFetched(int from, Message.Fetched fetched) {
    parts.fetcher.onFetched(from, fetched);
  }

  @Override
  public void onFetchValue(int from, Message.FetchValue fetch) {
    parts.valueServer.onFetchValue(from, fetch);
  }

  @Override
  public void onFetchRequests(int from, Message.FetchRequests fetch) {
    parts.valueServer.onFetchRequests(from, fetch);
  }

  // -------- checkpoints and transfer of state

  @Override
  public void onFetchOffers(int from, Message.FetchOffers fetch) {
    parts.checkpointServer.onFetchOffers(from);
    parts.stallCheckpoints.onSought();
  }

  @Override
  public void onFetchPiece(int from, Message.FetchPiece fetch) {
    parts.checkpointServer.onFetchPiece(from, fetch);
  }

  @Override
  public void onOffers(int from, Message.Offers offers) {
    parts.transfer.onOffers(from, offers);
    if (parts.transfer.lacksHashOfLast()) {
      parts.stallCheckpoints.onClaimOfLast();
    }
  }

  @Override
  public void onManifestOf(int from, Message.ManifestOf manifested) {
    parts.transfer.onManifestOf(from, manifested);
  }

  @Override
  public void onPiece(int from, Message.Piece piece) {
    parts.roundTrips.onPiece(from, piece);
    parts.transfer.onPiece(from, piece);
  }

  // -------- lost votes

  @Override
  public void onRecover(int from, Message.Recover recover) {
    parts.recovery.onRecover(from, recover);
  }

  @Override
  public void onRecoverReply(int from, Message.RecoverReply reply) {
    parts.recovery.onReply(from, reply);
    parts.reads.onReply(from, reply);
  }

  // -------- leases

  @Override
  public void onLeaseMessage(int from, LeaseMessage lease) {
    switch (lease.step()) {
      case ASK -> parts.leaseGrantor.onAsk(from, lease);
      case GRANT -> parts.leaseHolder.onGrant(from, lease);
      case RELEASE -> parts.leaseGrantor.onRelease(from, lease);
    }
  }

  // -------- changes of the view

  @Override
  public void onCertify(int from, Message.Certify certify) {
    parts.certifier.onCertify(from, certify);
  }

  @Override
  public void onViews(int from, Message.Views views) {
    parts.certifier.onViews(from, views);
  }
}
