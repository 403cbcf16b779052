package dev.lockstep.sql.wire;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * The binary format of {@code numeric}: digits to the base 10,000, a weight, a sign and a scale.
 */
@NullMarked
final class BinaryNumbers {
  private static final int NEGATIVE = 0x4000;
  private static final int SCALE_MAX = 0x3fff;
  private static final Map<String, Integer> SPECIAL =
      Map.of("NaN", 0xc000, "Infinity", 0xd000, "-Infinity", 0xf000);

  private BinaryNumbers() {}

  /** The value is a {@link BigDecimal}, or the name of a special one. */
  static ByteBuffer encode(Object value) {
    if (!(value instanceof BigDecimal number)) {
      return ByteBuffer.allocate(8)
          .putInt(0)
          .putShort(Objects.requireNonNull(SPECIAL.get(value.toString())).shortValue());
    }
    int scale = Math.max(0, number.scale());
    int fractionDigits = (scale + 3) / 4;
    String decimal =
        number.signum() == 0
            ? ""
            : number.abs().movePointRight(4 * fractionDigits).toBigIntegerExact().toString();
    decimal = "0".repeat(Math.floorMod(-decimal.length(), 4)) + decimal;
    int count = decimal.length() / 4;
    int weight = count == 0 ? 0 : count - fractionDigits - 1;
    while (count > 0 && decimal.startsWith("0000", 4 * count - 4)) {
      count--;
    }
    ByteBuffer out = ByteBuffer.allocate(8 + 2 * count);
    out.putShort((short) count)
        .putShort((short) weight)
        .putShort((short) (number.signum() < 0 ? NEGATIVE : 0))
        .putShort((short) scale);
    for (int i = 0; i < count; i++) {
      out.putShort((short) Integer.parseInt(decimal, 4 * i, 4 * i + 4, 10));
    }
    return out;
  }

  /** Returns its text. A large weight becomes an exponent, so that a few bytes stay few. */
  static String decode(ByteBuffer in) {
    int count = Short.toUnsignedInt(in.getShort());
    int weight = in.getShort();
    int sign = Short.toUnsignedInt(in.getShort());
    int scale = Short.toUnsignedInt(in.getShort());
    if ((sign != 0 && sign != NEGATIVE) || scale > SCALE_MAX) {
      return SPECIAL.entrySet().stream()
          .filter(each -> each.getValue() == sign)
          .map(Map.Entry::getKey)
          .findFirst()
          .orElseThrow(IllegalArgumentException::new);
    }
    StringBuilder digits = new StringBuilder("0");
    for (int i = 0; i < count; i++) {
      int digit = in.getShort();
      if (digit < 0 || digit > 9999) {
        throw new IllegalArgumentException();
      }
      digits.append(Integer.toString(10_000 + digit), 1, 5);
    }
    int exponent = 4 * (weight + 1 - count);
    if (scale > 0 || exponent < 0) {
      // The text's last digit fixes the scale.
      int missing = exponent + scale;
      digits
          .append("0".repeat(Math.max(0, missing)))
          .setLength(Math.max(1, digits.length() + Math.min(0, missing)));
      exponent = -scale;
    }
    return (sign == NEGATIVE ? "-" : "") + digits + "e" + exponent;
  }
}
