package dev.lockstep.cli.input;

import dev.lockstep.cli.Text;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.NullMarked;

/**
 * The cells of a CSV file whose rows and columns are named after sites. Titles above the table and
 * notes below it are left out.
 *
 * @param rows by name, without the cell that holds the name
 */
@NullMarked
record MatrixTable(List<String> columns, Map<String, List<String>> rows) {
  /** A number of milliseconds. */
  static final Pattern MILLIS =
      Pattern.compile("(\\d{1,9}(?:[.,]\\d{1,20})?(?:[eE][+-]?\\d{1,2})?) ?(?:ms)?");

  /** How tables say that there is no figure. */
  static final Pattern GAP = Pattern.compile("(?i)\\p{Pd}*|#?n/?a|nan|null|none|x|\\?");

  private static final int MAX_SITES = 256;
  private static final int MAX_CHARS = 2 << 20;
  private static final int MAX_TITLE_LINES = 20;
  private static final String DELIMITERS = "|\t;,";
  private static final String NO_NAMES =
      "it needs a first row that names the sites, like 'site,a,b', and rows that start with the same names";

  /** The names of the columns, and then those of the other rows. A column of remarks is none. */
  List<String> sites() {
    // An upper triangle without its diagonal has no column for its first site.
    Stream<String> first = rows.keySet().stream().limit(1).filter(row -> !columns.contains(row));
    return Stream.of(first, columns.stream().filter(this::isSite), rows.keySet().stream())
        .flatMap(names -> names)
        .distinct()
        .toList();
  }

  private boolean isSite(String column) {
    return rows.containsKey(column)
        || rows.keySet().stream().anyMatch(row -> MILLIS.matcher(cell(row, column)).matches());
  }

  /** Empty if the table has no such cell. */
  String cell(String row, String column) {
    List<String> cells = rows.getOrDefault(row, List.of());
    int index = columns.indexOf(column);
    return index >= 0 && index < cells.size() ? cells.get(index) : "";
  }

  /** The header is the line, and the delimiter the one, with which most columns have a row. */
  static MatrixTable read(Path file) throws IOException {
    String text = text(file);
    if (!text.isBlank() && text.chars().noneMatch(each -> DELIMITERS.indexOf(each) >= 0)) {
      throw bad(file, "its columns must be separated by commas, semicolons or tabs");
    }
    String problem = NO_NAMES;
    List<List<String>> best = List.of();
    long mostMatches = 0;
    for (char delimiter : DELIMITERS.toCharArray()) {
      try {
        List<List<String>> lines = lines(text, delimiter);
        for (int titles = 0; titles < lines.size() && titles <= MAX_TITLE_LINES; titles++) {
          List<List<String>> table = withoutMargin(lines.subList(titles, lines.size()));
          Set<String> names = rowNames(table);
          long matches = table.get(0).stream().skip(1).distinct().filter(names::contains).count();
          if (matches > mostMatches) {
            mostMatches = matches;
            best = table;
          }
        }
        problem = lines.stream().anyMatch(line -> line.size() > 1) ? NO_NAMES : problem;
      } catch (UncheckedIOException e) {
        problem =
            "it is not valid CSV: " + Objects.requireNonNullElse(e.getCause(), e).getMessage();
      }
    }
    if (best.isEmpty()) {
      throw bad(file, problem);
    }
    return of(file, best);
  }

  /** Drops the empty columns to the left of a table, as in a spreadsheet or in Markdown. */
  private static List<List<String>> withoutMargin(List<List<String>> table) {
    int margin =
        IntStream.range(0, table.size())
            .filter(i -> i == 0 || table.get(i).size() > 1) // a lone cell below is a note
            .map(i -> (int) table.get(i).stream().takeWhile(String::isEmpty).count())
            .min()
            .orElse(0);
    return margin == 0
        ? table
        : table.stream()
            .filter(line -> line.size() > margin)
            .map(line -> line.subList(margin, line.size()))
            .toList();
  }

  private static Set<String> rowNames(List<List<String>> table) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    table.stream().skip(1).forEach(line -> names.add(line.get(0)));
    names.remove("");
    return names;
  }

  private static MatrixTable of(Path file, List<List<String>> table) throws IOException {
    List<String> header = table.get(0);
    if (holdsRoundTrips(header)) {
      throw bad(file, NO_NAMES);
    }
    List<List<String>> body = table.stream().skip(1).filter(line -> !line.equals(header)).toList();
    boolean lacksCorner =
        body.stream()
            .anyMatch(line -> line.get(0).equals(header.get(0)) && line.size() > header.size());
    requireFewSites(file, header.subList(1, header.size()));
    List<String> columns =
        header.stream().skip(lacksCorner ? 0 : 1).map(name -> asInRows(name, body)).toList();
    Map<String, List<String>> rows = new LinkedHashMap<>();
    for (List<String> line : body) {
      String name = line.get(0);
      List<String> cells = line.subList(1, line.size());
      if (!columns.contains(name) && cells.stream().noneMatch(MILLIS.asMatchPredicate())) {
        continue; // a note
      } else if (cells.size() > columns.size()) {
        throw bad(file, "the row '" + name + "' has more values than there are sites");
      } else if (rows.put(name, cells) != null) {
        throw bad(
            file,
            "the row '"
                + name
                + "' is there twice; a matrix has one row and one column for each site");
      }
    }
    MatrixTable result = new MatrixTable(columns, rows);
    requireFewSites(file, result.sites());
    for (String site : result.sites()) {
      if (site.isEmpty()
          || !Text.printable(site).equals(site)
          || columns.indexOf(site) != columns.lastIndexOf(site)) {
        throw bad(file, "the name '" + site + "' is empty, repeated or not printable");
      }
    }
    return result;
  }

  /** Headers are often in capitals. */
  private static String asInRows(String column, List<List<String>> body) {
    List<String> names =
        body.stream().map(line -> line.get(0)).filter(column::equalsIgnoreCase).toList();
    return names.size() == 1 ? names.get(0) : column;
  }

  /**
   * The first row of a symmetric matrix without names equals its first column, as names would.
   * Numbers are names only after a word in the corner, or if they count the sites.
   */
  private static boolean holdsRoundTrips(List<String> header) {
    boolean countsSites =
        IntStream.of(0, 1)
            .anyMatch(offset ->
                IntStream.range(1, header.size())
                    .allMatch(i -> header.get(i).equals(Integer.toString(i - offset))));
    return (MILLIS.matcher(header.get(0)).matches() || GAP.matcher(header.get(0)).matches())
        && header.stream().skip(1).filter(MILLIS.asMatchPredicate()).count() * 2
            >= header.size() - 1
        && !(header.get(0).isEmpty() && countsSites);
  }

  private static void requireFewSites(Path file, List<String> sites) throws IOException {
    if (sites.size() > MAX_SITES) {
      throw bad(
          file, "it has " + sites.size() + " sites, but at most " + MAX_SITES + " are allowed");
    }
  }

  /** The lines that are not blank, without empty cells at their ends. */
  private static List<List<String>> lines(String text, char delimiter) throws IOException {
    CSVFormat format =
        CSVFormat.DEFAULT.builder().setDelimiter(delimiter).setIgnoreSurroundingSpaces(true).get();
    List<List<String>> lines = new ArrayList<>();
    try (CSVParser parser = CSVParser.parse(text.stripTrailing(), format)) {
      for (CSVRecord record : parser) {
        List<String> cells = new ArrayList<>();
        record.forEach(cell ->
            cells.add(
                Normalizer.normalize(cell.replace('\u00a0', ' ').strip(), Normalizer.Form.NFC)));
        while (!cells.isEmpty() && cells.get(cells.size() - 1).isEmpty()) {
          cells.remove(cells.size() - 1);
        }
        if (!cells.isEmpty()) {
          lines.add(cells);
        }
      }
    }
    return lines;
  }

  private static String text(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw bad(file, "it is a folder");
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
        throw bad(file, "it is too long for a matrix of " + MAX_SITES + " sites");
      }
      in.check(1, text.toString());
    } catch (InputText.NotTextException | BadRecordException e) {
      throw bad(file, "it is not text in UTF-8; save it as CSV in that encoding");
    }
    return text.toString();
  }

  /** The failure for a file that cannot be used. */
  static IOException bad(Path file, String reason) {
    return new IOException(file + ": " + Text.printable(reason));
  }
}
