package dev.lockstep.cli.diversity;

import java.time.DateTimeException;
import java.time.LocalDate;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a date option. */
@NullMarked
final class DateConverter implements ITypeConverter<LocalDate> {
  /** Made by picocli. */
  DateConverter() {}

  @Override
  public LocalDate convert(String text) {
    try {
      if (text.matches("\\d{4}-.*")) {
        return LocalDate.parse(text);
      }
    } catch (DateTimeException e) {
      throw new TypeConversionException("'" + text + "' is not a valid date like 2024-01-31");
    }
    throw new TypeConversionException("'" + text + "' is not a date like 2024-01-31");
  }
}
