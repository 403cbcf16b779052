package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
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
