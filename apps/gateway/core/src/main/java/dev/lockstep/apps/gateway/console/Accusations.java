package dev.lockstep.apps.gateway.console;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
  private final Map<Integer, Long> processes = new HashMap<>();

  /** Returns, for each accused replica, what each accuser has received from it. */
  Map<Integer, SortedMap<Integer, String>> update(
      Set<Integer> replicas, Map<Integer, Report> reports) {
    reports.forEach(
        (id, report) -> {
          Long process = processes.put(id, report.number("process"));
          if (process != null && process != report.number("process")) {
            byAccused.remove(id);
          }
        });
    reports.forEach(
        (accuser, report) -> {
          Report earlier = before.getOrDefault(accuser, report);
          for (int accused : replicas) {
            OFFENCES.forEach(
                (event, words) -> {
                  if (accused != accuser
                      && report.metric(event + "/" + accused)
                          > earlier.metric(event + "/" + accused)) {
                    byAccused
                        .computeIfAbsent(accused, key -> new TreeMap<>())
                        .putIfAbsent(accuser, words);
                  }
                });
          }
        });
    before = reports;
    return byAccused;
  }
}
