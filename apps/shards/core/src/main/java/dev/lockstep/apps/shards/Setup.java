package dev.lockstep.apps.shards;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.services.command.ByteWriter;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The steps that need the approval of each group's managers: forming a store, adding groups, and
 * reconciling after a restore. All groups must answer. Each method can be repeated after a failure.
 */
@NullMarked
public final class Setup {
  /** The smallest {@code limits.request-bytes} that fits a slice with its proof. */
  public static final int REQUEST_BYTES = 1 << 20;

  /**
   * What {@link #reconcile} may lose.
   *
   * @param takeOver the data of groups that are not listed
   * @param giveUp the newest data of ranges, if no group has it any more
   * @param keep where copies have diverged, all but that of the first of these groups that has one
   */
  public record Consent(boolean takeOver, boolean giveUp, List<String> keep) {}

  /**
   * The result of {@link #reconcile}, in sentences.
   *
   * @param changes empty if there is nothing to do
   * @param lost the ranges that nobody serves because their data is lost, and what to do
   */
  public record Outcome(List<String> changes, List<String> lost) {}

  private final Groups groups;
  private final Map<String, List<ManagerKey>> keys;

  /**
   * The clients of these connections become the movers.
   *
   * @param keys by group, enough keys of its managers
   */
  public Setup(Groups groups, Map<String, List<ManagerKey>> keys) {
    this.groups = groups;
    this.keys = Map.copyOf(keys);
    for (Group group : groups.all()) {
      if (!approvalsOf(group).areEnough(keysOf(group))) {
        throw new ShardException(
            "the keys of the managers of group "
                + group.name()
                + " are needed, in its folder 'manager'");
      }
    }
    if (groups.all().stream().map(group -> group.cluster().clusterDigest()).distinct().count()
        < groups.all().size()) {
      throw new ShardException("one cluster is given under two names");
    }
  }

  /**
   * Throws {@link IllegalArgumentException} with one sentence if a slice would not fit a request.
   */
  public static void checkRequestBytes(ClusterConfig cluster) {
    int bytes = cluster.view().limits().requestBytes();
    if (bytes < REQUEST_BYTES) {
      throw new IllegalArgumentException(
          "request-bytes is " + bytes + ", but a shard needs at least 1MiB");
    }
  }

  private List<ManagerKey> keysOf(Group group) {
    return keys.getOrDefault(group.name(), List.of());
  }

  /** Asks the group first, so that the proxy knows the current view. */
  private static ManagerApprovals approvalsOf(Group group) {
    statusOf(group);
    return new ManagerApprovals(group.cluster(), group.proxy().view());
  }

  private static GroupStatus statusOf(Group group) {
    return group.await(group.statusAsync());
  }

  private void approved(Group group, Operation operation, Consumer<ByteWriter> writer) {
    byte[] fields = Wire.encode(writer);
    long serial = statusOf(group).identity().serial();
    byte[] approval =
        approvalsOf(group)
            .approve(
                Membership.statement(operation, serial, group.proxy().id(), fields), keysOf(group));
    group.call(operation, out -> out.bytes(fields).bytes(approval));
  }

  /**
   * Makes all groups members of one store. If none is a member yet, the first gets all keys.
   *
   * @return whether the store is new
   * @throws ShardException also if the groups need to be reconciled
   */
  public boolean join() {
    boolean isNew = enroll();
    requireReconciled();
    return isNew;
  }

  /** As {@link #join}, but accepts restored groups and keys with two owners. */
  public boolean enroll() {
    Group first = groups.all().get(0);
    GroupStatus model = statusOf(first);
    List<GroupStatus> members = new ArrayList<>();
    List<Group> joining = new ArrayList<>();
    for (Group group : groups.all()) {
      GroupStatus status = statusOf(group);
      model.requireFormatOf(first.name(), status, group.name());
      if (status.identity().hasJoined()) {
        group.checkName(status);
        members.add(status);
      } else {
        joining.add(group);
      }
    }
    Groups.requireOneStore(members);
    Map<String, String> generations = new HashMap<>();
    for (Group group : joining) {
      generations.put(group.name(), generationToJoinIn(group, members));
      group.requireFit();
    }
    long store =
        members.isEmpty() ? new SecureRandom().nextLong() : members.get(0).identity().store();
    for (Group group : joining) {
      boolean isFirst = members.isEmpty() && group.equals(joining.get(0));
      String generation = Objects.requireNonNull(generations.get(group.name()));
      approved(
          group,
          Operation.JOIN,
          out -> out.i64(store).text(group.name()).text(generation).flag(isFirst));
    }
    introduceAll();
    return members.isEmpty();
  }

  /** A member whose backup is from before it joined joins again, and then counts as restored. */
  private static String generationToJoinIn(Group group, List<GroupStatus> members) {
    List<GroupStatus.Peer> known =
        members.stream().flatMap(member -> member.peer(group.name()).stream()).toList();
    if (known.isEmpty()) {
      return group.generation();
    } else if (group.generation().equals(group.firstGeneration())) {
      throw new ShardException(
          "the store has had another group named " + group.name() + "; choose a new name");
    }
    return group.firstGeneration();
  }

  /** Throws a {@link ShardException} if a group was restored, or two groups serve one key. */
  public void requireReconciled() {
    Groups.Survey survey = groups.survey();
    survey.problems().keySet().forEach(survey::require);
    groups.requireSingleOwners(survey);
  }

  private void introduceAll() {
    for (Group group : groups.all()) {
      GroupStatus status = statusOf(group);
      if (!status.identity().mover().equals(group.proxy().id())) {
        approved(group, Operation.APPOINT, out -> {});
      }
      for (Group other : groups.all()) {
        boolean isKnown =
            other.equals(group)
                || status
                    .peer(other.name())
                    .filter(peer ->
                        peer.generation().equals(other.generation())
                            && peer.view() >= other.proxy().view().id())
                    .isPresent();
        if (!isKnown) {
          approved(
              group,
              Operation.INTRODUCE,
              out -> out.text(other.name()).bytes(other.trust().encode()));
        }
      }
    }
  }

  /**
   * As {@link #reconcile(boolean, Consent)}, without consent to anything else.
   *
   * @param takeOver whether keys whose last known owner is not among the groups get a new owner
   * @return what changes and what is lost, one sentence each; empty if there is nothing to do
   */
  public List<String> reconcile(boolean apply, boolean takeOver) {
    Outcome outcome = reconcile(apply, new Consent(takeOver, false, List.of()));
    return Stream.concat(outcome.changes().stream(), outcome.lost().stream()).toList();
  }

  /**
   * Brings restored groups into line with the others.
   *
   * @param apply false to change nothing
   * @throws ShardException without changing a map, if that would lose data without consent
   */
  public Outcome reconcile(boolean apply, Consent consent) {
    consent.keep().forEach(groups::get);
    Reconciliation plan = reconciliation(consent);
    if (apply) {
      // From here on, no slice that a forgotten history sealed can be adopted any more.
      introduceAll();
      plan = reconciliation(consent);
      plan.apply(this::rewrite);
    }
    return plan.outcome();
  }

  private GroupStatus rewrite(String name, Rewrite rewrite, boolean isFinal) {
    Group group = groups.get(name);
    String generation = isFinal ? group.generation() : statusOf(group).identity().generation();
    approved(group, Operation.REWRITE, out -> rewrite.writeTo(out.text(generation)));
    return statusOf(group);
  }

  private Reconciliation reconciliation(Consent consent) {
    List<GroupStatus> statuses = new ArrayList<>();
    Set<String> restored = new HashSet<>();
    for (Group group : groups.all()) {
      GroupStatus status = statusOf(group);
      group.checkName(status);
      statuses.add(status);
      if (group.isRestored(status)) {
        restored.add(group.name());
      }
    }
    Groups.requireOneStore(statuses);
    // A slice that moved between two of these reads would seem to have two copies, or none.
    if (!statuses.equals(groups.all().stream().map(Setup::statusOf).toList())) {
      throw new ShardException("a move is running; run the command again when it has ended");
    }
    return new Reconciliation(statuses, restored, consent);
  }
}
