package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import java.util.ArrayList;
import java.util.List;

/**
 * The replies to one request in one view: the last of each member (RULES 31). Members are positions
 * in the view, sets of them bit masks. A comparator of null compares digests.
 */
final class Ballot {
  private final QuorumSystem quorums;
  private final HeldResults held;
  private final Message.Reply[] replies;

  /** Null until one comes. They count only in {@link #tentativelyAgreeing} (RULES 42). */
  private TentativeReply[] tentative;

  /**
   * @param held by all ballots of the view together
   */
  Ballot(QuorumSystem quorums, HeldResults held) {
    this.quorums = quorums;
    this.held = held;
    replies = new Message.Reply[quorums.view().size()];
  }

  /**
   * A later reply replaces the member's earlier one, also if it says something else (F13). Of a
   * result for which the member has no room left only the digest counts: it may be asked for again.
   */
  void put(int member, Message.Reply given) {
    Message.Reply earlier = replies[member];
    Message.Reply reply = held.hasRoom(member, earlier, given) ? given : given.asDigest();
    // A retry names another replier, so a member may send first the result and then its digest.
    boolean shorter = reply.result() == null && earlier != null && agree(reply, earlier, null);
    if (!shorter) {
      held.replace(member, earlier, reply);
      replies[member] = reply;
    }
  }

  /** Keeps the member's last tentative reply. It never replaces a final one. */
  void put(int member, TentativeReply given) {
    if (tentative == null) {
      tentative = new TentativeReply[replies.length];
    }
    Message.Reply earlier = tentativeOrNull(member);
    Message.Reply reply =
        held.hasRoom(member, earlier, given.reply()) ? given.reply() : given.reply().asDigest();
    held.replace(member, earlier, reply);
    tentative[member] = new TentativeReply(given.regency(), reply);
  }

  private Message.Reply tentativeOrNull(int member) {
    return tentative == null || tentative[member] == null ? null : tentative[member].reply();
  }

  /**
   * A quorum that has the same result as this member, in final replies and in tentative ones of one
   * regency and instance; 0 if there is none.
   */
  long tentativelyAgreeing(int member, QuorumRule rule) {
    Message.Reply own = has(member) ? replies[member] : tentativeOrNull(member);
    for (int i = 0; tentative != null && i < replies.length; i++) {
      if (!has(i) && tentative[i] != null && agree(own, tentative[i].reply(), null)) {
        long members = supporting(tentative[i], rule);
        if (rule.isTentativeAnswer(quorums, members)) {
          return members;
        }
      }
    }
    return 0;
  }

  private long supporting(TentativeReply one, QuorumRule rule) {
    long members = 0;
    for (int i = 0; i < replies.length; i++) {
      boolean supports =
          has(i)
              ? agree(one.reply(), replies[i], null)
              : tentative[i] != null
                  && agree(one.reply(), tentative[i].reply(), null)
                  && rule.isSameRound(one.regency(), tentative[i].regency())
                  && one.reply().instance() == tentative[i].reply().instance();
      members |= supports ? 1L << i : 0;
    }
    return members;
  }

  /** Nothing of it is needed any more. */
  void discard() {
    for (int i = 0; i < replies.length; i++) {
      held.replace(i, replies[i], null);
      held.replace(i, tentativeOrNull(i), null);
    }
  }

  boolean has(int member) {
    return replies[member] != null;
  }

  /** Whether somebody gave the same whole result with the same digest, which was checked then. */
  boolean hasWhole(Message.Reply reply) {
    for (Message.Reply known : replies) {
      if (known != null
          && known.result() != null
          && agree(known, reply, null)
          && known.result().equals(reply.result())) {
        return true;
      }
    }
    return false;
  }

  Outcome outcome(int member) {
    return replies[member].outcome();
  }

  /** Members whose last reply is the same as that of this one. */
  long agreeing(int member, ReplyComparator comparator) {
    long mask = 0;
    for (int i = 0; i < replies.length; i++) {
      if (i == member || replies[i] != null && agree(replies[member], replies[i], comparator)) {
        mask |= 1L << i;
      }
    }
    return mask;
  }

  private static boolean agree(Message.Reply one, Message.Reply other, ReplyComparator comparator) {
    if (one.outcome() != other.outcome()) {
      return false;
    }
    if (comparator == null || one.outcome() != Outcome.EXECUTED) {
      return one.resultDigest().equals(other.resultDigest());
    }
    if (one.result() == null || other.result() == null) {
      return false;
    }
    try {
      return comparator.isSame(one.result(), other.result());
    } catch (RuntimeException e) {
      // The application's code, on bytes that a faulty replica may have chosen.
      return false;
    }
  }

  /** Whether no quorum can agree any more unless members change their replies. */
  boolean isHopeless(ReplyComparator comparator) {
    long silent = 0;
    for (int i = 0; i < replies.length; i++) {
      silent |= replies[i] == null ? 1L << i : 0;
    }
    for (int i = 0; i < replies.length; i++) {
      if (replies[i] != null && quorums.isVoteQuorum(agreeing(i, comparator) | silent)) {
        return false;
      }
    }
    return !quorums.isVoteQuorum(silent);
  }

  /** Whether a quorum has given results, but no quorum the same one. */
  boolean isSplit(ReplyComparator comparator) {
    for (int i = 0; i < replies.length; i++) {
      if (replies[i] != null && quorums.isVoteQuorum(agreeing(i, comparator))) {
        return false;
      }
    }
    return hasResults();
  }

  /** Whether a quorum says that this request was executed, whatever its result. */
  boolean isExecuted() {
    return quorums.isVoteQuorum(with(Outcome.EXECUTED) | with(Outcome.FORGOTTEN));
  }

  /** Whether a quorum has given a result, the same or not. */
  boolean hasResults() {
    return quorums.isVoteQuorum(with(Outcome.EXECUTED));
  }

  /** Whether a quorum says that the sequence was executed, with this request or another. */
  boolean isPast() {
    return quorums.isVoteQuorum(
        with(Outcome.EXECUTED) | with(Outcome.FORGOTTEN) | with(Outcome.CONFLICT));
  }

  private long with(Outcome outcome) {
    long mask = 0;
    for (int i = 0; i < replies.length; i++) {
      mask |= replies[i] != null && replies[i].outcome() == outcome ? 1L << i : 0;
    }
    return mask;
  }

  /** A result that one of these members sent whole, or null. */
  Bytes whole(long members) {
    for (int i = 0; i < replies.length; i++) {
      if ((members & 1L << i) != 0 && replies[i] != null && replies[i].result() != null) {
        return replies[i].result();
      }
      Message.Reply early = (members & 1L << i) == 0 ? null : tentativeOrNull(i);
      if (early != null && early.result() != null && (!has(i) || agree(early, replies[i], null))) {
        return early.result();
      }
    }
    return null;
  }

  /** The results that these members sent whole, in the order of members. */
  List<Bytes> results(long members) {
    List<Bytes> results = new ArrayList<>();
    for (int i = 0; i < replies.length; i++) {
      if ((members & 1L << i) != 0 && replies[i] != null && replies[i].result() != null) {
        results.add(replies[i].result());
      }
    }
    return results;
  }
}
