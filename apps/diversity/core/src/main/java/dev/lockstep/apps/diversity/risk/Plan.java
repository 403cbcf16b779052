package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.Member;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The next replacement that a group needs.
 *
 * @param risk of the group now
 * @param reason why a replica is replaced; null if none is
 * @param choices the replacements to draw from, lowest risk first
 * @param alarms problems that no replacement from the pool solves
 */
@NullMarked
public record Plan(
    double risk, @Nullable String reason, List<Choice> choices, List<String> alarms) {
  private static final double SEVERE = 7;

  /** A possible replacement, and the risk of the group after it. */
  public record Choice(Member old, Image image, double risk) {}

  /** Draws a replacement, so that an attacker cannot predict the next image. */
  public Optional<Choice> draw(RandomGenerator random) {
    return choices.isEmpty()
        ? Optional.empty()
        : Optional.of(choices.get(random.nextInt(choices.size())));
  }

  /** Applies the rules in their order. The first one that allows a replacement decides. */
  public static Plan of(Assessment risks, List<Member> members, Predicate<Image> quarantined) {
    return new Rules(risks, members, quarantined).apply();
  }

  private static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  private static final class Rules {
    private final Assessment risks;
    private final List<Member> members;
    private final double threshold;
    private final double risk;
    private final List<Swap> candidates;

    /** The replacements that do not make the exposures worse. */
    private final List<Swap> swaps = new ArrayList<>();

    private final Set<Image> severe = new HashSet<>();
    private final List<String> alarms = new ArrayList<>();
    private @Nullable String reason;
    private List<Swap> chosen = List.of();

    Rules(Assessment risks, List<Member> members, Predicate<Image> quarantined) {
      this.risks = risks;
      this.members = members;
      threshold = risks.pool().threshold();
      List<Image> running = members.stream().map(Member::image).toList();
      risk = risks.risk(running);
      List<Image> available = risks.supported().stream().filter(quarantined.negate()).toList();
      available.stream()
          .filter(image -> risks.open().meanScore(risks.open().fresh(image)) >= SEVERE)
          .forEach(severe::add);
      candidates =
          Swap.all(risks, running, available).stream().filter(this::changesTheBuild).toList();
    }

    /**
     * The scores of the exposures, highest first, once for each replica beyond f. Compared as a
     * sequence, so that no number of minor flaws outweighs a worse one.
     */
    private Double[] burden(List<Member> group) {
      return risks.open().unsortedExposures(group).stream()
          .filter(Exposure::needsAction)
          .flatMap(each ->
              Collections.nCopies(
                  each.replicas().size() - risks.pool().faults(), each.flaw().unpatchedScore())
                  .stream())
          .sorted(Comparator.reverseOrder())
          .toArray(Double[]::new);
    }

    /** Finds the replacements that later rules may use, and applies the rule for exposures. */
    private void considerExposures() {
      Double[] now = burden(members);
      Double[] least = now;
      Set<Swap> best = new HashSet<>();
      for (Swap swap : candidates) {
        List<Member> group = new ArrayList<>(members);
        group.set(swap.position(), risks.open().fresh(swap.image()));
        Double[] after = burden(group);
        if (Arrays.compare(after, now) <= 0) {
          swaps.add(swap);
        }
        if (Arrays.compare(after, least) < 0) {
          least = after;
          best.clear();
        }
        if (Arrays.equals(after, least) && !Arrays.equals(after, now)) {
          best.add(swap);
        }
      }
      List<Exposure> exposures =
          risks.open().exposures(members).stream().filter(Exposure::needsAction).toList();
      if (exposures.isEmpty()) {
        return;
      }
      Exposure first = exposures.get(0);
      consider(
          format(
              "check lists %s, which %s open on %d replicas%s",
              first.flaw().id(),
              first.isUncertain() ? "may be" : "is",
              first.replicas().size(),
              exposures.size() == 1 ? "" : ", and " + (exposures.size() - 1) + " more"),
          best::contains,
          Double.POSITIVE_INFINITY);
      if (reason != null && least.length > 0) {
        alarms.add("no single replacement ends all flaws that check lists");
      }
    }

    private boolean changesTheBuild(Swap swap) {
      Member old = members.get(swap.position());
      return swap.image().index() != old.image().index()
          || swap.image().built().isAfter(old.built());
    }

    Plan apply() {
      considerExposures();
      if (risk >= threshold) {
        consider(
            format("the risk %.2f is at or above the threshold %.2f", risk, threshold),
            swap -> true,
            risk - Swap.ROUNDING);
      }
      double noWorse = risk + Swap.ROUNDING;
      for (Member member : members) {
        if (!member.image().isSupportedOn(risks.day())) {
          consider(member + " is no longer supported", replaces(member), noWorse);
        }
      }
      Map<Member, Double> means = new HashMap<>();
      members.forEach(each -> means.put(each, risks.open().meanScore(each)));
      for (Member member : sorted(Comparator.comparing(each -> -means.getOrDefault(each, 0.0)))) {
        double mean = means.getOrDefault(member, 0.0);
        if (mean >= SEVERE) {
          consider(
              format("the open flaws of %s have a mean score of %.2f", member, mean),
              replaces(member).and(swap -> !severe.contains(swap.image())),
              noWorse);
        }
      }
      Duration maxAge = risks.pool().maxAge();
      for (Member member : sorted(Comparator.comparing(Member::since))) {
        long days = ChronoUnit.DAYS.between(member.since(), risks.day());
        if (maxAge != null && Duration.ofDays(days).compareTo(maxAge) >= 0) {
          consider(member + " is " + days + " days old", replaces(member), noWorse);
        }
      }
      List<Choice> choices =
          chosen.stream()
              .sorted(Comparator.comparingDouble(Swap::risk))
              .map(swap -> new Choice(members.get(swap.position()), swap.image(), swap.risk()))
              .toList();
      return new Plan(risk, reason, choices, alarms);
    }

    private List<Member> sorted(Comparator<Member> order) {
      return members.stream().sorted(order).toList();
    }

    private Predicate<Swap> replaces(Member member) {
      return swap -> members.get(swap.position()).id() == member.id();
    }

    private void consider(String problem, Predicate<Swap> solves, double limit) {
      if (reason != null) {
        return;
      }
      List<Swap> acceptable =
          Swap.acceptable(swaps.stream().filter(solves).toList(), threshold, limit);
      if (acceptable.isEmpty()) {
        alarms.add(problem + ", and the pool has no suitable replacement");
        return;
      }
      // An image with severe open flaws would be replaced again at the next run.
      List<Swap> sound =
          acceptable.stream().filter(swap -> !severe.contains(swap.image())).toList();
      chosen = sound.isEmpty() ? acceptable : sound;
      reason = problem;
      if (alarms.isEmpty() && chosen.get(0).risk() >= threshold) {
        alarms.add(format("no single replacement brings the risk below %.2f", threshold));
      }
    }
  }
}
