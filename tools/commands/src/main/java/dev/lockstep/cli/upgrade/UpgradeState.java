package dev.lockstep.cli.upgrade;

import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.health.ReplicaVersions;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.replica.BuildInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Where the upgrade of a group to this release stands. */
@NullMarked
record UpgradeState(GroupSurvey survey, GroupExtension extension) {
  List<String> lines() {
    View view = survey.view();
    List<String> lines =
        new ArrayList<>(new ReplicaVersions(List.copyOf(survey.statuses().values())).lines());
    lines.add(
        "The group runs under rules version %d, and its service under version %d."
            .formatted(view.rulesVersion(), view.serviceVersion()));
    if (nodesWillSwitch()) {
      lines.add(
          "Its nodes switch it to the newest rules by themselves, once all run this release.");
    } else if (needsRestore()) {
      lines.add(
          extension.isManagedByNodes()
              ? "Its nodes are fixed, so only a restore can switch it: back it up, stop it, and run 'lockstep restore'."
              : "It has no managers, so only a restore can switch it: back it up, stop it, and run 'lockstep restore', whose --managers gives it some.");
    } else if (hasManagers()
        && !isBundled()
        && deployed().count() == 1
        && deployed().anyMatch(version -> version > view.serviceVersion())) {
      lines.add(
          "The service's code has a later version. That is no part of this upgrade; 'lockstep view upgrade-service DIR' switches to it.");
    }
    return lines;
  }

  /** Why no switch can be made now, as clauses. */
  List<String> obstacles() {
    List<String> all = new ArrayList<>();
    name(all, id -> survey.status(id).isMissingNode(), "do not answer");
    name(
        all,
        id -> !survey.status(id).isMissingNode() && !runsThisRelease(id),
        "do not run Lockstep "
            + BuildInfo.version()
            + " as this command does; 'lockstep roll' restarts them");
    name(
        all,
        id -> runsThisRelease(id) && !survey.status(id).path("healthy").asBoolean(),
        "are not ready; see 'lockstep status'");
    name(all, this::failedMigration, "report a migration that has failed; see 'lockstep status'");
    if (all.isEmpty() && isBundled() && deployed().count() > 1) {
      all.add("the replicas have different versions of the service, " + deployed().toList());
    }
    if (all.isEmpty() && nodesWillSwitch()) {
      all.add("the nodes have not all reached each other yet; try again shortly");
    }
    return all;
  }

  /** Whether a switch remains that nobody can approve. */
  boolean needsRestore() {
    return !hasManagers() && !nodesWillSwitch() && !isReachedBy(survey.view());
  }

  private boolean nodesWillSwitch() {
    return extension.isManagedByNodes()
        && survey.view().managers().needed() > 0
        && !survey.view().hasNewestRules();
  }

  private boolean failedMigration(int id) {
    return isBundled()
        && survey
            .status(id)
            .path("conditions")
            .findValuesAsText("code")
            .contains("migration_failed");
  }

  private boolean runsThisRelease(int id) {
    return survey.status(id).path("version").asText().equals(BuildInfo.version());
  }

  private void name(List<String> clauses, Predicate<Integer> applies, String what) {
    List<Integer> ids = survey.everybody().stream().filter(applies).toList();
    if (!ids.isEmpty()) {
      clauses.add("replicas " + ids + " " + what);
    }
  }

  /** What the managers have still to approve. */
  List<String> switches() {
    List<String> all = new ArrayList<>();
    if (hasManagers() && !survey.view().hasNewestRules()) {
      all.add("switch the group's rules to version " + RulesVersion.NEWEST);
    }
    if (hasManagers() && survey.view().serviceVersion() < serviceVersion()) {
      all.add("switch the service to version " + serviceVersion());
    }
    if (lacksAccessPolicy(survey.view())) {
      all.add("write down the organisations and the present rights as an access policy");
    }
    return all;
  }

  /** Only managers can give a group one. */
  boolean lacksAccessPolicy(View view) {
    return hasManagers() && !view.hasAccessPolicy();
  }

  boolean isReachedBy(View view) {
    return view.hasNewestRules()
        && !lacksAccessPolicy(view)
        && view.serviceVersion() >= serviceVersion();
  }

  /**
   * Both switches in one change, so that the managers approve only once. The first rules need two.
   */
  ViewChange next(ViewChange now) {
    boolean switchesService =
        now.base() > survey.view().id() || GroupRule.PRESENT_MANAGERS.holdsIn(survey.view());
    ViewChange change = now.withRules(RulesVersion.NEWEST);
    return switchesService && survey.view().serviceVersion() < serviceVersion()
        ? change.withServiceVersion(serviceVersion())
        : change;
  }

  private boolean hasManagers() {
    return survey.view().managers().needed() > 0 && !extension.isManagedByNodes();
  }

  /** The version of a service that is part of Lockstep is part of the upgrade. */
  private boolean isBundled() {
    return extension.service().isPresent();
  }

  private int serviceVersion() {
    return isBundled() ? deployed().min(Comparator.naturalOrder()).orElse(1) : 1;
  }

  /** The newest versions of the service that the replicas' code has. */
  private Stream<Integer> deployed() {
    return survey.statuses().values().stream()
        .map(status -> status.path("code").path("version").asInt(1))
        .distinct()
        .sorted();
  }
}
