package dev.lockstep.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.storage.Recency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Asks how far the group is, before a backup copies anything. */
@NullMarked
final class GroupPosition {
  /** For a running replica to end a leader change, or to catch up. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A decision is in the log this long after its delivery, at the latest. */
  private static final long PAUSE_MILLIS = 100;

  private GroupPosition() {}

  /** Asks the replica, or else those whose folders are beside it, and lets it get that far. */
  static Recency ask(LocalReplica source) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    Recency recency = Recency.of(List.of());
    while (source.isInUse() && System.nanoTime() - deadline < 0) {
      Recency.Report own = report(source.ask());
      recency = recency.isKnown() ? recency : Recency.of(List.of(own));
      Thread.sleep(PAUSE_MILLIS);
      if (recency.isReachedBy(own.delivered())) {
        break;
      }
    }
    return recency.isKnown() ? recency : Recency.of(neighbours(source.directory()));
  }

  private static List<Recency.Report> neighbours(ReplicaDirectory source) {
    Path folder = source.clusterFile().toAbsolutePath().resolveSibling(".");
    List<Recency.Report> reports = new ArrayList<>();
    for (Path replica : new ClusterDirectory(folder, source.cluster(), source.views()).replicas()) {
      try {
        reports.add(report(AdminClient.status(ReplicaDirectory.openWithoutKeys(replica))));
      } catch (IOException e) {
        continue; // a damaged folder, or another user's, must not prevent this backup
      }
    }
    return reports;
  }

  static Recency.Report report(AdminClient.Answer answer) {
    JsonNode status = answer.statusOrNull();
    if (status == null) {
      return new Recency.Report(0, 0, false);
    }
    // The fast path answers a call before its decision is in the log.
    long delivered = status.path("lastDelivered").asLong();
    long lag =
        Math.max(status.path("lag").asLong(), status.path("lastApplied").asLong() - delivered);
    return new Recency.Report(delivered, lag, answer.takesPart());
  }
}
