package dev.lockstep.cli.gateway;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.CsvText;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A file of CSV or JSON Lines, in which each row is the argument of one call. */
@NullMarked
record ArgumentFile(Path path, Charset encoding, String schema) {
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** Takes the rows in their order, and returns whether it wants more. */
  interface Rows {
    boolean accept(long line, byte[] json) throws IOException, InterruptedException;
  }

  void read(Rows rows) throws IOException, InterruptedException {
    String name = path.toString().toLowerCase(Locale.ROOT);
    boolean isCsv = name.matches("(?s).*\\.[ct]sv");
    if (!Files.isRegularFile(path)) {
      throw new IOException("There is no such file, or it is a folder or a pipe");
    } else if (!isCsv && !name.matches("(?s).*\\.(jsonl|ndjson)")) {
      throw new IOException("Its name must end in .csv, .tsv, .jsonl or .ndjson");
    }
    try (InputText text = new InputText(path, encoding)) {
      if (isCsv) {
        readCsv(text, rows);
      } else {
        readJson(text, rows);
      }
    }
  }

  private void readCsv(InputText text, Rows rows) throws IOException, InterruptedException {
    CsvText csv = new CsvText(text, delimiter(text.start()), false);
    CsvArguments arguments = null;
    for (CSVRecord row = csv.next(); row != null; row = csv.next()) {
      List<@Nullable String> cells = Arrays.asList(row.values());
      if (cells.stream().allMatch(cell -> cell == null || cell.isBlank())) {
        continue;
      } else if (arguments == null) {
        arguments = new CsvArguments(JSON.readTree(schema), csv.line(), cells);
      } else if (!pass(text, csv.line(), arguments.argument(csv.line(), cells), rows)) {
        return;
      }
    }
  }

  /** No field's name has a delimiter in it, so the header shows which it is. */
  private static char delimiter(String start) {
    Character declared = CsvText.declaredDelimiter(start);
    String header = start.strip().lines().findFirst().orElse("");
    return declared != null
        ? declared
        : (char) header.chars().filter(each -> ",;\t".indexOf(each) >= 0).findFirst().orElse(',');
  }

  private static void readJson(InputText text, Rows rows) throws IOException, InterruptedException {
    long line = 1;
    boolean isInRow = false;
    try (JsonParser parser = JSON.createParser(text)) {
      while (parser.nextToken() != null) {
        line = parser.currentTokenLocation().getLineNr();
        text.beginRecord(line);
        isInRow = true;
        JsonNode argument =
            JSON.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(parser);
        isInRow = false;
        if (!pass(text, line, argument, rows)) {
          return;
        }
      }
    } catch (JsonProcessingException e) {
      throw isInRow ? BadRecordException.notJsonFrom(line, e) : BadRecordException.notJson(line, e);
    }
  }

  private static boolean pass(InputText text, long line, JsonNode argument, Rows rows)
      throws IOException, InterruptedException {
    String json;
    try {
      json = JSON.writeValueAsString(argument);
    } catch (JsonProcessingException e) {
      throw new BadRecordException(line, "a number has too many digits");
    }
    text.check(line, json);
    return rows.accept(line, json.getBytes(StandardCharsets.UTF_8));
  }
}
