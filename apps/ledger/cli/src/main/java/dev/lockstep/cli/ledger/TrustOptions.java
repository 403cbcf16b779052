package dev.lockstep.cli.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.ledger.CallReceipt;
import dev.lockstep.apps.ledger.EarlierViewException;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.VerificationException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of commands that verify without a connection. */
@NullMarked
final class TrustOptions {
  static final String VIEW =
      "Accept the members of this earlier view, whose keys may have been stolen since.";

  private static final int MAX_RECEIPT_BYTES = 64 << 10;
  private static final int MAX_CALL_RECEIPT_BYTES = 32 << 20;

  @Option(
      names = "--trust",
      required = true,
      paramLabel = "FILE",
      description = "The file that 'lockstep trust' wrote.")
  private Path file;

  @Option(names = "--view", paramLabel = "N", description = VIEW)
  private @Nullable Integer view;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Made by picocli. */
  TrustOptions() {}

  Trust read() throws IOException {
    return read(file, view, spec.commandLine().getErr());
  }

  static Trust read(Path file, @Nullable Integer view, PrintWriter err) throws IOException {
    Trust newest = Trust.read(file);
    if (view == null || view == newest.view().id()) {
      return newest;
    }
    Trust earlier = newest.atView(view);
    err.printf(
        "WARNING: view %d is over, and stolen keys of its members could forge this proof.%n", view);
    err.flush();
    return earlier;
  }

  /** Verifies a receipt, and names the remedies if its signers have left. */
  <T> T verify(Receipt receipt, Function<Trust, T> check) throws IOException {
    return verify(Long.toString(receipt.index()), check);
  }

  /** The same with the arguments that get a new receipt. */
  <T> T verify(String renewal, Function<Trust, T> check) throws IOException {
    try {
      return check.apply(read());
    } catch (EarlierViewException e) {
      throw new CommandFailure(
          remedies(e, "'lockstep ledger receipt DIR " + renewal + "' gives a new receipt"));
    }
  }

  static String remedies(EarlierViewException cause, String renewal) {
    return "%s. %s; or --view %d accepts those members, whose keys may have been stolen since"
        .formatted(cause.getMessage(), renewal, cause.view());
  }

  /** Reads a receipt, also one whose encoding or line ends an editor or a mail program changed. */
  static Receipt receipt(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = open(file)) {
      bytes = in.readNBytes(MAX_RECEIPT_BYTES + 1);
    }
    try {
      if (bytes.length > MAX_RECEIPT_BYTES) {
        throw new VerificationException("it has more than 64 KiB");
      }
      String text = charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return Receipt.parse(ReceiptText.normalized(text));
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not a receipt: it is not valid UTF-8", e);
    } catch (VerificationException e) {
      throw new IOException(file + " is not a receipt: " + e.getMessage(), e);
    }
  }

  /** Reads a receipt of a typed call or an event. Empty if the file is not meant to be one. */
  static Optional<CallReceipt> callReceipt(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = open(file)) {
      bytes = in.readNBytes(MAX_CALL_RECEIPT_BYTES);
    }
    String text = new String(bytes, charsetOf(bytes));
    try {
      return CallReceipt.isOne(text) ? Optional.of(CallReceipt.parse(text)) : Optional.empty();
    } catch (VerificationException e) {
      throw new IOException(file + " is not a receipt: " + e.getMessage(), e);
    }
  }

  private static Charset charsetOf(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : UTF_8;
  }

  static InputStream open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder but must be a file");
    }
    return Files.newInputStream(file);
  }
}
