package dev.lockstep.sql.tests.differential;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares two answers as far as SQL defines them.
 *
 * <p>Generated literals are chosen so that an open value can be recognised by itself: their times
 * are years ago, their UUIDs begin with zeros, and their doubles are multiples of 1/4. Any other
 * time must lie within this run, any other double in [0, 1), and random values must be as distinct
 * as those of the plain engine. {@link Counter} checks the values of sequences.
 */
final class Oracle {
  private static final Duration CLOCK_SLACK = Duration.ofSeconds(30);
  private static final Instant START = Instant.now().minus(CLOCK_SLACK);
  private static final String RANDOM = "<random>";

  private Oracle() {}

  /** Says how the answer under test is wrong, if it is. Refusals are the caller's business. */
  static Optional<String> difference(Sql sql, Answer plain, Answer tested) {
    if (!plain.succeeded() || !tested.succeeded()) {
      return sameOutcome(sql, plain, tested)
          ? Optional.empty()
          : Optional.of(
              outcome(tested) + " instead of " + (plain.succeeded() ? "success" : plain.state()));
    }
    String difference;
    if (plain.count() != tested.count()) {
      difference = "wrong update count";
    } else if (plain.rows().size() != tested.rows().size()) {
      difference = "wrong number of rows";
    } else if (plain.labels().size() != tested.labels().size()) {
      difference = "wrong number of columns";
    } else {
      difference = rowDifference(sql, plain, tested);
    }
    if (difference == null && !plain.labels().equals(tested.labels())) {
      difference = "wrong labels";
    }
    return Optional.ofNullable(difference);
  }

  private static String outcome(Answer answer) {
    return answer.succeeded()
        ? "success"
        : answer.state() + " (" + Report.pattern(answer.message()) + ")";
  }

  private static boolean sameOutcome(Sql sql, Answer plain, Answer tested) {
    // The driver documents 23000 for any deferred constraint.
    if (plain.state().equals(tested.state())
        || plain.state().startsWith("23") && tested.message().contains("deferred constraint")
        || sql.scans && isAboutData(plain) && isAboutData(tested)) {
      return true;
    }
    return Stream.of(plain, tested)
        .allMatch(each -> each.succeeded() || each.state().equals(sql.optionalState));
  }

  private static boolean isAboutData(Answer answer) {
    return answer.state().matches("2[123]...");
  }

  private static String rowDifference(Sql sql, Answer plain, Answer tested) {
    List<List<Object>> expected = masked(sql, plain.labels(), plain.rows());
    List<List<Object>> actual = masked(sql, plain.labels(), tested.rows());
    if (sql.rowsDefined && !multiset(expected).equals(multiset(actual))) {
      return "wrong rows";
    }
    for (int row = 0; row < expected.size(); row++) {
      int sorted = sql.sortedColumns;
      if (!expected.get(row).subList(0, sorted).equals(actual.get(row).subList(0, sorted))) {
        return "wrong order of rows";
      }
    }
    if (sql.rowsDefined && distinctRandomValues(plain) != distinctRandomValues(tested)) {
      return "random values repeat";
    }
    return null;
  }

  private static Map<List<Object>, Long> multiset(List<List<Object>> rows) {
    return rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting()));
  }

  private static long distinctRandomValues(Answer answer) {
    return answer.rows().stream()
        .flatMap(List::stream)
        .filter(value -> RANDOM.equals(masked(value)))
        .distinct()
        .count();
  }

  private static List<List<Object>> masked(Sql sql, List<String> labels, List<List<Object>> rows) {
    List<List<Object>> result = new ArrayList<>();
    for (List<Object> row : rows) {
      List<Object> copy = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        Object value = row.get(i);
        boolean open = sql.openLabels.contains(labels.get(i).toLowerCase(Locale.ROOT));
        boolean recognisable =
            value instanceof Temporal || value instanceof UUID || value instanceof Double;
        copy.add(open && value != null && !recognisable ? "<open>" : masked(value));
      }
      result.add(copy);
    }
    return result;
  }

  private static Object masked(Object value) {
    Instant end = Instant.now().plus(CLOCK_SLACK);
    if (value instanceof Instant time && time.isAfter(START) && time.isBefore(end)) {
      return "<now>";
    } else if (value instanceof LocalDateTime time
        && masked(time.toInstant(ZoneOffset.UTC)) instanceof String) {
      return "<local now>";
    } else if (value instanceof LocalDate day
        && !day.isBefore(LocalDate.ofInstant(START, ZoneOffset.UTC))
        && !day.isAfter(LocalDate.ofInstant(end, ZoneOffset.UTC))) {
      return "<today>";
    } else if (value instanceof UUID uuid && uuid.getMostSignificantBits() != 0) {
      return RANDOM;
    } else if (value instanceof Double number) {
      // Adding zero turns -0.0 into 0.0.
      return number > 0 && number < 1 && number * 1024 % 1 != 0 ? RANDOM : number + 0.0;
    }
    return value;
  }
}
