package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.CertificateCheck;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.ledger.RepairRule;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Damage on the disks of all replicas (RULES 50, 51). Those that are down take decisions and pieces
 * from their peers, of whom a forger answers first, and lose their votes on decided instances. The
 * exchange takes no time. Those that run take new checkpoints, while a peer asks for a hash at
 * every instance.
 */
@NullMarked
public final class Decay {
  private static final int DAMAGED_DECISIONS = 3;
  private static final int QUESTIONS = 40;

  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;
  private final RepairRule rule;

  /** Draws only from this stream. */
  public Decay(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
    rule = world.flaw().repairs();
  }

  /** The event's targets are down until it ends. */
  public void strike(FaultEvent event) {
    for (ReplicaNode node : cluster.correctNodes()) {
      if (node.isUp() && (event.targets() >>> node.id() & 1) != 0) {
        node.kill(event.until());
        repairLog(node);
        repairPieces(node);
      } else if (node.isUp()) {
        renew(node.process(), event.until());
      }
    }
  }

  private void renew(ReplicaProcess process, long until) {
    Replica core = process.replica();
    int asker = core.peers().get(random.nextInt(core.peers().size()));
    for (int i = 0; i < QUESTIONS; i++) {
      boolean isOwn = i % (QUESTIONS / 2) == 0;
      process.at(
          world.now() + (until - world.now()) * i / QUESTIONS,
          () -> {
            if (isOwn) {
              core.extraCheckpoints().takeFrom(core.lastDelivered() + core.view().window() + 1);
            } else if (core.peers().contains(asker)) {
              core.extraCheckpoints().hashFor(asker, core.lastDelivered() + 1);
            }
          });
    }
  }

  private List<SimDisk> otherDisks(ReplicaNode node) {
    return cluster.correctNodes().stream()
        .filter(each -> each.id() != node.id())
        .map(each -> each.machine().disk())
        .toList();
  }

  private void repairLog(ReplicaNode node) {
    SimDisk disk = node.machine().disk();
    SimDisk.Stored newest = disk.newestOrNull();
    long start = newest == null ? 0 : newest.checkpoint().instance();
    long last = start + disk.read(start + 1, Long.MAX_VALUE, Integer.MAX_VALUE).size();
    if (last == start || disk.isLost()) {
      return;
    }
    CertificateCheck certificates = certificates(disk);
    for (long instance : random.longs(DAMAGED_DECISIONS, start + 1, last + 1).toArray()) {
      otherDisks(node).stream()
          .flatMap(other -> other.read(instance, instance, 1).stream())
          .flatMap(
              good ->
                  world.config().view().byzantine()
                      ? Stream.of(forged(good), good)
                      : Stream.of(good))
          .filter(offered -> rule.isDecision(instance, offered, certificates::isValid))
          .findFirst()
          .ifPresent(taken -> disk.replace(instance, taken));
    }
    int before = disk.records().size();
    long dropped = world.flaw().dropsVotesUpTo(last);
    disk.keep(
        record ->
            !(record instanceof Record.Wrote || record instanceof Record.Locked)
                || SimDisk.instance(record) > dropped);
    world.saw(new Sighting.Repaired(node.id(), before - disk.records().size()));
    world.figures().happened("log-repaired");
  }

  private CertificateCheck certificates(SimDisk disk) {
    ProvenViews views =
        new ProvenViews(
            world.config().view(), Domains.only(RunConfig.CLUSTER), world.crypto(), view -> {});
    views.extend(
        disk.records().stream()
            .filter(Record.Certified.class::isInstance)
            .map(each -> ((Record.Certified) each).view())
            .toList());
    return new CertificateCheck(views.domains(), views, VotingRule.STANDARD, views.verifier());
  }

  private Record.Decided forged(Record.Decided good) {
    Certificate real = good.certificate();
    Batch empty = new Batch(good.batch().header(), List.of());
    return switch (random.nextInt(3)) {
      case 0 -> new Record.Decided(good.batch(), real, List.of());
      case 1 -> new Record.Decided(empty, real, List.of());
      default ->
          new Record.Decided(
              empty,
              new Certificate(real.instance(), real.regency(), empty.digest(), real.votes()),
              List.of());
    };
  }

  /** Damages each piece of which a peer has a copy. */
  private void repairPieces(ReplicaNode node) {
    SimDisk.Stored own = node.machine().disk().newestOrNull();
    int pieceBytes = world.config().checkpointing().pieceBytes();
    for (SimDisk disk : otherDisks(node)) {
      SimDisk.Stored other = disk.newestOrNull();
      for (int i = 0; own != null && other != null && i < own.checkpoint().pieces().size(); i++) {
        Digest digest = own.checkpoint().pieces().get(i);
        int there = other.checkpoint().pieces().indexOf(digest);
        if (there >= 0) {
          byte[] good = SimDisk.piece(other.content(), there, pieceBytes).array();
          byte[] forged = good.clone();
          forged[random.nextInt(forged.length)]++;
          System.arraycopy(
              rule.isPiece(digest, forged) ? forged : good,
              0,
              own.content(),
              i * pieceBytes,
              good.length);
          world.figures().happened("piece-repaired");
        }
      }
    }
  }
}
