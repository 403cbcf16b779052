package dev.lockstep.sql.wire;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Puts results into PostgreSQL's binary formats. The engine converts all but the most common
 * values, at the cost of a query.
 */
@NullMarked
final class BinaryResults {
  private static final int QUERY_CHARACTERS = 200_000;
  private static final Pattern ORDINARY_TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?: ([\\d:.]+)([-+](?:0\\d|1[0-5])[\\d:]*)?)?");

  private BinaryResults() {}

  /** For the values of one column that are not null. */
  static List<byte[]> of(PgType type, List<Object> values, Catalog catalog) throws SQLException {
    List<byte[]> converted = new ArrayList<>();
    while (converted.size() < values.size()) {
      Object value = values.get(converted.size());
      byte[] common = value instanceof byte[] bytes ? bytes : common(type, Result.text(value));
      if (common != null) {
        converted.add(common);
        continue;
      }
      List<String> texts = new ArrayList<>();
      for (long characters = 0;
          characters < QUERY_CHARACTERS && converted.size() + texts.size() < values.size(); ) {
        String text = Result.text(values.get(converted.size() + texts.size()));
        characters += text.length() + 8L;
        texts.add(text);
      }
      converted.addAll(catalog.toBinary(type, texts));
    }
    return converted;
  }

  private static byte @Nullable [] common(PgType type, String text) {
    ByteBuffer out = ByteBuffer.allocate(Math.max(0, type.length()));
    return switch (type.name()) {
      case "text", "varchar", "bpchar", "name", "json", "void" ->
          text.getBytes(StandardCharsets.UTF_8);
      case "jsonb" -> ("\1" + text).getBytes(StandardCharsets.UTF_8);
      case "numeric" ->
          BinaryNumbers.encode(text.matches("NaN|-?Infinity") ? text : new BigDecimal(text))
              .array();
      case "bool" -> out.put((byte) (text.equals("t") ? 1 : 0)).array();
      case "int2" -> out.putShort(Short.parseShort(text)).array();
      case "int4", "oid" -> out.putInt((int) Long.parseLong(text)).array();
      case "int8" -> out.putLong(Long.parseLong(text)).array();
      case "float4" -> out.putFloat(Float.parseFloat(text)).array();
      case "float8" -> out.putDouble(Double.parseDouble(text)).array();
      case "uuid" -> HexFormat.of().parseHex(text.replace("-", ""));
      case "date", "timestamp", "timestamptz" -> time(ORDINARY_TIME.matcher(text), out);
      default -> null;
    };
  }

  private static byte @Nullable [] time(Matcher parts, ByteBuffer out) {
    if (!parts.matches()) {
      return null;
    }
    LocalDate date = LocalDate.parse(parts.group(1));
    if (parts.group(2) == null) {
      return out.putInt((int) ChronoUnit.DAYS.between(BinaryValues.EPOCH.toLocalDate(), date))
          .array();
    }
    int offset = ZoneOffset.of(Objects.requireNonNullElse(parts.group(3), "Z")).getTotalSeconds();
    return out.putLong(
            ChronoUnit.MICROS.between(
                BinaryValues.EPOCH,
                date.atTime(LocalTime.parse(parts.group(2))).minusSeconds(offset)))
        .array();
  }
}
