package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.pool.Image;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Searches all sets of different images. */
@NullMarked
public final class ImageSets {
  private static final long MAX_SETS = 10_000_000;

  /** A set and its risk. */
  public record Rated(List<Image> images, double risk) {}

  /**
   * The result of a search.
   *
   * @param best the sets with the lowest risks, in ascending order
   * @param below the number of sets below the threshold
   */
  public record Ranking(List<Rated> best, long sets, long below) {}

  private ImageSets() {}

  /** Throws {@link IllegalArgumentException} if there are no such sets, or too many to search. */
  public static void requireSearchable(int images, int size) {
    if (size > images) {
      throw new IllegalArgumentException(
          "%d replicas need %d different images, but the pool has %d that are supported"
              .formatted(size, size, images));
    }
    double sets = 1;
    for (int i = 0; i < size; i++) {
      sets = sets * (images - i) / (i + 1);
    }
    if (sets > MAX_SETS) {
      throw new IllegalArgumentException(
          "%d images form more than %d sets of %d; use a smaller pool"
              .formatted(images, MAX_SETS, size));
    }
  }

  /** Rates every set of that many supported images, and keeps the {@code count} best. */
  public static Ranking rank(Assessment risks, int size, int count) {
    List<Rated> best = new ArrayList<>();
    long[] sets = {0};
    long[] below = {0};
    forEach(
        risks.supported(),
        size,
        set -> {
          double risk = risks.risk(set);
          sets[0]++;
          below[0] += risk < risks.pool().threshold() ? 1 : 0;
          int place = best.size();
          while (place > 0 && best.get(place - 1).risk() > risk) {
            place--;
          }
          if (place < count) {
            best.add(place, new Rated(List.copyOf(set), risk));
            best.subList(Math.min(count, best.size()), best.size()).clear();
          }
        });
    return new Ranking(best, sets[0], below[0]);
  }

  /** Visits every set. The list that the visitor gets is reused. */
  static void forEach(List<Image> images, int size, Consumer<List<Image>> visitor) {
    requireSearchable(images.size(), size);
    extend(images, 0, size, new ArrayList<>(), visitor);
  }

  private static void extend(
      List<Image> images, int from, int size, List<Image> set, Consumer<List<Image>> visitor) {
    if (set.size() == size) {
      visitor.accept(set);
      return;
    }
    for (int i = from; i + size - set.size() <= images.size(); i++) {
      set.add(images.get(i));
      extend(images, i + 1, size, set, visitor);
      set.remove(set.size() - 1);
    }
  }
}
