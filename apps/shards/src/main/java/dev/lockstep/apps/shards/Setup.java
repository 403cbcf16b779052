package dev.lockstep.apps.shards;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.services.command.ByteWriter;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The steps that need the approval of each group's managers: forming a store, adding groups, and
 * reconciling after a restore. All groups must answer. Each method can be repeated after a failure.
 */
@NullMarked
public final class Setup {
  /** The smallest {@code limits.request-bytes} that fits a slice with its proof. */
  public static final int REQUEST_BYTES = 1 << 20;

  private final Groups groups;
  private final Map<String, List<ManagerKey>> keys;

  /**
   * The clients of these connections become the movers.
   *
   * @param keys by group, enough keys of its founding managers
   */
  public Setup(Groups groups, Map<String, List<ManagerKey>> keys) {
    this.groups = groups;
    this.keys = Map.copyOf(keys);
    for (Group group : groups.all()) {
      if (!new ManagerApprovals(group.cluster()).areEnough(keysOf(group))) {
        throw new ShardException(
            "the keys of the founding managers of group "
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

  private static GroupStatus statusOf(Group group) {
    return group.await(group.statusAsync());
  }

  private void approved(Group group, Operation operation, Consumer<ByteWriter> writer) {
    byte[] fields = Wire.encode(writer);
    long serial = statusOf(group).identity().serial();
    byte[] approval =
        new ManagerApprovals(group.cluster())
            .approve(
                Membership.statement(operation, serial, group.proxy().id(), fields), keysOf(group));
    group.call(operation, out -> out.bytes(fields).bytes(approval));
  }

  /**
   * Makes all groups members of one store. If none is a member yet, the first gets all keys.
   *
   * @return whether the store is new
   */
  public boolean join() {
    Group first = groups.all().get(0);
    GroupStatus model = statusOf(first);
    List<GroupStatus> members = new ArrayList<>();
    List<Group> joining = new ArrayList<>();
    for (Group group : groups.all()) {
      GroupStatus status = statusOf(group);
      model.requireFormatOf(first.name(), status, group.name());
      if (status.identity().hasJoined()) {
        members.add(group.check(status));
      } else {
        joining.add(group);
      }
    }
    Groups.requireOneStore(members);
    groups.requireSingleOwners(groups.survey(members.stream().map(GroupStatus::name).toList()));
    for (Group group : joining) {
      if (members.stream().anyMatch(member -> member.peer(group.name()).isPresent())) {
        throw new ShardException(
            "the store has had another group named " + group.name() + "; choose a new name");
      }
      group.requireFit();
    }
    long store =
        members.isEmpty() ? new SecureRandom().nextLong() : members.get(0).identity().store();
    for (Group group : joining) {
      boolean isFirst = members.isEmpty() && group.equals(joining.get(0));
      approved(
          group,
          Operation.JOIN,
          out -> out.i64(store).text(group.name()).text(group.generation()).flag(isFirst));
    }
    introduceAll();
    return members.isEmpty();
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
                    .filter(
                        peer ->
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
   * Brings restored groups into line with the others.
   *
   * @param apply false to change nothing
   * @param takeOver whether keys whose last known owner is not among the groups get a new owner
   * @return what changes, one sentence each; empty if there is nothing to do
   */
  public List<String> reconcile(boolean apply, boolean takeOver) {
    Reconciliation plan = reconciliation(takeOver);
    if (apply) {
      // From here on, no slice that a forgotten history sealed can be adopted any more.
      introduceAll();
      plan = reconciliation(takeOver);
      plan.rewrites()
          .forEach(
              (name, rewrite) -> {
                Group group = groups.get(name);
                approved(
                    group, Operation.REWRITE, out -> rewrite.writeTo(out.text(group.generation())));
              });
    }
    return plan.changes();
  }

  private Reconciliation reconciliation(boolean takeOver) {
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
    return new Reconciliation(statuses, restored, takeOver);
  }
}
