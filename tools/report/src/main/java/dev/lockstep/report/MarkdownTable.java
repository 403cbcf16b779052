package dev.lockstep.report;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A table in Markdown; {@link #toString} gives its text. */
@NullMarked
public final class MarkdownTable {
  private final StringBuilder text = new StringBuilder();
  private final int columns;

  /** A table with these column headings and no rows. */
  public MarkdownTable(String... headings) {
    columns = headings.length;
    append(List.of(headings));
    append(Collections.nCopies(columns, "---"));
  }

  /** Adds a row with one cell for each column. A null cell is shown as a dash. */
  public MarkdownTable row(@Nullable Object... cells) {
    if (cells.length != columns) {
      throw new IllegalArgumentException(cells.length + " cells for " + columns + " columns");
    }
    append(Arrays.stream(cells).map(cell -> Objects.toString(cell, "-")).toList());
    return this;
  }

  private void append(List<String> cells) {
    for (String cell : cells) {
      text.append("| ").append(cell.replace("|", "\\|").replaceAll("\\R", " ")).append(' ');
    }
    text.append("|\n");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
