package dev.lockstep.storage;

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
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The values that a restored group orders first: those for which the survivors of a lost quorum had
 * voted after the last stored decision. No certificate of them can be made any more. So every
 * restored member starts as if it had voted for them in the first regency of the new generation,
 * which binds every leader.
 *
 * @param values for the instances after the backup's, without a gap
 */
@NullMarked
public record CarriedValues(List<Value> values) {
  public static final CarriedValues NONE = new CarriedValues(List.of());

  /**
   * @param isProven whether a correct replica has voted for it, or it holds no request
   */
  public record Value(Batch batch, List<Request> bodies, boolean isProven) {}

  /** What the survivors say of one value. A lock ranks above a vote of its regency. */
  private static final class Candidate {
    private final Record.Wrote wrote;
    private final Set<Integer> holders = new HashSet<>();
    private long regency = -1;
    private boolean isLocked;

    Candidate(Record.Wrote wrote) {
      this.wrote = wrote;
    }

    void count(int survivor, Record vote) {
      if (vote instanceof Record.Wrote other && other.batch().equals(wrote.batch())) {
        count(survivor, other.regency(), false);
      } else if (vote instanceof Record.Locked lock
          && lock.digest().equals(wrote.batch().digest())) {
        count(survivor, lock.regency(), true);
      }
    }

    private void count(int survivor, long in, boolean isLock) {
      holders.add(survivor);
      if (in >= regency) {
        isLocked = isLock || (in == regency && isLocked);
        regency = in;
      }
    }
  }

  /**
   * Chooses the value of the highest regency for each instance. Once a value is decided, correct
   * replicas vote for no other in a later regency. One that was never decided does no harm, because
   * its clients were not told that it failed.
   *
   * @param state the copy that is restored
   * @param after its last instance
   * @param others copies of other replicas of that generation, one of each, which reach no further
   * @param views those that {@code state} proves
   */
  public static CarriedValues choose(Path state, long after, List<Path> others, ProvenViews views)
      throws IOException {
    List<List<Record>> votes = new ArrayList<>();
    votes.add(UndecidedVotes.read(state, views.first().codecLimits()));
    for (Path other : others) {
      votes.add(UndecidedVotes.read(other, views.first().codecLimits()));
    }
    if (votes.stream().allMatch(List::isEmpty)) {
      return NONE;
    }
    int window = views.first().window();
    TreeMap<Long, Digest> headers = lastHeaders(state, views);
    List<Value> values = new ArrayList<>();
    for (long instance = after + 1; instance <= after + window; instance++) {
      View view = views.at(instance);
      Digest ancestor = headers.getOrDefault(instance - window, Digest.ZERO);
      int needed = QuorumRule.STANDARD.oneCorrect(view);
      values.add(
          best(votes, view, instance, ancestor)
              .filter(best -> !best.wrote.batch().references().isEmpty())
              .map(
                  best ->
                      new Value(
                          best.wrote.batch(), best.wrote.bodies(), best.holders.size() >= needed))
              .orElse(new Value(Batch.noop(view.id(), instance, ancestor), List.of(), true)));
    }
    while (!values.isEmpty() && values.get(values.size() - 1).bodies.isEmpty()) {
      values.remove(values.size() - 1);
    }
    return new CarriedValues(List.copyOf(values));
  }

  private static Optional<Candidate> best(
      List<List<Record>> votes, View view, long instance, Digest ancestor) {
    List<Candidate> candidates =
        votes.stream()
            .flatMap(List::stream)
            .filter(Record.Wrote.class::isInstance)
            .map(Record.Wrote.class::cast)
            .filter(each -> ValidityRule.STANDARD.isStatic(each.batch(), view, instance, ancestor))
            .filter(CarriedValues::hasItsBodies)
            .map(Candidate::new)
            .toList();
    for (Candidate candidate : candidates) {
      for (int survivor = 0; survivor < votes.size(); survivor++) {
        for (Record vote : votes.get(survivor)) {
          candidate.count(survivor, vote);
        }
      }
    }
    // The digest comes last, so that the order of the survivors does not matter.
    return candidates.stream()
        .max(
            Comparator.<Candidate>comparingLong(each -> each.regency)
                .thenComparing(each -> each.isLocked)
                .thenComparingInt(each -> each.holders.size())
                .thenComparingLong(each -> each.wrote.batch().digest().a()));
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

  /** The instances whose requests a faulty replica may have made up. */
  public List<Long> unproven() {
    return values.stream()
        .filter(each -> !each.isProven)
        .map(each -> each.batch.instance())
        .toList();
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
