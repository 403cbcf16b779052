package dev.lockstep.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The median of several measurements of the same, and the ends between which they are. */
@NullMarked
public record Spread(double median, double least, double most) {

  /** Summarizes at least one value. */
  public static Spread of(Collection<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int count = sorted.size();
    return new Spread(
        (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2,
        sorted.get(0),
        sorted.get(count - 1));
  }

  /** For scripts, with four digits. */
  public Map<String, Object> toMap() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("median", rounded(median));
    map.put("least", rounded(least));
    map.put("most", rounded(most));
    return map;
  }

  /** Rounds to four significant digits. */
  public static double rounded(double value) {
    return value == 0 ? 0 : new BigDecimal(value).round(new MathContext(4)).doubleValue();
  }
}
