package dev.lockstep.cli.kv;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the format of a file when the options name none. Earlier releases read every file but a
 * CSV file line by line, so that stays unless the content shows that another format is meant.
 */
@NullMarked
final class FormatGuess {
  private FormatGuess() {}

  static RecordFormat forKv(RecordFile input, LoadOptions options)
      throws IOException, InterruptedException {
    RecordFormat named = options.format(input.name());
    if (options.isFormatGiven()
        || named == RecordFormat.CSV
        || (named == RecordFormat.JSONL && !hasKeysBeforeTabs(input.start()))) {
      return named;
    }
    if (options.isTrimming()) {
      return RecordFormat.TSV;
    }
    KvRecords type = new KvRecords();
    TabbedLines lines = TabbedLines.of(input, type);
    if (lines.hasHeader()) {
      return RecordFormat.TSV;
    }
    if (lines.areFromSpreadsheet() && (!lines.allHaveTabs() || input.isTsv(type))) {
      input.remark("The file is read as a spreadsheet's TSV (--format lines reads it literally).");
      return RecordFormat.TSV;
    }
    if (lines.firstQuoted() > 0) {
      input.remark(
          "The quotes in line "
              + lines.firstQuoted()
              + " and later are kept as data (--format tsv removes them).");
    } else if (lines.allHaveThirdColumn()) {
      input.remark("The file has more than two columns; all after the first tab is the value.");
    }
    return RecordFormat.LINES;
  }

  static RecordFormat forMap(RecordFile input, LoadOptions options, boolean tableGiven)
      throws IOException, InterruptedException {
    RecordFormat named = options.format(input.name());
    if (options.isFormatGiven() || named == RecordFormat.CSV || named == RecordFormat.LINES) {
      return named;
    } else if (tableGiven) {
      return RecordFormat.LINES;
    } else if (named == RecordFormat.JSONL) {
      Set<String> fields = firstFields(input.start());
      boolean namesTables =
          fields.contains("table") && (fields.contains("entry") || fields.contains("entries"));
      return namesTables ? named : RecordFormat.LINES;
    } else if (options.isTrimming() || TabbedLines.of(input, new MapRecords("")).hasHeader()) {
      return named;
    }
    if (input.start().contains("\t")) {
      input.remark(
          "Each whole line is one entry (--format tsv takes the first column as the table).");
    }
    return RecordFormat.LINES;
  }

  private static boolean hasKeysBeforeTabs(String start) {
    String first = start.stripLeading().lines().findFirst().orElse("");
    return first.contains("\t") && !first.startsWith("{") && !first.startsWith("[");
  }

  /** The field names of the first JSON object, as far as the text is valid. */
  private static Set<String> firstFields(String start) throws IOException {
    Set<String> names = new HashSet<>();
    try (JsonParser parser = new JsonFactory().createParser(start)) {
      if (parser.nextToken() == JsonToken.START_ARRAY) {
        parser.nextToken();
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        names.add(parser.currentName());
        parser.nextToken();
        parser.skipChildren();
      }
      return names;
    } catch (JsonProcessingException e) {
      return names;
    }
  }
}
