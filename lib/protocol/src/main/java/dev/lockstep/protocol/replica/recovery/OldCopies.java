package dev.lockstep.protocol.replica.recovery;

import static java.util.Objects.requireNonNull;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ClaimCheck;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Seen;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Incarnations;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether this replica has started from an old copy of its data, and helps its peers to
 * do the same (RULES 60). The proof is a statement that the replica has signed and does not
 * remember, so no peer can make one up.
 */
@NullMarked
public final class OldCopies {
  /** A new channel is shown the evidence with so many STATUS too, in case it loses the first. */
  private static final int REPETITIONS = 3;

  private static final Message.Accept NO_VOTE = new Message.Accept(0, 0, Digest.ZERO, Bytes.EMPTY);

  private static final class Peer {
    Message.Accept highest = NO_VOTE;
    int repetitions;

    /** It has said what it has seen, since the start. */
    boolean hasSpoken;
  }

  private final int self;
  private final Genesis genesis;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Regency regency;
  private final Voice voice;
  private final Incarnations incarnations;
  private final PeerCosts costs;
  private final Verifier verifier;
  private final RestartRule rule;
  private final LongConsumer onFound;
  private final PeerTable<Peer> peers;

  /** The highest instance that its data showed at the start. */
  private long remembered;

  /** Until then it waits for the evidence of all members. */
  private long unsureUntil = Long.MIN_VALUE;

  private long patience;

  /** The listener gets the highest incarnation that was shown. */
  public OldCopies(
      int self,
      Genesis genesis,
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Regency regency,
      Voice voice,
      Incarnations incarnations,
      PeerCosts costs,
      Verifier verifier,
      RestartRule rule,
      LongConsumer onFound) {
    this.self = self;
    this.genesis = genesis;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.regency = regency;
    this.voice = voice;
    this.incarnations = incarnations;
    this.costs = costs;
    this.verifier = verifier;
    this.rule = rule;
    this.onFound = onFound;
    peers = views.perPeer(id -> new Peer());
  }

  /**
   * The replica has taken up its log. From the first message of any peer, it waits so many
   * microseconds for members that are silent.
   */
  public void start(long patience) {
    if (!genesis.byzantine() && rule.awaitsWitnesses()) {
      unsureUntil = Long.MAX_VALUE;
      this.patience = patience;
    }
    remembered = Math.max(log.last(), voice.votedBefore());
  }

  /**
   * False for a message that could make an old copy vote or testify, before each member has had its
   * say. Crash mode would not survive such a vote (trace F105). Peers repeat what is dropped.
   */
  public boolean admits(int from, Message.ReplicaMessage message) {
    if (clock.now() >= unsureUntil) {
      return true;
    }
    unsureUntil = Math.min(unsureUntil, clock.now() + patience);
    peers.of(from).hasSpoken |= message instanceof Seen;
    if (voice.isLearner()
        || views.certified().members().stream()
            .allMatch(each -> each.replica() == self || peers.of(each.replica()).hasSpoken)) {
      unsureUntil = Long.MIN_VALUE;
      return true;
    }
    return !(message instanceof Message.Propose
        || message instanceof Message.Stop
        || message instanceof Message.StopData
        || message instanceof Message.Sync
        || message instanceof Message.Status);
  }

  /**
   * An ACCEPT has come on its sender's channel. It is not checked, because only its sender gets it
   * back.
   */
  public void onAccept(int from, Message.Accept vote) {
    Peer peer = peers.of(from);
    if (vote.instance() > peer.highest.instance()
        || (vote.instance() == peer.highest.instance()
            && vote.regency() > peer.highest.regency())) {
      peer.highest = vote;
    }
  }

  public long highestVoteOf(int peer) {
    return peers.of(peer).highest.instance();
  }

  /** Before anything else on a new channel. */
  public void onReconnect(int peer) {
    peers.of(peer).repetitions = REPETITIONS + 1;
    onStatus(peer);
  }

  public void onStatus(int peer) {
    Peer known = peers.of(peer);
    if (known.repetitions > 0) {
      known.repetitions--;
      Message.Accept vote = known.highest.instance() > 0 ? known.highest : certifiedVoteOf(peer);
      Claim claim = new Claim(peer, incarnations.of(peer), incarnations.signatureOf(peer));
      // In crash mode the peer waits for this, even if it shows nothing.
      if (vote.instance() > 0 || claim.incarnation() > 0 || !genesis.byzantine()) {
        out.send(peer, new Seen(claim, views.at(vote.instance()).id(), vote));
      }
    }
  }

  /** What a restarted replica still knows of a peer. */
  private Message.Accept certifiedVoteOf(int peer) {
    for (long at = log.last(); at > Math.max(0, log.last() - genesis.window()); at--) {
      Certificate certificate = log.certificateOrNull(at);
      for (Certificate.Vote vote :
          certificate == null ? List.<Certificate.Vote>of() : certificate.votes()) {
        if (vote.replica() == peer) {
          return new Message.Accept(
              at, requireNonNull(certificate).regency(), certificate.digest(), vote.signature());
        }
      }
    }
    return NO_VOTE;
  }

  public void onSeen(int from, Seen seen) {
    boolean isLaterLife =
        seen.claim().replica() == self && seen.claim().incarnation() > voice.incarnation();
    boolean isLaterVote = isForgotten(seen.vote());
    if (voice.isLearner() || !(isLaterLife || isLaterVote) || !rule.noticesOldCopy()) {
      return;
    } else if (!costs.charge(from, Cost.FALSE_PROOF)) {
      out.count(Event.OVER_BUDGET, from);
      return;
    }
    isLaterLife =
        isLaterLife && rule.isOwnWord(new ClaimCheck(genesis, verifier).isGenuine(seen.claim()));
    if (isLaterLife || (isLaterVote && rule.isOwnWord(isSigned(seen)))) {
      out.count(Event.OLD_COPY, from);
      onFound.accept(isLaterLife ? seen.claim().incarnation() : 0);
    } else {
      out.count(Event.BAD_SIGNATURE, from);
    }
  }

  private boolean isForgotten(Message.Accept vote) {
    long instance = vote.instance();
    return instance > Math.max(remembered, voice.muteUntil())
        && genesis.isOfThisGeneration(instance)
        && (!voice.mayHaveVoted(instance) || vote.regency() > regency.installed());
  }

  private boolean isSigned(Seen seen) {
    Message.Accept vote = seen.vote();
    return !genesis.byzantine()
        || new AcceptSignatures(verifier)
            .isValid(
                self,
                Statements.accept(
                    genesis.cluster(),
                    seen.view(),
                    vote.instance(),
                    vote.regency(),
                    vote.digest(),
                    self),
                vote.signature());
  }
}
