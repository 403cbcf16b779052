package dev.lockstep.cli;

import dev.lockstep.protocol.view.SiteMatrix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.NullMarked;

/**
 * Reads round trips in milliseconds from a CSV file whose first row and first column name the
 * sites. Rows may be in any order, and the diagonal may be empty.
 */
@NullMarked
final class MatrixFile {
  /** The name of the built-in matrix. */
  static final String EC2 = "ec2";

  private static final int MAX_SITES = 256;
  private static final int MAX_CHARS = 2 << 20;
  private static final Pattern MILLIS =
      Pattern.compile("(\\d{1,9}(?:[.,]\\d{1,20})?(?:[eE][+-]?\\d{1,2})?) ?(?:ms)?");

  /** Could be 1.2 or 1200. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d?,\\d{3} ?(?:ms)?");

  private final Path file;

  private MatrixFile(Path file) {
    this.file = file;
  }

  /** Reads the file with this name, or returns the built-in matrix. */
  static SiteMatrix read(String name) throws IOException {
    return name.equals(EC2) ? SiteMatrix.ec2() : new MatrixFile(Path.of(name)).parse();
  }

  private SiteMatrix parse() throws IOException {
    List<List<String>> rows = rows();
    if (rows.size() < 2 || rows.get(0).size() < 2) {
      throw bad(
          "it needs a first row that names the sites, with no title above it, and a row for each of them");
    }
    List<String> sites = rows.get(0).subList(1, rows.get(0).size());
    if (sites.size() > MAX_SITES) {
      throw bad("it has " + sites.size() + " sites, but at most " + MAX_SITES + " are allowed");
    }
    for (String site : sites) {
      if (site.isEmpty()
          || !Text.printable(site).equals(site)
          || sites.indexOf(site) != sites.lastIndexOf(site)) {
        throw bad("the name '" + site + "' in the first row is empty, repeated or not printable");
      }
    }
    long[][] micros = new long[sites.size()][];
    for (List<String> row : rows.subList(1, rows.size())) {
      int from = sites.indexOf(row.get(0));
      if (from < 0 || micros[from] != null) {
        throw bad(
            "the row '"
                + row.get(0)
                + (from < 0 ? "' has no column among " + sites : "' is there twice"));
      }
      micros[from] = roundTrips(row, sites, from);
    }
    for (int site = 0; site < micros.length; site++) {
      if (micros[site] == null) {
        throw bad("the site '" + sites.get(site) + "' has no row");
      }
    }
    return new SiteMatrix(sites, micros);
  }

  private long[] roundTrips(List<String> row, List<String> sites, int from) throws IOException {
    if (row.size() > sites.size() + 1) {
      throw bad("the row '" + row.get(0) + "' has more values than there are sites");
    }
    long[] micros = new long[sites.size()];
    for (int to = 0; to < micros.length; to++) {
      String cell = to + 1 < row.size() ? row.get(to + 1) : "";
      if (AMBIGUOUS.matcher(cell).matches()) {
        throw bad("the comma in '" + cell + "' is ambiguous; omit it, or use a decimal point");
      }
      Matcher number = MILLIS.matcher(cell);
      micros[to] =
          number.matches()
              ? Math.round(1e3 * Double.parseDouble(number.group(1).replace(',', '.')))
              : -1;
      if (to != from && (micros[to] < 0 || micros[to] > SiteMatrix.MAX_ROUND_TRIP_MICROS)) {
        throw bad(
            "the round trip from %s to %s is '%s' but must be 0 to %d milliseconds"
                .formatted(
                    sites.get(from),
                    sites.get(to),
                    cell,
                    SiteMatrix.MAX_ROUND_TRIP_MICROS / 1_000));
      }
    }
    return micros;
  }

  /** The rows that are not blank, without empty cells at their ends. */
  private List<List<String>> rows() throws IOException {
    String text = text().replaceFirst("^sep=.\\R", "").stripTrailing();
    String first = text.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
    char delimiter = first.contains("\t") ? '\t' : first.contains(";") ? ';' : ',';
    CSVFormat format =
        CSVFormat.DEFAULT.builder().setDelimiter(delimiter).setIgnoreSurroundingSpaces(true).get();
    List<List<String>> rows = new ArrayList<>();
    try (CSVParser parser = CSVParser.parse(text, format)) {
      for (CSVRecord record : parser) {
        List<String> cells = new ArrayList<>();
        record.forEach(
            cell ->
                cells.add(
                    Normalizer.normalize(
                        cell.replace('\u00a0', ' ').strip(), Normalizer.Form.NFC)));
        while (!cells.isEmpty() && cells.get(cells.size() - 1).isEmpty()) {
          cells.remove(cells.size() - 1);
        }
        if (!cells.isEmpty()) {
          rows.add(cells);
        }
      }
    } catch (UncheckedIOException e) {
      throw bad("it is not valid CSV: " + e.getMessage());
    }
    return rows;
  }

  private String text() throws IOException {
    if (Files.isDirectory(file)) {
      throw bad("it is a folder");
    }
    StringBuilder text = new StringBuilder();
    try (InputText in = new InputText(file, StandardCharsets.UTF_8)) {
      char[] buffer = new char[8192];
      for (int count = in.read(buffer);
          count >= 0 && text.length() <= MAX_CHARS;
          count = in.read(buffer)) {
        text.append(buffer, 0, count);
      }
      if (text.length() > MAX_CHARS) {
        throw bad("it is too long for a matrix of " + MAX_SITES + " sites");
      }
      in.check(1, text.toString());
    } catch (InputText.NotTextException | BadRecordException e) {
      throw bad("it is not text in UTF-8; save it as CSV in that encoding");
    }
    return text.toString();
  }

  private IOException bad(String reason) {
    return new IOException(file + ": " + Text.printable(reason));
  }
}
