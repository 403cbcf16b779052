package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.services.command.ByteReader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves ranges between groups. It keeps no state, so any run finishes what an interrupted one
 * began. It is not trusted: the groups check each other's attestations, and a faulty mover can only
 * delay. For one thread at a time.
 */
@NullMarked
public final class Mover {
  /** Slices in transit. More would lengthen the pause of each. */
  private static final int WORKERS = 4;

  /** The ordered steps of a move. */
  public enum Step {
    /** The target has reserved room. */
    EXPECT,
    /** The source has recorded the plan. */
    PLAN,
    /** The source has stopped serving a slice. */
    SEAL,
    /** The target serves the slice. */
    ADOPT,
    /** The source has freed the slice. */
    DROP,
    /** The plan is over. */
    RELEASE
  }

  /** Follows the steps. Called from several threads. */
  @FunctionalInterface
  public interface Listener {
    /**
     * A step was executed. {@code PLAN} is also reported when a plan is resumed.
     *
     * @param bytes for {@code PLAN} the size of the keys that remain at the source, as the quota
     *     counts it; for {@code ADOPT} the length of the slice's data; otherwise 0
     */
    void onStep(Step step, Move move, long bytes);
  }

  private final Groups groups;
  private final Listener listener;
  private final AtomicLong dropped = new AtomicLong();
  private volatile boolean isStopping;
  private volatile boolean isInTransit;

  /** The connections must be those of the appointed client; see {@link Setup}. */
  public Mover(Groups groups, Listener listener) {
    this.groups = groups;
    this.listener = listener;
  }

  /**
   * Asks the running method to end its move after the slices in transit, so that no key stays
   * paused. That method throws a {@link ShardException} if keys were left. For any thread.
   */
  public void stop() {
    isStopping = true;
  }

  /** Whether it has begun to move slices and not finished, so that keys may be paused. */
  public boolean isInTransit() {
    return isInTransit;
  }

  private static ShardException stopped(KeyRange range) {
    return new ShardException(
        "stopped before all of " + range + " had moved; 'lockstep shards show' has the owners");
  }

  /**
   * Gives a range to a group, whichever groups own its parts now.
   *
   * @return whether anything had to be moved
   * @throws InvocationException if the move is refused or incomplete
   */
  public boolean move(KeyRange range, String target) {
    groups.get(target);
    Groups.Survey survey = groups.survey();
    survey.require(target);
    groups.requireSingleOwners(survey);
    boolean moved =
        resume(
            survey,
            (source, plan) ->
                plan.range().intersection(range) != null || !source.owned(range).isEmpty(),
            false);
    Groups.Survey now = groups.survey(survey.statuses().keySet());
    List<KeyRange> unserved = now.unserved(range);
    if (!unserved.isEmpty()) {
      survey.problems().keySet().forEach(survey::require);
      now.problems().keySet().forEach(now::require);
      throw new ShardException(
          "no group in "
              + StoreFolder.FILE
              + " serves "
              + unserved.get(0)
              + "; see 'lockstep shards show'");
    }
    for (GroupStatus source : now.statuses().values()) {
      for (KeyRange part :
          source.name().equals(target) ? List.<KeyRange>of() : source.owned(range)) {
        transfer(source.name(), target, part);
        moved = true;
      }
    }
    return moved;
  }

  /** Makes a move that the {@link Balancer} proposed. */
  public void apply(Balancer.Proposal proposal) {
    proposal.ranges().forEach(range -> transfer(proposal.source(), proposal.target(), range));
  }

  /**
   * Moves all ranges of a group to others.
   *
   * @param target takes them all; null to give each range to the group that then holds least
   */
  public void drain(String group, @Nullable String target) {
    Group drained = groups.get(group);
    if (target != null && groups.get(target).name().equals(group)) {
      throw new ShardException("group " + group + " cannot take its own ranges");
    }
    Groups.Survey survey = groups.survey();
    survey.require(group);
    // A silent group may hold a sealed slice for this one, which would then have no owner.
    survey.problems().keySet().forEach(survey::require);
    groups.requireSingleOwners(survey);
    // The group may hold the only record of who had a lost range.
    if (!survey.lost().isEmpty()) {
      throw new ShardException(Groups.lostAdvice(survey.lost().get(0)));
    }
    List<String> takers =
        survey.statuses().keySet().stream()
            .filter(name -> target == null ? !name.equals(group) : name.equals(target))
            .toList();
    if (takers.isEmpty()) {
      throw new ShardException("group " + group + " is the store's only group");
    }
    resume(
        survey,
        (source, plan) -> plan.source().equals(group) || plan.target().equals(group),
        false);
    for (KeyRange range : drained.status().owned(KeyRange.ALL)) {
      Map<String, Long> sizes = new LinkedHashMap<>();
      takers.forEach(name -> sizes.put(name, groups.get(name).bytesIn(KeyRange.ALL)));
      transfer(
          group, Collections.min(sizes.entrySet(), Map.Entry.comparingByValue()).getKey(), range);
    }
    GroupStatus after = drained.status();
    if (!after.owned(KeyRange.ALL).isEmpty()
        || after.outgoing() != null
        || !after.incoming().isEmpty()) {
      throw new ShardException("another move involves group " + group + "; run the command again");
    }
  }

  /** Finishes all interrupted moves, and returns whether there were any. */
  public boolean resume() {
    return resumeAll(false);
  }

  /** Ends all moves after the slices that are sealed, and returns whether there were any. */
  public boolean cancel() {
    return resumeAll(true);
  }

  private boolean resumeAll(boolean cancel) {
    Groups.Survey survey = groups.survey();
    boolean found =
        survey.statuses().values().stream().anyMatch(each -> !each.incoming().isEmpty());
    found |= resume(survey, (source, plan) -> true, cancel);
    survey.problems().keySet().forEach(survey::require);
    return found;
  }

  private boolean resume(
      Groups.Survey survey, BiPredicate<GroupStatus, Move> wanted, boolean cancel) {
    boolean found = false;
    for (GroupStatus status : survey.statuses().values()) {
      for (Move plan : status.incoming()) {
        GroupStatus source = survey.statuses().get(plan.source());
        if (source != null && !plan.equals(source.outgoing()) && wanted.test(source, plan)) {
          groups.get(status.name()).call(Operation.RELEASE, plan::writeTo);
        }
      }
    }
    for (GroupStatus status : survey.statuses().values()) {
      Move plan = status.outgoing();
      if (plan == null || !wanted.test(status, plan)) {
        continue;
      }
      found = true;
      Group source = groups.get(plan.source());
      if (cancel) {
        source.call(Operation.CANCEL, plan::writeTo, ByteReader::flag);
        if (!plan.equals(source.status().outgoing())
            && !survey.statuses().containsKey(plan.target())) {
          continue; // nothing was sealed, so the target is not needed
        }
      }
      groups.get(plan.target());
      survey.require(plan.target());
      listener.onStep(Step.PLAN, plan, cancel ? 0 : source.bytesIn(plan.range()));
      finish(plan);
    }
    return found;
  }

  private void transfer(String from, String to, KeyRange range) {
    if (isStopping) {
      throw stopped(range);
    }
    Group source = groups.get(from);
    Group target = groups.get(to);
    GroupStatus atSource = source.status();
    GroupStatus atTarget = target.status();
    if (atSource.outgoing() != null) {
      throw new ShardException(
          "group " + from + " has an unfinished move; run 'lockstep shards resume'");
    } else if (!atTarget.owned(range).isEmpty()) {
      throw new ShardException(
          "group " + to + " owns keys of " + range + " already; run the command again");
    }
    requireTrust(atSource, target);
    requireTrust(atTarget, source);
    atSource.requireFormatOf(from, atTarget, to);
    source.requireFit();
    target.requireFit();
    // A target takes a slice below its own epochs for one that it has adopted already.
    long last = Math.max(atSource.lastEpoch(), atTarget.map().epochs(range).getMax());
    Move plan = new Move(from, to, last + 1, range);
    long bytes = source.bytesIn(range);
    expect(target, plan, bytes);
    try {
      source.call(Operation.PLAN, plan::writeTo);
    } catch (ShardException refused) {
      target.call(Operation.RELEASE, plan::writeTo);
      throw refused;
    }
    listener.onStep(Step.PLAN, plan, bytes);
    finish(plan);
  }

  private void expect(Group target, Move plan, long bytes) {
    target.call(
        Operation.EXPECT,
        out -> {
          plan.writeTo(out);
          out.i64(bytes);
        });
    listener.onStep(Step.EXPECT, plan, 0);
  }

  /** Nothing is sealed unless each group will accept the other's attestations. */
  private static GroupStatus.Peer requireTrust(GroupStatus verifier, Group signer) {
    return verifier
        .peer(signer.name())
        .filter(peer -> peer.generation().equals(signer.generation()))
        .orElseThrow(() ->
            new ShardException(
                "group %s does not know the keys of group %s; run 'lockstep shards init' again"
                    .formatted(verifier.name(), signer.name())));
  }

  private static void updateViews(Group verifier, GroupStatus status, Group signer) {
    if (requireTrust(status, signer).view() < signer.proxy().view().id()) {
      verifier.call(Operation.VIEWS, out -> out.text(signer.name()).bytes(signer.trust().encode()));
    }
  }

  /**
   * A round fails if a view changes during it, or another mover interferes. The next one adapts.
   */
  private void finish(Move plan) {
    Transit transit = new Transit(plan);
    isInTransit = true;
    for (boolean mayRetry = true; ; ) {
      long before = dropped.get();
      try {
        if (!transit.round()) {
          break;
        }
      } catch (InvocationException e) {
        boolean advanced = dropped.get() > before;
        if (Thread.currentThread().isInterrupted()
            || !(advanced || (mayRetry && !(e instanceof InvocationTimeoutException)))) {
          throw e;
        }
        mayRetry = advanced;
      }
    }
    isInTransit = false;
    transit.target.call(Operation.RELEASE, plan::writeTo);
    listener.onStep(Step.RELEASE, plan, 0);
    if (transit.stoppedByQuota) {
      throw new ShardException(
          "group "
              + plan.target()
              + " has reached its quota, so only a part of "
              + plan.range()
              + " was moved; raise the quota and run the command again");
    } else if (transit.stoppedOnRequest) {
      throw stopped(plan.range());
    }
  }

  /** The slices of one plan. */
  private final class Transit {
    private final Move plan;
    private final Group source;
    private final Group target;
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean stoppedByQuota;
    private volatile boolean stoppedOnRequest;

    Transit(Move plan) {
      this.plan = plan;
      source = groups.get(plan.source());
      target = groups.get(plan.target());
    }

    /** Works until no slice is left or a step fails. Returns false if the plan was over before. */
    boolean round() {
      GroupStatus atSource = source.status();
      if (!plan.equals(atSource.outgoing())) {
        return false;
      }
      GroupStatus atTarget = target.status();
      updateViews(source, atSource, target);
      updateViews(target, atTarget, source);
      if (!atTarget.incoming().contains(plan)) {
        expect(target, plan, 0);
      }
      failure.set(null);
      Queue<Move> sealed = new ConcurrentLinkedQueue<>(atSource.sealed());
      CompletableFuture<?>[] workers = new CompletableFuture<?>[WORKERS];
      for (int i = 0; i < WORKERS; i++) {
        workers[i] =
            CompletableFuture.runAsync(
                () -> work(sealed), task -> new Thread(task, "lockstep-mover").start());
      }
      try {
        Futures.await(CompletableFuture.allOf(workers));
      } catch (RuntimeException interrupted) {
        failure.compareAndSet(null, interrupted);
      }
      RuntimeException failed = failure.get();
      if (failed != null) {
        throw failed;
      }
      return true;
    }

    private void work(Queue<Move> sealed) {
      try {
        while (failure.get() == null) {
          Move slice = sealed.poll();
          slice = slice == null ? seal() : slice;
          if (slice == null) {
            return;
          }
          deliver(slice);
        }
      } catch (RuntimeException e) {
        failure.compareAndSet(null, e);
      }
    }

    private @Nullable Move seal() {
      if (isStopping && source.call(Operation.CANCEL, plan::writeTo, ByteReader::flag)) {
        stoppedOnRequest = true;
      }
      Optional<Move> slice =
          source.call(
              Operation.SEAL,
              plan::writeTo,
              in -> in.flag() ? Optional.of(Move.read(in)) : Optional.empty());
      slice.ifPresent(each -> listener.onStep(Step.SEAL, each, 0));
      return slice.orElse(null);
    }

    private void deliver(Move slice) {
      SliceDelivery delivery = new SliceDelivery(source, target, slice);
      SliceDelivery.Adopted adopted = delivery.adopt().orElse(null);
      if (adopted == null) {
        return;
      }
      listener.onStep(Step.ADOPT, slice, adopted.bytes());
      if (adopted.isOverQuota() && source.call(Operation.CANCEL, plan::writeTo, ByteReader::flag)) {
        stoppedByQuota = true;
      }
      delivery.drop();
      dropped.incrementAndGet();
      listener.onStep(Step.DROP, slice, 0);
    }
  }
}
