package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.feed.Report.Status;
import dev.lockstep.apps.diversity.pool.Acceptance;
import dev.lockstep.apps.diversity.pool.Image;
import dev.lockstep.apps.diversity.pool.InvalidValue;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Which flaws are open in which builds, and which of them need action. All commands ask here. */
@NullMarked
public final class OpenFlaws {
  private record Build(int image, LocalDate built) {}

  private final Pool pool;
  private final LocalDate day;
  private final List<Finding> flaws;

  /** In the order of the flaws. A plan asks about each build many times. */
  private final Map<Build, List<Status>> statuses = new HashMap<>();

  /** The positions of the flaws that are open in each build, or may be. */
  private final Map<Build, int[]> exposedFlaws = new HashMap<>();

  OpenFlaws(Pool pool, LocalDate day, List<Finding> flaws) {
    this.pool = pool;
    this.day = day;
    this.flaws = flaws;
  }

  private List<Status> statuses(Member member) {
    return statuses.computeIfAbsent(
        new Build(member.image().index(), member.built()),
        build ->
            flaws.stream().map(flaw -> flaw.statusIn(member.image(), member.built())).toList());
  }

  /**
   * Exploited flaws come first, then certain ones, then by score. Weights do not count, because the
   * protocol trusts any f+1 replicas to include a correct one.
   */
  public List<Exposure> exposures(List<Member> members) {
    List<Exposure> found = unsortedExposures(members);
    found.sort(
        Comparator.comparing((Exposure each) -> !each.flaw().isExploited())
            .thenComparing(Exposure::isUncertain)
            .thenComparingDouble(each -> -each.score()));
    return found;
  }

  /** The number of flaws for which {@code check} would fail on new replicas of these images. */
  public long sharedBy(List<Image> images) {
    return unsortedExposures(images.stream().map(this::fresh).toList()).stream()
        .filter(Exposure::needsAction)
        .count();
  }

  /** A new replica with the image's current build. */
  Member fresh(Image image) {
    return new Member(-1, image, image.built(), day);
  }

  List<Exposure> unsortedExposures(List<Member> members) {
    List<List<Status>> all = members.stream().map(this::statuses).toList();
    List<Exposure> found = new ArrayList<>();
    for (int i : shared(members)) {
      List<Member> exposed = new ArrayList<>();
      List<Status> worst = new ArrayList<>();
      for (int member = 0; member < members.size(); member++) {
        if (all.get(member).get(i).isExposed()) {
          exposed.add(members.get(member));
          worst.add(all.get(member).get(i));
        }
      }
      worst.sort(Comparator.reverseOrder());
      Finding flaw = flaws.get(i);
      found.add(new Exposure(flaw, exposed, worst.get(pool.faults()), whyIgnored(flaw, exposed)));
    }
    return found;
  }

  /** The positions of the flaws that more than f of the members may have. */
  private int[] shared(List<Member> members) {
    int[] counts = new int[flaws.size()];
    for (Member member : members) {
      for (int flaw : exposedIn(member)) {
        counts[flaw]++;
      }
    }
    return IntStream.range(0, counts.length).filter(i -> counts[i] > pool.faults()).toArray();
  }

  private int[] exposedIn(Member member) {
    List<Status> own = statuses(member);
    return exposedFlaws.computeIfAbsent(
        new Build(member.image().index(), member.built()),
        build -> IntStream.range(0, own.size()).filter(i -> own.get(i).isExposed()).toArray());
  }

  /** Only the operator can excuse an exploited flaw. An unknown score is not a low one. */
  private @Nullable String whyIgnored(Finding flaw, List<Member> exposed) {
    Acceptance acceptance = pool.accepted().get(flaw.id());
    if (acceptance != null && !day.isAfter(acceptance.until())) {
      return "accepted until "
          + acceptance.until()
          + ": "
          + InvalidValue.printable(acceptance.reason());
    } else if (flaw.isExploited()) {
      return null;
    } else if (flaw.isRated() && flaw.cvss() < pool.minScore()) {
      return "below min-score";
    }
    return exposed.stream().allMatch(each -> flaw.isNegligibleIn(each.image(), each.built()))
        ? "negligible according to its distributions"
        : null;
  }

  /** The number of flaws that would be exposures unless a late build is taken as proof of a fix. */
  public long presumedFixed(List<Member> members) {
    List<List<Status>> all = members.stream().map(this::statuses).toList();
    return IntStream.range(0, flaws.size())
        .filter(
            i -> all.stream().filter(each -> each.get(i) != Status.CLEAR).count() > pool.faults())
        .filter(i -> all.stream().filter(each -> each.get(i).isExposed()).count() <= pool.faults())
        .count();
  }

  /**
   * The mean score of the flaws that need action in a build; 0 if there are none. Uncertain flaws
   * can raise it, but not lower it.
   */
  double meanScore(Member member) {
    return Math.max(mean(member, Status.OPEN::equals), mean(member, Status::isExposed));
  }

  private double mean(Member member, Predicate<Status> counts) {
    List<Status> own = statuses(member);
    return IntStream.range(0, flaws.size())
        .filter(i -> counts.test(own.get(i)))
        .mapToObj(flaws::get)
        .filter(flaw -> whyIgnored(flaw, List.of(member)) == null)
        .mapToDouble(flaw -> flaw.score(Finding.bit(member.image())))
        .average()
        .orElse(0);
  }

  /** Entries of {@code accept} that have no effect. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (Acceptance each : pool.accepted().values()) {
      if (flaws.stream().noneMatch(flaw -> flaw.id().equalsIgnoreCase(each.id()))) {
        warnings.add(
            "the accepted flaw " + each.id() + " is in no image; use the id that check prints");
      } else if (day.isAfter(each.until())) {
        warnings.add("the acceptance of " + each.id() + " ended on " + each.until());
      }
    }
    return warnings;
  }
}
