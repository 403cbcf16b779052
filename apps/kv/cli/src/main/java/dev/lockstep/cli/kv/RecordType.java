package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * The records of one service in a file. The methods that make a record throw {@link
 * IllegalArgumentException} with the reason if the input is not one.
 */
@NullMarked
interface RecordType<T> {
  /** The column names that {@code export} writes. */
  List<String> header();

  /** Whether these cells, stripped and in lower case, are column names. */
  boolean isHeader(List<String> cells);

  /**
   * Returns what picks a record's cells from each row below this header.
   *
   * @param names the cells of the header, stripped and in lower case
   * @param remarks is told of columns that are left out
   */
  UnaryOperator<List<String>> columns(List<String> names, Consumer<String> remarks);

  /** How many cells of a row below this header count even if they are empty. */
  default int namedColumns(List<String> header) {
    return header().size();
  }

  /** From a row of CSV or TSV, without the empty cells that pad it beyond two columns. */
  T fromRow(List<String> cells, String delimiterName);

  /** From a line that is taken literally; empty if the line holds no record. */
  Optional<T> fromLine(String line);

  /** From a JSON object. */
  T fromJson(JsonNode object);

  /** Why the group would refuse this record for its size, if it would. */
  Optional<String> tooLarge(T record, int maxCommandBytes);

  /** The key under which the record replaces an earlier one, if records do that. */
  default Optional<byte[]> key(T record) {
    return Optional.empty();
  }

  /** Receives the records of a file in order. */
  @FunctionalInterface
  interface Sink<T> {
    /** Returns whether to continue. */
    boolean accept(long line, T record) throws InterruptedException;
  }

  /** The reason to refuse something of this size, if there is one. */
  static Optional<String> exceeds(String what, int bytes, int limit, String limitName) {
    return bytes <= limit
        ? Optional.empty()
        : Optional.of(
            what + " has " + bytes + " bytes, but " + limitName + " allows at most " + limit);
  }
}
