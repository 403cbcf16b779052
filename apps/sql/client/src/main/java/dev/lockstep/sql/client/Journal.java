package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Notes;
import dev.lockstep.sql.message.SessionMessage.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The effects that a transaction's statements have had, and the members that have run them. One
 * thread at a time.
 */
@NullMarked
final class Journal {
  /** What an effect takes in a certificate beside its bytes. */
  private static final int EFFECT_BYTES = 4;

  /** Of the statements that it keeps for {@link #calls}. */
  private static final long CALL_BYTES_MAX = 8 << 20;

  /** An effect, and what holds for the transaction up to it. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Entry(
      byte[] effect,
      byte[] digest,
      int index,
      @Nullable Call call,
      long bytes,
      long callBytes,
      boolean publishes,
      boolean defines,
      boolean defers) {}

  private final List<Entry> entries =
      new ArrayList<>(
          List.of(
              new Entry(
                  new byte[0],
                  Certificate.start(),
                  Position.NO_CALL,
                  null,
                  0,
                  0,
                  false,
                  false,
                  false)));

  private List<Integer> members = List.of();
  private List<Integer> savepoints = List.of();
  private int lastCall = Position.NO_CALL;

  int count() {
    return entries.size() - 1;
  }

  long bytes() {
    return entries.getLast().bytes;
  }

  /** Whether its commit has to be ordered. */
  boolean publishes() {
    return entries.getLast().publishes;
  }

  /** Whether it has changed the schema. */
  boolean defines() {
    return entries.getLast().defines;
  }

  /** Whether deferred constraints have still to be checked. */
  boolean defers() {
    return entries.getLast().defers;
  }

  /** The replicas that have run its effects. */
  List<Integer> members() {
    return count() == 0 ? List.of() : members;
  }

  /** See {@link Position#call}. */
  int lastCall() {
    return lastCall;
  }

  /** A call has succeeded, with or without an effect. */
  void onDone(Call call) {
    lastCall = call.index();
  }

  /** See {@link Position#savepoints}. */
  void setSavepoints(List<Integer> calls) {
    savepoints = calls;
  }

  Position position() {
    return new Position(count(), entries.getLast().digest, lastCall, savepoints);
  }

  /**
   * @param callBytes of the call's step
   */
  void add(Call call, long callBytes, byte[] effect, Notes notes, Collection<Integer> runBy) {
    Entry last = entries.getLast();
    members = List.copyOf(runBy);
    entries.add(
        new Entry(
            effect,
            Certificate.link(last.digest, effect),
            call.index(),
            last.callBytes + callBytes <= CALL_BYTES_MAX ? call : null,
            last.bytes + effect.length + EFFECT_BYTES,
            last.callBytes + callBytes,
            last.publishes || notes.has(Notes.Flag.PUBLISHES),
            last.defines || notes.has(Notes.Flag.DEFINES),
            notes.has(Notes.Flag.DEFERS)));
  }

  /** Forgets the calls after this one; returns whether there were any. */
  boolean truncate(int call) {
    boolean any = call < lastCall;
    lastCall = Math.min(lastCall, call);
    while (entries.getLast().index > call) {
      entries.removeLast();
    }
    return any;
  }

  List<byte[]> effects() {
    return entries.stream().skip(1).map(Entry::effect).toList();
  }

  /** Those that have had the effects; null if they were too long to be kept. */
  @Nullable List<Call> calls() {
    return entries.getLast().callBytes > CALL_BYTES_MAX
        ? null
        : entries.stream().skip(1).map(each -> Objects.requireNonNull(each.call)).toList();
  }
}
