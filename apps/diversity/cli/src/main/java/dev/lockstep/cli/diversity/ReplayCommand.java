package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.risk.Replay;
import java.io.IOException;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code lockstep diversity replay} command. */
@Command(
    name = "replay",
    description = {
      "Compare ways of choosing images on past data.",
      "A run lasts one month. It is lost when a flaw of that month is in more than f replicas."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class ReplayCommand implements Callable<Integer> {
  private static final int MAX_RUNS = 100_000;
  private static final int MAX_YEARS = 30;

  @Mixin private Inputs inputs;

  @Option(
      names = "--from",
      paramLabel = "DATE",
      required = true,
      converter = DateConverter.class,
      description = "The first day.")
  private LocalDate from;

  @Option(
      names = "--to",
      paramLabel = "DATE",
      required = true,
      converter = DateConverter.class,
      description = "The last day.")
  private LocalDate to;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "The same seed gives the same result (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Runs per month and strategy (default: ${DEFAULT-VALUE}).")
  private int runs;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "The size of the group (default: as the pool lists, or 3f+1).")
  private @Nullable Integer replicas;

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  /** Made by picocli. */
  ReplayCommand() {}

  @Override
  public Integer call() throws IOException {
    inputs.require(
        !to.isBefore(from) && to.isBefore(from.plusYears(MAX_YEARS)),
        "--to is %s but must be within %d years after --from".formatted(to, MAX_YEARS));
    inputs.require(
        runs >= 1 && runs <= MAX_RUNS, "--runs is " + runs + " but must be 1 to " + MAX_RUNS);
    Pool pool = inputs.pool();
    int size = inputs.groupSize(pool, replicas);
    inputs.require(size > pool.faults(), "the group must have more than f replicas");
    Replay replay = new Replay(pool, inputs.flaws(pool, to), size, seed);
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("runs", runs).put("seed", seed);
    ArrayNode months = result.putArray("months");
    Map<Replay.Strategy, Integer> lost = new TreeMap<>();
    Map<Replay.Strategy, Integer> played = new TreeMap<>();
    for (LocalDate first = from;
        !first.isAfter(to);
        first = first.withDayOfMonth(1).plusMonths(1)) {
      YearMonth month = YearMonth.from(first);
      LocalDate last = month.atEndOfMonth().isAfter(to) ? to : month.atEndOfMonth();
      Map<Replay.Strategy, Integer> outcome;
      try {
        outcome = replay.play(first, last, runs);
      } catch (IllegalArgumentException e) {
        throw new IOException(pool.file() + ": " + e.getMessage(), e);
      }
      if (!json && first.equals(from)) {
        inputs.say("Runs lost, in percent of %d per month:", runs);
        printRow("month", ReplayCommand::key);
      }
      Map<Replay.Strategy, Double> percent = new TreeMap<>();
      outcome.forEach((strategy, count) -> {
        lost.merge(strategy, count, Integer::sum);
        played.merge(strategy, runs, Integer::sum);
        percent.put(strategy, 100.0 * count / runs);
      });
      report(month.toString(), percent, months.addObject().put("month", month.toString()));
    }
    Map<Replay.Strategy, Double> total = new TreeMap<>();
    played.forEach((key, count) -> total.put(key, 100.0 * lost.getOrDefault(key, 0) / count));
    report("all", total, result);
    if (json) {
      inputs.print(result);
    } else {
      inputs.say("");
      total.keySet().forEach(strategy -> inputs.say("%-9s %s", key(strategy), strategy.label()));
    }
    return 0;
  }

  private static String key(Replay.Strategy strategy) {
    return strategy.name().toLowerCase(Locale.ROOT);
  }

  private void report(String period, Map<Replay.Strategy, Double> percent, ObjectNode target) {
    ObjectNode values = target.putObject("lost_percent");
    percent.forEach((strategy, value) -> values.put(key(strategy), Inputs.rounded(value)));
    if (!json) {
      printRow(
          period,
          each ->
              percent.containsKey(each)
                  ? String.format(Locale.ROOT, "%.1f", percent.get(each))
                  : "-");
    }
  }

  private void printRow(String first, Function<Replay.Strategy, String> cell) {
    inputs.say(
        "%-7s%s",
        first,
        Stream.of(Replay.Strategy.values())
            .map(strategy -> "%10s".formatted(cell.apply(strategy)))
            .collect(Collectors.joining()));
  }
}
