package dev.lockstep.cli.ledger;

import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a transaction. */
@NullMarked
final class TransactionOptions {
  @Option(
      names = "--tx",
      required = true,
      paramLabel = "HEX",
      description = "The id: 64 hexadecimal digits.")
  private String id;

  @Option(
      names = "--input",
      paramLabel = "HEX:INDEX",
      description = "A state that it consumes. May be repeated.")
  private List<String> inputs = new ArrayList<>();

  @Option(
      names = "--reference",
      paramLabel = "HEX:INDEX",
      description = "A state that must not be consumed yet. May be repeated.")
  private List<String> references = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "The start of its window, like 2030-01-31T12:00:00Z.")
  private @Nullable String from;

  @Option(names = "--until", paramLabel = "TIME", description = "The first time after its window.")
  private @Nullable String until;

  /** Made by picocli. */
  TransactionOptions() {}

  Transaction transaction() throws IOException {
    try {
      return new Transaction(
          parse("--tx", id, TxId::parse),
          inputs.stream().map(each -> parse("--input", each, StateRef::parse)).toList(),
          references.stream().map(each -> parse("--reference", each, StateRef::parse)).toList(),
          TimeWindow.of(
              from == null ? null : parse("--from", from, TransactionOptions::time),
              until == null ? null : parse("--until", until, TransactionOptions::time)));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static <T> T parse(String option, String text, Function<String, T> parser) {
    try {
      return parser.apply(text.strip());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + " is '" + text + "', but " + e.getMessage(), e);
    }
  }

  static Instant time(String text) {
    try {
      return OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "a time needs a date and a zone, like 2030-01-31T12:00:00Z", e);
    }
  }
}
