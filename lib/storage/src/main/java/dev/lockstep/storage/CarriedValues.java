package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.rules.ValidityRule;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The values that a restored group orders first: those for which the survivors of a lost quorum had
 * voted after the last stored decision. No certificate of them can be made any more. So every
 * restored member starts as if it had voted for them in the first regency of the new generation,
 * which binds every leader.
 *
 * @param values for the instances after the backup's, without a gap
 * @param obstacle why the votes that follow these cannot be carried; null if none follow
 */
@NullMarked
public record CarriedValues(List<Value> values, @Nullable Obstacle obstacle) {
  public static final CarriedValues NONE = new CarriedValues(List.of(), null);

  /** A batch with its requests. */
  public record Value(Batch batch, List<Request> bodies) {}

  /**
   * A value that may have been acknowledged. Later ones would run on another state without it.
   *
   * @param holders the copies that have a vote for it
   * @param isWhole whether it lacks only enough of them, and not its requests
   */
  public record Obstacle(long instance, List<Path> holders, boolean isWhole) {}

  /** Whose word makes a value genuine. */
  public interface Witnesses {
    /** Whether the operator takes the word of this copy alone. */
    boolean isTrusted(Path copy);

    /** Whether a request of an instance has the signature of its client. */
    boolean isSigned(Request request, long instance);

    /** How many others must have voted for a value. */
    default int needed(View view) {
      return QuorumRule.STANDARD.oneCorrect(view);
    }
  }

  /** What the survivors say of one value. */
  private static final class Candidate {
    /**
     * The highest vote in each copy, whose replica id proves nothing. A lock ranks above a WRITE of
     * its regency.
     */
    private final Map<Path, Long> ranks = new LinkedHashMap<>();

    private final List<Record.Wrote> copies = new ArrayList<>();

    void count(Path copy, long regency, boolean isLock) {
      ranks.merge(copy, 2 * Math.min(regency, Long.MAX_VALUE / 2) + (isLock ? 1 : 0), Math::max);
    }

    long claimedRank() {
      return Collections.max(ranks.values());
    }

    /** What so many replicas have reached, or -1. */
    long rankOf(int replicas) {
      return ranks.values().stream()
          .sorted(Comparator.reverseOrder())
          .skip(replicas - 1L)
          .findFirst()
          .orElse(-1L);
    }

    long rankOfTrusted(Witnesses witnesses) {
      return ranks.entrySet().stream()
          .filter(each -> witnesses.isTrusted(each.getKey()))
          .mapToLong(Map.Entry::getValue)
          .max()
          .orElse(-1);
    }

    boolean isEmpty() {
      return !copies.isEmpty() && copies.get(0).batch().references().isEmpty();
    }
  }

  /**
   * Chooses the value of the highest regency for each instance. Once a value is decided, correct
   * replicas vote for no other in a later regency. One that was never decided does no harm, because
   * its clients were not told that it failed. Votes carry no proof, so a correct replica must stand
   * for both the value and its rank (F109).
   *
   * @param state the copy that is restored
   * @param after its last instance
   * @param others copies of other replicas of that generation, one of each, which reach no further
   * @param views those that {@code state} proves
   */
  public static CarriedValues choose(
      Path state, long after, List<Path> others, ProvenViews views, Witnesses witnesses)
      throws IOException {
    Map<Long, Map<Digest, Candidate>> votes = new TreeMap<>();
    for (Path copy : Stream.concat(Stream.of(state), others.stream()).toList()) {
      read(copy, views.first().codecLimits(), votes);
    }
    votes.keySet().removeIf(instance -> instance <= after);
    votes
        .values()
        .removeIf(candidates -> candidates.values().stream().allMatch(Candidate::isEmpty));
    if (votes.isEmpty()) {
      return NONE;
    }
    int window = views.first().window();
    TreeMap<Long, Digest> headers = lastHeaders(state, views);
    TreeMap<Long, Value> chosen = new TreeMap<>();
    Obstacle obstacle = null;
    for (Map.Entry<Long, Map<Digest, Candidate>> each : votes.entrySet()) {
      long instance = each.getKey();
      View view = views.at(instance);
      List<Candidate> ranked = ranked(each.getValue());
      Candidate best = ranked.get(0);
      long least = ranked.size() > 1 ? ranked.get(1).claimedRank() : 0;
      boolean isProven = best.rankOf(witnesses.needed(view)) >= least;
      Digest ancestor = headers.getOrDefault(instance - window, Digest.ZERO);
      Optional<Record.Wrote> whole =
          best.copies.stream()
              .filter(copy -> instance <= after + window && hasItsBodies(copy))
              .filter(
                  copy -> ValidityRule.STANDARD.isStatic(copy.batch(), view, instance, ancestor))
              .filter(copy -> isProven || isSigned(copy, view, witnesses))
              .findFirst();
      if (whole.isEmpty() || !(isProven || best.rankOfTrusted(witnesses) >= least)) {
        obstacle = new Obstacle(instance, List.copyOf(best.ranks.keySet()), whole.isPresent());
        break;
      } else if (!best.isEmpty()) {
        chosen.put(instance, new Value(whole.get().batch(), whole.get().bodies()));
      }
    }
    List<Value> values = new ArrayList<>();
    for (long instance = after + 1; !chosen.isEmpty() && instance <= chosen.lastKey(); instance++) {
      Batch noop =
          Batch.noop(
              views.at(instance).id(),
              instance,
              headers.getOrDefault(instance - window, Digest.ZERO));
      values.add(chosen.getOrDefault(instance, new Value(noop, List.of())));
    }
    return new CarriedValues(List.copyOf(values), obstacle);
  }

  private static void read(Path copy, CodecLimits limits, Map<Long, Map<Digest, Candidate>> votes)
      throws IOException {
    BiFunction<Long, Digest, Candidate> candidates =
        (instance, digest) ->
            votes
                .computeIfAbsent(instance, any -> new HashMap<>())
                .computeIfAbsent(digest, any -> new Candidate());
    for (Record vote : UndecidedVotes.read(copy, limits)) {
      if (vote instanceof Record.Wrote wrote) {
        Candidate candidate = candidates.apply(wrote.instance(), wrote.batch().digest());
        candidate.count(copy, wrote.regency(), false);
        candidate.copies.add(wrote);
      } else if (vote instanceof Record.Locked lock) {
        candidates.apply(lock.instance(), lock.digest()).count(copy, lock.regency(), true);
      }
    }
  }

  /** The best first. The digest comes last, so that the order of the survivors does not matter. */
  private static List<Candidate> ranked(Map<Digest, Candidate> candidates) {
    return candidates.entrySet().stream()
        .sorted(
            Comparator.<Map.Entry<Digest, Candidate>>comparingLong(
                    each -> each.getValue().claimedRank())
                .thenComparingInt(each -> each.getValue().ranks.size())
                .thenComparingLong(each -> each.getKey().a())
                .reversed())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static boolean isSigned(Record.Wrote wrote, View view, Witnesses witnesses) {
    return !view.requestsAreSigned()
        || wrote.bodies().stream().allMatch(body -> witnesses.isSigned(body, wrote.instance()));
  }

  private static boolean hasItsBodies(Record.Wrote wrote) {
    Set<Digest> there = wrote.bodies().stream().map(Request::digest).collect(Collectors.toSet());
    return wrote.batch().references().stream().map(Reference::digest).allMatch(there::contains);
  }

  /** The header digests of the last W instances of a copy. */
  private static TreeMap<Long, Digest> lastHeaders(Path state, ProvenViews views)
      throws IOException {
    TreeMap<Long, Digest> headers = new TreeMap<>();
    headers.put(0L, Digest.ZERO);
    try (CheckpointReader newest = CheckpointStore.readNewest(state, views.domains().founding())) {
      if (newest != null) {
        CheckpointHead head =
            CheckpointHead.decode(newest.manifest().head(), views.first().codecLimits());
        long instance = head.instance() - head.headers().size();
        for (Digest header : head.headers()) {
          headers.put(++instance, header);
        }
      }
    } catch (DecodeException e) {
      throw new LogException(
          "the checkpoint in " + state + " cannot be read: " + e.getMessage(), e);
    }
    new LogReader(state, views.first().codecLimits())
        .read(
            new LogReader.Visitor() {
              @Override
              public void onEntry(LogReader.Entry entry) {
                long next = headers.lastKey() + 1;
                if (entry.record() instanceof Record.Decided decided
                    && decided.batch().instance() == next) {
                  Digest before = headers.lastEntry().getValue();
                  headers.put(next, LogVerifier.header(next, before, decided.batch().digest()));
                  headers.headMap(next - views.first().window(), true).clear();
                }
              }

              @Override
              public void onProblem(String problem) throws IOException {
                throw new LogException(state + ": " + problem);
              }
            });
    return headers;
  }

  /** Without the instances after this one. */
  public CarriedValues until(long last) {
    return new CarriedValues(
        values.stream().filter(each -> each.batch.instance() <= last).toList(),
        obstacle == null || obstacle.instance > last ? null : obstacle);
  }

  /** Equal on all machines that have chosen the same. */
  public Digest digest() {
    Encoder out = new Encoder().label("LOCKSTEP-CARRIED");
    values.forEach(each -> out.digest(each.batch.digest()));
    return out.hash();
  }

  /** The votes with which a replica starts, given the views of the new generation. */
  List<Record> votesOf(int replica, ProvenViews views) {
    List<Record> votes = new ArrayList<>();
    for (Value value : values) {
      Batch.Header old = value.batch.header();
      View view = views.at(old.instance());
      Batch batch =
          new Batch(
              new Batch.Header(
                  view.id(),
                  old.instance(),
                  old.timestampMicros(),
                  old.nonceSeed(),
                  0,
                  old.ancestor()),
              value.batch.references());
      if (view.contains(replica)) {
        votes.add(new Record.Wrote(old.instance(), 0, batch, value.bodies));
        if (view.byzantine()) {
          votes.add(new Record.Locked(old.instance(), 0, batch.digest()));
        }
      }
    }
    return votes;
  }
}
