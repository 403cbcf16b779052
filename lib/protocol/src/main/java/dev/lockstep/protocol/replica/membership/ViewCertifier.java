package dev.lockstep.protocol.replica.membership;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.port.Transport;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Durable;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Resends;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;
import java.util.TreeMap;

/**
 * Has each view certified by the one before (RULES 35), and shows the certificates to whoever lacks
 * them: replicas, learners, clients.
 *
 * <p>A member signs once it has delivered the last instance of the old view, and from then on tells
 * no client a state in the name of that view. So when there is a quorum of signatures, no quorum
 * can answer a read in the old view any more, and writes in the new one may be acknowledged (F7).
 */
public final class ViewCertifier implements DeliveryListener, Resends {
  /** Views in one message. */
  private static final int SHOWN = 16;

  private final int self;
  private final Genesis genesis;
  private final ViewHistory views;
  private final Outbox out;
  private final Durable durable;
  private final DecisionLog log;
  private final Voice voice;
  private final Peers peers;
  private final PeerCosts costs;
  private final Signer signer;
  private final Verifier verifier;
  private final ViewChain chain;
  private final Transport transport;
  private final ViewListener life;

  /**
   * Signatures by view and signer, of views that are known and not certified. Empty ones were wrong
   * in Byzantine mode: nothing more of their signers is looked at.
   */
  private final TreeMap<Integer, TreeMap<Integer, Bytes>> votes = new TreeMap<>();

  /** The last view signed since the start. Its signature joins the votes once it is durable. */
  private int lastSigned;

  /**
   * @param signer may be null in crash mode
   */
  public ViewCertifier(
      int self,
      Genesis genesis,
      ViewHistory views,
      Outbox out,
      Durable durable,
      DecisionLog log,
      Voice voice,
      Peers peers,
      PeerCosts costs,
      Signer signer,
      Verifier verifier,
      Transport transport,
      ViewListener life) {
    this.self = self;
    this.genesis = genesis;
    this.views = views;
    this.out = out;
    this.durable = durable;
    this.log = log;
    this.voice = voice;
    this.peers = peers;
    this.costs = costs;
    this.signer = signer;
    this.verifier = verifier;
    chain = new ViewChain(genesis.domains(), verifier);
    this.transport = transport;
    this.life = life;
  }

  /**
   * Takes up what storage found: a certificate, or this replica's own signature alone.
   *
   * @param given a certificate is not from storage, but from whoever set this replica up. It is
   *     stored, since those that follow prove nothing without it
   */
  public void restore(Record.Certified record, boolean given) {
    CertifiedView found = record.view();
    View before = views.byIdOrNull(found.view().id() - 1);
    if (before != null && views.certified().id() == before.id()) {
      View restored = genesis.domains().restoredView(found.view().id());
      if (restored == null ? isQuorum(found) : restored.equals(found.view())) {
        views.certify(found);
        if (given) {
          durable.persist(record);
        }
      } else {
        found.signatures().forEach(each -> votesFor(found.view()).put(each.by(), each.signature()));
      }
    }
  }

  /** What was delivered before the start may have to be signed yet; nothing more may come of it. */
  public void start() {
    signNext();
  }

  private boolean isQuorum(CertifiedView certified) {
    QuorumSystem before = before(certified.view());
    long signers = 0;
    for (Signed each : certified.signatures()) {
      signers |= before.bit(each.by());
    }
    return before.isVoteQuorum(signers);
  }

  private QuorumSystem before(View view) {
    return views.quorums(view.firstInstance() - 1);
  }

  private TreeMap<Integer, Bytes> votesFor(View view) {
    return votes.computeIfAbsent(view.id(), any -> new TreeMap<>());
  }

  // -------- signatures

  @Override
  public void onDelivered() {
    signNext();
  }

  @Override
  public void onProved() {
    signNext();
  }

  /** Signs the view that follows the last certified one, once the old one is done. */
  private void signNext() {
    View next = views.byIdOrNull(views.certified().id() + 1);
    if (next == null
        || log.last() < next.firstInstance() - 1
        || !voice.mayReply()
        || !before(next).contains(self)
        || next.id() == lastSigned
        || votesFor(next).containsKey(self)) {
      return;
    }
    Bytes signature = genesis.byzantine() ? signer.sign(chain.statement(next)) : Bytes.EMPTY;
    lastSigned = next.id();
    // What was delivered must be as durable as the word that it was.
    durable.persist(
        new Record.Certified(new CertifiedView(next, List.of(new Signed(self, signature)))),
        () -> {
          votesFor(next).put(self, signature);
          out.broadcast(new Message.Certify(next.id(), signature));
          maybeCertify(next);
        });
  }

  public void onCertify(int from, Message.Certify message) {
    View view = views.byIdOrNull(message.view());
    // A tentative state may have led to another view than the one that was signed.
    if (view == null || views.isCertified(view.id()) || voice.isTentative()) {
      return; // this replica is behind, or the sender: STATUS will tell
    }
    if (!before(view).contains(from)) {
      out.count(Event.NOT_MEMBER, from);
      return;
    }
    if (votesFor(view).containsKey(from)) {
      return;
    }
    boolean genuine =
        !genesis.byzantine() || verifier.replica(from, chain.statement(view), message.signature());
    votesFor(view).put(from, genuine ? message.signature() : Bytes.EMPTY);
    if (!genuine) {
      out.count(Event.BAD_SIGNATURE, from);
      return;
    }
    maybeCertify(view);
  }

  private void maybeCertify(View view) {
    List<Signed> signatures =
        votesFor(view).entrySet().stream()
            .filter(each -> !genesis.byzantine() || each.getValue().length() > 0)
            .map(each -> new Signed(each.getKey(), each.getValue()))
            .toList();
    CertifiedView certified = new CertifiedView(view, signatures);
    if (views.certified().id() == view.id() - 1 && isQuorum(certified)) {
      take(certified);
    }
  }

  private void take(CertifiedView certified) {
    View decided = views.byIdOrNull(certified.view().id());
    if (decided != null && !decided.equals(certified.view())) {
      voice.contradict("view " + decided.id() + " was decided here and another one is certified");
      if (voice.isHalted()) {
        return;
      }
      views.dropUncertified();
    }
    durable.persist(new Record.Certified(certified));
    views.certify(certified);
    votes.headMap(certified.view().id(), true).clear();
    out.trace("certified", "view " + certified.view().id());
    life.onCertified(certified.view());
    signNext();
  }

  // -------- the chain, shown to others

  public void onViews(int from, Message.Views message) {
    for (CertifiedView each : message.chain()) {
      if (views.isCertified(each.view().id())) {
        continue;
      }
      View known = views.certified();
      if (!costs.has(from, Cost.FALSE_PROOF)) {
        out.count(Event.OVER_BUDGET, from);
        return;
      }
      if (!chain.isNext(views.quorums(known.firstInstance()), each)) {
        costs.charge(from, Cost.FALSE_PROOF);
        out.count(Event.BAD_CERTIFICATE, from);
        return;
      }
      take(each);
      if (voice.isHalted()) {
        return;
      }
    }
  }

  @Override
  public void resend(Lack lack) {
    int known = peers.viewOf(lack.peer());
    if (known < views.certified().id()) {
      out.send(lack.peer(), new Message.Views(views.chain(known, SHOWN), -1, Bytes.EMPTY));
    }
    View next = views.byIdOrNull(views.certified().id() + 1);
    Bytes own = next == null ? null : votesFor(next).get(self);
    if (own != null && known < next.id()) {
      out.send(lack.peer(), new Message.Certify(next.id(), own));
    }
  }

  /** A client wants to know who the members are now. */
  public void onFetchViews(ClientId client, Message.FetchViews fetch) {
    View acting = views.acting();
    boolean ready = isReady(acting);
    Bytes word =
        ready && genesis.byzantine()
            ? signer.sign(Statements.ready(genesis.cluster(), self, acting.id()))
            : Bytes.EMPTY;
    transport.reply(
        client,
        new Message.Views(views.chain(fetch.above(), SHOWN), ready ? acting.id() : -1, word));
  }

  /** Whether this replica follows without a vote, and is far enough to get one (RULES 34). */
  private boolean isReady(View acting) {
    return !acting.contains(self)
        && acting.anyOrNull(self) != null
        && voice.mayReply()
        && !voice.isLearner()
        && voice.learnUntil() == 0
        && voice.joinsAfter() == 0
        && log.last() >= acting.firstInstance() - 1
        && !peers.isLagging();
  }
}
