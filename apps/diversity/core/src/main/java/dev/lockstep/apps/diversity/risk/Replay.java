package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Pool;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Compares ways of choosing images on past data. Each run lasts one month. It is lost on the first
 * day on which a flaw published in that month is in more than f running replicas.
 */
@NullMarked
public final class Replay {
  /** A way to choose images. */
  public enum Strategy {
    RISK("by risk"),
    FAMILIES("different families, fixed"),
    RANDOM("random, fixed"),
    EQUAL("all equal"),
    DAILY("a random replacement every day");

    private final String label;

    Strategy(String label) {
      this.label = label;
    }

    public String label() {
      return label;
    }
  }

  /** What was known on the morning of a day, and the images of each flaw of the month so far. */
  private record Day(Assessment morning, long[] flaws) {}

  private final Pool pool;
  private final List<Flaw> flaws;
  private final int size;
  private final Random random;

  /** The size is the number of replicas. */
  public Replay(Pool pool, List<Flaw> flaws, int size, long seed) {
    this.pool = pool;
    this.flaws = flaws;
    this.size = size;
    random = new Random(seed);
  }

  /**
   * Plays the days from {@code first} to {@code last}. {@link Strategy#FAMILIES} is left out unless
   * the pool has a family for each replica.
   *
   * @return the number of lost runs for each strategy
   * @throws IllegalArgumentException if the pool has too few or too many images
   */
  public Map<Strategy, Integer> play(LocalDate first, LocalDate last, int runs) {
    List<Day> days = new ArrayList<>();
    Assessment morning = Assessment.on(first, pool, flaws);
    for (LocalDate day = first; !day.isAfter(last); day = day.plusDays(1)) {
      Assessment evening = Assessment.on(day.plusDays(1), pool, flaws);
      long[] recent =
          evening.findings().stream()
              .filter(finding -> !finding.published().isBefore(first))
              .mapToLong(Finding::images)
              .distinct()
              .toArray();
      days.add(new Day(morning, recent));
      morning = evening;
    }
    List<Image> images = days.get(0).morning().supported();
    List<Long> starts = startingSets(days.get(0).morning());
    Map<String, List<Image>> families = new TreeMap<>();
    for (Image image : images) {
      if (image.family() != null) {
        families.computeIfAbsent(image.family(), key -> new ArrayList<>()).add(image);
      }
    }
    Map<Strategy, Integer> lost = new TreeMap<>();
    for (Strategy strategy : Strategy.values()) {
      if (strategy == Strategy.FAMILIES && families.size() < size) {
        continue;
      }
      for (int run = 0; run < runs; run++) {
        List<Image> start =
            switch (strategy) {
              case RISK -> imagesOf(any(starts));
              case FAMILIES -> several(families.values()).stream().map(this::any).toList();
              case EQUAL -> Collections.nCopies(size, any(images));
              case RANDOM, DAILY -> several(images);
            };
        lost.merge(strategy, isLost(strategy, start, days) ? 1 : 0, Integer::sum);
      }
    }
    return lost;
  }

  /** The sets below the threshold, or else the best one. */
  private List<Long> startingSets(Assessment risks) {
    double limit =
        Math.max(
            pool.threshold(), ImageSets.rank(risks, size, 1).best().get(0).risk() + Swap.ROUNDING);
    List<Long> sets = new ArrayList<>();
    ImageSets.forEach(
        risks.supported(),
        size,
        set -> {
          if (risks.risk(set) < limit) {
            sets.add(set.stream().mapToLong(Finding::bit).sum());
          }
        });
    return sets;
  }

  private List<Image> imagesOf(long set) {
    return pool.images().stream().filter(image -> (set & Finding.bit(image)) != 0).toList();
  }

  private boolean isLost(Strategy strategy, List<Image> start, List<Day> days) {
    List<Image> running = new ArrayList<>(start);
    for (Day day : days) {
      List<Swap> swaps = swaps(strategy, day.morning(), running);
      if (!swaps.isEmpty()) {
        Swap swap = any(swaps);
        running.set(swap.position(), swap.image());
      }
      for (long flaw : day.flaws()) {
        int reached = 0;
        for (Image image : running) {
          reached += (flaw & Finding.bit(image)) == 0 ? 0 : 1;
        }
        if (reached > pool.faults()) {
          return true;
        }
      }
    }
    return false;
  }

  private List<Swap> swaps(Strategy strategy, Assessment risks, List<Image> running) {
    double risk = risks.risk(running);
    if (strategy != Strategy.DAILY && (strategy != Strategy.RISK || risk < pool.threshold())) {
      return List.of();
    }
    List<Swap> swaps = Swap.all(risks, running, risks.supported());
    swaps.removeIf(swap -> swap.image().index() == running.get(swap.position()).index());
    return strategy == Strategy.DAILY
        ? swaps
        : Swap.acceptable(swaps, pool.threshold(), risk - Swap.ROUNDING);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private <T> List<T> several(Collection<T> all) {
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, size);
  }
}
