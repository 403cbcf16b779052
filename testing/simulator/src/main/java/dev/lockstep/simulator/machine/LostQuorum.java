package dev.lockstep.simulator.machine;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.machine.RestoreDrill.Backup;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.storage.CarriedValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Chooses what a restore would carry if the quorum were lost now. The last decisions may have
 * reached none of the survivors, and one of them may lie.
 *
 * <ul>
 *   <li>B4: it keeps each decided value that a survivor holds, or stops before it and says so. A
 *       whole value of survivors that the operator rightly trusts does not stop it.
 *   <li>B5: it carries no value that a faulty survivor has made up.
 * </ul>
 */
@NullMarked
final class LostQuorum implements CarriedValues.Witnesses {
  private static final Bytes INVENTED = KvOperation.put(0, -1).encode();
  private static final long HIGH_REGENCY = 1L << 40;

  private final Cluster cluster;
  private final World world;
  private final SplittableRandom random;
  private final RestoreDrill drill;
  private final boolean trustsCorrect;
  private final List<Backup> backups = new ArrayList<>();
  private final Map<Backup, DataFolder> disks = new HashMap<>();
  private final Set<Integer> survivors = new HashSet<>();

  /** The records of the survivors, and of all correct replicas. */
  private final List<Record> held = new ArrayList<>();

  private final List<Record> all = new ArrayList<>();

  LostQuorum(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    world = cluster.world();
    drill = new RestoreDrill(cluster, random);
    trustsCorrect = random.nextBoolean();
  }

  /** Returns the restored group; empty if no replica survives with a state. */
  Optional<RestoredGroup> choose() throws IOException {
    backUpSurvivors();
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    backups.sort(Comparator.comparingLong(Backup::last));
    Backup furthest = backups.remove(backups.size() - 1);
    Backup forged = random.nextBoolean() ? forgeOrNull(furthest) : null;
    if (forged != null) {
      world.figures().happened("votes-forged");
      backups.add(forged);
    }
    CarriedValues carried =
        CarriedValues.choose(
            furthest.path(),
            furthest.last(),
            backups.stream().map(Backup::path).toList(),
            furthest.views(),
            this);
    if (carried.values().stream()
        .flatMap(each -> each.bodies().stream())
        .anyMatch(each -> each.operation().equals(INVENTED))) {
      throw new Violation(
          "B5", "a restore after " + furthest.last() + " carries a command that nobody sent");
    }
    for (Record record : all) {
      if (record instanceof Record.Decided decided && isOwed(decided, furthest)) {
        requireKept(decided.batch(), carried, forged != null);
      }
    }
    return Optional.of(new RestoredGroup(furthest.path(), furthest.last(), carried));
  }

  private void backUpSurvivors() {
    long reached = cluster.decisions() - random.nextInt(3);
    for (ReplicaNode node : cluster.correctNodes()) {
      all.addAll(node.records());
      if (random.nextBoolean() || !node.machine().disk().isSound()) {
        continue;
      }
      DataFolder survivor = node.machine().disk().copy();
      if (node.isRunning() && survivor.checkpoints().stream().allMatch(each -> each <= reached)) {
        survivor.keep(each -> precedes(each, reached + 1));
      }
      Backup backup = drill.backUpOrNull(survivor);
      if (backup != null) {
        backups.add(backup);
        disks.put(backup, survivor);
        survivors.add(node.id());
        held.addAll(survivor.records());
      }
    }
  }

  /** Whether a log that lacks the decision of this instance can hold the record (RULES 26). */
  private boolean precedes(Record record, long undecided) {
    long horizon = undecided + world.config().view().window();
    return !(record instanceof Record.Decided decided && decided.batch().instance() >= undecided)
        && !(record instanceof Record.Wrote wrote && wrote.instance() >= horizon)
        && !(record instanceof Record.Locked lock && lock.instance() >= horizon);
  }

  /**
   * A backup of another member: the true state, and a lock on a valid batch with its own command.
   */
  private @Nullable Backup forgeOrNull(Backup furthest) {
    long instance = furthest.last() + 1;
    View view = furthest.views().at(instance);
    Optional<Integer> liar =
        view.members().stream()
            .map(View.Member::replica)
            .filter(id -> !survivors.contains(id))
            .findFirst();
    Optional<Batch> model =
        all.stream()
            .filter(Record.Wrote.class::isInstance)
            .map(each -> ((Record.Wrote) each).batch())
            .filter(each -> each.instance() == instance)
            .findFirst();
    DataFolder source = disks.get(furthest);
    if (!view.byzantine()
        || view.faults() == 0
        || liar.isEmpty()
        || model.isEmpty()
        || source == null) {
      return null;
    }
    Request invented =
        new Request(Request.Kind.ORDERED, World.clientId(0), 1, 1, INVENTED, Bytes.EMPTY);
    Batch batch = new Batch(model.get().header(), List.of(invented.reference()));
    List<Record> records = new ArrayList<>(source.records());
    records.removeIf(each -> each instanceof Record.Wrote || each instanceof Record.Locked);
    records.add(new Record.Wrote(instance, HIGH_REGENCY, batch, List.of(invented)));
    records.add(new Record.Locked(instance, HIGH_REGENCY, batch.digest()));
    // Where the operator trusts the correct survivors, the Byzantine survivor claims the id of one.
    DataFolder forged = trustsCorrect ? source.copy() : source.copyFor(liar.get());
    forged.rewrite(records);
    return drill.backUpOrNull(forged);
  }

  /**
   * A survivor has locked it in the regency that decided it, or has written it without a rival, as
   * on the fast path. So no other value can rank higher.
   */
  private boolean isOwed(Record.Decided decided, Backup restored) {
    Batch batch = decided.batch();
    return batch.instance() > restored.last()
        && batch.instance() <= restored.last() + world.config().view().window()
        && batch.header().view() <= restored.views().newest().id()
        && !batch.references().isEmpty()
        && held.stream().anyMatch(each -> isHighestVote(each, decided));
  }

  private boolean isHighestVote(Record vote, Record.Decided decided) {
    Batch batch = decided.batch();
    long regency = decided.certificate().regency();
    return switch (vote) {
      case Record.Locked lock -> lock.digest().equals(batch.digest()) && lock.regency() >= regency;
      case Record.Wrote wrote ->
          wrote.batch().equals(batch)
              && wrote.regency() >= regency
              && all.stream()
                  .noneMatch(each ->
                      each instanceof Record.Wrote rival
                          && rival.instance() == batch.instance()
                          && rival.regency() >= regency
                          && !rival.batch().equals(batch));
      default -> false;
    };
  }

  private void requireKept(Batch decided, CarriedValues carried, boolean hasLiar) {
    CarriedValues.Obstacle obstacle = carried.obstacle();
    if (carried.values().stream().anyMatch(each -> each.batch().equals(decided))) {
      world.figures().happened("value-carried");
    } else if (obstacle != null
        && obstacle.instance() <= decided.instance()
        && (hasLiar || !trustsCorrect || !obstacle.isWhole())) {
      world.figures().happened("value-named");
    } else {
      throw new Violation(
          "B4",
          "a restore drops instance %d, which a survivor holds; it names %s"
              .formatted(decided.instance(), obstacle));
    }
  }

  @Override
  public boolean isTrusted(Path copy) {
    return trustsCorrect && disks.keySet().stream().anyMatch(each -> each.path().equals(copy));
  }

  @Override
  public boolean isSigned(Request request, long instance) {
    return world
        .crypto()
        .client(
            request.client(),
            Statements.request(RunConfig.CLUSTER, request.digest()),
            request.signature());
  }

  @Override
  public int needed(View view) {
    return world.flaw().doubtsLoneVotes() ? CarriedValues.Witnesses.super.needed(view) : 1;
  }
}
