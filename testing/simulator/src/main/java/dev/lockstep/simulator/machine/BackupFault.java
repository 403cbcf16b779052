package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.RunConfigDraw;
import dev.lockstep.storage.BackupRequest;
import dev.lockstep.storage.Vouchers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * An operator backs up a replica in the middle of a run. A running one is asked for vouchers first,
 * and correct replicas never contradict each other (B1). The rest happens on copies of the disks,
 * in a {@link RestoreDrill}, so the group goes on.
 */
@NullMarked
public final class BackupFault {
  private static final long LOOK_MICROS = 100_000;

  private final Cluster cluster;
  private final World world;
  private final ReplicaNode source;
  private final SplittableRandom random;
  private Optional<RestoredGroup> restored = Optional.empty();

  public BackupFault(Cluster cluster, FaultEvent event) {
    this.cluster = cluster;
    world = cluster.world();
    source = cluster.node(Long.numberOfTrailingZeros(event.targets()));
    random = RunConfigDraw.stream(world.config().seed(), "backup");
  }

  /** Takes the first backup without vouchers, and the second when the replica has answered. */
  public void strike() {
    drill();
    Path requests = source.machine().disk().path().resolve("backup-requests");
    if (source.isRunning() && Files.exists(requests)) {
      await(
          DataFolder.access(
              () -> new BackupRequest(Files.createFile(requests.resolve("operator")))));
    }
  }

  private void drill() {
    new RestoreDrill(cluster, random).run(source);
    restored = DataFolder.access(new LostQuorum(cluster, random)::choose);
  }

  /** What the last drill would have restored, unless the run changes the group. */
  public Optional<RestoredGroup> restored() {
    return restored.filter(any -> world.config().joiners() == 0);
  }

  private void await(BackupRequest request) {
    BackupRequest.Answer answer = DataFolder.access(request::answer);
    switch (answer.stage()) {
      case ASKED, WORKING -> world.schedule(world.now() + LOOK_MICROS, () -> await(request));
      case CONTRADICTED ->
          throw new Violation(
              "B1", "the backup of replica " + source.id() + " is refused: " + answer.reason());
      case VOUCHED -> {
        checkVouchers();
        drill();
        close(request);
      }
      default -> close(request);
    }
  }

  private static void close(BackupRequest request) {
    DataFolder.access(() -> {
      request.close();
      return request;
    });
  }

  private void checkVouchers() {
    DataFolder disk = source.machine().disk();
    Vouchers vouchers = DataFolder.access(() -> Vouchers.read(disk.path())).orElse(null);
    Checkpoint checkpoint = vouchers == null ? null : disk.checkpoint(vouchers.instance());
    if (vouchers == null || checkpoint == null) {
      return; // the log reaches back to the start, or the disk has met another fault
    }
    ProvenViews views = disk.views();
    List<Integer> signers = vouchers.signers(disk.stateHash(vouchers.instance()), views);
    if (!Vouchers.suffice(signers, views.at(vouchers.instance()))) {
      throw new Violation(
          "B1",
          "replica "
              + source.id()
              + " calls a checkpoint vouched that only "
              + signers
              + " have signed");
    }
    world.figures().happened("backup-vouched");
  }
}
