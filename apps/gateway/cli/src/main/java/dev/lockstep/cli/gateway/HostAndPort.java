package dev.lockstep.cli.gateway;

import dev.lockstep.cli.Text;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** Reads {@code HOST:PORT}, or a port alone for 127.0.0.1. */
@NullMarked
final class HostAndPort implements CommandLine.ITypeConverter<InetSocketAddress> {
  private static final Pattern FORM =
      Pattern.compile("(?:\\[([\\p{XDigit}:.]+)]:|([\\w.-]+):)?([0-9]{1,5})");

  /** Made by picocli. */
  HostAndPort() {}

  @Override
  public InetSocketAddress convert(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > 65_535) {
      throw new CommandLine.TypeConversionException(
          "'" + Text.printable(text) + "' is not HOST:PORT, such as 127.0.0.1:8080");
    }
    String host =
        parts.group(1) != null
            ? parts.group(1)
            : Objects.requireNonNullElse(parts.group(2), "127.0.0.1");
    return new InetSocketAddress(host, Integer.parseInt(parts.group(3)));
  }
}
