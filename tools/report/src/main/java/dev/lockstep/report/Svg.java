package dev.lockstep.report;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** An SVG document with a white background. All text is escaped. */
@NullMarked
final class Svg {
  static final String BLACK = "#222222";

  private static final String[] PALETTE = {
    "#1b6ca8", "#d1495b", "#3a7d44", "#7b4fa3", "#c77d0a", "#555555", "#0f8b8d"
  };

  private final StringBuilder out = new StringBuilder();

  Svg(int width, int height) {
    out.append(
        format(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\""
                + " height=\"%d\" font-family=\"sans-serif\" font-size=\"13\">\n",
            width, height, width, height));
    out.append("<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n");
  }

  /** The color of a series. The palette repeats. */
  static String color(int series) {
    return PALETTE[Math.floorMod(series, PALETTE.length)];
  }

  static String format(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  void text(double x, double y, String anchor, String color, int size, String text) {
    out.append(
        format(
            "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\" font-size=\"%d\">%s</text>\n",
            x, y, anchor, color, size, escape(text)));
  }

  /** The label of the vertical axis, centered on {@code y}. */
  void verticalLabel(int y, String text) {
    out.append(
        format(
            "<text transform=\"translate(20 %d) rotate(-90)\" text-anchor=\"middle\""
                + " fill=\"%s\">%s</text>\n",
            y, BLACK, escape(text)));
  }

  void line(double x1, double y1, double x2, double y2, String color, boolean dashed) {
    path(format("M%.1f %.1f L%.1f %.1f", x1, y1, x2, y2), color, 1, dashed);
  }

  void path(String steps, String color, int width, boolean dashed) {
    out.append(
        format(
            "<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"%d\"%s/>\n",
            steps, color, width, dashed ? " stroke-dasharray=\"6 4\"" : ""));
  }

  /** A closed path with a translucent fill. */
  void area(String steps, String color) {
    out.append(
        format(
            "<path d=\"%s Z\" fill=\"%s\" fill-opacity=\"0.35\" stroke=\"%s\"/>\n",
            steps, color, color));
  }

  void rectangle(double x, double y, double width, double height, String color) {
    out.append(
        format(
            "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>\n",
            x, y, width, height, color));
  }

  void dot(double x, double y, String color) {
    out.append(format("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"/>\n", x, y, color));
  }

  /** XML 1.0 cannot represent most control characters, so they become spaces. */
  private static String escape(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replaceAll("\\p{Cc}", " ");
  }

  @Override
  public String toString() {
    return out + "</svg>\n";
  }
}
