package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Text;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.command.Status;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.services.map.MapListService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** The tables of the map of lists in files. */
@NullMarked
final class MapRecords implements RecordType<MapRecords.Append> {
  /** The format and operation bytes, and two lengths. */
  private static final int APPEND_OVERHEAD_BYTES = 10;

  private static final int ENTRIES_PER_READ = 10_000;

  /** Entries for a table. Without any, the table is only created. */
  record Append(String table, List<String> entries) {}

  private final String tableOfLines;

  MapRecords(String tableOfLines) {
    this.tableOfLines = tableOfLines;
  }

  @Override
  public List<String> header() {
    return List.of("table", "entry");
  }

  @Override
  public boolean isHeader(List<String> cells) {
    // In a row such as "nouns,table,entry" the words are entries.
    return cells.contains("table")
        && cells.stream().anyMatch(MapRecords::isEntryColumn)
        && (cells.get(0).equals("table") || isEntryColumn(cells.get(0)));
  }

  @Override
  public UnaryOperator<List<String>> columns(List<String> names, Consumer<String> remarks) {
    if (!names.get(0).equals("table")) {
      throw new IllegalArgumentException("the columns must be in the order table, entry");
    }
    return UnaryOperator.identity();
  }

  private static boolean isEntryColumn(String name) {
    return name.matches("(?:entry|entries|value)[ _]?\\d*");
  }

  @Override
  public Append fromRow(List<String> cells, String delimiterName) {
    if (cells.size() < 2) {
      throw new IllegalArgumentException(
          "expected the name of a table and one or more entries, separated by a "
              + delimiterName
              + ", but found 1 field (--delimiter names another separator)");
    }
    return new Append(cells.get(0), cells.subList(1, cells.size()));
  }

  @Override
  public Optional<Append> fromLine(String line) {
    return Optional.of(new Append(tableOfLines, List.of(line)));
  }

  @Override
  public Append fromJson(JsonNode object) {
    String table = JsonLinesReader.text(object.path("table"), "table");
    if (!object.has("entries")) {
      return new Append(table, List.of(JsonLinesReader.text(object.path("entry"), "entry")));
    } else if (object.has("entry")) {
      throw new IllegalArgumentException("\"entry\" and \"entries\" exclude each other");
    } else if (!object.path("entries").isArray()) {
      throw new IllegalArgumentException("\"entries\" must be an array");
    }
    List<String> entries = new ArrayList<>();
    for (JsonNode entry : object.path("entries")) {
      entries.add(JsonLinesReader.text(entry, "entries[" + entries.size() + "]"));
    }
    return new Append(table, entries);
  }

  @Override
  public Optional<String> tooLarge(Append append, int maxCommandBytes) {
    int name = Text.bytes(append.table()).length;
    int entry = append.entries().stream().mapToInt(each -> Text.bytes(each).length).max().orElse(0);
    return RecordType.exceeds("the table name", name, MapListService.NAME_BYTES_MAX, "the map")
        .or(() ->
            RecordType.exceeds(
                "an entry with its table name",
                name + entry,
                maxCommandBytes - APPEND_OVERHEAD_BYTES,
                "limits.request-bytes"))
        .or(() -> RecordType.exceeds("an entry", entry, MapListService.ENTRY_BYTES_MAX, "the map"));
  }

  /** The calls that write a record. */
  static List<Supplier<CompletableFuture<?>>> calls(BftMapList map, Append append) {
    if (append.entries().isEmpty()) {
      return List.of(() -> create(map, append.table()));
    }
    return append.entries().stream()
        .<Supplier<CompletableFuture<?>>>map(
            entry -> () -> map.putEntryAsync(append.table(), entry))
        .toList();
  }

  private static CompletableFuture<?> create(BftMapList map, String table) {
    try {
      map.putIfAbsent(table, List.of());
    } catch (RuntimeException e) {
      boolean exists =
          e instanceof ServiceException refusal && refusal.status() == Status.TOO_LARGE;
      if (!exists) {
        return CompletableFuture.failedFuture(e);
      }
    }
    return CompletableFuture.completedFuture(table);
  }

  /** Writes all tables in the order of their names, one record per entry. */
  static void export(BftMapList map, StateReading out) throws IOException {
    out.expect(map.size());
    for (String table : map.keySet()) {
      long written = 0;
      Optional<BftMapList.Part> part = map.entries(table, 0, ENTRIES_PER_READ);
      if (part.isPresent() && part.get().total() == 0) {
        out.add(Json.fields("table", table, "entries", List.of()));
      }
      while (part.isPresent() && !part.get().entries().isEmpty()) {
        for (String entry : part.get().entries()) {
          out.add(Json.fields("table", table, "entry", entry));
          written++;
        }
        part =
            written < part.get().total()
                ? map.entries(table, written, ENTRIES_PER_READ)
                : Optional.empty();
      }
      out.advance();
    }
  }
}
