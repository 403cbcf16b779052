package dev.lockstep.apps.shards;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Sentences about ranges. Equal sentences about neighbouring ranges become one. */
@NullMarked
final class RangeNotes {
  /** Stands for the range in a sentence. No group's name has these characters. */
  static final String RANGE = "<range>";

  private final Map<String, List<KeyRange>> ranges = new LinkedHashMap<>();

  /** The ranges of one sentence must come in the order of their keys. */
  void add(KeyRange range, String sentence) {
    List<KeyRange> all = ranges.computeIfAbsent(sentence, any -> new ArrayList<>());
    int last = all.size() - 1;
    if (last >= 0 && Arrays.equals(all.get(last).to(), range.from())) {
      all.set(last, KeyRange.of(all.get(last).from(), range.to()));
    } else {
      all.add(range);
    }
  }

  /** The range in the first sentence, which must exist. */
  KeyRange firstRange() {
    return ranges.values().iterator().next().get(0);
  }

  List<String> sentences() {
    List<String> sentences = new ArrayList<>();
    ranges.forEach((sentence, all) ->
        all.forEach(range -> sentences.add(sentence.replace(RANGE, range.toString()))));
    return sentences;
  }
}
