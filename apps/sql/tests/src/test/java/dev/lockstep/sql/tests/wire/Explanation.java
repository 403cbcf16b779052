package dev.lockstep.sql.tests.wire;

import dev.lockstep.sql.tests.wire.Sessions.Answer;
import dev.lockstep.sql.tests.wire.Sessions.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Looks for an order in which plain PostgreSQL gives the answers and the rows of a history. */
final class Explanation {
  private static final int ORDERS_MAX = 400;
  private static final String FAILURE = "SELECT 1 / 0";

  /** How a history was explained. */
  enum Kind {
    /** PostgreSQL does the same with the same steps. */
    SAME,
    /** It does so if some statements that waited are sent when their waits were over. */
    LATER,
    /** It does so if the committed transactions run one after the other. */
    SERIAL,
    NONE
  }

  private final Sessions plain;
  private final Schedule schedule;
  private final History history;
  private final boolean mayAbort;

  /**
   * @param mayAbort whether the master has changed or sessions were ended, so that any transaction
   *     may fail with 40001
   */
  Explanation(Sessions plain, Schedule schedule, History history, boolean mayAbort) {
    this.plain = plain;
    this.schedule = schedule;
    this.history = history;
    this.mayAbort = mayAbort;
  }

  Kind find() throws Exception {
    if (schedule.level().equals(Schedule.SERIALIZABLE)) {
      return hasSerialOrder() ? Kind.SERIAL : Kind.NONE;
    } else if (repeats(history.answers(), Set.of())) {
      return Kind.SAME;
    }
    // One that rolls back may never hear that it has lost its locks.
    Set<Integer> aborted =
        sessions(answer ->
            mayAbort && (answer.failsWith("40001") || answer.step().sql().equals("ROLLBACK")));
    List<Answer> others =
        history.answers().stream()
            .filter(answer -> !aborted.contains(answer.step().session()))
            .toList();
    if (hasLaterOrder(history.answers()) || (!aborted.isEmpty() && hasLaterOrder(others))) {
      return Kind.LATER;
    }
    for (int subset = 1; subset < 1 << Schedule.SESSIONS_MAX; subset++) {
      int mask = subset;
      Set<Integer> ended = sessions(answer -> (mask >> answer.step().session() & 1) == 1);
      if (ended.size() == Integer.bitCount(mask)
          && aborted.containsAll(ended)
          && hasLaterOrder(endedAtFault(ended))) {
        return Kind.LATER;
      }
    }
    return Kind.NONE;
  }

  /** Others meet the locks of these sessions until the fault, and not after it. */
  private List<Answer> endedAtFault(Set<Integer> aborted) {
    int fault = schedule.faultStep();
    return Stream.concat(
            history.answers().stream()
                .filter(
                    answer -> !aborted.contains(answer.step().session()) || answer.done() < fault),
            aborted.stream()
                .map(session ->
                    new Answer(
                        new Schedule.Step(-1 - session, session, "ROLLBACK"), fault, fault, "0")))
        .toList();
  }

  private Set<Integer> sessions(Predicate<Answer> test) {
    return history.answers().stream()
        .filter(test)
        .map(answer -> answer.step().session())
        .collect(Collectors.toSet());
  }

  /** Any waiting statement may be the victim of a deadlock, if another waited meanwhile. */
  private boolean isVictim(Answer answer) {
    return (mayAbort && answer.failsWith("40001"))
        || (answer.failsWith("40P01")
            && history.answers().stream()
                .anyMatch(other ->
                    other != answer
                        && other.sent() <= answer.done()
                        && other.done() >= answer.done()
                        && Math.min(other.sent(), answer.sent()) < answer.done()));
  }

  private boolean hasLaterOrder(List<Answer> answers) throws Exception {
    Set<Answer> victims = answers.stream().filter(this::isVictim).collect(Collectors.toSet());
    Set<List<Answer>> orders = new LinkedHashSet<>();
    List<Answer> waited =
        answers.stream()
            .filter(answer -> answer.done() > answer.sent() && !victims.contains(answer))
            .toList();
    for (int early = 0; early < 1 << waited.size(); early++) {
      int mask = early;
      List<List<Answer>> found = List.of(List.of());
      for (int moment = 0; moment < history.answers().size(); moment++) {
        int now = moment;
        List<Answer> due =
            answers.stream()
                .filter(answer ->
                    now
                        == (waited.contains(answer) && (mask >> waited.indexOf(answer) & 1) == 1
                            ? answer.sent()
                            : answer.done()))
                .sorted(Comparator.comparing(answer -> answer.sent() != now))
                .toList();
        found =
            found.stream()
                .flatMap(before ->
                    permutations(due).stream()
                        .map(next -> Stream.concat(before.stream(), next.stream()).toList()))
                .limit(ORDERS_MAX)
                .toList();
      }
      orders.addAll(found);
    }
    for (List<Answer> order : orders.stream().limit(ORDERS_MAX).toList()) {
      if (repeats(order, victims) || (!waited.isEmpty() && repeats(order, victims, waited))) {
        return true;
      }
    }
    return false;
  }

  /** The check is coarser than PostgreSQL's, so the same transactions need not fail. */
  private boolean hasSerialOrder() throws Exception {
    List<List<Answer>> committed = new ArrayList<>();
    for (int session : sessions(any -> true)) {
      List<Answer> own =
          history.answers().stream().filter(answer -> answer.step().session() == session).toList();
      Answer last = own.get(own.size() - 1);
      boolean hasFailed = false;
      for (Answer answer : own) {
        hasFailed =
            answer.text().matches("\\w{5}")
                || (hasFailed && !answer.step().sql().startsWith("ROLLBACK TO"));
      }
      if (!hasFailed && !last.step().sql().equals("ROLLBACK")) {
        committed.add(own);
      }
    }
    committed.sort(Comparator.comparingInt(own -> own.get(own.size() - 1).done()));
    for (List<List<Answer>> order : permutations(committed)) {
      List<Answer> all = order.stream().flatMap(List::stream).toList();
      if (repeats(
          all,
          all.stream()
              .filter(answer -> answer.failsWith("40001", "40P01"))
              .collect(Collectors.toSet()))) {
        return true;
      }
    }
    return false;
  }

  private static <T> List<List<T>> permutations(List<T> all) {
    if (all.isEmpty()) {
      return List.of(List.of());
    }
    return all.stream()
        .flatMap(first ->
            permutations(all.stream().filter(each -> each != first).toList()).stream()
                .map(rest -> Stream.concat(Stream.of(first), rest.stream()).toList()))
        .toList();
  }

  private boolean repeats(List<Answer> order, Set<Answer> failed) throws Exception {
    return repeats(order, failed, List.of());
  }

  /**
   * Sends the steps in an order.
   *
   * @param failed steps in whose place any failure will do
   * @param shadowed steps that another connection runs meanwhile, without committing. A statement
   *     that was undone after its wait had some locks during it
   */
  private boolean repeats(List<Answer> order, Set<Answer> failed, List<Answer> shadowed)
      throws Exception {
    Set<Answer> shadows = new HashSet<>();
    plain.begin(schedule.level());
    Map<Integer, String> expected = new HashMap<>();
    for (Answer answer : order) {
      for (Answer each : shadowed) {
        int spare = Schedule.SESSIONS_MAX + each.step().session();
        if (answer.done() >= each.done()
            && (answer.sent() >= each.done() || answer == each)
            && shadows.remove(each)) {
          plain.withdraw(spare);
        } else if (answer.sent() > each.sent()
            && answer.done() < each.done()
            && shadows.add(each)) {
          plain.send(new Schedule.Step(-1, spare, "BEGIN; " + each.step().sql()));
        }
      }
      Schedule.Step step = answer.step();
      if (plain.waits(step.session())) {
        return false;
      } else if (failed.contains(answer)) {
        plain.send(
            new Schedule.Step(
                step.index(), step.session(), step.sql().equals("COMMIT") ? "ROLLBACK" : FAILURE));
      } else {
        expected.put(step.index(), answer.text());
        plain.send(step);
      }
      if (plain.answers().stream()
          .anyMatch(each ->
              !expected.getOrDefault(each.step().index(), each.text()).equals(each.text()))) {
        return false;
      }
    }
    History found = plain.history();
    return found != null && found.rows().equals(history.rows());
  }
}
