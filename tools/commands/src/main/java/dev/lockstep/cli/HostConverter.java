package dev.lockstep.cli;

import dev.lockstep.config.Hosts;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks every option that names the host of a replica. */
@NullMarked
public final class HostConverter implements ITypeConverter<String> {
  /** Made by picocli. */
  public HostConverter() {}

  @Override
  public String convert(String value) {
    try {
      return Hosts.parse(value);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
