package dev.lockstep.cli.cluster;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.services.map.MapListService;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.LogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the data of {@code map} in a folder without a service record. Earlier releases wrote
 * no record and ran {@code map} by default, so their users' scripts do not name it.
 */
@NullMarked
final class UnrecordedService implements LogReader.Visitor {
  private boolean mapCommands;
  private boolean otherCommands;

  private UnrecordedService() {}

  /** Whether the newest checkpoint is of {@code map}, or without one, all logged commands are. */
  static boolean isMap(ReplicaDirectory replica) throws IOException {
    Optional<Path> data = replica.settings().data().filter(Files::isDirectory);
    if (data.isEmpty()) {
      return false;
    }
    ClusterConfig cluster = replica.cluster();
    try (CheckpointReader newest =
        CheckpointStore.readNewest(data.get(), cluster.clusterDigest())) {
      if (newest != null) {
        return MapListService.isSnapshot(newest.content());
      }
    }
    UnrecordedService log = new UnrecordedService();
    new LogReader(data.get(), cluster.view().codecLimits()).read(log);
    return log.mapCommands && !log.otherCommands;
  }

  @Override
  public void onEntry(LogReader.Entry entry) {
    if (!(entry.record() instanceof Record.Decided decided)) {
      return;
    }
    for (Request body : decided.bodies()) {
      if (body.kind().isCall()) {
        for (byte[] command : Bundle.commands(body)) {
          boolean isMap = MapListService.isCommand(command);
          mapCommands |= isMap;
          otherCommands |= !isMap;
        }
      }
    }
  }

  @Override
  public void onProblem(String problem) {
    // The start of the replica reports a damaged log.
  }
}
