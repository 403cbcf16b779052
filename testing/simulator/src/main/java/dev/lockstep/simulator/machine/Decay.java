package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.storage.LogReader;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Damage on the disks of several replicas at once (RULES 50, 51). Those that are down lose
 * decisions and pieces of which a replica that runs has a copy, and repair them at their start.
 * Those that run take new checkpoints, while a peer asks for a hash at every instance.
 */
@NullMarked
public final class Decay {
  private static final int DAMAGED = 3;
  private static final int QUESTIONS = 40;

  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;

  /** Draws only from this stream. */
  public Decay(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
  }

  /** The event's targets are down until it ends. One of them may be spared, to keep the copies. */
  public void strike(FaultEvent event) {
    List<ReplicaNode> running =
        cluster.correctNodes().stream().filter(each -> each.isRunning() && !each.isGone()).toList();
    if (running.isEmpty()) {
      return;
    }
    // Nobody asks a removed member for its copies.
    View newest =
        running.stream()
            .map(each -> each.process().replica().view())
            .max(Comparator.comparingInt(View::id))
            .orElseThrow();
    List<ReplicaNode> members =
        running.stream().filter(each -> newest.contains(each.id())).toList();
    if (members.isEmpty()) {
      return;
    }
    ReplicaNode keeper = members.get(random.nextInt(members.size()));
    for (ReplicaNode node : running) {
      if (node != keeper && (event.targets() >>> node.id() & 1) != 0) {
        node.kill(event.until());
        damageLog(node, keeper.machine().disk());
        damagePieces(node, keeper.machine().disk());
      } else {
        renew(node, event.until());
      }
    }
  }

  private void renew(ReplicaNode node, long until) {
    ReplicaProcess process = node.process();
    List<Integer> peers = process.replica().peers();
    int asker = peers.get(random.nextInt(peers.size()));
    for (int i = 0; i < QUESTIONS; i++) {
      boolean isOwn = i % (QUESTIONS / 2) == 0;
      boolean isForWork = i % 2 == 1;
      world.schedule(
          world.now() + (until - world.now()) * i / QUESTIONS,
          () ->
              process.tell(core -> {
                if (isOwn) {
                  core.extraCheckpoints().takeFrom(core.lastDelivered() + core.view().window() + 1);
                } else if (isForWork) {
                  core.checkpointSoon();
                } else if (core.peers().contains(asker)) {
                  core.extraCheckpoints().hashFor(asker, core.lastDelivered() + 1);
                }
              }));
    }
  }

  private static long decided(LogReader.Entry entry) {
    return entry.record() instanceof Record.Decided decided ? decided.batch().instance() : 0;
  }

  private void damageLog(ReplicaNode node, DataFolder keeper) {
    DataFolder disk = node.machine().disk();
    Set<Long> copies = keeper.entries().stream().map(Decay::decided).collect(Collectors.toSet());
    List<LogReader.Entry> entries = disk.entries();
    // After a crash, nothing says how many records a damaged end of the log had.
    long settled =
        entries.isEmpty()
            ? 0
            : Math.min(disk.settled(), entries.get(entries.size() - 1).ordinal() - 1);
    List<LogReader.Entry> victims =
        some(
            entries.stream()
                .filter(each ->
                    each.ordinal() <= settled
                        && decided(each) > 0
                        && copies.contains(decided(each)))
                .toList());
    if (!victims.isEmpty()) {
      disk.damage(victims, random);
      node.saw(new Sighting.Damaged(node.id()));
      world.figures().happened("log-decayed");
    }
  }

  private void damagePieces(ReplicaNode node, DataFolder keeper) {
    DataFolder disk = node.machine().disk();
    for (String piece :
        some(disk.sharedPieces().stream().filter(keeper.sharedPieces()::contains).toList())) {
      disk.damagePiece(piece, random);
      node.saw(new Sighting.Damaged(node.id()));
      world.figures().happened("piece-decayed");
    }
  }

  private <T> List<T> some(List<T> all) {
    return all.isEmpty()
        ? all
        : random.ints(DAMAGED, 0, all.size()).distinct().mapToObj(all::get).toList();
  }
}
