package dev.lockstep.sql.tests.differential;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The random choices of a seed. Each seed leaves some features out (swarm testing), so that the
 * others are used more intensively and one defect does not hide the rest.
 */
final class Dice {
  /** What a seed may leave out. */
  enum Feature {
    AWKWARD_NAMES,
    AWKWARD_TEXTS,
    SEQUENCES,
    VOLATILE_FUNCTIONS,
    RENAMES,
    PHYSICAL_ORDER,
    USER_TYPES,
    RARE_TYPES,
    HOSTILE_DATA,
    PARTITIONS,
    RACES
  }

  private final SplittableRandom random;
  private final Set<Feature> features = EnumSet.noneOf(Feature.class);

  Dice(long seed) {
    random = new SplittableRandom(seed);

    for (Feature feature : Feature.values()) {
      if (percent(65)) {
        features.add(feature);
      }
    }
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  int between(int least, int most) {
    return least + below(most - least + 1);
  }

  boolean percent(int chance) {
    return below(100) < chance;
  }

  /** One of the choices, or null if there is none. */
  <T> T pick(List<T> choices) {
    return choices.isEmpty() ? null : choices.get(below(choices.size()));
  }

  String oneOf(String... choices) {
    return choices[below(choices.length)];
  }

  String maybe(int chance, String text) {
    return percent(chance) ? text : "";
  }

  /** Between one and {@code most} of the choices, in a random order. */
  <T> List<T> some(List<T> choices, int most) {
    List<T> left = new ArrayList<>(choices);
    List<T> chosen = new ArrayList<>();
    for (int n = between(1, most); n > 0 && !left.isEmpty(); n--) {
      chosen.add(left.remove(below(left.size())));
    }
    return chosen;
  }
}
