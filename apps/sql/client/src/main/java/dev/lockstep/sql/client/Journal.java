package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.CommitteeMessage.Position;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.Notes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The effects that a transaction's statements have had, with their endorsements, and its
 * savepoints. One thread at a time.
 */
@NullMarked
final class Journal {
  /** What an effect takes in a certificate beside its bytes. */
  private static final int EFFECT_BYTES = 4;

  /** An effect, and what holds for the transaction up to it. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Entry(
      byte[] effect,
      byte[] digest,
      Map<Integer, Endorsement> endorsements,
      long bytes,
      boolean publishes,
      boolean defines,
      boolean defers) {}

  /** A savepoint, and how many effects came before it. */
  record Mark(String name, int count) {}

  /** Some effects, and the position at which they begin. */
  record Piece(Position from, Certificate certificate) {}

  private final long transaction;
  private final List<Entry> entries =
      new ArrayList<>(
          List.of(new Entry(new byte[0], Certificate.start(), Map.of(), 0, false, false, false)));
  private final List<Mark> marks = new ArrayList<>();

  Journal(long transaction) {
    this.transaction = transaction;
  }

  int count() {
    return entries.size() - 1;
  }

  private Entry last() {
    return entries.get(count());
  }

  long bytes() {
    return last().bytes;
  }

  /** Whether its commit has to be ordered. */
  boolean publishes() {
    return last().publishes;
  }

  /** Whether it has changed the schema. */
  boolean defines() {
    return last().defines;
  }

  /** Whether deferred constraints have still to be checked. */
  boolean defers() {
    return last().defers;
  }

  /** The replicas that have run its last effect. */
  List<Integer> endorsers() {
    return List.copyOf(last().endorsements.keySet());
  }

  List<Mark> marks() {
    return marks;
  }

  Position position() {
    return positionAt(count());
  }

  Position positionAt(int count) {
    return new Position(
        count, entries.get(count).digest, marks.stream().map(Mark::count).distinct().toList());
  }

  void add(byte[] effect, Notes notes, Map<Integer, Endorsement> endorsements) {
    entries.add(
        new Entry(
            effect,
            Certificate.link(last().digest, effect),
            endorsements,
            bytes() + effect.length + EFFECT_BYTES,
            publishes() || notes.has(Notes.Flag.PUBLISHES),
            defines() || notes.has(Notes.Flag.DEFINES),
            notes.has(Notes.Flag.DEFERS)));
  }

  /** Forgets the effects after so many; returns whether there were any. */
  boolean truncate(int count) {
    boolean any = count < count();
    entries.subList(count + 1, entries.size()).clear();
    return any;
  }

  Certificate certificate(int from, int to) {
    return new Certificate(
        transaction,
        entries.get(from).digest,
        entries.subList(from + 1, to + 1).stream().map(Entry::effect).toList(),
        entries.get(to).endorsements);
  }

  /**
   * All effects, cut at the savepoints and wherever a piece of several would have more than so many
   * bytes.
   */
  List<Piece> pieces(int bytesMax) {
    Set<Integer> cuts = Set.copyOf(position().savepoints());
    List<Piece> pieces = new ArrayList<>();
    int from = 0;
    for (int to = 1; to <= count(); to++) {
      if (to == count()
          || cuts.contains(to)
          || entries.get(to + 1).bytes - entries.get(from).bytes > bytesMax) {
        pieces.add(new Piece(positionAt(from), certificate(from, to)));
        from = to;
      }
    }
    return pieces;
  }
}
