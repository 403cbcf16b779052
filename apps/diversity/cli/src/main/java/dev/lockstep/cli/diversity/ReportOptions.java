package dev.lockstep.cli.diversity;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.diversity.risk.Assessment;
import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the subcommands that report on one day. */
@NullMarked
final class ReportOptions {
  @Option(
      names = "--on",
      paramLabel = "DATE",
      converter = DateConverter.class,
      description = "Use only records published before this day (default: all records, today).")
  @Nullable LocalDate day;

  @Option(names = "--json", description = "Print one JSON object.")
  boolean json;

  /** Made by picocli. */
  ReportOptions() {}

  /** The start of a JSON result. */
  static ObjectNode result(Assessment risks) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("day", risks.day().toString())
        .put("faults", risks.pool().faults())
        .put("threshold", risks.pool().threshold());
  }
}
