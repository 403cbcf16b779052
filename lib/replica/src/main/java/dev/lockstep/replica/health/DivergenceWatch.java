package dev.lockstep.replica.health;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.api.Executable;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.api.VersionedService;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.replica.delivery.RecentEffects;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.storage.DivergenceMarks;
import dev.lockstep.storage.EffectDigest;
import dev.lockstep.storage.EffectFiles;
import dev.lockstep.storage.EffectRecord;
import dev.lockstep.storage.TaskQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the core the checksums that it compares with the other replicas, stores what it finds, and
 * judges whether the replica is still healthy (RULES 48).
 */
@NullMarked
public final class DivergenceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(DivergenceWatch.class);
  private static final long LOOK_MILLIS = 200;
  private static final String CODE_CHANGED = "code-changed";

  /**
   * What is known at one moment.
   *
   * @param peers the members that say that they have diverged
   * @param isMinority whether the remaining members are a quorum
   * @param isStrict whether the code is recent enough to declare {@link VaryingReplies}
   */
  private record Standing(
      Divergence found, List<Integer> peers, boolean isMinority, boolean isStrict) {
    /** Replies may differ by design, and then on most replicas. Such a group must keep running. */
    boolean isUnhealthy() {
      return found.state() > 0 || (found.isFound() && (isMinority || isStrict));
    }

    String describe() {
      return "its %s at instance %d differ from those of other replicas; %s"
          .formatted(
              found.first() == found.state() ? "writes or pushes" : "replies",
              found.first(),
              isMinority
                  ? "remove the cause, then run 'lockstep repair'"
                  : "no quorum agrees, so the service is not deterministic or its code differs. See 'Replicas that differ' in the manual");
    }
  }

  private final int self;
  private final Optional<Path> data;
  private final Queue<EffectDigest> executed = new ConcurrentLinkedQueue<>();
  private volatile Standing standing;
  private volatile boolean isStrict;

  /** Reads what an earlier process found. */
  DivergenceWatch(int self, Optional<Path> data, Executable service) throws IOException {
    this.self = self;
    this.data = data;
    Divergence stored = data.isEmpty() ? Divergence.NONE : DivergenceMarks.read(data.get());
    if (service instanceof VaryingReplies && stored.replies() > 0) {
      stored = new Divergence(0, stored.state());
      DivergenceMarks.write(data.orElseThrow(), stored);
    }
    isStrict =
        ServiceReplica.innermost(service) instanceof VersionedService
            || data.filter(folder -> Files.exists(folder.resolve(CODE_CHANGED))).isPresent();
    standing = new Standing(stored, List.of(), true, isStrict);
  }

  /** From now on, replies that differ are always a fault. */
  void onNewCode() throws IOException {
    Files.write(data.orElseThrow().resolve(CODE_CHANGED), new byte[0]);
    isStrict = true;
  }

  /**
   * Before the core's first event. The instances up to the checkpoint are not executed again, but
   * peers may still ask for them.
   */
  void begin(Replica core, long checkpoint, TaskQueue loop) throws IOException {
    if (data.isPresent()) {
      try (EffectFiles files = EffectFiles.readOnly(data.get())) {
        Deque<EffectDigest> earlier = new ArrayDeque<>();
        for (long at = checkpoint; at > 0 && earlier.size() < RecentEffects.CAPACITY; at--) {
          EffectRecord found = files.read(at);
          if (found == null) {
            break;
          }
          earlier.addFirst(found.digest());
        }
        executed.addAll(earlier);
      }
    }
    loop.execute(() -> look(core));
    loop.repeat(() -> look(core), LOOK_MILLIS);
  }

  /** On the executing thread. */
  void onFinal(EffectDigest digest) {
    executed.add(digest);
  }

  private void look(Replica core) {
    for (EffectDigest next = executed.poll(); next != null; next = executed.poll()) {
      core.onEffects(next.instance(), next.checksum());
    }
    core.onStoredDivergence(standing.found);
    Divergence found = core.inspect().divergence();
    List<Integer> peers = new ArrayList<>();
    VoteSet rest = new QuorumSystem(core.view(), QuorumRule.STANDARD).none();
    for (View.Member member : core.view().members()) {
      if (core.inspect().hasDiverged(member.replica())) {
        peers.add(member.replica());
      } else if (member.replica() != self || !found.isFound()) {
        rest.add(member.replica());
      }
    }
    if (!found.equals(standing.found)) {
      store(found);
    }
    standing = new Standing(found, peers, rest.isVoteQuorum(), isStrict);
  }

  private void store(Divergence found) {
    try {
      if (data.isPresent()) {
        DivergenceMarks.write(data.get(), found);
      }
    } catch (IOException e) {
      LOG.error("replica {}: cannot record that it has diverged: {}", self, e.toString());
    }
  }

  /** The finding, if it makes the replica unhealthy. Any thread, like all below. */
  Optional<String> fault() {
    return Optional.of(standing).filter(Standing::isUnhealthy).map(Standing::describe);
  }

  /** The finding, if it does not. */
  Optional<String> warning() {
    return Optional.of(standing)
        .filter(now -> now.found.isFound() && !now.isUnhealthy())
        .map(Standing::describe);
  }

  /** Whether clients must do without this member. In a split group, only the votes are counted. */
  public boolean isOutvoted(int peer) {
    Standing now = standing;
    return now.isMinority && now.peers.contains(peer);
  }

  /** The first instance that differs, or 0. */
  long instance() {
    return standing.found.first();
  }

  /** Adds its fields of {@code /status}. */
  void addTo(ObjectNode json) {
    json.put("divergedAt", instance());
    standing.peers.forEach(json.putArray("divergedPeers")::add);
  }
}
