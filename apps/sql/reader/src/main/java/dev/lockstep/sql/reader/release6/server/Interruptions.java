package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * What the last transactions that the group has interrupted need to give the same results again:
 * their time, their seed, and the values that a lease has drawn. Part of the {@link Version4State}.
 */
@NullMarked
final class Interruptions {

  private static final int KEPT = 256;

  /** No client can date its transaction back by more. */
  private static final long AGE_MICROS_MAX = 3_600_000_000L;

  private final Map<TransactionKey, Plan.Circumstances> kept = new LinkedHashMap<>();

  /** The lease that yielded last, and the sequences before and after it, by their sources. */
  private TransactionKey yielded = new TransactionKey(new UUID(0, 0), 0);

  private Map<String, SequenceState> before = new TreeMap<>();
  private Map<String, SequenceState> after = new TreeMap<>();

  void add(TransactionKey key, Plan.Circumstances circumstances) {
    kept.put(key, circumstances);
    if (kept.size() > KEPT) {
      kept.remove(kept.keySet().iterator().next());
    }
  }

  /** The circumstances of an interrupted transaction, once; otherwise the present ones. */
  Plan.Circumstances take(TransactionKey key, Plan.Circumstances present) {
    Plan.Circumstances earlier = kept.remove(key);
    return earlier == null || present.timestampMicros() - earlier.timestampMicros() > AGE_MICROS_MAX
        ? present
        : earlier;
  }

  /** A lease that began with the earlier sequences has yielded. What it has drawn stays drawn. */
  void addDrawn(TransactionKey holder, Sequences earlier, Sequences now) {
    yielded = holder;
    before = new TreeMap<>();
    after = new TreeMap<>();
    earlier
        .states()
        .forEach((name, state) -> {
          if (!now.isStill(name, state)) {
            before.put(now.source(name), state);
          }
        });
    now.states().forEach((name, state) -> after.put(now.source(name), state));
    after.keySet().retainAll(before.keySet());
  }

  /** Lets it draw the same values again from each sequence that nobody has used meanwhile. */
  void returnDrawn(TransactionKey holder, Sequences sequences) {
    if (holder.equals(yielded)) {
      Map<String, SequenceState> now = sequences.states();
      before.forEach((source, state) -> {
        String name = sequences.sequenceOf(source);
        if (name != null && Objects.equals(now.get(name), after.get(source))) {
          sequences.set(Map.of(name, state));
        }
      });
      before.clear();
      after.clear();
    }
  }

  void write(ByteWriter out) {
    out.i32(kept.size());
    kept.forEach((key, each) -> write(out, key, each));
    write(out, yielded);
    SequenceState.write(out, before);
    SequenceState.write(out, after);
  }

  static void write(ByteWriter out, TransactionKey key, Plan.Circumstances circumstances) {
    write(out, key);
    out.i64(circumstances.timestampMicros()).i64(circumstances.seed());
  }

  private static void write(ByteWriter out, TransactionKey key) {
    out.i64(key.client().getMostSignificantBits())
        .i64(key.client().getLeastSignificantBits())
        .i64(key.number());
  }

  void read(ByteReader in) throws RefusedException {
    for (int i = in.count(5 * Long.BYTES); i > 0; i--) {
      add(readKey(in), new Plan.Circumstances(in.i64(), in.i64()));
    }
    yielded = readKey(in);
    before = new TreeMap<>(SequenceState.read(in));
    after = new TreeMap<>(SequenceState.read(in));
  }

  static TransactionKey readKey(ByteReader in) throws RefusedException {
    return new TransactionKey(new UUID(in.i64(), in.i64()), in.i64());
  }
}
