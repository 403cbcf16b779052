package dev.lockstep.protocol.replica.delivery;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.port.Execution;
import dev.lockstep.protocol.replica.admission.ReadBarrier;
import dev.lockstep.protocol.replica.admission.Replies;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.DeliveryGate;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.state.Lookahead;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tentative execution (RULES 42): lets the service execute locked batches before they are decided,
 * sends their results to the clients, and has them undone if other values take their place. Only
 * the service runs ahead. Sessions, held replies and the log change at delivery.
 *
 * <p>It stands between the other parts and the service, so that it sees each delivery and each
 * installation first.
 */
@NullMarked
public final class RunAhead implements Execution {
  /** Batches whose results are of unknown size. With two, the service need not wait. */
  private static final int MOST_UNANSWERED = 2;

  /** A batch that was handed to the service and is not delivered. */
  private static final class Run {
    final Batch batch;
    final Delivery delivery;
    final Lookahead.Time time;
    @Nullable List<ServiceResult> results;
    long resultBytes;

    /** The last regency in whose name its results were sent. */
    long repliedIn = -1;

    Run(Batch batch, Delivery delivery, Lookahead.Time time) {
      this.batch = batch;
      this.delivery = delivery;
      this.time = time;
    }
  }

  private final ViewHistory views;
  private final Outbox out;
  private final DecisionLog log;
  private final Window window;
  private final Regency regency;
  private final Voice voice;
  private final RequestPool pool;
  private final Lookahead lookahead;
  private final ExecutionQueue executing;
  private final Replies replies;
  private final ReadBarrier reads;
  private final TentativeRule rule;
  private final Execution service;

  /** Consecutive instances, from the one after the last delivered one. */
  private final ArrayDeque<Run> runs = new ArrayDeque<>();

  /** Those whose results the service still owes, even if they were delivered or undone since. */
  private final ArrayDeque<Run> unanswered = new ArrayDeque<>();

  /** The value that was last found not to be plain, so that it is examined only once. */
  private @Nullable Digest refused;

  public RunAhead(
      ViewHistory views,
      Outbox out,
      DecisionLog log,
      Window window,
      Regency regency,
      Voice voice,
      RequestPool pool,
      Sessions sessions,
      ExecutionQueue executing,
      Replies replies,
      ReadBarrier reads,
      TentativeRule rule,
      Execution service) {
    this.views = views;
    this.out = out;
    this.log = log;
    this.window = window;
    this.regency = regency;
    this.voice = voice;
    this.pool = pool;
    lookahead = new Lookahead(sessions);
    this.executing = executing;
    this.replies = replies;
    this.reads = reads;
    this.rule = rule;
    this.service = service;
  }

  /**
   * Undoes, answers and executes whatever the last event has made possible.
   *
   * @param gate is closed while the service installs a state
   */
  public void advance(DeliveryGate gate) {
    if (runs.isEmpty() && !isChosen()) {
      return;
    }
    runs.stream()
        .filter(this::isSuperseded)
        .findFirst()
        .ifPresent(run -> undo(run.batch.instance()));
    if (!isAllowed() || !gate.mayDeliver(log.last() + 1)) {
      return;
    }
    boolean isDurable = true;
    for (Run run : runs) {
      Slot slot = lockedOrNull(run.batch.instance());
      if (slot == null) {
        return;
      }
      isDurable &= rule.mayReply(slot.isLockDurable);
      if (isDurable) {
        reply(run, slot.view);
      }
    }
    while (!executing.isFull() && hasRoomForResults() && runNext()) {
      out.count(Event.TENTATIVE_BATCH);
    }
  }

  private boolean hasRoomForResults() {
    long bytes = 0;
    for (Run run : runs) {
      bytes += run.resultBytes;
    }
    return unanswered.size() < MOST_UNANSWERED && bytes < view().limits().replyCacheBytes();
  }

  private View view() {
    return views.at(log.last() + 1);
  }

  private boolean isChosen() {
    return view().limits().policy().replies() == Policy.Replies.TENTATIVE
        && view().byzantine()
        && service.canRunAhead();
  }

  private boolean isAllowed() {
    return isChosen()
        && voice.mode() == Voice.Mode.FULL
        && views.newest().id() == view().id()
        && views.isCertified(view().id());
  }

  /**
   * Whether another value is locked or decided in its place, or a SYNC has freed it. A new regency
   * alone changes nothing.
   */
  private boolean isSuperseded(Run run) {
    Slot slot = window.slotOrNull(run.batch.instance());
    return slot == null || !isOnly(slot, run.batch.digest()) || window.isFreed(slot);
  }

  private static boolean isOnly(Slot slot, Digest digest) {
    Certificate decision = slot.consensus.decision();
    return digest.equals(slot.lock.digest())
        && (decision == null || digest.equals(decision.digest()));
  }

  /** The slot if this replica has locked it in the installed regency. A decision is no lock. */
  private @Nullable Slot lockedOrNull(long instance) {
    Slot slot = window.slotOrNull(instance);
    return slot != null
            && !slot.lock.isNone()
            && rule.isCurrent(slot.lock.regency(), regency.installed())
            && isOnly(slot, slot.lock.digest())
        ? slot
        : null;
  }

  private boolean runNext() {
    Slot slot = lockedOrNull(log.last() + runs.size() + 1);
    Batch batch = slot == null ? null : slot.values.get(slot.lock.digest());
    if (batch == null || batch.digest().equals(refused) || !pool.hasAllBodies(batch)) {
      return false;
    }
    List<Request> bodies = pool.bodies(batch);
    Lookahead.Time time =
        lookahead.predict(batch, bodies, runs.isEmpty() ? null : runs.getLast().time);
    if (time == null) {
      refused = batch.digest();
      return false;
    }
    Run run = new Run(batch, delivery(batch, bodies, time), time);
    runs.add(run);
    unanswered.add(run);
    lookahead.add(batch);
    out.trace("run ahead", batch);
    service.runAhead(run.delivery);
    reads.onSentAhead(batch.instance());
    return true;
  }

  private Delivery delivery(Batch batch, List<Request> bodies, Lookahead.Time time) {
    List<Delivery.Command> commands = new ArrayList<>(bodies.size());
    for (Request body : bodies) {
      commands.add(
          new Delivery.Command(
              commands.size(),
              body.client(),
              body.session(),
              body.sequence(),
              body.unsigned(),
              lookahead.endorsementOf(body)));
    }
    long proposedIn = batch.header().proposedInRegency();
    return new Delivery(
        batch.instance(),
        time.timeMicros(),
        batch.header().seedIn(view()),
        proposedIn,
        view().leader(proposedIn),
        commands,
        view(),
        Set.of(),
        views.byIdOrNull(view().id() - 1));
  }

  private void reply(Run run, View view) {
    if (run.results == null || run.repliedIn == regency.installed()) {
      return;
    }
    run.repliedIn = regency.installed();
    PooledRequest[] named = pool.named(run.batch);
    for (int i = 0; i < named.length; i++) {
      Reference request = run.batch.references().get(i);
      ServiceResult result = run.results.get(i);
      if (!result.isDropped() && view.limits().isSendable(result.bytes())) {
        replies.answerTentatively(
            request.client(),
            named[i].replier(),
            run.repliedIn,
            new Message.Reply(
                view.id(),
                request.session(),
                request.sequence(),
                request.digest(),
                Outcome.EXECUTED,
                result.digest(),
                result.bytes(),
                run.batch.instance()));
      }
    }
  }

  /** The service has executed the oldest batch whose results it owed. */
  public void onRanAhead(long instance, List<ServiceResult> results) {
    Run run = unanswered.poll();
    if (run == null || run.batch.instance() != instance) {
      throw new IllegalStateException("instance " + instance + " was not the next to run ahead");
    }
    run.results = results;
    run.resultBytes = results.stream().mapToLong(each -> each.bytes().length()).sum();
    reads.onRanAhead(instance);
  }

  /** Takes the service back to the last delivered instance. */
  public void undoAll() {
    if (!runs.isEmpty()) {
      undo(runs.getFirst().batch.instance());
    }
  }

  private void undo(long instance) {
    runs.removeIf(run -> run.batch.instance() >= instance);
    lookahead.clear();
    runs.forEach(run -> lookahead.add(run.batch));
    out.count(Event.ROLLED_BACK);
    out.trace("roll back", instance);
    service.rollBack(instance);
    reads.onSentAhead(instance - 1);
  }

  @Override
  public void deliver(Delivery delivery) {
    Run run = runs.peek();
    if (run != null
        && !run.batch.digest().equals(log.entryOrNull(delivery.instance()).batch().digest())) {
      undo(delivery.instance());
    } else if (run != null && !run.delivery.equals(delivery)) {
      voice.halt(
          "instance "
              + delivery.instance()
              + " was executed tentatively with other commands or another time than its delivery gives");
      return;
    } else if (run != null) {
      lookahead.onDelivered(runs.removeFirst().batch);
    }
    service.deliver(delivery);
  }

  @Override
  public void install(Checkpoint checkpoint) {
    undoAll();
    service.install(checkpoint);
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    service.read(client, request, replier);
  }

  @Override
  public void snapshot(long instance) {
    service.snapshot(instance);
  }

  @Override
  public boolean canExecute(View state, View next) {
    return service.canExecute(state, next);
  }
}
