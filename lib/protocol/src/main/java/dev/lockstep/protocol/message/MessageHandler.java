package dev.lockstep.protocol.message;

import dev.lockstep.protocol.message.Message.Accept;
import dev.lockstep.protocol.message.Message.Certify;
import dev.lockstep.protocol.message.Message.Decision;
import dev.lockstep.protocol.message.Message.FetchDecisions;
import dev.lockstep.protocol.message.Message.FetchOffers;
import dev.lockstep.protocol.message.Message.FetchPiece;
import dev.lockstep.protocol.message.Message.FetchRequests;
import dev.lockstep.protocol.message.Message.FetchValue;
import dev.lockstep.protocol.message.Message.Fetched;
import dev.lockstep.protocol.message.Message.Forwarded;
import dev.lockstep.protocol.message.Message.ManifestOf;
import dev.lockstep.protocol.message.Message.Missing;
import dev.lockstep.protocol.message.Message.Offers;
import dev.lockstep.protocol.message.Message.Piece;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Message.Recover;
import dev.lockstep.protocol.message.Message.RecoverReply;
import dev.lockstep.protocol.message.Message.RequestBodies;
import dev.lockstep.protocol.message.Message.Results;
import dev.lockstep.protocol.message.Message.Status;
import dev.lockstep.protocol.message.Message.Stop;
import dev.lockstep.protocol.message.Message.StopData;
import dev.lockstep.protocol.message.Message.Sync;
import dev.lockstep.protocol.message.Message.Value;
import dev.lockstep.protocol.message.Message.Views;
import dev.lockstep.protocol.message.Message.Vouched;
import dev.lockstep.protocol.message.Message.Write;

/** What is done with each kind of message of a replica: none can be forgotten. */
public interface MessageHandler {
  void onPropose(int from, Propose message);

  void onWrite(int from, Write message);

  void onAccept(int from, Accept message);

  void onStop(int from, Stop message);

  void onStopData(int from, StopData message);

  void onSync(int from, Sync message);

  void onResults(int from, Results message);

  void onStatus(int from, Status message);

  void onDecision(int from, Decision message);

  void onFetchDecisions(int from, FetchDecisions message);

  void onFetched(int from, Fetched message);

  void onFetchOffers(int from, FetchOffers message);

  void onOffers(int from, Offers message);

  void onFetchPiece(int from, FetchPiece message);

  void onManifestOf(int from, ManifestOf message);

  void onPiece(int from, Piece message);

  void onFetchValue(int from, FetchValue message);

  void onValue(int from, Value message);

  void onFetchRequests(int from, FetchRequests message);

  void onVouched(int from, Vouched message);

  void onForwarded(int from, Forwarded message);

  void onRequestBodies(int from, RequestBodies message);

  void onMissing(int from, Missing message);

  void onRecover(int from, Recover message);

  void onRecoverReply(int from, RecoverReply message);

  void onCertify(int from, Certify message);

  void onViews(int from, Views message);

  void onLeaseMessage(int from, LeaseMessage message);

  default void onFetchEffects(int from, FetchEffects message) {}

  default void onSeen(int from, Seen message) {}

  default void onEffectList(int from, EffectList message) {}
}
