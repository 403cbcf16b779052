package dev.lockstep.cli.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps spreadsheets from evaluating the cells of CSV and TSV, with a leading apostrophe. The first
 * cell of the header gets one too, and tells {@code load} to remove them. A spreadsheet that saves
 * the file keeps all of these apostrophes or none.
 */
@NullMarked
final class FormulaEscape {
  private static final String MARK = "'";

  /** The signs that start a formula, also in full width, and the controls that can hide one. */
  private static final Pattern START =
      Pattern.compile("[\\t\\r\\n]|\\s*+[=+\\-@\\uFF1D\\uFF0B\\uFF0D\\uFF20]");

  private static final Pattern NUMBER =
      Pattern.compile("[+-](\\d++([.,]\\d*+)?|[.,]\\d++)([eE][+-]?\\d++)?");

  private FormulaEscape() {}

  static boolean isFormula(String cell) {
    return START.matcher(cell).lookingAt() && !NUMBER.matcher(cell).matches();
  }

  static String escape(String cell) {
    return isFormula(cell) || cell.startsWith(MARK) ? MARK + cell : cell;
  }

  static String unescape(String cell) {
    return cell.startsWith(MARK) ? cell.substring(MARK.length()) : cell;
  }

  /** The header of a file with escaped cells. */
  static List<String> header(RecordType<?> type) {
    List<String> names = new ArrayList<>(type.header());
    names.set(0, MARK + names.get(0));
    return names;
  }

  /** Whether the cells are those of {@link #header}, in any case and order. */
  static boolean isHeader(RecordType<?> type, List<String> cells) {
    if (!hasMark(cells)) {
      return false; // asked for every row
    }
    List<String> filled = cells.stream().filter(cell -> !cell.isEmpty()).toList();
    List<String> header = header(type);
    return filled.size() == header.size() && DelimitedReader.names(filled).containsAll(header);
  }

  private static boolean hasMark(List<String> cells) {
    for (String cell : cells) {
      if (cell.contains(MARK)) {
        return true;
      }
    }
    return false;
  }
}
