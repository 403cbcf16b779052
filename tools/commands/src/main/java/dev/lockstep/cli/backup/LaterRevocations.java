package dev.lockstep.cli.backup;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Organisations;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.protocol.bytes.DecodeException;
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
import java.util.List;
import java.util.Map;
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

  /** Each replica keeps the file, so a folder without it cannot tell whom organisations revoked. */
  static void requireKnown(ClusterDirectory target, View today) throws IOException {
    Path file = target.path().resolve(RevokedClients.FILE);
    if (Organisations.areIn(today) && !Files.exists(file)) {
      throw new IOException(
          "nothing was restored: without %s, clients that were revoked after the backup would get their rights back. Copy that file from the machine of a replica that ran until the end, or start and stop a replica that has its data. If all are lost, give --forget-later-revocations, and name the clients that you know of with --revoke"
              .formatted(file));
    }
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

  private static Revocations inCheckpoint(Backup backup) throws IOException {
    try (CheckpointReader newest =
        CheckpointStore.readNewest(backup.state(), backup.cluster().clusterDigest())) {
      return newest == null
          ? Revocations.NONE
          : GovernanceState.in(HostPart.in(newest.manifest().head())).state().revocations();
    } catch (DecodeException e) {
      throw new IOException("the checkpoint in " + backup.path() + " cannot be read", e);
    }
  }
}
