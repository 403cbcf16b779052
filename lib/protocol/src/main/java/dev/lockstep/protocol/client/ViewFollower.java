package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ViewChain;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows the chain of certified views from the one that the client trusts (RULES 31, 35). Whoever
 * slept through many changes comes to the newest as long as one replica that it reaches is honest.
 *
 * <pre>
 *   a reply names a newer view, or nobody answers -> FETCH_VIEWS to all members that are known
 *                                                 -> VIEWS: each is proved by the one before
 * </pre>
 */
final class ViewFollower {
  /** How often a client that listens for pushes asks for newer views. */
  static final long POLL_MICROS = 5_000_000;

  private final RequestSender sender;
  private final QuorumRule rule;
  private final Verifier verifier;
  private final Digest cluster;
  private final long patienceMicros;
  private final ClientActions actions;

  private ViewChain chain;
  private boolean hasStarted;

  /** The proofs of all views that it came to. */
  private final List<CertifiedView> followed = new ArrayList<>();

  /** The highest view that a member named in a reply, or -1. */
  private int heardOf = -1;

  /** Before this time, in microseconds, nobody is asked again. */
  private long nextAsk = Long.MIN_VALUE;

  /** When the members are asked without a reason, in microseconds. */
  private long nextPoll = Long.MAX_VALUE;

  ViewFollower(
      ClientConfig config,
      RequestSender sender,
      QuorumRule rule,
      Verifier verifier,
      ClientActions actions) {
    this.sender = sender;
    this.rule = rule;
    this.verifier = verifier;
    cluster = config.cluster();
    chain = new ViewChain(Domains.only(config.cluster()), verifier);
    patienceMicros = config.timing().retransmitMicros();
    this.actions = actions;
  }

  /**
   * The highest view above the client's own that a member named, or -1. One liar is enough for it.
   */
  int heardOf() {
    return heardOf > sender.view().id() ? heardOf : -1;
  }

  void setGenerations(Domains domains) {
    chain = new ViewChain(domains, verifier);
  }

  /** The proofs of all views since the one that was trusted first. */
  List<CertifiedView> chain() {
    return List.copyOf(followed);
  }

  /** A member answered in the name of another view. */
  void onHint(int view) {
    if (view > sender.view().id()) {
      heardOf = Math.max(heardOf, view);
      ask();
    }
  }

  /**
   * The client's view may be long over. Requests that reach only a few of today's members would
   * hold the group up (trace F64).
   */
  void onSession() {
    if (!hasStarted) {
      hasStarted = true;
      sender.view().members().forEach(member -> onConnected(member.replica()));
    }
  }

  void onConnected(int replica) {
    if (hasStarted && sender.view().managers().needed() > 0) {
      actions.fetchViews(replica, new Message.FetchViews(sender.view().id()));
    }
  }

  /** Too few answer: perhaps others would. */
  void onSilence() {
    ask();
  }

  /** From now on the members are asked regularly, if the group can change. */
  void startPolling() {
    if (sender.view().managers().needed() > 0) {
      nextPoll = Math.min(nextPoll, sender.after(POLL_MICROS));
    }
  }

  /** When {@link #onTime} wants to be called, or {@link Long#MAX_VALUE}. */
  long nextDeadline() {
    return nextPoll;
  }

  void onTime() {
    if (sender.now() >= nextPoll) {
      nextPoll = sender.after(POLL_MICROS);
      ask();
    }
  }

  private void ask() {
    if (sender.view().managers().needed() == 0 || sender.now() < nextAsk) {
      return; // nobody can have changed the group, or somebody was asked just now
    }
    nextAsk = sender.after(patienceMicros);
    Message.FetchViews fetch = new Message.FetchViews(sender.view().id());
    for (View.Member member : sender.view().members()) {
      actions.fetchViews(member.replica(), fetch);
    }
  }

  /** A report with a wrong signature would void every request that it is part of. */
  void onReport(int replica, LatencyReport report) {
    View view = sender.view();
    if (report.replica() == replica
        && report.isOf(view)
        && (!view.byzantine()
            || verifier.replica(replica, report.statement(cluster), report.signature()))) {
      actions.reported(report);
    } else if (report.view() == view.id()) {
      actions.ignored(replica, ClientActions.Ignored.MALFORMED);
    } else {
      onHint(report.view());
    }
  }

  /** Returns the newest view that follows from the one in use, which may be that one. */
  View onViews(int replica, Message.Views message) {
    View newest = sender.view();
    QuorumSystem quorums = sender.quorums();
    for (CertifiedView next : message.chain()) {
      if (next.view().id() <= newest.id()) {
        continue;
      }
      if (!chain.isNext(quorums, next)) {
        actions.ignored(replica, ClientActions.Ignored.MALFORMED);
        return newest;
      }
      followed.add(next);
      newest = next.view();
      quorums = new QuorumSystem(newest, rule);
      actions.follow(newest);
    }
    if (newest.id() > sender.view().id()) {
      // There may be more of them than one message holds.
      actions.fetchViews(replica, new Message.FetchViews(newest.id()));
    }
    return newest;
  }
}
