package dev.lockstep.cli.options;

import dev.lockstep.cli.Text;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/**
 * Reads the {@code --listen} of a server that has no TLS: a port, or the loopback address with one.
 */
@NullMarked
public final class LoopbackPort implements CommandLine.ITypeConverter<Integer> {
  /** Called by picocli. */
  public LoopbackPort() {}

  @Override
  public Integer convert(String text) {
    try {
      return Integer.valueOf(text.replaceFirst("^(127\\.0\\.0\\.1|localhost):", ""));
    } catch (NumberFormatException e) {
      throw new CommandLine.TypeConversionException(
          "'"
              + Text.printable(text)
              + "' is neither PORT nor 127.0.0.1:PORT; this server listens on loopback only");
    }
  }
}
