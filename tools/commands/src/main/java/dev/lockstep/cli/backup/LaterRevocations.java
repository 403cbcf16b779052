package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.access.GovernanceState;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The revocations in a folder's {@code revoked-clients} that neither the backup nor the view has.
 *
 * @param carried go into the restored view
 * @param left how many more there are; they stay in the file, which refuses their connections
 */
@NullMarked
record LaterRevocations(List<ClientId> carried, int left) {
  /** The entries that a view holds. */
  private static final int ENTRIES = 1024;

  /** A restore takes at most this part of those that are free, so the policy can still grow. */
  private static final int PART = 4;

  /**
   * Each replica keeps the file. A folder without it cannot tell whom organisations revoked, and
   * neither can one whose file is older than a backup, or than the data that a restore discards.
   */
  static void requireKnown(
      ClusterDirectory target, View today, List<Backup> backups, List<RestoreTarget> replicas)
      throws IOException {
    Path file = target.path().resolve(RevokedClients.FILE);
    if (!Organisations.areIn(today)) {
      return;
    } else if (!Files.exists(file)) {
      throw unknown(file + " is missing");
    }
    Map<Path, Revocations> seen = new LinkedHashMap<>();
    for (Backup backup : backups) {
      seen.put(backup.path(), inCheckpoint(backup));
    }
    for (RestoreTarget replica : replicas) {
      seen.put(replica.data(), inData(replica));
    }
    Set<ClientId> listed = RevokedClients.read(file);
    for (Map.Entry<Path, Revocations> each : seen.entrySet()) {
      if (!listed.containsAll(each.getValue().describe().keySet())) {
        throw unknown(file + " is out of date: it lacks a revocation in " + each.getKey());
      }
    }
  }

  private static IOException unknown(String reason) {
    return new IOException(
        "nothing was restored, because %s. Clients that were revoked after the backup could get their rights back. Copy that file from the machine of a replica that ran until the end, or start and stop a replica that has its data. If all are lost, give --forget-later-revocations, and name the clients that you know of with --revoke"
            .formatted(reason));
  }

  /** The organisations take turns, so that one with many cannot push out those of another. */
  static LaterRevocations find(ClusterDirectory target, Backup backup, View today)
      throws IOException {
    Revocations inBackup = inCheckpoint(backup);
    Map<String, Deque<ClientId>> byOwner = new TreeMap<>();
    RevokedClients.readWithOwners(target.path().resolve(RevokedClients.FILE))
        .forEach((client, owner) -> {
          if (!inBackup.contains(client) && !today.revoked().contains(client.bytes())) {
            byOwner.computeIfAbsent(owner, any -> new ArrayDeque<>()).add(client);
          }
        });
    List<ClientId> all = new ArrayList<>();
    while (!byOwner.isEmpty()) {
      byOwner.values().forEach(own -> all.add(own.removeLast()));
      byOwner.values().removeIf(Deque::isEmpty);
    }
    int count = Math.min(all.size(), (ENTRIES - today.revoked().size()) / PART);
    return new LaterRevocations(List.copyOf(all.subList(0, count)), all.size() - count);
  }

  /** Lost or damaged data, which is a reason for restores, says nothing. */
  private static Revocations inData(RestoreTarget replica) {
    try {
      return inCheckpoint(replica.data(), replica.replica().cluster().clusterDigest());
    } catch (IOException unreadable) {
      return Revocations.NONE;
    }
  }

  private static Revocations inCheckpoint(Backup backup) throws IOException {
    return inCheckpoint(backup.state(), backup.cluster().clusterDigest());
  }

  private static Revocations inCheckpoint(Path state, Digest cluster) throws IOException {
    try (CheckpointReader newest = CheckpointStore.readNewest(state, cluster)) {
      return newest == null
          ? Revocations.NONE
          : GovernanceState.in(HostPart.in(newest.manifest().head())).state().revocations();
    } catch (DecodeException e) {
      throw new IOException("the checkpoint in " + state + " cannot be read", e);
    }
  }
}
