package dev.lockstep.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations and sizes as people write them: a number and a unit, in any case. */
public final class Units {
  private static final long DAY_MICROS = 86_400_000_000L;

  /** In microseconds. */
  public static final Units DURATION =
      new Units(
          "a number with the unit us, ms, s, min, h or d",
          Map.of("m", 60_000_000L, "d", DAY_MICROS, "day", DAY_MICROS, "days", DAY_MICROS),
          Map.entry("us", 1L),
          Map.entry("ms", 1_000L),
          Map.entry("s", 1_000_000L),
          Map.entry("min", 60_000_000L),
          Map.entry("h", 3_600_000_000L));

  /** In bytes. */
  public static final Units SIZE =
      new Units(
          "a number with the unit B, KiB, MiB, GiB, TiB, KB, MB, GB or TB",
          prefixedBytes(),
          Map.entry("B", 1L),
          Map.entry("KiB", 1L << 10),
          Map.entry("MiB", 1L << 20),
          Map.entry("GiB", 1L << 30));

  private static final Pattern FORM =
      Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,9})?)\\s*([A-Za-z]+)");

  /** The units that are written, ascending. Every release reads them. */
  private final Map<String, Long> factors = new LinkedHashMap<>();

  /** The units that are read, in lower case. */
  private final Map<String, Long> accepted;

  private final String rule;

  @SafeVarargs
  private Units(String rule, Map<String, Long> alsoRead, Map.Entry<String, Long>... factors) {
    this.rule = rule;
    accepted = new HashMap<>(alsoRead);
    for (Map.Entry<String, Long> factor : factors) {
      this.factors.put(factor.getKey(), factor.getValue());
      accepted.put(factor.getKey().toLowerCase(Locale.ROOT), factor.getValue());
    }
  }

  /** A prefix alone is binary, as in Java's {@code -Xmx4g}. */
  private static Map<String, Long> prefixedBytes() {
    Map<String, Long> units = new HashMap<>();
    long binary = 1;
    long decimal = 1;
    for (String prefix : List.of("k", "m", "g", "t")) {
      binary *= 1024;
      decimal *= 1000;
      units.putAll(Map.of(prefix, binary, prefix + "i", binary, prefix + "ib", binary));
      units.put(prefix + "b", decimal);
    }
    return units;
  }

  /** What a text must be. */
  public String rule() {
    return rule;
  }

  /** The number of the smallest units, if the text is one. A fraction of one is dropped. */
  public Optional<Long> parse(String text) {
    Matcher matcher = FORM.matcher(text.strip());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    return Optional.ofNullable(accepted.get(matcher.group(2).toLowerCase(Locale.ROOT)))
        .map(factor -> new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(factor)))
        .map(BigDecimal::toBigInteger)
        .filter(number -> number.bitLength() < Long.SIZE)
        .map(BigInteger::longValue);
  }

  /** With the largest unit in which it is a whole number. */
  public String format(long value) {
    String unit = null;
    for (Map.Entry<String, Long> factor : factors.entrySet()) {
      if (unit == null || (value != 0 && value % factor.getValue() == 0)) {
        unit = factor.getKey();
      }
    }
    return value / factors.get(unit) + " " + unit;
  }
}
