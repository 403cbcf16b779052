package dev.lockstep.cli;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Decides which generation and which view a restore continues in, and writes that down. */
@NullMarked
final class RestorePlan {
  /** An empty file in a replica's folder, whose name says which restore it has been through. */
  private static final String DONE = "restored-";

  private static final int FIRST_PORT = 7000;
  private static final int PORTS_PER_REPLICA = 10;

  private final Backup backup;
  private final ProvenViews known;
  private final boolean begun;
  private ClusterDirectory target;

  /**
   * Checks that the backup fits the cluster; changes nothing.
   *
   * @param newGeneration begin one even if {@code cluster.yaml} names one that could be joined
   */
  RestorePlan(Backup backup, ClusterDirectory target, boolean newGeneration) throws IOException {
    this.backup = backup;
    this.target = target;
    ClusterConfig cluster = target.cluster();
    ClusterConfig saved = backup.cluster();
    if (!cluster
        .withRestored(saved.restored())
        .configurationDigest()
        .equals(saved.configurationDigest())) {
      throw new IOException(
          String.format(
              "%s is a backup of cluster %s with the configuration %s, and %s has %s: certificates"
                  + " of one are not valid in the other",
              backup.path(),
              saved.name(),
              saved.configurationDigest(),
              target.path(),
              cluster.configurationDigest()));
    }
    known = ViewProofs.of(cluster).extend(target.views().chain());
    begun = !newGeneration && isWaitingForThisMachine();
    if (begun || cluster.restored().equals(saved.restored())) {
      known.extend(backup.views().chain());
    }
    if (begun && last().after() != backup.instance()) {
      throw new IOException(
          String.format(
              "%s was restored to instance %d, and %s holds instance %d: use the same"
                  + " backup on all machines, or use --new-generation to begin another restore",
              target.path(), last().after(), backup.path(), backup.instance()));
    }
    if (known.chain().isEmpty() && !unknownReplicas().isEmpty()) {
      throw new IOException(
          String.format(
              "%s says that replicas %s joined, but %s holds no views: copy the file 'views' from"
                  + " the folder in which the group was last changed. If they never joined, remove"
                  + " them from 'joined'",
              target.clusterFile(), unknownReplicas(), target.path()));
    }
  }

  /** Whether cluster.yaml names a restore, one generation after the backup, not finished here. */
  private boolean isWaitingForThisMachine() {
    List<Domains.Restored> restored = target.cluster().restored();
    int before = backup.cluster().restored().size();
    return restored.size() == before + 1
        && restored.subList(0, before).equals(backup.cluster().restored())
        && known.newest().firstInstance() <= last().after() + 1
        && target
            .cluster()
            .everybody()
            .noneMatch(each -> Files.exists(target.replica(each.id()).resolve(DONE + last().id())));
  }

  private Domains.Restored last() {
    List<Domains.Restored> restored = target.cluster().restored();
    return restored.get(restored.size() - 1);
  }

  /** Whether this continues a restore that was begun on another machine, or was interrupted. */
  boolean isBegun() {
    return begun;
  }

  /** The newest view that is known here. */
  View today() {
    return known.newest();
  }

  /** Replicas that {@code cluster.yaml} names and no known view does. */
  Set<Integer> unknownReplicas() {
    Set<Integer> ids = new TreeSet<>();
    target.cluster().joined().forEach(each -> ids.add(each.id()));
    known.chain().stream()
        .flatMap(each -> each.view().everybody())
        .forEach(each -> ids.remove(each.replica()));
    return ids;
  }

  /** Refuses replacements that cannot be made; changes nothing. */
  void checkLost(Set<Integer> lost) throws IOException {
    if (lost.isEmpty()) {
      return;
    }
    if (begun) {
      throw new IOException(
          target.clusterFile()
              + " already names a restore of this backup and its replicas: leave out"
              + " --replace to finish it, or use --new-generation to begin another one");
    }
    if (today().managers().needed() == 0) {
      throw new IOException(
          target.clusterFile()
              + " names no managers, so its replicas cannot be replaced: put back their folders,"
              + " with their keys");
    }
    for (int id : lost) {
      if (today().anyOrNull(id) == null) {
        throw new IOException(
            "there is no replica "
                + id
                + " in the group; it has "
                + today().everybody().map(View.Member::replica).toList());
      }
    }
  }

  /**
   * Writes the generation to {@code cluster.yaml} and its chain to {@code views}.
   *
   * @param lost replicas to replace, each with the host of its successor, or "" for its own
   * @return the cluster folder as it is then
   */
  ClusterDirectory begin(Map<Integer, String> lost, Durability durability) throws IOException {
    if (!begun) {
      ViewChange group = ViewChange.of(today());
      List<Integer> leaders = new ArrayList<>(today().leaderOrder());
      Map<Integer, Bytes> owners = Owner.keysOf(today());
      for (Map.Entry<Integer, String> each : withValidHosts(lost).entrySet()) {
        View.Member old = today().anyOrNull(each.getKey());
        View.Member made = make(old, each.getValue(), durability);
        group = group.without(old.replica());
        group = today().contains(old.replica()) ? group.withMember(made) : group.withLearner(made);
        owners.put(made.replica(), owners.get(old.replica()));
        leaders.replaceAll(id -> id == old.replica() ? made.replica() : id);
      }
      group = Owner.withManagers(today(), group, owners);
      List<Domains.Restored> all =
          new ArrayList<>(backup.cluster().restoredAfter(backup.instance()).restored());
      boolean same =
          lost.isEmpty()
              && today().equals(backup.views().newest())
              && today().firstInstance() <= backup.instance() + 1;
      if (!same) {
        Domains.Restored fresh = all.remove(all.size() - 1);
        all.add(new Domains.Restored(fresh.after(), fresh.id(), view(group, leaders)));
      }
      target = target.with(target.cluster().withRestored(all));
    }
    target = ClusterDirectory.open(target.path());
    target.views().replace(ViewProofs.of(target.cluster()).extend(backup.views().chain()).chain());
    return target;
  }

  private static Map<Integer, String> withValidHosts(Map<Integer, String> lost) throws IOException {
    Map<Integer, String> checked = new LinkedHashMap<>(lost);
    try {
      checked.replaceAll((id, host) -> host.isEmpty() ? host : Hosts.parse(host));
    } catch (IllegalArgumentException e) {
      throw new IOException("--replace: " + e.getMessage(), e);
    }
    return checked;
  }

  private View view(ViewChange group, List<Integer> leaders) {
    return new View(
        backup.views().at(backup.instance()).id() + 1,
        backup.instance() + 1,
        today().mode(),
        today().window(),
        group.members(),
        group.faults(),
        leaders,
        0,
        group.limits(),
        group.learners(),
        group.managers(),
        group.revoked());
  }

  /** Makes the folder and the keys of a successor. */
  private View.Member make(View.Member old, String hostOrEmpty, Durability durability)
      throws IOException {
    ClusterConfig cluster = target.cluster();
    List<ClusterConfig.Member> all = new ArrayList<>(cluster.everybody().toList());
    known.chain().stream()
        .flatMap(each -> each.view().everybody())
        .forEach(each -> all.add(Contact.of(each, cluster)));
    String host = hostOrEmpty.isEmpty() ? Contact.of(old, cluster).host() : hostOrEmpty;
    int id = 0;
    int port = 0;
    for (ClusterConfig.Member each : all) {
      id = Math.max(id, each.id() + 1);
      port = each.host().equals(host) ? Math.max(port, each.peerPort() + PORTS_PER_REPLICA) : port;
    }
    try {
      target =
          target.addReplica(id, host, port > 0 ? port : FIRST_PORT, durability, ReplicaLog::create);
    } catch (IllegalArgumentException e) {
      throw new IOException("--replace " + old.replica() + ": " + e.getMessage(), e);
    }
    return Contact.toView(target.cluster().member(id)).withWeight(old.weight());
  }

  /** Notes that a replica has this restore, so that a later one begins another generation. */
  void finish(Path replica) throws IOException {
    try (DirectoryStream<Path> earlier = Files.newDirectoryStream(replica, DONE + "????????")) {
      for (Path file : earlier) {
        Files.delete(file);
      }
    }
    Files.createFile(replica.resolve(DONE + last().id()));
  }
}
