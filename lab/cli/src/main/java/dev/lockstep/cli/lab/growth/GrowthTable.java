package dev.lockstep.cli.lab.growth;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The figures of one scenario. Each item has four: fresh and aged, each small and large. */
@NullMarked
public final class GrowthTable {
  private static final int STAGES = 4;

  /** The cost of one of an item, and the largest server's resident memory afterwards. */
  public record Figure(double micros, long residentMib) {}

  /** An item, by its interface. */
  public record Row(String item, String via, boolean isDelay, List<Figure> figures) {
    private double at(int stage) {
      return figures.get(stage).micros;
    }

    double withSize() {
      return Math.max(at(1) / at(0), at(3) / at(2));
    }

    double withAge() {
      return Math.max(at(2) / at(0), at(3) / at(1));
    }
  }

  private final String title;
  private final Map<String, Row> rows = new LinkedHashMap<>();

  GrowthTable(String scenario, int size) {
    title = String.format(Locale.ROOT, "%s, %,d and %,d entries", scenario, size, 10 * size);
  }

  void add(String item, String via, boolean isDelay, Figure figure) {
    rows.computeIfAbsent(
            item + " " + via + " " + isDelay, any -> new Row(item, via, isDelay, new ArrayList<>()))
        .figures
        .add(figure);
  }

  public String title() {
    return title;
  }

  public List<Row> rows() {
    return List.copyOf(rows.values());
  }

  /** In Markdown. The baseline of a delay is the first delay, and of all else the first item. */
  @Override
  public String toString() {
    StringBuilder text =
        new StringBuilder("### " + title + "\n\n")
            .append("| item | through | fresh, us | ten times | aged | ten times | x baseline")
            .append(" | MiB, small and large | grows |\n|")
            .append(" --- |".repeat(9))
            .append('\n');
    for (Row row : rows.values()) {
      Row baseline =
          rows.values().stream()
              .filter(each -> each.isDelay == row.isDelay)
              .findFirst()
              .orElse(row);
      text.append("| " + row.item + (row.isDelay ? " (delay)" : "") + " | " + row.via);
      for (int stage = 0; stage < STAGES; stage++) {
        text.append(" | ").append(number(row.at(stage)));
      }
      text.append(
          String.format(
              Locale.ROOT,
              " | %s | %d, %d | %s |\n",
              row.equals(baseline) ? "baseline" : number(row.at(3) / baseline.at(3)),
              row.figures.get(0).residentMib,
              row.figures.get(3).residentMib,
              (mark(row.withSize(), "size") + mark(row.withAge(), "age")).strip()));
    }
    return text.toString();
  }

  private static String mark(double factor, String cause) {
    return factor > 2 ? "**" + number(factor) + " times with " + cause + "** " : "";
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%,.0f", value);
  }
}
