package dev.lockstep.sql.tests.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The counts and failures of a run. */
final class Report {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Path SCRIPTS = Path.of("target", "differential").toAbsolutePath();

  private final Settings settings;
  private final long began = System.nanoTime();
  private final Map<String, Integer> refusals = new TreeMap<>();
  private final Map<String, String> examples = new HashMap<>();
  private final Map<String, Integer> errors = new TreeMap<>();
  private final Map<String, Integer> events = new TreeMap<>();
  private final Map<String, Integer> failures = new TreeMap<>();
  private final Map<String, String> failureExamples = new HashMap<>();
  private long printed = began;
  private long seed;
  private int statements;

  Report(Settings settings) {

    this.settings = settings;
  }

  /** The start of a message without its names and numbers, so that equal causes count together. */
  static String pattern(String message) {
    String general =
        message
            .lines()
            .findFirst()
            .orElse("")
            .replaceAll("; SQL statement.*", "")
            .replaceAll("\"[^\"]*\"|(?<!\\w)'[^']*'", "_")
            .replaceAll("\\w*\\d\\w*", "_");
    return general.substring(0, Math.min(110, general.length()));
  }

  void beginSeed(long next) {
    seed = next;
    event("seeds");
  }

  int statements() {
    return statements;
  }

  void statement() {
    statements++;
    if (System.nanoTime() - printed > PROGRESS_NANOS) {
      printed = System.nanoTime();
      System.out.println(progress());
    }
  }

  void refused(Sql sql, Answer answer) {
    String cause = pattern(answer.message());
    refusals.merge(cause, 1, Integer::sum);
    examples.merge(cause, sql.inlined, Report::shorter);
  }

  /** Both sides failed in the same way. */
  void error(Sql sql, String state) {
    String cause = state + " " + sql.form();
    errors.merge(cause, 1, Integer::sum);
    examples.merge(cause, sql.inlined, Report::shorter);
  }

  private static String shorter(String one, String other) {
    return one.length() <= other.length() ? one : other;
  }

  void event(String name) {
    events.merge(name, 1, Integer::sum);
  }

  /** Saves the script of the first failure of each kind. Ends the run unless it keeps going. */
  void failed(Failure failure, List<String> script) {
    if (failures.merge(failure.kind(), 1, Integer::sum) == 1) {
      Path file = SCRIPTS.resolve("seed-%d-line-%d.sql".formatted(seed, script.size()));
      try {
        Files.createDirectories(SCRIPTS);
        Files.write(file, script);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      String text =
          "seed %d: %s%n  script: %s%n  again:  %s"
              .formatted(seed, failure.getMessage(), file, settings.toRepeat(seed));
      failureExamples.put(failure.kind(), "seed " + seed + ", " + file.getFileName());
      System.out.println("FAILURE " + text);
      if (!settings.keepGoing()) {
        System.out.println(String.join("\n", script));
        throw new AssertionError(text, failure);
      }
    }
  }

  Set<String> failureKinds() {
    return failures.keySet();
  }

  double refusedShare() {
    return share(refusals);
  }

  double errorShare() {
    return share(errors);
  }

  private double share(Map<String, Integer> counts) {
    return (double) sum(counts) / Math.max(1, statements);
  }

  private static int sum(Map<String, Integer> counts) {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  private String progress() {
    return String.format(
        Locale.ROOT,
        "%d of %d statements in %d s, seed %d, %.1f%% refused, %.1f%% errors on both sides, %d failures",
        statements,
        settings.statements(),
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began),
        seed,
        100 * refusedShare(),
        100 * errorShare(),
        sum(failures));
  }

  @Override
  public String toString() {
    return progress()
        + "\nEvents: "
        + events
        + "\nErrors on both sides:\n"
        + histogram(errors, examples)
        + "Refusals by message:\n"
        + histogram(refusals, examples)
        + "Failures by kind:\n"
        + histogram(failures, failureExamples);
  }

  private static String histogram(Map<String, Integer> counts, Map<String, String> examples) {
    return counts.entrySet().stream()
        .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
        .map(entry ->
            "%7d  %s%n           %s%n"
                .formatted(entry.getValue(), entry.getKey(), examples.get(entry.getKey())))
        .collect(Collectors.joining());
  }
}
