package dev.lockstep.apps.gateway.console;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Something that is wrong, and what to do.
 *
 * @param serious whether it costs a vote or data, as opposed to deserving a look
 */
@NullMarked
record Warning(boolean serious, String text, String remedy) {
  /** The serious ones first, and among those the causes before the conditions that follow. */
  static List<Warning> of(
      Picture picture,
      Map<Integer, Report> reports,
      Map<Integer, SortedMap<Integer, String>> accusations,
      Lasting lasting) {
    List<Warning> all = new ArrayList<>();
    Map<Warning, Set<Integer>> reporters = new LinkedHashMap<>();
    for (Picture.Replica replica : picture.replicas()) {
      ofState(replica).ifPresent(all::add);
      Report report = reports.get(replica.id());
      if (report == null) {
        continue;
      }
      SortedMap<Integer, String> accusers = accusations.get(replica.id());
      if (accusers != null) {
        all.add(accused(replica, accusers));
      }
      for (Warning each : inItsWords(replica, report, lasting)) {
        reporters.computeIfAbsent(each, any -> new LinkedHashSet<>()).add(replica.id());
      }
    }
    reporters.forEach((each, ids) ->
        all.add(new Warning(each.serious, named(ids) + ": " + each.text, each.remedy)));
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

  private static String named(Collection<Integer> ids) {
    return (ids.size() == 1 ? "Replica " : "Replicas ")
        + ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private static List<Warning> inItsWords(Picture.Replica replica, Report report, Lasting lasting) {
    List<Warning> all = new ArrayList<>();
    for (Report each : report.conditions()) {
      String code = each.text("code");
      if (!code.equals("no_quorum") || replica.state() == Picture.State.ISOLATED) {
        all.add(
            new Warning(
                !each.text("severity").equals("warning"),
                each.text("message") + ". [" + code + "]",
                each.text("remedy")));
      }
    }
    if (report.status().path("needsRestore").asBoolean()
        && lasting.sees("replica " + replica.id() + " needs a restore")) {
      all.add(
          new Warning(
              true,
              "its votes are lost, and too few members have kept theirs.",
              "Put the data back, or restore a backup with `lockstep restore`."));
    }
    if (!report.text("misplaced").isEmpty()) {
      all.add(new Warning(false, report.text("misplaced") + ".", ""));
    }
    Picture.Says says = replica.says();
    if (says != null && says.disagrees()) {
      all.add(
          new Warning(
              false,
              "it names view %d and leader %d, which differs from this page."
                  .formatted(says.view(), says.leader()),
              "It is cut off or lies, or this folder has no client and knows only an older view."));
    }
    return all;
  }

  private static Warning accused(Picture.Replica replica, SortedMap<Integer, String> accusers) {
    String text =
        "%s received %s from replica %d."
            .formatted(
                named(accusers.keySet()),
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

  /** For the states that are none of the replica's own conditions. */
  private static Optional<Warning> ofState(Picture.Replica replica) {
    String name = "Replica " + replica.id();
    return Optional.ofNullable(
        switch (replica.state()) {
          case SILENT ->
              new Warning(
                  replica.member(), // a new replica is a learner before it has started
                  name + " does not answer.",
                  "Run `lockstep status DIR` on its machine. If it is down, start it with `lockstep up DIR`.");
          case OUT_OF_REACH ->
              new Warning(
                  false,
                  name + " does not answer the console, but the others see it vote.",
                  "If this lasts, check the network from this machine to it.");
          case UNCONFIRMED ->
              new Warning(
                  true,
                  name + " calls itself healthy, but too few other members see it vote.",
                  "Read its log, and those of the others.");
          default -> null;
        });
  }
}
