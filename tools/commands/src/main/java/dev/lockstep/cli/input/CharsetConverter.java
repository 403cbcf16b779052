package dev.lockstep.cli.input;

import java.nio.charset.Charset;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The value of an option {@code --encoding}. */
@NullMarked
public final class CharsetConverter implements ITypeConverter<Charset> {
  /** Made by picocli. */
  public CharsetConverter() {}

  @Override
  public Charset convert(String value) {
    try {
      return Charset.forName(value);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException("there is no encoding '" + value + "'");
    }
  }
}
