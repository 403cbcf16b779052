package dev.lockstep.apps.gateway.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Something that is wrong, and what the operator's guide says to do.
 *
 * @param serious whether it costs a vote or data, as opposed to deserving a look
 */
@NullMarked
record Warning(boolean serious, String text, String remedy) {
  private static final double LOW_DISK_BYTES = 1L << 30;
  private static final double CERTIFICATE_SECONDS = 30 * 86_400;

  /** Conditions that a state of the same replica shows already. */
  private static final Set<String> STATES =
      Set.of(
          "stopped",
          "changing_leader",
          "transferring",
          "recovering",
          "no_quorum",
          "behind",
          "wrong_clock",
          "service_stuck",
          "diverged");

  static List<Warning> of(
      Picture picture,
      Map<Integer, Report> reports,
      Map<Integer, SortedMap<Integer, String>> accusations) {
    List<Warning> all = new ArrayList<>();
    if (picture.margin() < 0
        && picture.replicas().stream()
                .filter(each -> each.member() && each.state() == Picture.State.STUCK)
                .count()
            <= picture.faults()) {
      all.add(
          new Warning(
              true,
              "Too few members can vote, so nothing is ordered.",
              "Bring members back with their data. The group goes on by itself once a quorum runs."));
    }
    for (Picture.Replica replica : picture.replicas()) {
      Report report = reports.get(replica.id());
      String name = "Replica " + replica.id();
      ofState(replica, name, report).ifPresent(all::add);
      SortedMap<Integer, String> accusers = accusations.get(replica.id());
      if (accusers != null && replica.state() != Picture.State.DOWN) {
        all.add(accused(replica, accusers));
      }
      Picture.Says says = replica.says();
      if (says != null && says.disagrees()) {
        all.add(
            new Warning(
                false,
                "%s disagrees with the others: it names view %d and leader %d."
                    .formatted(name, says.view(), says.leader()),
                "This passes after a change. If it lasts, the replica is cut off or lies; read its log."));
      }
      if (report != null) {
        addRemarks(all, name, report);
        if (report.status().has("conditions")) {
          all.addAll(ofConditions(name, report, picture));
        } else {
          addRemarksOfEarlierRelease(all, name, report);
        }
      }
    }
    if (reports.values().stream().map(each -> each.text("version")).distinct().count() > 1) {
      all.add(
          new Warning(
              false,
              "The replicas run different releases.",
              "Finish the upgrade with `lockstep roll`."));
    }
    all.sort(Comparator.comparing(each -> !each.serious));
    return all;
  }

  /** What the others say about a member adds nothing while its own state has a warning. */
  private static List<Warning> ofConditions(String name, Report report, Picture picture) {
    boolean isExplained =
        picture.replicas().stream()
            .filter(
                each ->
                    each.member()
                        && each.id() != report.number("replica")
                        && !report.available().contains(each.id()))
            .noneMatch(each -> each.state().counts || each.state() == Picture.State.NOT_VOTING);
    return report.conditions().stream()
        .filter(each -> !STATES.contains(each.text("code")))
        .filter(
            each ->
                !isExplained
                    || !Set.of("member_unavailable", "too_few_voters").contains(each.text("code")))
        .map(
            each ->
                new Warning(
                    !each.text("severity").equals("warning"),
                    name + " says: " + each.text("message") + ".",
                    each.text("remedy")))
        .toList();
  }

  private static Warning accused(Picture.Replica replica, SortedMap<Integer, String> accusers) {
    String text =
        "%s %s received %s from replica %d."
            .formatted(
                accusers.size() == 1 ? "Replica" : "Replicas",
                accusers.keySet().stream().map(String::valueOf).collect(Collectors.joining(", ")),
                String.join(" and ", new TreeSet<>(accusers.values())),
                replica.id());
    return replica.state() == Picture.State.FAULTY
        ? new Warning(
            true,
            text,
            "More than f replicas say so, so it is faulty. Replace it with `lockstep view replace DIR "
                + replica.id()
                + "`.")
        : new Warning(false, text, "Too few say so to tell who lies. Read the logs of both sides.");
  }

  private static Optional<Warning> ofState(
      Picture.Replica replica, String name, @Nullable Report report) {
    JsonNode transfer =
        report == null ? MissingNode.getInstance() : report.status().path("transfer");
    return Optional.ofNullable(
        switch (replica.state()) {
          case DOWN ->
              new Warning(
                  true,
                  name + " does not answer.",
                  "Start it with `lockstep up DIR`. If its disk is lost, start it with an empty `data/`.");
          case STOPPED ->
              new Warning(
                  true,
                  name + " has stopped: " + (report == null ? "" : report.text("reason")),
                  "Restart it. If it stops again for the same reason, leave it down and fix the cause.");
          case DIVERGED ->
              new Warning(
                  true,
                  name
                      + " computes other results than the others"
                      + (report == null || report.number("divergedAt") <= 0
                          ? "."
                          : ", from instance " + report.number("divergedAt") + " on."),
                  "On a minority, remove the cause and run `lockstep repair DIR`. Otherwise fix the service, and restore one replica's backup on all.");
          case STUCK ->
              new Warning(
                  true,
                  name + " is stuck in " + (report == null ? "" : report.text("stuck")) + ".",
                  "`lockstep status DIR` shows the stack. Deploy a fix with `lockstep roll DIR --classpath JAR`.");
          case WRONG_CLOCK ->
              new Warning(
                  true,
                  name + " has another time than the others, so it does not count.",
                  "Set its clock. No restart is needed.");
          case ISOLATED ->
              new Warning(
                  true,
                  name + " and a quorum of members do not reach each other.",
                  "Start the members that are down. If they run, its log says why they do not connect, such as the network or another cluster.yaml.");
          case BEHIND ->
              new Warning(
                  false,
                  name + " is far behind.",
                  "It catches up by itself. If it does not, check its disk, CPU and network.");
          case RECOVERING ->
              new Warning(
                  false,
                  name + " is recovering, and does not vote yet.",
                  "Wait. Stop no other member meanwhile.");
          case TRANSFERRING ->
              new Warning(
                  false,
                  "%s is fetching the state: %d of %d pieces."
                      .formatted(
                          name,
                          transfer.path("piecesDone").asLong(),
                          transfer.path("pieces").asLong()),
                  "Wait. Stop no other member meanwhile.");
          case HEALTHY,
              DEGRADED,
              DISK_STALLED,
              NOT_EXECUTING,
              NOT_VOTING,
              VOUCHED,
              CHANGING_LEADER,
              FAULTY ->
              null;
        });
  }

  private static void addRemarks(List<Warning> all, String name, Report report) {
    if (report.status().path("needsRestore").asBoolean()) {
      all.add(
          new Warning(
              true,
              name + " has lost its votes, and too few members have kept theirs.",
              "Put the data back, or restore a backup with `lockstep restore`."));
    }
    if (!report.text("misplaced").isEmpty()) {
      all.add(
          new Warning(
              false,
              name + " says: " + report.text("misplaced"),
              "Give it the current `cluster.yaml`, and restart it."));
    }
    if (report.metrics().getOrDefault("lockstep_disk_free_bytes", LOW_DISK_BYTES)
        < LOW_DISK_BYTES) {
      all.add(
          new Warning(
              false,
              name + " has less than 1 GiB of free disk space.",
              "Free some space, or move `data/` to a larger disk while the replica is stopped."));
    }
  }

  private static void addRemarksOfEarlierRelease(List<Warning> all, String name, Report report) {
    if (!report.text("clock").isEmpty() && report.metric("lockstep_clock_right") > 0) {
      all.add(
          new Warning(
              false,
              name + " says: " + report.text("clock"),
              "Nothing. The group's time converges by itself."));
    }
    report
        .texts("warnings")
        .forEach(
            text ->
                all.add(
                    new Warning(
                        false,
                        name + " says: " + text,
                        "This comes from its service; see that application's page of the manual.")));
    if (report
            .metrics()
            .getOrDefault("lockstep_client_certificate_remaining_seconds", CERTIFICATE_SECONDS)
        < CERTIFICATE_SECONDS) {
      all.add(
          new Warning(
              false,
              name + " has a client whose certificate ends within 30 days.",
              "Renew it with `lockstep client-cert`."));
    }
    if (report.number("quotaBytes") > 0
        && report.number("stateBytes") > 0.9 * report.number("quotaBytes")) {
      all.add(
          new Warning(
              false,
              name + " reports a state above 90% of its quota.",
              "Delete data, or raise the quota with the service's `quota` command."));
    }
  }
}
