package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.DrawnRange;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.SequenceState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The positions of all sequences. They are replicated state: the engine's own sequences are set
 * from here before anything uses them. The service thread writes; any thread reads.
 */
@NullMarked
public final class Sequences {
  private final Map<String, SequenceState> states = new ConcurrentSkipListMap<>();

  /**
   * By sequence, the position in the order of the definition that last made, renamed or moved it.
   * It is part of the name by which clients reserve, so that older reservations are not used.
   * Positions count from the floor of the last restore, so a lower one shows that the sequence was
   * not set since.
   */
  private final Map<String, Long> generations = new ConcurrentSkipListMap<>();

  /** By sequence; see {@link DrawnId#isAhead}. */
  private final Map<String, Lease> leases = new ConcurrentSkipListMap<>();

  private volatile long floor;
  private long command;
  private boolean hasEndedLease;

  /** Only this holder has moved a sequence since a position of the order. */
  private record Lease(long holder, long since) {
    static final Lease NONE = new Lease(0, 0);
  }

  public Sequences() {}

  /** Before each ordered command, with the floor of its context and its position. */
  public void enter(long numberFloor, long position) {
    floor = numberFloor;
    command = position;
    hasEndedLease = false;
  }

  /** Whether the present command has. */
  public boolean hasEndedLease() {
    return hasEndedLease;
  }

  /** Whether a value may still be used. One from a lease that this replica has yet to see may. */
  public boolean isCurrent(String sequence, DrawnId id) {
    return !id.isAhead() || id.position() >= leases.getOrDefault(sequence, Lease.NONE).since;
  }

  private Lease lend(String sequence, long holder) {
    Lease lease = new Lease(holder, command);
    hasEndedLease |= leases.put(sequence, lease) != null;
    return lease;
  }

  /** Whether a discarded history may have given out its next values. A cycle repeats anyway. */
  public boolean isHeld(String sequence) {
    return Objects.requireNonNull(generations.get(sequence)) < floor && !state(sequence).cycle();
  }

  /** Where the sequences that wait since a restore would be after so many more values. */
  public Map<String, SequenceState> raised(int count) throws RefusedSql {
    Map<String, SequenceState> raised = new TreeMap<>();
    for (String name : states.keySet()) {
      if (isHeld(name) && state(name).next() != null) {
        SequenceState after = state(name).afterDrawing(count);
        if (after == null || after.next() == null) {
          throw Refusals.of(
              "22023",
              "sequence %s would have no value left after %d more; set it by hand, or skip fewer"
                  .formatted(name, count));
        }
        raised.put(name, after);
      }
    }
    return raised;
  }

  /** A copy, by name. */
  public Map<String, SequenceState> states() {
    return new TreeMap<>(states);
  }

  /** The name by which clients reserve values of a sequence. */
  public String source(String sequence) {
    return generations.get(sequence) + ":" + sequence;
  }

  /** Null if it is not the source of a sequence, or not any more. */
  public @Nullable String sequenceOf(String source) {
    String sequence = source.substring(source.indexOf(':') + 1);
    return states.containsKey(sequence) && source(sequence).equals(source) ? sequence : null;
  }

  private String known(String source) throws RefusedSql {
    String sequence = sequenceOf(source);
    if (sequence == null) {
      throw Refusals.of("40001", "a schema change has moved or removed the sequence; run it again");
    }
    return sequence;
  }

  private SequenceState state(String sequence) {
    return Objects.requireNonNull(states.get(sequence));
  }

  /** The value that a reserved number stands for; clients count on beyond a sequence's end. */
  public long value(String source, long reserved) throws RefusedSql {
    String sequence = known(source);
    Long value = state(sequence).wrap(reserved);
    if (value == null) {
      throw exhausted(sequence);
    }
    return value;
  }

  public static RefusedSql held(String sequence) {
    return Refusals.of(
        "55000",
        "the database was restored, so sequence "
            + sequence
            + " may have given out its next values before; run 'lockstep sql raise-sequences DIR --by N', or set it to a new value");
  }

  private RefusedSql exhausted(String sequence) {
    return Refusals.of("2200H", "sequence " + sequence + " has run out of numbers");
  }

  /** The state in which a sequence gives the first value of a range next. */
  public SequenceState startOf(DrawnRange range) throws RefusedSql {
    return state(known(range.source())).at(value(range.source(), range.first()), false);
  }

  /** Takes values; all that are left if there are fewer. Returns the first. */
  private long take(String sequence, int count) throws RefusedSql {
    SequenceState before = state(sequence);
    Long first = before.next();
    if (first == null) {
      throw exhausted(sequence);
    } else if (isHeld(sequence)) {
      throw held(sequence);
    }
    SequenceState after = before.afterDrawing(count);
    states.put(sequence, after == null ? before.exhausted() : after);

    return first;
  }

  public SqlReply reserve(SqlCommand.Reserve reserve) {
    if (reserve.count() < 1) {
      return SqlReply.Failed.of("22023", "at least one value must be reserved");
    }
    try {
      String sequence = known(reserve.source());

      long first = take(sequence, reserve.count());
      Lease lease = leases.get(sequence);
      if (lease == null || lease.holder != reserve.holder()) {
        lease = lend(sequence, reserve.holder());
      }
      return new SqlReply.Reserved(first, state(sequence).increment(), lease.since, command);
    } catch (RefusedSql e) {
      return new SqlReply.Failed(e.failure());
    }
  }

  /** A committed transaction has called {@code setval}. */
  public void set(Map<String, SequenceState> moved) {
    moved.forEach(states::replace);
    moved.keySet().stream()
        .filter(leases::containsKey)
        .forEach(name -> lend(name, Lease.NONE.holder));
    moved
        .keySet()
        .forEach(name -> generations.computeIfPresent(name, (any, old) -> Math.max(old, floor)));
  }

  /** A statement has called {@code setval}. Makes all of its moves, or none. */
  public SqlReply move(List<SequenceMove> moves) {
    Map<String, SequenceState> moved = new TreeMap<>();
    for (SequenceMove move : moves) {
      SequenceState from = at(move.sequence(), move.from());
      SequenceState to = at(move.sequence(), move.to());
      if (from == null || to == null || !isStill(move.sequence(), from)) {
        return new SqlReply.Failed(SqlFailure.conflict());
      }
      moved.put(move.sequence(), to);
    }
    set(moved);
    return new SqlReply.Done();
  }

  private @Nullable SequenceState at(String sequence, SequenceMove.Place place) {
    SequenceState now = states.get(sequence);
    return now == null || place.value() < now.min() || place.value() > now.max()
        ? null
        : now.at(place.value(), place.isCalled());
  }

  /** Whether a sequence goes on as it would have from an earlier state. */
  public boolean isStill(String sequence, SequenceState earlier) {
    return states.containsKey(sequence) && state(sequence).continuesLike(earlier);
  }

  /** Takes the sequences over from the engine after the definition at a position of the order. */
  public void adopt(Map<String, SequenceState> now, long position) {
    Map<String, SequenceState> held = states();
    held.keySet().removeIf(name -> !isHeld(name));
    states.keySet().retainAll(now.keySet());

    generations.keySet().retainAll(now.keySet());
    leases.keySet().retainAll(now.keySet());
    now.forEach((name, state) -> {
      SequenceState before = states.put(name, state);
      if (before == null || !before.continuesLike(state)) {
        // Neither another name nor other limits raise a sequence.
        boolean staysHeld =
            held.entrySet().stream()
                .filter(old ->
                    before == null ? !now.containsKey(old.getKey()) : old.getKey().equals(name))
                .anyMatch(old -> Objects.equals(old.getValue().next(), state.next()));
        generations.put(name, staysHeld ? position : floor + position);
      }
    });
  }

  public Sequences copy() {
    Sequences copy = new Sequences();
    copy.states.putAll(states);
    copy.generations.putAll(generations);
    copy.leases.putAll(leases);
    return copy;
  }

  /** Undoes all since a {@link #copy}. No statement runs. */
  public void returnTo(Sequences earlier) {
    states.clear();
    states.putAll(earlier.states);
    generations.clear();
    generations.putAll(earlier.generations);
    leases.clear();
    leases.putAll(earlier.leases);
  }

  void write(ByteWriter out) {
    SequenceState.write(out, states);
    generations.values().forEach(out::i64);
    out.i32(leases.size());
    leases.forEach((name, lease) -> out.text(name).i64(lease.holder).i64(lease.since));
  }

  void read(ByteReader in) throws RefusedException {
    states.putAll(SequenceState.read(in));
    for (String name : states.keySet()) {
      generations.put(name, in.i64());
    }
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      leases.put(in.string(Integer.MAX_VALUE), new Lease(in.i64(), in.i64()));
    }
  }
}
