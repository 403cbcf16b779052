package dev.lockstep.cli.backup;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.view.ViewDifference;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.ManagerFiles;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.Owner;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Approval;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The group in which a restore continues: the newest known view, as the options change it. */
@NullMarked
final class RestoredGroup {
  private static final int FIRST_PORT = 7000;
  private static final int PORTS_PER_REPLICA = 10;

  private final View today;
  private final RestoreOptions options;
  private final Map<Integer, String> hosts = new LinkedHashMap<>();
  private final Map<Integer, Owner> successors = new LinkedHashMap<>();

  /** Every replica that there ever was, as far as is known here. */
  private final List<ClusterConfig.Member> everybody;

  private final Map<Integer, Bytes> ownerKeys = new HashMap<>();
  private final List<Integer> leaders;
  private final int leastServiceVersion;
  private ViewChange group;
  private ClusterConfig cluster;

  /** Checks the options, and changes nothing. */
  RestoredGroup(
      ClusterDirectory target, ProvenViews known, RestoreOptions options, List<ClientId> revoked)
      throws IOException {
    this.options = options;
    today = known.newest();
    leaders = new ArrayList<>(today.leaderOrder());
    everybody = new ArrayList<>(target.cluster().everybody().toList());
    known.chain().stream()
        .flatMap(each -> each.view().everybody())
        .forEach(each -> everybody.add(Contact.of(each, target.cluster())));
    group =
        today.hasNewestRules()
            ? ViewChange.of(today)
            : ViewChange.of(today).withRules(RulesVersion.NEWEST);
    leastServiceVersion = Applications.extensionOf(target).serviceVersionAfterRestore();
    for (String client : options.revoked) {
      group = group.withRevoked(target.clientId(client).bytes());
    }
    for (ClientId client : revoked) {
      group = group.withRevoked(client.bytes());
    }
    if (!options.managers.isEmpty()) {
      ManagerFiles.requireNoneReplaced(options.managers, today);
      group = group.withManagers(ManagerFiles.managers(options.managers, options.needed, group));
    } else if (options.needed != null) {
      throw new IOException("--needed is for --managers");
    }
    checkLeaving();
    try {
      options.lost.forEach((id, host) -> hosts.put(id, host.isEmpty() ? host : Hosts.parse(host)));
    } catch (IllegalArgumentException e) {
      throw new IOException("--replace: " + e.getMessage(), e);
    }
    try {
      // Every machine gets this file, so it must name replicas that joined through other folders.
      cluster = Contact.addAll(today, target.cluster());
    } catch (IllegalArgumentException e) {
      throw new IOException(
          target.clusterFile() + " contradicts the newest view: " + e.getMessage(), e);
    }
    for (Map.Entry<Integer, Path> each : options.successors.entrySet()) {
      addSuccessor(each.getKey(), each.getValue());
    }
  }

  private void checkLeaving() throws IOException {
    for (int id : options.leaving()) {
      if (group.managers().needed() == 0) {
        throw new IOException(
            "the group has no managers, so its replicas cannot be replaced: add --managers, or put back their folders");
      } else if (today.anyOrNull(id) == null) {
        throw new IOException(
            "there is no replica "
                + id
                + " in the group; it has "
                + today.everybody().map(View.Member::replica).toList());
      } else if (Collections.frequency(options.leaving(), id) > 1) {
        throw new IOException("replica " + id + " is given two successors");
      }
    }
  }

  private boolean needsOwnerKey(int old) {
    return options.managers.isEmpty() && Owner.keysOf(today).containsKey(old);
  }

  private void addSuccessor(int old, Path file) throws IOException {
    List<Owner> owners = Owner.read(file);
    if (owners.size() != 1) {
      throw new IOException(file + " must describe one replica, not " + owners.size());
    }
    Owner owner = owners.get(0);
    ClusterConfig.Member replica = owner.replica();
    Bytes key = owner.managerKey();
    if (everybody.stream().anyMatch(each -> each.id() == replica.id())) {
      throw new IOException(
          "%s names replica %d, but that id is taken; run 'lockstep replica-keygen' with a new one"
              .formatted(file, replica.id()));
    } else if (needsOwnerKey(old)
        && (key == null || today.managers().keys().contains(key) || ownerKeys.containsValue(key))) {
      throw new IOException(
          file + " needs a new manager-key, because the owners manage this group");
    } else if (key != null) {
      ownerKeys.put(replica.id(), key);
    }
    everybody.add(replica);
    successors.put(old, owner);
    try {
      Hosts.parse(replica.host());
      cluster = cluster.withJoined(replica);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  /** The group so far: its successors are in it only after {@link #makeSuccessors}. */
  ViewChange group() {
    return group;
  }

  /** A line for each manager that the group will have, before its successors are made. */
  List<String> plannedManagers() {
    List<String> lines = new ArrayList<>(ViewDifference.managers(group));
    for (int old : options.leaving()) {
      if (needsOwnerKey(old)) {
        Owner successor = successors.get(old);
        Bytes key = successor == null ? null : successor.managerKey();
        lines.set(
            group.managers().keys().indexOf(Owner.keysOf(today).get(old)),
            (key == null ? "a new manager-key" : "manager-key " + new SigningPublicKey(key))
                + " of the successor of member "
                + old);
      }
    }
    return lines;
  }

  /**
   * Returns the configuration with the successors.
   *
   * @param folder gets the folders of those that are made here
   */
  ClusterConfig makeSuccessors(ClusterDirectory before, Path folder, Durability durability)
      throws IOException {
    ClusterDirectory target = new ClusterDirectory(folder, cluster, before.views());
    for (Map.Entry<Integer, Owner> each : successors.entrySet()) {
      replace(each.getKey(), each.getValue().replica());
    }
    for (Map.Entry<Integer, String> each : hosts.entrySet()) {
      int old = each.getKey();
      String host =
          each.getValue().isEmpty()
              ? Contact.of(today.anyOrNull(old), target.cluster()).host()
              : each.getValue();
      int id = everybody.stream().mapToInt(ClusterConfig.Member::id).max().orElseThrow() + 1;
      int port =
          everybody.stream()
              .filter(other -> other.host().equals(host))
              .mapToInt(other -> other.peerPort() + PORTS_PER_REPLICA)
              .max()
              .orElse(FIRST_PORT);
      for (Path taken : List.of(before.replica(id), Owner.folder(before.path(), id))) {
        if (Files.exists(taken)) {
          throw new IOException(
              taken + " exists already and keys are never overwritten; move it away");
        }
      }
      try {
        target = target.addReplica(id, host, port, durability, ReplicaLog::create);
      } catch (IllegalArgumentException e) {
        throw new IOException("--replace " + old + ": " + e.getMessage(), e);
      }
      if (needsOwnerKey(old)) {
        ownerKeys.put(
            id, ManagerFiles.publicKey(ManagerFiles.generate(target.path(), "" + id).toString()));
      }
      everybody.add(target.cluster().member(id));
      replace(old, target.cluster().member(id));
    }
    group = options.managers.isEmpty() ? Owner.withManagers(today, group, ownerKeys) : group;
    Map<Integer, Owner> newcomers = new HashMap<>();
    successors.values().forEach(each -> newcomers.put(each.replica().id(), each));
    try {
      group = Organisations.follow(today, group, newcomers);
    } catch (IllegalArgumentException e) {
      throw new IOException("the successors do not fit the organisations: " + e.getMessage(), e);
    }
    return target.cluster();
  }

  private void replace(int old, ClusterConfig.Member successor) {
    View.Member made = Contact.toView(successor).withWeight(today.anyOrNull(old).weight());
    // A successor stays in the organisation, unless its public file names another one.
    Owner named = successors.get(old);
    Optional<Access> access = group.access();
    Optional<Organisation> owner = access.flatMap(each -> each.ownerOf(old));
    if (owner.isPresent()
        && (named == null || named.name().equals(Owner.defaultName(successor.id())))) {
      Organisation own =
          named == null || named.authority() == null || Owner.keysOf(today).isEmpty()
              ? owner.get()
              : Organisations.with(owner.get(), named.authority());
      group = group.withAccess(Organisations.give(access.get(), own, successor.id()));
    }
    group =
        today.contains(old)
            ? group.without(old).withMember(made)
            : group.without(old).withLearner(made);
    leaders.replaceAll(id -> id == old ? made.replica() : id);
  }

  boolean raisesServiceVersion() {
    return leastServiceVersion > today.serviceVersion();
  }

  /** The view that follows the backup's. */
  View view(Backup backup) {
    int ofState = backup.views().at(backup.instance()).serviceVersion();
    View next =
        new View(
                backup.views().at(backup.instance()).id() + 1,
                backup.instance() + 1,
                today.mode(),
                today.window(),
                group.members(),
                group.faults(),
                leaders,
                0,
                group.limits(),
                group.learners(),
                group.managers(),
                group.revoked())
            .withRulesVersion(group.rulesVersion())
            .approved(Approval.NONE)
            .raisedTo(Extensions.ofService(Math.max(leastServiceVersion, ofState)));
    // If the named build cannot migrate, only this lets corrected code repeat the switch.
    return ofState < next.serviceVersion() ? next.withoutBuild() : next;
  }
}
