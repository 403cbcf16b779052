package dev.lockstep.launch;

import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The versions and builds of the service that the members and learners say they run. */
@NullMarked
public final class DeployedVersions {
  private static final int ANSWER_SECONDS = 10;

  private final View view;
  private final Map<Integer, Optional<ServiceRange>> ranges;
  private final Map<Integer, Build> builds;

  DeployedVersions(
      View view, Map<Integer, Optional<ServiceRange>> ranges, Map<Integer, Build> builds) {
    this.view = view;
    this.ranges = ranges;
    this.builds = builds;
  }

  /** Asks them all, and waits for their answers. */
  public static DeployedVersions of(GroupSession group) {
    int seconds = Math.min(ANSWER_SECONDS, group.timeoutSeconds());
    Map<Integer, Optional<ServiceRange>> ranges = group.manager().deployedVersions(seconds);
    List<Integer> answering =
        ranges.entrySet().stream()
            .filter(each -> each.getValue().isPresent())
            .map(Map.Entry::getKey)
            .toList();
    return new DeployedVersions(
        group.manager().view(), ranges, group.manager().deployedBuilds(answering, seconds));
  }

  /** The newest version that any of them has, and at least the one in force. */
  public int newest() {
    return ranges.values().stream()
        .flatMap(Optional::stream)
        .mapToInt(ServiceRange::newest)
        .reduce(view.serviceVersion(), Math::max);
  }

  /** Whether the service is a user's own. */
  boolean hasBuilds() {
    return !builds.isEmpty();
  }

  /**
   * Throws {@link GroupException} unless all of them have the same code for a switch.
   *
   * @param isForced whether a quorum is enough
   */
  void require(ViewChange change, boolean isForced) {
    int version = change.serviceVersion();
    boolean isNamed = GroupRule.NAMED_MIGRATION_CODE.holdsUnder(change.rulesVersion());
    List<Integer> ready = new ArrayList<>();
    List<String> lacking = new ArrayList<>();
    ranges.forEach((id, range) -> {
      if (range
          .filter(
              each -> each.contains(version) && (!isNamed || each.newest() == change.codeVersion()))
          .isPresent()) {
        ready.add(id);
      } else {
        lacking.add("replica " + id + range.map(each -> " has " + each).orElse(" does not answer"));
      }
    });
    boolean isQuorum = Quorum.isFormed(view, ready);
    if (!lacking.isEmpty() && !(isForced && isQuorum)) {
      throw new GroupException(
          "nothing was changed, because every replica needs version %d of the service%s: %s. Deploy it with 'lockstep roll' or through their supervisor%s"
              .formatted(
                  version,
                  isNamed ? ", in code that ends at version " + change.codeVersion() : "",
                  String.join(", ", lacking),
                  isQuorum
                      ? ", or give --force: those replicas then stop until they have it"
                      : ""));
    }
    requireOneBuild(change, ready, isForced);
  }

  private void requireOneBuild(ViewChange change, List<Integer> ready, boolean isForced) {
    Map<Optional<Build>, List<Integer>> byBuild = byBuild(ready);
    Optional<Build> named = change.build();
    boolean mustMatch = named.isPresent() || change.needsBuildAfter(view);
    boolean isQuorum =
        byBuild.entrySet().stream()
            .filter(each -> !mustMatch || each.getKey().equals(named))
            .anyMatch(each -> Quorum.isFormed(view, each.getValue()));
    if (isQuorum && (byBuild.size() == 1 || isForced)) {
      return;
    }
    String running =
        byBuild.entrySet().stream()
            .map(each -> "replicas " + each.getValue() + " run " + describe(each.getKey()))
            .collect(Collectors.joining(", "));
    if (byBuild.size() == 1) {
      throw new GroupException(
          "nothing was changed, because the switch names %s of the service, and %s. Propose the switch again%s"
              .formatted(
                  describe(named), running, named.isPresent() ? ", or deploy that build" : ""));
    }
    throw new GroupException(
        "nothing was changed, because the replicas run different builds of the service: %s. Deploy %s to all of them%s"
            .formatted(
                running,
                named.map(build -> "build " + build).orElse("the same build"),
                isQuorum
                    ? ", or give --force: the others then "
                        + (named.isPresent() ? "stop until they have it" : "may diverge")
                    : ""));
  }

  /** Release 0.6 names no build, so under its rules such a replica may have any. */
  private Map<Optional<Build>, List<Integer>> byBuild(List<Integer> replicas) {
    Map<Optional<Build>, List<Integer>> byBuild = new LinkedHashMap<>();
    for (int id : replicas) {
      byBuild
          .computeIfAbsent(Optional.ofNullable(builds.get(id)), any -> new ArrayList<>())
          .add(id);
    }
    return !GroupRule.NAMED_BUILD.holdsIn(view)
            && byBuild.size() == 2
            && byBuild.containsKey(Optional.<Build>empty())
        ? Map.of(byBuild.keySet().stream().flatMap(Optional::stream).findAny(), replicas)
        : byBuild;
  }

  private static String describe(Optional<Build> build) {
    return build.map(known -> "build " + known).orElse("no build");
  }
}
