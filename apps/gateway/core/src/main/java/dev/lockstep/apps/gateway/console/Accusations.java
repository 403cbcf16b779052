package dev.lockstep.apps.gateway.console;

import dev.lockstep.protocol.view.View;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Which replicas have seen another one break the protocol. An accusation stands until the accused
 * restarts. For one thread.
 */
@NullMarked
final class Accusations {
  /** Only events that are counted for the sender of the message. */
  private static final Map<String, String> OFFENCES =
      new TreeMap<>(
          Map.of(
              "double_vote",
              "conflicting votes",
              "double_propose",
              "conflicting proposals",
              "bad_signature",
              "invalid signatures",
              "bad_stopdata",
              "forged messages",
              "bad_certificate",
              "invalid certificates",
              "transfer_blamed",
              "wrong pieces of a checkpoint"));

  private final Map<Integer, SortedMap<Integer, String>> byAccused = new HashMap<>();
  private Map<Integer, Report> before = Map.of();
  private final Map<Integer, String> starts = new HashMap<>();

  /** Returns, for each accused replica, what each accuser has received from it. */
  Map<Integer, SortedMap<Integer, String>> update(
      Set<Integer> replicas, Map<Integer, Report> reports) {
    reports.forEach((id, report) -> {
      String start = starts.put(id, report.text("started"));
      if (start != null && !start.equals(report.text("started"))) {
        byAccused.remove(id);
      }
    });
    reports.forEach((accuser, report) -> {
      Report earlier = before.getOrDefault(accuser, report);
      for (int accused : replicas) {
        OFFENCES.forEach((event, words) -> {
          if (accused != accuser
              && !earlier.metrics().isEmpty()
              && report.metric(event + "/" + accused) > earlier.metric(event + "/" + accused)) {
            byAccused.computeIfAbsent(accused, key -> new TreeMap<>()).putIfAbsent(accuser, words);
          }
        });
      }
    });
    before = reports;
    return byAccused;
  }

  /** The replicas that more than f members accuse. */
  Set<Integer> convicted(View view) {
    return byAccused.entrySet().stream()
        .filter(each ->
            each.getValue().keySet().stream().filter(view::contains).count() > view.faults())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
