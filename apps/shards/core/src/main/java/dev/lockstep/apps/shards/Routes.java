package dev.lockstep.apps.shards;

import dev.lockstep.api.ExecutionRule;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows of the owners of keys, and of which groups answer.
 *
 * <p>A group's claims count only for keys that the client attributes to that group, or to a group
 * that fails to serve them. So only the first group and former owners can misdirect calls for the
 * keys of a working group.
 */
@NullMarked
final class Routes {
  /** After this silence a group must answer a read before it is sent a command. */
  static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long ASK_OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Map<String, Link> links = new LinkedHashMap<>();
  private final Map<String, Long> othersAskedAt = new HashMap<>();
  private volatile RangeMap map;
  private @Nullable GroupStatus firstAnswer;

  Routes(Groups groups) {
    groups.all().forEach(group -> links.put(group.name(), new Link(group)));
    map = RangeMap.of(groups.all().get(0).name(), 0);
  }

  RangeMap map() {
    return map;
  }

  @Nullable Link link(String group) {
    return links.get(group);
  }

  /** Whether all groups are known to record their handovers. The others are asked for news. */
  boolean haveTenures() {
    List<Link> older =
        links.values().stream()
            .filter(link ->
                !ExecutionRule.SHARD_TENURES.holdsUnder(link.group.proxy().view().rulesVersion()))
            .toList();
    older.forEach(Link::probe);
    return older.isEmpty();
  }

  synchronized void learn(Claim claim, String formerOwner) {
    map = map.learn(claim, formerOwner);
  }

  private synchronized void learn(GroupStatus status, String formerOwner) {
    firstAnswer = firstAnswer == null ? status : firstAnswer;
    Groups.requireOneStore(List.of(firstAnswer, status));
    status.map().claims().forEach(claim -> learn(claim, formerOwner));
  }

  /** Asks all other groups where the keys of this one are, unless that has just been done. */
  void askOthersAbout(String group) {
    synchronized (this) {
      long now = System.nanoTime();
      Long last = othersAskedAt.get(group);
      if (last != null && now - last < ASK_OTHERS_NANOS) {
        return;
      }
      othersAskedAt.put(group, now);
    }
    links.values().stream()
        .filter(link -> !link.group.name().equals(group))
        .forEach(link -> link.probe().thenAccept(status -> learn(status, group)));
  }

  /** One group, and when it was last heard. */
  final class Link {
    private final Group group;
    private volatile long heardAt = System.nanoTime() - SILENCE_NANOS;
    private volatile @Nullable ShardException problem;
    private @Nullable CompletableFuture<GroupStatus> probe;

    private Link(Group group) {
      this.group = group;
    }

    Group group() {
      return group;
    }

    boolean isResponsive(long now) {
      return now - heardAt < SILENCE_NANOS;
    }

    void heard() {
      heardAt = System.nanoTime();
    }

    /** Why the group must not be used, by its latest status. */
    @Nullable ShardException problem() {
      return problem;
    }

    /** Reads the group's status, unless that is in flight. */
    synchronized CompletableFuture<GroupStatus> probe() {
      if (probe == null || probe.isDone()) {
        probe = group.statusAsync().thenApply(this::accept).whenComplete(this::noteProblem);
      }
      return probe;
    }

    private GroupStatus accept(GroupStatus status) {
      learn(group.check(status), group.name());
      heard();
      return status;
    }

    private void noteProblem(@Nullable GroupStatus status, @Nullable Throwable failure) {
      problem = failure != null && Futures.unwrap(failure) instanceof ShardException e ? e : null;
    }
  }
}
