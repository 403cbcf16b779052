package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.disk.Device;
import dev.lockstep.simulator.disk.Volume;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.storage.LogException;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.LogVerifier;
import dev.lockstep.storage.RestoreRequest;
import dev.lockstep.storage.StateCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes real backups of copies of the disks as they are now, and restores from them. {@link
 * LostQuorum} does that with several.
 *
 * <ul>
 *   <li>B2: a backup of an undamaged folder succeeds, except during a transfer. After damage it
 *       fails, or reaches as far.
 *   <li>B3: a restore that is killed at any call leaves a folder that refuses to start or has the
 *       whole state, and it can be repeated.
 * </ul>
 */
@NullMarked
final class RestoreDrill {
  private static final int CALLS_BITS = 8;

  /** Passes through the cleanup of the code that it ends, as a killed process runs none. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  /** The disk of a command that is killed at a call. */
  private final class Doomed implements Device {
    private int calls = random.nextInt(1 << random.nextInt(3, CALLS_BITS));

    @Override
    public long beforeChange() {
      if (calls-- <= 0) {
        throw new Killed();
      }
      return world.now();
    }

    @Override
    public long beforeSync() {
      return beforeChange();
    }

    @Override
    public long usableBytes() {
      return Long.MAX_VALUE;
    }
  }

  record Backup(Path path, long last, ProvenViews views) {}

  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;

  RestoreDrill(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
  }

  void run(ReplicaNode source) {
    Backup backup = backUpOrNull(source.machine().disk().copy());
    if (backup != null) {
      world.figures().happened("backup-made");
      backUpAfterDamage(source.machine().disk().copy(), backup.last);
      List<ReplicaNode> nodes = cluster.correctNodes();
      ReplicaNode target = nodes.get(random.nextInt(nodes.size()));
      DataFolder.access(() -> restoreTwice(backup, target.machine().disk().copy(), target.id()));
    }
  }

  private StateCopy copyOf(Path source, ProvenViews views) {
    return new StateCopy(source, RunConfig.CLUSTER, views).in(new InlineEnvironment(world));
  }

  /** Null if there is nothing to back up, or damage is in the way. */
  @Nullable Backup backUpOrNull(DataFolder source) {
    ProvenViews views = world.proofs();
    StateCopy copy = copyOf(source.path(), views);
    if (world.flaw().backsUpVotes()) {
      copy.keepingVotes();
    }
    if (!world.flaw().refusesShortBackups()) {
      copy.allowingLoss(unheard -> {});
    }
    Path target = new Volume(world::now).mount().resolve("backup");
    try {
      return source.isEmpty()
          ? null
          : new Backup(target, copy.backUpTo(target, source.replica()).lastDecision(), views);
    } catch (LogException.Empty nothing) {
      return null;
    } catch (IOException e) {
      if (source.isSound() && !source.hasGap()) {
        throw new Violation("B2", "the backup of a sound folder fails: " + e);
      }
      world.figures().happened("backup-refused");
      return null;
    }
  }

  private void backUpAfterDamage(DataFolder source, long last) {
    // Damage to the last records may look like the end of a log that is being written.
    List<LogReader.Entry> decisions =
        source.entries().stream().filter(each -> each.record() instanceof Record.Decided).toList();
    if (decisions.size() < 2) {
      return;
    }
    source.damage(List.of(decisions.get(random.nextInt(decisions.size() - 1))), random);
    Backup again = backUpOrNull(source);
    if (again != null && again.last < last) {
      throw new Violation(
          "B2", "after damage, a backup silently ends at " + again.last + " instead of " + last);
    }
  }

  private long restoreTwice(Backup backup, DataFolder target, int replica) throws IOException {
    Path data = target.path();
    if (world.flaw().restoresByRequest()) {
      RestoreRequest.announce(data);
    } else {
      target.lose();
    }
    try {
      restore(backup, target.mount(new Doomed()), replica);
    } catch (Killed | LogException killed) {
      world.figures().happened("restore-killed");
    }
    if (random.nextBoolean()) {
      target.cutPower(random);
    }
    try {
      RestoreRequest.carryOut(data);
    } catch (LogException refusesToStart) {
      restore(backup, data, replica);
    }
    LogVerifier.Report found = LogVerifier.verify(data, RunConfig.CLUSTER, world.proofs());
    long last = found.checkpoints().stream().reduce(found.lastDecision(), Math::max);
    if (!found.isInOrder() || last != backup.last) {
      throw new Violation(
          "B3",
          "a restore of instance %d starts with instance %d: %s"
              .formatted(backup.last, last, found.summary()));
    }
    return last;
  }

  private void restore(Backup backup, Path data, int replica) throws IOException {
    RestoreRequest.Content content =
        folder -> copyOf(backup.path, world.proofs()).to(folder, replica);
    if (world.flaw().restoresByRequest()) {
      RestoreRequest.submit(data, null, content);
      RestoreRequest.carryOut(data);
    } else {
      content.writeTo(data);
    }
  }
}
