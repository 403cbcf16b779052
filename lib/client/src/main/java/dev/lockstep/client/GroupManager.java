package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ViewRules;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.network.wire.BuildQuery;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.VoteSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes a group while it runs (docs/internals/reconfiguration.md), through a proxy of the
 * caller's. For one thread.
 *
 * <pre>{@code
 * GroupManager manager = new GroupManager(cluster, proxy, List.of(key));
 * manager.change(now -> now.withLearner(Contact.toView(joiner)), 60);
 * manager.awaitReady(joiner.id(), 60);
 * manager.change(now -> now.withMember(Contact.toView(joiner)).without(0), 60);
 * }</pre>
 */
public final class GroupManager {
  private static final Logger LOG = LoggerFactory.getLogger(GroupManager.class);

  /** How often everybody is asked, at first and later: replicas do not read who asks too often. */
  private static final long LOOK_MILLIS = 50;

  private static final long LOOK_MILLIS_MOST = 1_000;

  private static final int ANSWER_SECONDS = 10;

  private final Digest domain;
  private final ServiceProxy proxy;
  private final List<ManagerKey> keys;

  /**
   * @param keys enough of the managers'
   */
  public GroupManager(ClusterConfig cluster, ServiceProxy proxy, List<ManagerKey> keys) {
    domain = cluster.domains().now();
    this.proxy = proxy;
    this.keys = List.copyOf(keys);
  }

  /** The newest view that the group could prove. */
  public View view() {
    return proxy.loop().group().view();
  }

  /** The proofs of all views after the first: replicas that are set up now may need them. */
  public List<CertifiedView> chain() {
    return proxy.loop().group().chain();
  }

  /**
   * Asks the group who it is now.
   *
   * @throws TimeoutException if too few answer
   */
  public View refresh(int seconds) throws InterruptedException, TimeoutException {
    // A vote quorum meets the quorum that certified any later view in a correct replica.
    KnownGroup group = proxy.loop().group();
    View asked;
    do { // an answer holds only part of a long chain
      asked = view();
      group.forgetAnswers();
      await(() -> isQuorum(view(), group.answered()), seconds, "too few replicas answer");
    } while (view().id() != asked.id());
    return asked;
  }

  private static boolean isQuorum(View view, Set<Integer> replicas) {
    VoteSet votes = new QuorumSystem(view, QuorumRule.STANDARD).none();
    replicas.forEach(votes::add);
    return votes.isVoteQuorum();
  }

  /**
   * Asks all members and learners for their view, until enough of them have answered or the time is
   * over.
   *
   * @return the ids of those that answered
   */
  public Set<Integer> answering(Predicate<Set<Integer>> enough, int seconds)
      throws InterruptedException {
    KnownGroup group = proxy.loop().group();
    group.forgetAnswers();
    poll(() -> enough.test(group.answered()), seconds);
    return group.answered();
  }

  /**
   * Changes the group, and waits until the new view is in force. Tries again if requests of clients
   * without a manager's key got in the way.
   *
   * @return the new view
   * @throws IllegalStateException with the group's own sentence if it refuses, or if a new limit or
   *     address would not be valid in {@code cluster.yaml}
   * @throws TimeoutException if it is not known what came of it
   */
  public View change(UnaryOperator<ViewChange> change, int seconds)
      throws InterruptedException, TimeoutException {
    return change(
        change,
        wanted -> {
          warnOfLockOut(wanted.managers());
          return approvals(wanted);
        },
        seconds);
  }

  private void warnOfLockOut(View.Managers next) {
    if (!next.equals(view().managers()) && !couldApprove(next)) {
      LOG.warn(
          "the group gets managers whose keys are not here, and only a restore can undo a mistake in them; GroupManager.setManagers rules that out");
    }
  }

  private boolean couldApprove(View.Managers next) {
    return next.needed() > 0
        && keys.stream().map(ManagerKey::publicKey).distinct().filter(next.keys()::contains).count()
            >= next.needed();
  }

  /**
   * Replaces the managers, unless that could lock everybody out. This object needs enough keys of
   * both the present and the new ones.
   *
   * @throws IllegalStateException if its keys could not approve the next change, or as {@link
   *     #change}
   */
  public View setManagers(View.Managers next, int seconds)
      throws InterruptedException, TimeoutException {
    if (!couldApprove(next)) {
      throw new IllegalStateException(
          "these keys could not approve the next change; add those of the new managers");
    }
    return change(now -> now.withManagers(next), seconds);
  }

  /**
   * The same for managers whose keys are on other machines.
   *
   * @param approvals collects what {@link #approvals} returns there for this change
   */
  public View change(
      UnaryOperator<ViewChange> change, Function<ViewChange, List<Signed>> approvals, int seconds)
      throws InterruptedException, TimeoutException {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (true) {
      View base = refresh(seconds); // others may have changed it
      ViewChange.Result result = submit(base, change, approvals);
      await(
          () -> view().id() >= result.view(),
          seconds,
          "view " + result.view() + " is not in force");
      if (result.isDone()) {
        if (view().serviceVersion() > base.serviceVersion()) {
          // An idle group needs one more instance to migrate its state. This request has no other
          // effect.
          order(new byte[1]);
        }
        return view();
      }
      if (!wasDisplaced(base, result) || System.nanoTime() > until) {
        throw new IllegalStateException(result.refusal());
      }
    }
  }

  /** Whether clients without a manager's key caused the refusal, by their number or by tuning. */
  private boolean wasDisplaced(View base, ViewChange.Result result) {
    Policy before = base.limits().policy();
    Policy now = view().limits().policy();
    return result.refusal().equals(ViewChange.Result.TOO_MANY)
        || (now.tuning() && now.tunedUntilMicros() > before.tunedUntilMicros());
  }

  private byte[] order(byte[] reconfigure) {
    try {
      return proxy.reconfigure(reconfigure).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof InvocationException failed ? failed : e;
    }
  }

  private ViewChange.Result submit(
      View base, UnaryOperator<ViewChange> change, Function<ViewChange, List<Signed>> approvals) {
    ViewChange wanted = withDeployedCode(change.apply(ViewChange.of(base)));
    try {
      ViewRules.check(base, wanted);
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    ViewChange.Request request =
        new ViewChange.Request(wanted, approvals.apply(wanted), words(wanted));
    ViewChange.Result result =
        ViewChange.Result.decodeOrNull(new Bytes(order(request.encode().array())));
    if (result == null) {
      throw new IllegalStateException("no answer");
    }
    return result;
  }

  /**
   * A switch of the service names the code that executes it. This adds the code that a quorum of
   * the members runs: its version if that is later than the switch, and its build if several
   * managers must approve.
   */
  public ViewChange withDeployedCode(ViewChange change) {
    View view = view();
    if (change.serviceVersion() <= view.serviceVersion()
        || !GroupRule.NAMED_MIGRATION_CODE.holdsUnder(change.rulesVersion())
        || change.build().isPresent()) {
      return change;
    }
    Map<Integer, Integer> newest = new TreeMap<>();
    deployedVersions(ANSWER_SECONDS)
        .forEach((id, range) -> range.ifPresent(known -> newest.put(id, known.newest())));
    ViewChange named =
        ofQuorum(view, newest)
            .filter(version -> version > change.codeVersion())
            .map(change::withCodeVersion)
            .orElse(change);
    newest.values().removeIf(version -> version != named.codeVersion());
    return named.needsBuildAfter(view)
        ? ofQuorum(view, deployedBuilds(newest.keySet(), ANSWER_SECONDS))
            .map(named::withBuild)
            .orElse(named)
        : named;
  }

  /** The answer that a quorum of the members has given. */
  private static <T> Optional<T> ofQuorum(View view, Map<Integer, T> answers) {
    Map<T, Set<Integer>> byAnswer = new HashMap<>();
    answers.forEach((id, each) -> byAnswer.computeIfAbsent(each, any -> new HashSet<>()).add(id));
    return byAnswer.entrySet().stream()
        .filter(each -> isQuorum(view, each.getValue()))
        .map(Map.Entry::getKey)
        .findAny();
  }

  /** The versions that the code of each member and learner has; empty if it does not answer. */
  public Map<Integer, Optional<ServiceRange>> deployedVersions(int seconds) {
    Map<Integer, Optional<ServiceRange>> ranges = new TreeMap<>();
    askEach(view().everybody().map(View.Member::replica).toList(), ServiceRange.QUESTION, seconds)
        .forEach((id, answer) -> ranges.put(id, ServiceRange.decode(answer.join())));
    return ranges;
  }

  /** The builds of these replicas. A bundled service names none, and nor does release 0.6. */
  public Map<Integer, Build> deployedBuilds(Collection<Integer> replicas, int seconds) {
    Map<Integer, Build> builds = new TreeMap<>();
    askEach(replicas, BuildQuery.QUESTION, seconds)
        .forEach(
            (id, answer) -> BuildQuery.decode(answer.join()).ifPresent(own -> builds.put(id, own)));
    return builds;
  }

  /** A replica that does not answer in time gives no bytes. */
  private Map<Integer, CompletableFuture<byte[]>> askEach(
      Collection<Integer> replicas, Bytes question, int seconds) {
    Map<Integer, CompletableFuture<byte[]>> answers = new TreeMap<>();
    for (int id : replicas) {
      answers.put(
          id,
          proxy
              .askOne(id, question.array())
              .orTimeout(seconds, TimeUnit.SECONDS)
              .exceptionally(failure -> new byte[0]));
    }
    return answers;
  }

  /** Signs a change with each key of this manager that the view names. */
  public List<Signed> approvals(ViewChange change) {
    byte[] statement = Statements.viewChange(domain, change.hash());
    List<Signed> approvals = new ArrayList<>();
    for (ManagerKey key : keys) {
      int position = view().managers().keys().indexOf(key.publicKey());
      if (position >= 0) {
        approvals.add(new Signed(position, key.signer().sign(statement)));
      }
    }
    return approvals;
  }

  private List<Signed> words(ViewChange change) {
    return change.members().stream()
        .map(View.Member::replica)
        .filter(this::isReady)
        .map(id -> proxy.loop().group().readyOrNull(id).word())
        .toList();
  }

  /** Whether a learner said that it has the state of the newest view. */
  public boolean isReady(int replica) {
    KnownGroup.Ready ready = proxy.loop().group().readyOrNull(replica);
    return ready != null && ready.view() == view().id();
  }

  /** Waits until a learner can become a member. */
  public void awaitReady(int replica, int seconds) throws InterruptedException, TimeoutException {
    await(() -> isReady(replica), seconds, "replica " + replica + " has not caught up");
  }

  private void await(BooleanSupplier condition, int seconds, String otherwise)
      throws InterruptedException, TimeoutException {
    if (!poll(condition, seconds)) {
      throw new TimeoutException(proxy.explainTimeout(otherwise + " within " + seconds + " s"));
    }
  }

  private boolean poll(BooleanSupplier condition, int seconds) throws InterruptedException {
    long pause = LOOK_MILLIS;
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > until) {
        return false;
      }
      proxy.loop().look();
      Thread.sleep(pause);
      pause = Math.min(2 * pause, LOOK_MILLIS_MOST);
    }
    return true;
  }
}
