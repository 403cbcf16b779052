package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.pool.Image;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One replica changes its image.
 *
 * @param position of the replica in the list of running images
 * @param risk of the group afterwards
 */
@NullMarked
public record Swap(int position, Image image, double risk) {
  /** Sums of the same scores in another order differ by less than this. */
  static final double ROUNDING = 1e-6;

  /** All swaps to an image that no replica runs, or to the replica's own image again. */
  static List<Swap> all(Assessment risks, List<Image> running, List<Image> available) {
    long used = running.stream().mapToLong(Finding::bit).reduce(0, (a, b) -> a | b);
    List<Swap> swaps = new ArrayList<>();
    for (int position = 0; position < running.size(); position++) {
      List<Image> after = new ArrayList<>(running);
      for (Image image : available) {
        if ((used & Finding.bit(image)) == 0 || image.index() == running.get(position).index()) {
          after.set(position, image);
          swaps.add(new Swap(position, image, risks.risk(after)));
        }
      }
    }
    return swaps;
  }

  /**
   * The swaps below the threshold. If there are none, the best ones, provided that their risk is at
   * most {@code limit}.
   */
  static List<Swap> acceptable(List<Swap> swaps, double threshold, double limit) {
    double best = swaps.stream().mapToDouble(Swap::risk).min().orElse(0);
    return swaps.stream()
        .filter(swap ->
            best < threshold
                ? swap.risk < threshold
                : swap.risk <= Math.min(best + ROUNDING, limit))
        .toList();
  }
}
