package dev.lockstep.report;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A square table of values for pairs, as SVG. Higher values are darker, on a logarithmic scale. */
@NullMarked
public final class HeatMap {
  private static final int CELL_WIDTH = 52;
  private static final int CELL_HEIGHT = 26;
  private static final int CHARACTER_WIDTH = 9;
  private static final int SHORT_NAME = 6;
  private static final int TOP = 68;
  private static final int MARGIN = 16;
  private static final int[] LIGHT = {0xff, 0xf5, 0xeb};
  private static final int[] DARK = {0x8c, 0x1d, 0x04};

  /** The value of a pair, which must not be negative. */
  @FunctionalInterface
  public interface Values {
    double at(int row, int column);
  }

  private HeatMap() {}

  /** Draws every pair of different names. Columns are numbered if the names do not fit. */
  public static String ofPairs(String title, List<String> names, Values values) {
    int size = names.size();
    int longest = names.stream().mapToInt(String::length).max().orElse(0);
    boolean numbered = longest > SHORT_NAME;
    int left = 2 * MARGIN + CHARACTER_WIDTH * (longest + (numbered ? 5 : 0));
    double max = 0;
    for (int row = 0; row < size; row++) {
      for (int column = 0; column < size; column++) {
        max = Math.max(max, row == column ? 0 : values.at(row, column));
      }
    }
    int bottom = TOP + size * CELL_HEIGHT;
    int width = Math.max(left + size * CELL_WIDTH, CHARACTER_WIDTH * Math.max(40, title.length()));
    Svg svg = new Svg(width + MARGIN, bottom + 2 * MARGIN);
    svg.text(MARGIN, 28, "start", Svg.BLACK, 16, title);
    for (int row = 0; row < size; row++) {
      int y = TOP + row * CELL_HEIGHT;
      String name = names.get(row);
      String number = "(" + (row + 1) + ")";
      svg.text(left - 8, y + 17, "end", Svg.BLACK, 12, numbered ? name + " " + number : name);
      double middle = left + (row + 0.5) * CELL_WIDTH;
      svg.text(middle, TOP - 8, "middle", Svg.BLACK, 12, numbered ? number : name);
      for (int column = 0; column < size; column++) {
        int x = left + column * CELL_WIDTH;
        if (row == column) {
          svg.rectangle(x, y, CELL_WIDTH - 1, CELL_HEIGHT - 1, "#dddddd");
        } else {
          cell(svg, x, y, values.at(row, column), max);
        }
      }
    }
    svg.text(
        MARGIN, bottom + 22, "start", Svg.BLACK, 12, "Darker is higher, on a logarithmic scale.");
    return svg.toString();
  }

  private static void cell(Svg svg, int x, int y, double value, double max) {
    double share = max == 0 ? 0 : Math.log1p(value) / Math.log1p(max);
    StringBuilder color = new StringBuilder("#");
    for (int i = 0; i < LIGHT.length; i++) {
      color.append(Svg.format("%02x", Math.round(LIGHT[i] + share * (DARK[i] - LIGHT[i]))));
    }
    svg.rectangle(x, y, CELL_WIDTH - 1, CELL_HEIGHT - 1, color.toString());
    String text = Svg.format(value > 0 && value < 10 ? "%.1f" : "%.0f", value);
    svg.text(x + CELL_WIDTH / 2.0, y + 17, "middle", share > 0.6 ? "#ffffff" : Svg.BLACK, 12, text);
  }
}
