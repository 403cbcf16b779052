package dev.lockstep.launch;

import dev.lockstep.client.GroupManager;
import dev.lockstep.client.GroupTuner;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Weights;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A connection to a running group through which its view is read and changed. */
@NullMarked
public final class GroupSession implements AutoCloseable {
  /** How long replicas that are up get to show it, once a quorum has answered. */
  private static final int ANSWER_SECONDS = 10;

  /** Why a group without managers refuses a change, and what helps. */
  public static final String NO_MANAGERS =
      "the group has no managers, so it cannot be changed; 'lockstep restore --managers' gives it some";

  /** What follows a proposal; takes its file and the number of approvals. */
  public static final String PROPOSED =
      "%s needs %d of the managers to run 'lockstep view approve DIR'. Then run 'lockstep view submit DIR'.";

  /** Follows the work of a session. */
  @FunctionalInterface
  public interface Listener {
    /** A line for the user about a step that was taken or is awaited. */
    void progress(String line);

    /** Called before a change is submitted; throws {@link GroupException} to refuse it. */
    default void check(GroupSession group, ViewChange change) throws InterruptedException {}

    /** Called before the first of several steps that remove members; throws to refuse them all. */
    default void foresee(GroupSession group, ViewChange remaining) {}

    /** Called once the group has made a change. */
    default void changed(GroupSession group, View before) {}

    /** The session is about to dial the replicas. */
    default void connecting() {}

    /** The session has closed its connections. */
    default void closed() {}
  }

  private final Listener listener;
  private final int timeoutSeconds;
  private final ServiceProxy proxy;
  private final GroupManager manager;
  private final Map<Integer, Bytes> newcomers = new HashMap<>();
  private final Map<Integer, Owner> publicFiles = new HashMap<>();
  private ClusterDirectory directory;
  private @Nullable Path proposalFile;
  private @Nullable List<ManagerKey> keys;
  private boolean assumesUpgraded;
  private boolean hasChanged;

  /**
   * Finds out who the group is now.
   *
   * @param timeoutSeconds for each step
   */
  public GroupSession(ClusterDirectory directory, Listener listener, int timeoutSeconds)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.listener = listener;
    this.timeoutSeconds = timeoutSeconds;
    if (directory.view().managers().needed() == 0) {
      throw new IOException(NO_MANAGERS);
    }
    AdminClient.refuseCopy(directory);
    ClientDirectory client = Clients.forManagement(directory);
    listener.connecting();
    proxy = OwnerConnection.connect(client, timeoutSeconds);
    manager = new GroupManager(directory.cluster(), proxy, List.of());
    try {
      manager.refresh(timeoutSeconds);
    } catch (TimeoutException e) {
      close();
      throw new GroupException(
          "the current view is unknown: " + e.getMessage() + ". See 'lockstep status'");
    }
  }

  @Override
  public void close() {
    proxy.close();
    listener.closed();
  }

  /** Reads views. It has no manager keys. */
  public GroupManager manager() {
    return manager;
  }

  /** Measures and tunes the group through this connection. */
  public GroupTuner tuner() {
    return new GroupTuner(proxy);
  }

  /** Where the replica is, as far as anybody said. */
  public ClusterConfig.Member contact(View.Member member) {
    return Contact.of(member, directory.cluster());
  }

  /** The cluster's folder, with the views that the group has shown by now. */
  public ClusterDirectory directory() {
    return new ClusterDirectory(
        directory.path(), directory.cluster(), KnownViews.of(manager.chain()));
  }

  /** {@code cluster.yaml} was written. */
  void changed(ClusterDirectory written) {
    directory = written;
  }

  /** The session's connection, which it closes itself. */
  public ServiceProxy proxy() {
    return proxy;
  }

  /** How long each step may take. */
  public int timeoutSeconds() {
    return timeoutSeconds;
  }

  /** Whether the replica was in an earlier view and is not in the current one. */
  public boolean wasRemoved(int id) {
    return manager.view().anyOrNull(id) == null
        && (directory.cluster().view().contains(id)
            || manager.chain().stream().anyMatch(each -> each.view().anyOrNull(id) != null));
  }

  /**
   * From now on, {@link #change} writes the change to this new file instead of making it. An empty
   * path stands for the group, which keeps it.
   */
  public void proposeTo(Path file) {
    proposalFile = file;
  }

  /** Skips the check for members of an older release, which a faulty member could make fail. */
  public void assumeUpgraded() {
    assumesUpgraded = true;
  }

  /** Whether changes are only proposed. */
  public boolean isProposing() {
    return proposalFile != null;
  }

  /** Names the manager key for a replica that becomes a member, unless it has one. */
  void nameOwner(int replica, Bytes managerKey) {
    newcomers.putIfAbsent(replica, managerKey);
  }

  /** Says whose a new replica is. */
  void introduce(Owner owner) {
    publicFiles.put(owner.replica().id(), owner);
  }

  /** Refuses a change before anything is prepared for it that the group would not accept. */
  public void requireManagerKey() {
    List<Bytes> managers = manager.view().managers().keys();
    int needed = manager.view().managers().needed();
    if (!isProposing()
        && keys().stream().map(ManagerKey::publicKey).filter(managers::contains).count() < needed) {
      throw new GroupException(
          needed > 1
              ? "changing the group needs the approval of " + needed + " managers; add --propose"
              : "changing the group needs a manager's key in "
                  + directory.path().resolve("manager").resolve("key.pem")
                  + "; run the command in the administrator's folder. If the key is lost, see 'lockstep restore --managers'");
    }
  }

  /**
   * Refuses to replace these replicas, before their successors are made, if that loses something.
   */
  public void requireReplaceable(List<Integer> leaving) {
    ViewChange remaining = ViewChange.of(manager.view());
    for (int id : leaving) {
      remaining = remaining.without(id);
    }
    if (!isProposing()) {
      listener.foresee(this, remaining);
    }
  }

  /** Read when they are first needed, because they may have a passphrase. */
  private List<ManagerKey> keys() {
    if (keys == null) {
      try {
        keys = directory.managerKeys();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return keys;
  }

  private List<Signed> approve(ViewChange change) {
    return approvals(
        new ViewProposal(directory.cluster(), change, List.of(), List.of())
            .signedWith(manager.view(), keys()));
  }

  private List<Signed> approvals(ViewProposal signed) {
    try {
      signed.requireNoLockOut(manager.view());
    } catch (IllegalArgumentException e) {
      throw new GroupException("the change is refused: " + e.getMessage());
    }
    return signed.approvals();
  }

  /** Refuses a view that could not order anything now, since no further change could undo it. */
  private void requireOperable(UnaryOperator<ViewChange> change) throws InterruptedException {
    View base = manager.view();
    ViewChange wanted = change.apply(ViewChange.of(base));
    View next;
    try {
      next = ViewChangeRule.STANDARD.next(wanted, base, base.firstInstance(), 0);
    } catch (IllegalArgumentException e) {
      throw refusal(e);
    }
    int leader = wanted.leaderOrder().isEmpty() ? wanted.leader() : next.leaderOrder().get(0);
    Predicate<Set<Integer>> canLead = up -> leader == ViewChange.SAME || up.contains(leader);
    Set<Integer> up =
        manager.answering(
            canLead.and(replicas -> Quorum.isFormed(next, replicas)),
            Math.min(timeoutSeconds, ANSWER_SECONDS));
    if (!Quorum.isFormed(next, up)) {
      throw new GroupException(
          "nothing was changed: replicas "
              + Quorum.membersWithout(next, up)
              + " do not answer, and without them the new view would have no quorum");
    }
    if (!canLead.test(up)) {
      throw new GroupException("nothing was changed: replica " + leader + " does not answer");
    }
    requireFit(base, next, up);
    if (next.serviceVersion() > base.serviceVersion()) {
      DeployedVersions.of(this).require(wanted, assumesUpgraded);
    }
    if (!assumesUpgraded) {
      UpgradeCheck.run(this, base, wanted);
    }
    listener.check(this, wanted);
  }

  /** If the present view has no fit quorum either, the change may be the remedy. */
  private void requireFit(View base, View next, Set<Integer> answered) throws InterruptedException {
    GroupHealth health = new GroupHealth(proxy());
    long deadline =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.min(timeoutSeconds, ANSWER_SECONDS));
    Set<Integer> up = answered;
    while (true) {
      Map<Integer, List<String>> unfit = health.unfit().join();
      Predicate<Set<Integer>> isEnough =
          ids -> Quorum.isFormed(next, ids.stream().filter(id -> !unfit.containsKey(id)).toList());
      if (isEnough.test(up)
          || !Quorum.isFormed(base, Quorum.membersWithout(base, unfit.keySet()))) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new GroupException(
            "nothing was changed: the new view would have no quorum without "
                + unfit.entrySet().stream()
                    .filter(each -> next.contains(each.getKey()))
                    .map(each ->
                        "replica "
                            + each.getKey()
                            + " ("
                            + String.join(", ", each.getValue())
                            + ")")
                    .collect(Collectors.joining(" and "))
                + ". See 'lockstep status'");
      }
      up = manager.answering(isEnough, 1);
    }
  }

  /**
   * Has the group changed, and says what it is then; or proposes the change. Recomputes WHEAT's
   * weights.
   */
  public void change(UnaryOperator<ViewChange> wanted) throws InterruptedException {
    UnaryOperator<ViewChange> change =
        now -> {
          try {
            ViewChange managed =
                Owner.withManagers(
                    manager.view(),
                    Weights.rebalanced(manager.view(), manager.withDeployedCode(wanted.apply(now))),
                    newcomers);
            return Organisations.follow(manager.view(), managed, publicFiles);
          } catch (IllegalArgumentException e) {
            throw new GroupException("nothing was changed: " + e.getMessage());
          }
        };
    if (proposalFile != null) {
      propose(change.apply(ViewChange.of(manager.view())), proposalFile);
      return;
    }
    requireManagerKey();
    try {
      carryOut(change, this::approve);
    } catch (GroupException e) {
      throw hasChanged ? e.afterEarlierSteps() : e;
    }
  }

  private void carryOut(
      UnaryOperator<ViewChange> change, Function<ViewChange, List<Signed>> approvals)
      throws InterruptedException {
    requireOperable(change);
    View before = manager.view();
    try {
      submit(change, approvals);
    } catch (IllegalStateException e) {
      throw refusal(e);
    }
    hasChanged = true;
    listener.changed(this, before);
  }

  private void propose(ViewChange change, Path file) throws InterruptedException {
    ViewProposal proposal =
        new ViewProposal(directory.cluster(), change, List.of(), manager.chain());
    View base = baseOf(proposal);
    if (change.needsBuildAfter(base)) {
      // The managers approve a build, so unlike a bundled service it must be deployed by now.
      DeployedVersions deployed = DeployedVersions.of(this);
      if (deployed.hasBuilds()) {
        deployed.require(change, assumesUpgraded);
      }
    }
    try {
      if (OwnerConnection.isGroup(file)) {
        Bytes body = new ViewChange.Request(change, List.of(), List.of()).encode();
        listener.progress(
            OwnerConnection.propose(
                directory(), false, body, base.managers().needed(), timeoutSeconds));
        return;
      } else if (Files.exists(file)) {
        throw new IOException(file + " exists already; choose a new file for the proposal");
      }
      proposal.write(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    say(PROPOSED, file, base.managers().needed());
  }

  private View baseOf(ViewProposal proposal) {
    try {
      return proposal.base(manager.chain());
    } catch (IllegalArgumentException e) {
      throw new GroupException("the group would refuse the change: " + e.getMessage());
    }
  }

  /**
   * Has the group make a change that its managers have approved.
   *
   * @param more approvals from other copies of the proposal
   */
  public void submit(ViewProposal proposal, List<Signed> more)
      throws IOException, InterruptedException {
    View base = baseOf(proposal);
    ViewProposal merged = proposal.withApprovals(base, more);
    List<Signed> approvals = merged.approvals();
    if (approvals.size() < base.managers().needed()) {
      throw new GroupException(
          "the change needs the approval of %d managers and has %d"
              .formatted(base.managers().needed(), approvals.size()));
    }
    for (int id : ids(proposal.change().members())) {
      new Joiner(this, id).awaitReady();
    }
    carryOut(now -> proposal.change(), change -> approvals(merged));
    saveReplicas();
    ids(base.everybody().toList()).forEach(this::sayRemoved);
  }

  /** Adds the view's new replicas and addresses to {@code cluster.yaml}. */
  void saveReplicas() throws IOException {
    ClusterConfig current;
    try {
      current = withAddressesOfView();
    } catch (IllegalArgumentException e) {
      throw new GroupException(directory.clusterFile() + " is not updated: " + e.getMessage());
    }
    if (!isProposing() && !current.equals(directory.cluster())) {
      directory = directory.with(current);
    }
  }

  private static GroupException refusal(RuntimeException reason) {
    return new GroupException("the group refused the change: " + reason.getMessage());
  }

  /** Throws {@link IllegalStateException} if it is certain that nothing has changed. */
  private void submit(
      UnaryOperator<ViewChange> change, Function<ViewChange, List<Signed>> approvals)
      throws InterruptedException {
    View now;
    try {
      now = manager.change(change, approvals, timeoutSeconds);
    } catch (TimeoutException e) {
      throw new GroupException(e.getMessage() + "; see 'lockstep view show DIR' later");
    }
    say(
        "View %d from instance %d on: replicas %s%s, %d may be faulty.",
        now.id(),
        now.firstInstance(),
        ids(now.members()),
        (Weights.heavy(now).isEmpty() ? "" : ", heavy " + Weights.heavy(now))
            + (now.learners().isEmpty() ? "" : ", learners " + ids(now.learners())),
        now.faults());
  }

  /** The numbers of the replicas. */
  public static List<Integer> ids(List<View.Member> replicas) {
    return replicas.stream().map(View.Member::replica).toList();
  }

  /**
   * Everybody looks for the replica at another place from now on. {@code cluster.yaml} is written
   * first: if the group needs the replica, the change may only complete once it runs at that place.
   *
   * @param hostOrNull null for where it is
   * @param basePort the port for peers; the next one is for clients
   */
  public void move(int id, @Nullable String hostOrNull, int basePort)
      throws IOException, InterruptedException {
    ClusterConfig changed;
    try {
      changed = withAddressesOfView();
      String host = hostOrNull == null ? changed.member(id).host() : hostOrNull;
      changed = changed.withAddress(id, host, basePort, basePort + 1);
    } catch (IllegalArgumentException e) {
      throw new GroupException(String.valueOf(e.getMessage()));
    }
    Bytes address = Contact.address(changed.member(id));
    UnaryOperator<ViewChange> change = now -> now.withAddress(id, address);
    if (isProposing()) {
      change(change);
      return;
    }
    requireManagerKey();
    requireOperable(change);
    ClusterConfig before = directory.cluster();
    directory = directory.with(changed);
    View view = manager.view();
    if (!Quorum.isFormed(view, Quorum.membersWithout(view, List.of(id)))) {
      say("Every quorum needs replica %d: the group pauses until it runs at its new address.", id);
    }
    try {
      submit(change, this::approve);
    } catch (IllegalStateException e) {
      // The change of an interrupted run may have come into force meanwhile.
      View now = manager.view();
      View.Member moved = now.anyOrNull(id);
      if (now.id() == view.id() || moved == null || !moved.address().equals(address)) {
        directory = directory.with(before);
        throw refusal(e);
      }
    }
    say(
        "Start replica %d with the new %s. On another machine, check 'bind' in its replica.yaml.",
        id, directory.clusterFile());
  }

  /** The configuration, with the replicas and addresses that it has missed. */
  public ClusterConfig withAddressesOfView() {
    return Contact.addAll(manager.view(), directory.cluster());
  }

  /** Says what becomes of the signing key of a replica that was removed. */
  public void sayRemoved(int id) {
    if (!wasRemoved(id)) {
      return;
    }
    say(
        "Replica %d erases its signing-key.pem when it learns that it was removed. If it is down,"
            + " destroy that file yourself. Destroy all copies too.",
        id);
  }

  /** Formats a line and passes it to the listener. */
  public void say(String format, Object... values) {
    listener.progress(String.format(format, values));
  }
}
