package dev.lockstep.cli.backup;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.options.StoreKind;
import dev.lockstep.cli.view.ViewDifference;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.Generations;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.config.ViewProofs;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.crypto.SigningPublicKey;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.services.Services;
import dev.lockstep.storage.CarriedValues;
import dev.lockstep.storage.StateCopy;
import dev.lockstep.storage.rolling.DiskIndexes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides which generation and which view a restore continues in, and writes that down. */
@NullMarked
final class RestorePlan {
  /** An empty file in a replica's folder, whose name says which restore it has been through. */
  private static final String DONE = "restored-";

  private static final int CODE_DIGITS = 12;

  private final Backup backup;
  private final RestoreOptions options;
  private final ProvenViews known;
  private final RestoredGroup group;
  private final LaterRevocations revocations;
  private final CarriedValues carried;
  private final UnfinishedRestore unfinished;

  /** Names what was asked for, so that an interrupted restore is finished only by the same. */
  private final Digest command;

  private final boolean joins;
  private final boolean resumes;
  private ClusterDirectory target;

  /**
   * Checks that the backup fits the cluster; changes nothing.
   *
   * @param joinCode to join the restore that {@code cluster.yaml} names; null to begin a generation
   */
  RestorePlan(
      Backup backup,
      CarriedValues carried,
      ClusterDirectory target,
      RestoreOptions given,
      @Nullable String joinCode)
      throws IOException {
    this.backup = backup;
    this.target = target;
    this.carried = carried;
    joins = joinCode != null;
    ClusterConfig cluster = target.cluster();
    unfinished = new UnfinishedRestore(target.path());
    command =
        new Encoder()
            .i64(backup.checkpoint())
            .digest(carried.digest())
            .digest(given.digest())
            .flag(joins)
            .hash();
    resumes = followsBackup() && unfinished.isOf(cluster, command) && !hasLostRestoredData();
    options = resumes ? new RestoreOptions() : given; // cluster.yaml has their effect
    ClusterConfig saved = backup.cluster();
    if (!ReservedParameters.withStoreOnDisk(cluster, isOnDisk(saved))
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
    if (joinCode != null) {
      requireJoinable(joinCode);
    }
    if (isOfBackupsGeneration() || followsBackup()) {
      known.extend(backup.views().chain());
    }
    if (known.chain().isEmpty() && !unknownReplicas().isEmpty()) {
      throw new IOException(
          String.format(
              "%s says that replicas %s joined, but %s holds no views: copy the file 'views' from"
                  + " the folder in which the group was last changed. If they never joined, remove"
                  + " them from 'joined'",
              target.clusterFile(), unknownReplicas(), target.path()));
    }
    revocations =
        joins || resumes
            ? new LaterRevocations(List.of(), 0)
            : LaterRevocations.find(target, backup, known.newest());
    group = new RestoredGroup(target, known, options, revocations.carried());
    checkStore();
    int most = group.group().limits().batchRequests();
    if (carried.values().stream().anyMatch(each -> each.batch().references().size() > most)) {
      throw new IOException(
          "the group has lowered its limits below the undecided batches in %s; leave them out with --until %d"
              .formatted(backup.path(), backup.instance()));
    }
  }

  private static boolean isOnDisk(ClusterConfig cluster) {
    return ReservedParameters.isStoreOnDisk(cluster.parameters());
  }

  private boolean continuesOnDisk() {
    return options.store == null ? isOnDisk(target.cluster()) : options.store == StoreKind.DISK;
  }

  /** Whether the backup is of a state on the heap, and the group continues on disk. */
  boolean movesToDisk() {
    return continuesOnDisk() && !isOnDisk(backup.cluster());
  }

  private void checkStore() throws IOException {
    if (continuesOnDisk()) {
      DiskIndexes.find().requireUsable(target.path());
    } else if (isOnDisk(backup.cluster())) {
      throw new IOException(
          backup.path()
              + " holds a store on disk, which cannot move to the heap; use --store disk");
    }
    if (movesToDisk()) {
      String service =
          ServiceRecord.read(backup.path().resolve(Backup.STATE))
              .map(ServiceRecord::service)
              .orElse("");
      if (!Applications.extensionOf(target).canMoveToDisk()
          || (Services.names().contains(service) && !service.equals("kv"))) {
        throw new IOException(
            "this group's service cannot move its state to disk; leave out --store disk");
      }
    }
  }

  private boolean isOfBackupsGeneration() {
    return target.cluster().restored().equals(backup.cluster().restored());
  }

  /** Whether the last restore in cluster.yaml is one of this backup. */
  private boolean followsBackup() {
    List<Domains.Restored> restored = target.cluster().restored();
    int before = backup.cluster().restored().size();
    return restored.size() == before + 1
        && restored.subList(0, before).equals(backup.cluster().restored())
        && last().after() == backup.instance();
  }

  /**
   * Whether cluster.yaml names a restore of this backup, and nothing here shows that it is over.
   */
  boolean couldJoin() {
    return followsBackup()
        && known.newest().firstInstance() <= last().after() + 1
        && target
            .cluster()
            .everybody()
            .noneMatch(each -> Files.exists(target.replica(each.id()).resolve(DONE + last().id())));
  }

  /** Such a replica may have voted in this generation, so it must not get a fresh log of it. */
  private boolean hasLostRestoredData() throws IOException {
    for (Path folder : target.replicas()) {
      if (Files.exists(folder.resolve(DONE + last().id()))) {
        Optional<Path> data = ReplicaDirectory.openWithoutKeys(folder).settings().data();
        if (data.isEmpty() || StateCopy.isUnused(data.get())) {
          return true;
        }
      }
    }
    return false;
  }

  private void requireJoinable(String code) throws IOException {
    if (options.changeAnything()) {
      throw new IOException(
          "--join takes the group from cluster.yaml; leave out the options that change it");
    } else if (target.cluster().restored().isEmpty()
        || !code.strip().equalsIgnoreCase(joinCode())) {
      throw new IOException(
          target.clusterFile()
              + " names no restore with that code; copy it from the machine that printed the code"
              + (movesToDisk() ? ", and use the very same backup" : ", and use the same backups"));
    } else if (!followsBackup()) {
      throw new IOException(
          "%s was restored to instance %d, and %s holds instance %d: use the same backup on all machines, with the same --until"
              .formatted(target.path(), last().after(), backup.path(), backup.instance()));
    } else if (!resumes && !couldJoin()) {
      throw new IOException(
          "that restore is over here, and joining it again would give two histories one name; a replica that was left out"
              + " needs only an empty data folder. Leave --join out to begin another restore, which discards the writes since");
    }
  }

  /** Shows that the operator has just begun this restore. An old command line has another code. */
  String joinCode() {
    Encoder code = new Encoder().label("LOCKSTEP-RESTORE-CODE").digest(last().id());
    if (!carried.values().isEmpty()) {
      code.digest(carried.digest());
    }
    // The segments of all replicas are equal only if they move the same checkpoint into their
    // stores.
    Digest hash = (movesToDisk() ? code.i64(backup.checkpoint()) : code).hash();
    return HexFormat.of().toHexDigits(hash.a(), CODE_DIGITS);
  }

  /** Refuses to continue in a group that takes back a safeguard of which this machine knows. */
  void requireNothingUndone() throws IOException {
    List<View> seen = new ArrayList<>(List.of(target.cluster().view()));
    KnownViews.unchecked(target.path()).forEach(each -> seen.add(each.view()));
    View newest = seen.get(seen.size() - 1);
    ViewChange next = group.group();
    List<String> remedies = new ArrayList<>();
    newest.revokedIdentities().stream()
        .filter(each -> !next.revoked().contains(each))
        .forEach(each -> remedies.add("--revoke " + ViewDifference.identity(each)));

    if (options.managers.isEmpty()
        && next.managers().keys().stream()
            .anyMatch(key ->
                !newest.managers().keys().contains(key)
                    && seen.stream().anyMatch(each -> each.managers().keys().contains(key)))) {
      remedies.add(
          "--managers "
              + newest.managers().keys().stream()
                  .map(key -> new SigningPublicKey(key).toString())
                  .collect(Collectors.joining(","))
              + " --needed "
              + newest.managers().needed());
    }
    // The backup may know later views than this folder.
    boolean isContinued =
        seen.size() == 1 || known.chain().stream().anyMatch(each -> each.view().equals(newest));
    if (!isContinued && newest.access().filter(own -> !isKept(own, next)).isPresent()) {
      throw new IOException(
          "the restore would undo the access policy that %s records. Use the cluster.yaml that belongs to that file, or move it away"
              .formatted(target.path().resolve("views")));
    }
    if (!remedies.isEmpty()) {
      throw new IOException(
          "the restore would undo revocations, rules or managers that %s records. Begin it again with these options, or move that file away: %s"
              .formatted(target.path().resolve("views"), String.join(" ", remedies)));
    }
  }

  /** Successors change the organisations' replicas. A dropped authority counts as a revocation. */
  private static boolean isKept(Access own, ViewChange next) {
    Access other = next.access().orElse(Access.OPEN);
    return own.rules().equals(other.rules())
        && own.organisations().stream()
            .allMatch(each ->
                other.organisation(each.name()).stream()
                    .allMatch(same -> same.roles().equals(each.roles())));
  }

  private Domains.Restored last() {
    List<Domains.Restored> restored = target.cluster().restored();
    return restored.get(restored.size() - 1);
  }

  /** How many revocations of {@code revoked-clients} the restored view has no room for. */
  int revocationsLeft() {
    return revocations.left();
  }

  /** Whether this finishes what the same command began. */
  boolean resumes() {
    return resumes;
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

  /** The group in which the restore continues, without its successors. */
  ViewChange group() {
    return group.group();
  }

  /** A line for each manager that the group will have, with those of its successors. */
  List<String> plannedManagers() {
    return group.plannedManagers();
  }

  /**
   * Writes the generation to {@code cluster.yaml} and its chain to {@code views}.
   *
   * @param durability of the successors that are made here
   * @param here are kept from starting, once nothing can refuse the restore any more
   * @return the cluster folder as it is then
   */
  ClusterDirectory begin(Durability durability, List<RestoreTarget> here) throws IOException {
    if (joins && !resumes) {
      unfinished.begin(target.cluster());
      record(target.cluster(), here);
    } else if (!resumes) {
      Digest id =
          Generations.newId(
              target.cluster().domains(),
              target.cluster().view(),
              carried.values().size(),
              ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
      ClusterConfig next =
          group.makeSuccessors(target, unfinished.begin(target.cluster()), durability);
      // After a switch, only the restore's own view tells replicas under which rules it happened.
      boolean same =
          !options.changeAnything()
              && revocations.carried().isEmpty()
              && !group.raisesServiceVersion()
              && today().equals(backup.views().newest())
              && today().firstInstance() <= backup.instance() + 1
              && target.cluster().view().hasNewestRules();
      List<Domains.Restored> all = new ArrayList<>(backup.cluster().restored());
      all.add(new Domains.Restored(backup.instance(), id, same ? null : group.view(backup)));
      next = ReservedParameters.withStoreOnDisk(next, continuesOnDisk()).withRestored(all);
      record(next, here);
      target.with(next);
    }
    unfinished.releaseSuccessors();
    target = ClusterDirectory.open(target.path());
    target.views().replace(ViewProofs.of(target.cluster()).extend(backup.views().chain()).chain());
    return target;
  }

  private void record(ClusterConfig generation, List<RestoreTarget> here) throws IOException {
    unfinished.record(generation, command);
    for (RestoreTarget replica : here) {
      replica.announce();
    }
  }

  /** Notes that a replica has this restore, so that it cannot join it again. */
  void finish(Path replica) throws IOException {
    try (DirectoryStream<Path> earlier = Files.newDirectoryStream(replica, DONE + "????????")) {
      for (Path file : earlier) {
        Files.delete(file);
      }
    }
    Files.createFile(replica.resolve(DONE + last().id()));
    DurableMove.syncFolder(replica);
  }

  /** From now on, the same command begins another restore. */
  void end() throws IOException {
    unfinished.end();
  }
}
