package dev.lockstep.apps.gateway.console;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The latest changes between pictures. Not thread-safe. */
@NullMarked
final class Timeline {
  private static final int KEPT = 200;

  /** The kind selects the page's icon: good, bad, busy, leader, view or note. */
  record Event(long time, String kind, String text) {}

  private final Deque<Event> events = new ArrayDeque<>();
  private final Map<Integer, Picture.State> states = new HashMap<>();
  private final Map<Integer, String> starts = new HashMap<>();
  private @Nullable Picture before;
  private @Nullable Integer leader;
  private boolean lacksQuorum;

  /** The newest first. */
  List<Event> events() {
    return List.copyOf(events);
  }

  void add(String kind, String text) {
    events.addFirst(new Event(System.currentTimeMillis(), kind, text));
    if (events.size() > KEPT) {
      events.removeLast();
    }
  }

  void update(Picture now, Map<Integer, Report> reports) {
    if (before == null) {
      add("note", "The console began to watch, in view " + now.view() + ".");
    } else if (before.view() != now.view()) {
      add(
          "view",
          "View %d has the members %s."
              .formatted(
                  now.view(),
                  now.replicas().stream()
                      .filter(Picture.Replica::member)
                      .map(each -> Integer.toString(each.id()))
                      .collect(Collectors.joining(", "))));
    }
    for (Picture.Replica replica : now.replicas()) {
      Report report = reports.get(replica.id());
      String start = report == null ? null : starts.put(replica.id(), report.text("started"));
      if (report != null && start != null && !start.equals(report.text("started"))) {
        add("busy", "Replica " + replica.id() + " restarted.");
      }
      Picture.State state = replica.state();
      // A leader change is one event, not one for each member.
      if (state != Picture.State.CHANGING_LEADER && state != Picture.State.CONNECTING) {
        Picture.State last = states.put(replica.id(), state);
        if (last != null && last != state) {
          addChange(replica.id(), state);
        }
      }
    }
    if (now.leader() != null && !now.leader().equals(leader)) {
      add(
          "leader",
          "Replica "
              + now.leader()
              + (leader == null ? " leads." : " took over from replica " + leader + " as leader."));
      leader = now.leader();
    }
    Integer spare = now.spare();
    if (!lacksQuorum && now.verdict() == Picture.Verdict.NO_QUORUM) {
      lacksQuorum = true;
      add("bad", "The group lost its quorum.");
    } else if (lacksQuorum && spare != null && spare >= 0) {
      lacksQuorum = false;
      add("good", "The group has a quorum again.");
    }
    before = now;
  }

  private void addChange(int id, Picture.State state) {
    String words =
        switch (state) {
          case HEALTHY -> "is healthy";
          case UNREADY, CHANGING_LEADER, CONNECTING -> "is not ready";
          case BEHIND -> "is behind";
          case RECOVERING -> "is recovering";
          case TRANSFERRING -> "began a state transfer";
          case ISOLATED -> "reaches no quorum";
          case STUCK -> "is stuck in a command";
          case DEGRADED -> "is degraded";
          case DISK_STALLED -> "has a stalled disk";
          case NOT_EXECUTING -> "executes nothing";
          case UNCONFIRMED -> "is not seen to vote";
          case WRONG_CLOCK -> "has a wrong clock";
          case DIVERGED -> "has diverged";
          case FAULTY -> "was caught breaking the protocol";
          case STOPPED -> "has stopped";
          case SILENT -> "does not answer";
          case OUT_OF_REACH, UNASKED -> "is out of the console's reach";
        };
    boolean passes =
        Set.of(
                Picture.State.BEHIND,
                Picture.State.RECOVERING,
                Picture.State.TRANSFERRING,
                Picture.State.OUT_OF_REACH)
            .contains(state);
    add(
        state == Picture.State.HEALTHY ? "good" : passes ? "busy" : "bad",
        "Replica " + id + " " + words + ".");
  }
}
