package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.InvalidValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Turns what is wrong in single records into warnings, because users cannot mend a feed. */
@NullMarked
final class OddRecords {
  private static final int SHOWN = 5;

  /** With more, the feed's format has probably changed. */
  private static final int MAX_SKIPPED = 100;

  private final List<String> shown = new ArrayList<>();
  private Supplier<String> place = () -> "";
  private int problems;
  private int skipped;

  /** The supplier names the file and the position of the record that is being read. */
  void locateWith(Supplier<String> supplier) {
    place = supplier;
  }

  /** Reads a field that has a cautious substitute. */
  <T> T orElse(Supplier<T> field, T substitute) {
    try {
      return field.get();
    } catch (InvalidValue e) {
      note(e.getMessage() + "; the field is ignored");
      return substitute;
    }
  }

  /** Reads a record, or an entry of one, that may name affected software. */
  void orSkip(Runnable entry) {
    try {
      entry.run();
    } catch (InvalidValue e) {
      note(e.getMessage() + "; the entry is skipped");
      if (++skipped > MAX_SKIPPED) {
        throw new LimitExceeded(
            "more than " + MAX_SKIPPED + " entries cannot be read; here " + e.getMessage());
      }
    }
  }

  private void note(String problem) {
    if (++problems <= SHOWN) {
      shown.add(place.get() + ": " + problem);
    }
  }

  int skipped() {
    return skipped;
  }

  List<String> warnings() {
    List<String> warnings = new ArrayList<>(shown);
    if (problems > SHOWN) {
      warnings.add("further odd fields and entries in the feeds: " + (problems - SHOWN));
    }
    return warnings;
  }
}
