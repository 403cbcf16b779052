package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.feed.Feeds;
import dev.lockstep.apps.diversity.feed.Flaw;
import dev.lockstep.apps.diversity.pool.Journal;
import dev.lockstep.apps.diversity.pool.Member;
import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.apps.diversity.pool.PoolFile;
import dev.lockstep.apps.diversity.risk.Assessment;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The pool and the feeds that every subcommand reads, and the subcommand's output. */
@NullMarked
final class Inputs {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_REPLICAS = 64;

  @Option(
      names = "--pool",
      paramLabel = "FILE",
      defaultValue = "pool.yaml",
      description = "The images, and which replica runs which (default: ${DEFAULT-VALUE}).")
  private Path poolFile;

  @Option(
      names = "--feeds",
      paramLabel = "DIR",
      defaultValue = "feeds",
      description = "The folder with the feed files (default: ${DEFAULT-VALUE}).")
  private Path feedFolder;

  @Option(
      names = "--max-feed-age",
      paramLabel = "DAYS",
      converter = Quantities.Days.class,
      defaultValue = "7",
      description = "Refuse feeds that are older (default: ${DEFAULT-VALUE}).")
  private int maxFeedAge;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  private final LocalDate today = LocalDate.now(ZoneOffset.UTC);
  private final List<String> warnings = new ArrayList<>();
  private int skipped;
  private long lastProgress = System.nanoTime();

  /** Made by picocli. */
  Inputs() {}

  Pool pool() throws IOException {
    require(maxFeedAge >= 0, "--max-feed-age is " + maxFeedAge + " but must not be negative");
    return PoolFile.read(poolFile, today);
  }

  /** Reads the journal, and warns if it may be behind the group. */
  Journal journal(Pool pool) throws IOException {
    Journal journal = Journal.read(pool);
    if (journal.pending() != null) {
      warn("a replacement is unfinished; 'lockstep diversity rotate' continues it");
    }
    return journal;
  }

  List<Flaw> flaws(Pool pool, LocalDate day) throws IOException {
    Feeds feeds = Feeds.read(feedFolder, pool, day, today, maxFeedAge, this::progress);
    feeds.warnings().forEach(this::warn);
    skipped = feeds.skipped();
    return feeds.flaws();
  }

  /** The number of entries in the feeds that could not be read. */
  int skipped() {
    return skipped;
  }

  /** As the method below, and warns if a verdict on the members rests on a guess. */
  Assessment assess(Pool pool, @Nullable LocalDate day, List<Member> members) throws IOException {
    Assessment risks = assess(pool, day);
    long presumed = risks.open().presumedFixed(members);
    if (presumed > 0) {
      warn(
          "NVD has no dates of fixes. Shared flaws that count as fixed only because the builds are later than their records: "
              + presumed
              + ". State exact versions to be sure");
    }
    return risks;
  }

  /** Assesses the pool on a day, or with everything in the feeds if the day is null. */
  Assessment assess(Pool pool, @Nullable LocalDate day) throws IOException {
    Assessment risks =
        day == null
            ? Assessment.current(today, pool, flaws(pool, today))
            : Assessment.on(day, pool, flaws(pool, day));
    risks.warnings().forEach(this::warn);
    return risks;
  }

  /** The value of {@code --replicas}, or else the size of the listed group, or else 3f+1. */
  int groupSize(Pool pool, @Nullable Integer option) {
    if (option == null) {
      return pool.listed().isEmpty() ? 3 * pool.faults() + 1 : pool.listed().size();
    }
    require(
        option >= 2 && option <= MAX_REPLICAS,
        "--replicas is " + option + " but must be 2 to " + MAX_REPLICAS);
    return option;
  }

  private void progress(Path file) {
    if (System.nanoTime() - lastProgress > PROGRESS_NANOS) {
      lastProgress = System.nanoTime();
      note("reading " + file);
    }
  }

  private void warn(String warning) {
    warnings.add(warning);
    note("warning: " + warning + ".");
  }

  private void note(String line) {
    spec.commandLine().getErr().println("lockstep: " + line);
    spec.commandLine().getErr().flush();
  }

  void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }

  PrintWriter out() {
    return spec.commandLine().getOut();
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would need another dependency
  void say(String format, Object... values) {
    out().println(String.format(Locale.ROOT, format, values).stripTrailing());
    out().flush();
  }

  /** Prints a result with the warnings so far. */
  void print(ObjectNode result) {
    warnings.forEach(result.putArray("warnings")::add);
    Json.print(out(), result);
  }

  /** Risks are printed with two decimals, in JSON too. */
  static double rounded(double risk) {
    return Math.round(risk * 100) / 100.0;
  }
}
