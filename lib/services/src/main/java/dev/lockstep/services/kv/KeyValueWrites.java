package dev.lockstep.services.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Puts the writes of a {@link KeyValueService} into words, for those who read a ledger. */
@NullMarked
public final class KeyValueWrites {
  private KeyValueWrites() {}

  /** Describes a write; empty for any other command, and for a malformed one. */
  public static Optional<String> describe(byte[] command) {
    ByteReader in = new ByteReader(command);
    try {
      if (in.u8() != KeyValueService.FORMAT) {
        return Optional.empty();
      }
      Optional<String> text =
          switch (in.constant(KeyValueOperation.values())) {
            case PUT -> Optional.of("put " + field(in) + " = " + field(in));
            case DELETE -> Optional.of("delete " + field(in));
            case COMPARE_AND_SET -> Optional.of(conditional(in));
            case GET, RANGE, COUNT -> Optional.empty();
          };
      in.end();
      return text;
    } catch (RefusedException malformed) {
      return Optional.empty();
    }
  }

  private static String conditional(ByteReader in) throws RefusedException {
    String key = field(in);
    String condition =
        switch (in.constant(Expectation.Kind.values())) {
          case ABSENT -> " if it is absent";
          case VALUE -> " if it is " + field(in);
          case VERSION -> " if it has version " + in.i64();
        };
    return (in.flag() ? "put " + key + " = " + field(in) : "delete " + key) + condition;
  }

  /** Printable text in quotes, and other bytes in hexadecimal, so that no two look alike. */
  private static String field(ByteReader in) throws RefusedException {
    byte[] bytes = in.bytes(KeyValueService.VALUE_BYTES_MAX);
    String text = new String(bytes, UTF_8);
    return text.matches("[^\\p{C}\\x{FFFD}]*")
        ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
        : "0x" + HexFormat.of().formatHex(bytes);
  }
}
