package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.KeyRange;
import dev.lockstep.apps.shards.Overview;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep shards show} command. */
@Command(
    name = "show",
    description = {
      "Print each range with its owner, size and calls per second, and any unfinished move.",
      "The exit code is 1 if a group cannot be used or keys are not served."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ShardsShowCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ShardsShowCommand() {}

  @Override
  public Integer call() throws IOException {
    Overview overview;
    try (Groups groups = store.connect()) {
      overview = Overview.of(groups);
    }
    if (json) {
      Json.print(spec.commandLine().getOut(), fields(overview));
    } else {
      print(overview, spec.commandLine().getOut());
    }
    boolean paused = overview.unfinished().stream().anyMatch(each -> each.paused() > 0);
    return paused || !overview.problems().isEmpty() ? 1 : 0;
  }

  static void print(Overview overview, PrintWriter out) {
    int keys =
        overview.ranges().stream()
            .mapToInt(range -> range.keys().toString().length())
            .max()
            .orElse(0);
    int names =
        overview.ranges().stream().mapToInt(range -> range.group().length()).max().orElse(0);
    String row = "%-" + Math.max(5, keys) + "s  %-" + Math.max(5, names) + "s  %10s  %7s%n";
    out.printf(row, "range", "group", "size", "calls/s");
    for (Overview.Range range : overview.ranges()) {
      out.printf(
          row,
          range.keys(),
          range.group(),
          MoveProgress.size(range.bytes()),
          Math.round(range.callsPerSecond()));
    }
    overview.emptyGroups().forEach(group -> out.println("Group " + group + " owns nothing."));
    for (Overview.Unfinished each : overview.unfinished()) {
      out.println(
          "Unfinished: "
              + each.move()
              + "; paused slices: "
              + each.paused()
              + ". If no command is moving it, run 'lockstep shards resume'.");
    }
    overview.problems().forEach(problem -> out.println("WARNING: " + problem + "."));
    out.flush();
  }

  private static Map<String, Object> fields(Overview overview) {
    List<Object> ranges = new ArrayList<>();
    for (Overview.Range range : overview.ranges()) {
      Map<String, @Nullable Object> fields = fields(range.keys());
      fields.put("group", range.group());
      fields.put("bytes", range.bytes());
      fields.put("calls_per_second", Math.round(range.callsPerSecond()));
      ranges.add(fields);
    }
    List<Object> unfinished = new ArrayList<>();
    for (Overview.Unfinished each : overview.unfinished()) {
      Map<String, @Nullable Object> fields = fields(each.move().range());
      fields.put("source", each.move().source());
      fields.put("target", each.move().target());
      fields.put("paused_slices", each.paused());
      unfinished.add(fields);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("ranges", ranges);
    all.put("empty_groups", overview.emptyGroups());
    all.put("unfinished", unfinished);
    all.put("lost", overview.lost().stream().map(ShardsShowCommand::fields).toList());
    all.put("problems", overview.problems());
    return all;
  }

  private static Map<String, @Nullable Object> fields(KeyRange keys) {
    byte[] to = keys.to();
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("from", Text.of(keys.from()));
    fields.put("to", to == null ? null : Text.of(to));
    fields.put("from_hex", HexFormat.of().formatHex(keys.from()));
    fields.put("to_hex", to == null ? null : HexFormat.of().formatHex(to));
    return fields;
  }
}
