package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.replica.facts.Lacking;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.ProgressRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Asks for the values and bodies without which a slot can be neither voted for nor delivered. */
public final class ValueFetcher implements Lacking {

  /** The pause between two questions doubles so many times, each time when all were asked. */
  private static final int MOST_DOUBLINGS = 3;

  /** A request is late after this part of the time after which somebody else is asked. */
  private static final int LATE_PART = 10;

  private final int self;
  private final Clock clock;
  private final Work work;
  private final Outbox out;
  private final Window window;
  private final Regency regency;
  private final RequestPool pool;
  private final long fetchMicros;
  private final Timeouts timeouts;
  private final ProgressRule rule;

  /**
   * @param fetchMicros how long to wait before somebody else is asked
   * @param timeouts how long clients may take to send their requests everywhere
   */
  public ValueFetcher(
      int self,
      Clock clock,
      Work work,
      Outbox out,
      Window window,
      Regency regency,
      RequestPool pool,
      long fetchMicros,
      Timeouts timeouts,
      ProgressRule rule) {
    this.rule = rule;
    this.self = self;
    this.clock = clock;
    this.work = work;
    this.out = out;
    this.window = window;
    this.regency = regency;
    this.pool = pool;
    this.fetchMicros = fetchMicros;
    this.timeouts = timeouts;
  }

  /**
   * A value is asked for soon; bodies a good deal later, because clients are sending them. A
   * replica that is a little behind with its clients would otherwise ask for what is on its way, be
   * sent all of it by everybody, fall further behind, and ask for more.
   */
  @Override
  public void lacks(Slot slot) {
    if (slot.questions.next == 0) {
      boolean bodies = slot.proposal != null || slot.decidedValueOrNull() != null;
      slot.questions.repeated = 0;
      long least = Math.max(fetchMicros, timeouts.base()) / 4;
      long pause = bodies ? Math.max(least, timeouts.arrivalWithin()) : fetchMicros / 2;
      askAfter(slot, lacksUnheld(slot) ? fetchMicros / LATE_PART : pause);
      if (slot.proposal != null && slot.view.byzantine()) {
        // Not later where rounds are slow: a client that holds up deliveries makes them so.
        slot.questions.late = clock.now() + Math.max(fetchMicros / LATE_PART, timeouts.load());
      }
    }
  }

  /** A request that this replica did not keep is not on its way. */
  private boolean lacksUnheld(Slot slot) {
    return slot.proposal != null
        && pool.lacking(slot.proposal.batch(), false).stream().anyMatch(pool::isUnheld);
  }

  /** Those of the lacking requests that their clients have not sent here. */
  private List<Digest> unsent(List<Digest> lacking) {
    return lacking.stream().filter(digest -> !pool.isUnheld(digest)).toList();
  }

  private void askAfter(Slot slot, long pause) {
    long next = clock.now() + pause;
    long latest = complaintDeadline(slot);
    slot.questions.next = latest > clock.now() ? Math.min(next, latest) : next;
  }

  /** A regency may end after the longest timeout, and then a complaint is too late (trace F62). */
  private long complaintDeadline(Slot slot) {
    return pool.isSigned() || slot.openSince < 0
        ? Long.MAX_VALUE
        : slot.openSince + rule.reportsMissingWithin(timeouts.longest());
  }

  /** When the next question is due, in microseconds. */
  public long nextDeadline() {
    long next = Long.MAX_VALUE;
    for (Slot slot : window.slots()) {
      if (slot.questions.next != 0) {
        next = Math.min(next, slot.questions.next);
      }
      if (slot.questions.late != 0) {
        next = Math.min(next, slot.questions.late);
      }
    }
    return next;
  }

  /** Asks for what is due. */
  public void onTime() {
    for (Slot slot : window.copy()) {
      if (slot.questions.late != 0 && slot.questions.late <= clock.now()) {
        slot.questions.late = 0;
        tellWhatIsLate(slot);
      }
      if (slot.questions.next == 0 || slot.questions.next > clock.now()) {
        continue;
      }
      long pause = timeouts.lossAfter(fetchMicros << Math.min(rounds(slot), MOST_DOUBLINGS));
      slot.questions.next = 0;
      if (fetch(slot)) {
        askAfter(slot, pause);
      } else {
        work.touch(slot.instance);
      }
      slot.questions.repeated++;
    }
  }

  private void tellWhatIsLate(Slot slot) {
    if (slot.proposal == null || slot.consensus.decision() != null) {
      return;
    }
    Message.Propose propose = slot.proposal.message;
    int leader = regency.leaderAt(slot.instance, propose.regency());
    // That a signature is still being checked is not its client's doing.
    List<Digest> lacking = unsent(pool.lacking(propose.batch(), !pool.isSigned()));
    if (!lacking.isEmpty() && leader != self) {
      out.send(leader, new Message.Missing(slot.instance, propose.regency(), lacking, Lack.LATE));
    }
  }

  /** How often everybody was asked: with what a proposal lacks at once, else one after another. */
  private int rounds(Slot slot) {
    return slot.questions.repeated / (slot.proposal == null ? Math.max(1, out.others().size()) : 1);
  }

  /** Asks for what the slot lacks; returns whether it still lacks something. */
  private boolean fetch(Slot slot) {
    Certificate decision = slot.consensus.decision();
    Digest wanted = decision != null ? decision.digest() : regency.fixedOrNull(slot.instance);
    if (wanted == null) {
      return slot.proposal != null && fetchForProposal(slot);
    }
    Batch value = slot.values.get(wanted);
    if (value == null) {
      out.send(nextSource(slot), new Message.FetchValue(slot.instance, wanted));
      return true;
    }
    List<Digest> lacking = pool.lacking(value, false);
    if (lacking.isEmpty()) {
      return false;
    }
    out.send(nextSource(slot), new Message.FetchRequests(lacking, false));
    return true;
  }

  /** Bodies come from the leader, who has them; of all others only their word is needed. */
  private boolean fetchForProposal(Slot slot) {
    Message.Propose propose = slot.proposal.message;
    List<Digest> lacking = pool.lacking(propose.batch(), true);
    if (lacking.isEmpty() || slot.consensus.votedIn() >= regency.installed()) {
      return false;
    }
    List<Digest> bodiless = new ArrayList<>();
    List<Digest> unvouched = new ArrayList<>();
    for (Digest digest : lacking) {
      (pool.isSigned() || pool.bodyOrNull(digest) == null ? bodiless : unvouched).add(digest);
    }
    int leader = regency.leaderAt(slot.instance, propose.regency());
    if (!bodiless.isEmpty() && leader != self) {
      out.send(
          leader, new Message.Missing(slot.instance, propose.regency(), bodiless, Lack.ASKING));
    }
    if (!unvouched.isEmpty()) {
      out.broadcast(new Message.FetchRequests(unvouched, true));
    }
    if (!pool.isSigned()
        && slot.openSince >= 0
        && (clock.now() - slot.openSince
                > timeouts.lossAfter(Math.max(timeouts.base(), timeouts.silenceUnderLoad()))
            || clock.now() >= complaintDeadline(slot))) {
      complain(propose, unsent(lacking));
    }
    return true;
  }

  private void complain(Message.Propose propose, List<Digest> lacking) {
    if (lacking.isEmpty()) {
      return;
    }
    out.broadcast(
        new Message.Missing(propose.instance(), propose.regency(), lacking, Lack.OVERDUE));
    Set<Digest> lacked = new HashSet<>(lacking);
    for (Reference proposed : propose.batch().references()) {
      if (lacked.remove(proposed.digest())) {
        pool.greylisting().complain(proposed, self);
      }
    }
  }

  /** Asks everybody in turn, whoever it was the last time. */
  private int nextSource(Slot slot) {
    List<Integer> others = out.others();
    return others.get((int) ((slot.instance + slot.questions.total++) % others.size()));
  }
}
