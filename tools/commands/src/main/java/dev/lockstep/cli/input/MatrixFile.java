package dev.lockstep.cli.input;

import dev.lockstep.cli.Text;
import dev.lockstep.protocol.view.SiteMatrix;
import java.io.IOException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Reads round trips in milliseconds from a {@link MatrixTable}. A pair of sites needs a figure only
 * if it is in use, and only in one direction.
 */
@NullMarked
public final class MatrixFile {
  /** The name of the built-in matrix. */
  public static final String EC2 = "ec2";

  private static final int MAX_WARNINGS = 3;
  private static final long NOISE_MICROS = 10_000;
  private static final long MISSING = -1;
  private static final long INVALID = -2;

  /** Could be 1.2 or 1200. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d?,\\d{3} ?(?:ms)?");

  private final Path file;
  private final MatrixTable table;
  private final List<String> sites;

  /** By row and column: microseconds, {@link #MISSING} or {@link #INVALID}. */
  private final long[][] cells;

  private MatrixFile(Path file) throws IOException {
    this.file = file;
    table = MatrixTable.read(file);
    sites = table.sites();
    cells =
        sites.stream()
            .map(from -> sites.stream().mapToLong(to -> micros(table.cell(from, to))).toArray())
            .toArray(long[][]::new);
  }

  /**
   * Reads the file with this name, or returns the built-in matrix. The result has the sites whose
   * round trips to all replicas are known. Between two sites without a replica it may hold 0.
   *
   * @param replicas the sites of the replicas; empty for all
   * @param clients the sites of the clients; empty for all
   */
  public static SiteMatrix read(
      CommandSpec command, String name, List<String> replicas, List<String> clients)
      throws IOException {
    if (name.equals(EC2)) {
      return SiteMatrix.ec2();
    }
    MatrixFile matrix = new MatrixFile(Path.of(name));
    if (replicas.isEmpty() || clients.isEmpty()) {
      matrix.requireOnlySites();
    }
    return matrix.select(
        positions(command, matrix.sites, replicas),
        positions(command, matrix.sites, clients),
        warning ->
            command.commandLine().getErr().println("lockstep: warning: " + name + ": " + warning));
  }

  private static long micros(String cell) {
    Matcher number = MatrixTable.MILLIS.matcher(cell);
    if (!number.matches() || AMBIGUOUS.matcher(cell).matches()) {
      return MatrixTable.GAP.matcher(cell).matches() ? MISSING : INVALID;
    }
    long micros = Math.round(1e3 * Double.parseDouble(number.group(1).replace(',', '.')));
    return micros > SiteMatrix.MAX_ROUND_TRIP_MICROS ? INVALID : micros;
  }

  /**
   * A name with only a row or only a column may be a misspelling or a line of means, so it counts
   * only on request. A triangle without its diagonal has one of each.
   */
  private void requireOnlySites() throws IOException {
    boolean isTriangle = true;
    for (int a = 0; a < sites.size(); a++) {
      for (int b = 0; b < a; b++) {
        isTriangle &= cells[a][b] == MISSING || cells[b][a] == MISSING;
      }
    }
    List<String> noColumn = sites.stream().filter(site -> !table.columns().contains(site)).toList();
    List<String> noRow = sites.stream().filter(site -> !table.rows().containsKey(site)).toList();
    if (!(noColumn.isEmpty() && noRow.isEmpty())
        && !(isTriangle && noColumn.size() == 1 && noRow.size() == 1)) {
      throw MatrixTable.bad(
          file,
          (noColumn.isEmpty()
                  ? "'" + noRow.get(0) + "' has no row"
                  : "'" + noColumn.get(0) + "' has no column")
              + "; correct the file, or name the sites of all replicas and clients");
    }
  }

  private SiteMatrix select(List<Integer> replicas, List<Integer> clients, Consumer<String> warn)
      throws IOException {
    List<Integer> used = Stream.concat(replicas.stream(), clients.stream()).distinct().toList();
    for (int site : used) {
      for (int replica : replicas) {
        requirePair(site, replica);
      }
    }
    doubts(used, replicas).stream().limit(MAX_WARNINGS).forEach(warn);
    List<Integer> kept = new ArrayList<>();
    for (int site = 0; site < sites.size(); site++) {
      int from = site;
      if (used.contains(site) || replicas.stream().allMatch(to -> roundTrip(from, to) > 0)) {
        kept.add(site);
      }
    }
    return new SiteMatrix(
        kept.stream().map(sites::get).toList(),
        kept.stream()
            .map(from -> kept.stream().mapToLong(to -> Math.max(0, roundTrip(from, to))).toArray())
            .toArray(long[][]::new));
  }

  /** Tables write 0 for "not measured", so a figure in the other direction outranks it. */
  private long roundTrip(int from, int to) {
    long there = cells[from][to];
    return there > 0 ? there : Math.max(there, cells[to][from]);
  }

  private void requirePair(int a, int b) throws IOException {
    if (a == b) {
      return;
    }
    requireValid(a, b);
    requireValid(b, a);
    if (roundTrip(a, b) == MISSING) {
      throw MatrixTable.bad(
          file,
          "there is no round trip between %s and %s; add it, or name other sites for the replicas or clients"
              .formatted(sites.get(a), sites.get(b)));
    } else if (roundTrip(a, b) == 0 && nearest(a) == Long.MAX_VALUE) {
      throw MatrixTable.bad(
          file,
          "all round trips of %s are 0, which means not measured; add them, or name other sites for the replicas or clients"
              .formatted(sites.get(a)));
    }
  }

  private void requireValid(int from, int to) throws IOException {
    if (cells[from][to] != INVALID) {
      return;
    }
    String cell = table.cell(sites.get(from), sites.get(to));
    throw MatrixTable.bad(
        file,
        AMBIGUOUS.matcher(cell).matches()
            ? "the comma in '" + cell + "' is ambiguous; omit it, or use a decimal point"
            : "the round trip from %s to %s is '%s' but must be empty, or 0 to %d milliseconds"
                .formatted(
                    sites.get(from),
                    sites.get(to),
                    cell,
                    SiteMatrix.MAX_ROUND_TRIP_MICROS / 1_000));
  }

  /** The shortest measured round trip to another site. */
  private long nearest(int site) {
    long nearest = Long.MAX_VALUE;
    for (int other = 0; other < sites.size(); other++) {
      if (other != site && roundTrip(site, other) > 0) {
        nearest = Math.min(nearest, roundTrip(site, other));
      }
    }
    return nearest;
  }

  /** A cell that is left out moves the rest of its row to the left. The site's column shows it. */
  private boolean seemsShifted(int site) {
    int last = sites.size() - 1;
    if (last < 1 || cells[site][last] != MISSING) {
      return false;
    }
    long figure = cells[site][last - 1];
    long ofItsColumn = site == last - 1 ? 0 : cells[last - 1][site];
    long ofNextColumn = site == last ? 0 : cells[last][site];
    long error = Math.abs(figure - ofItsColumn);
    return figure >= 0
        && ofItsColumn >= 0
        && ofNextColumn >= 0
        && error > NOISE_MICROS
        && error > 2 * Math.abs(figure - ofNextColumn);
  }

  private Set<String> doubts(List<Integer> used, List<Integer> replicas) {
    Set<String> doubts = new LinkedHashSet<>();
    for (int site : used) {
      if (cells[site][site] > nearest(site)) {
        doubts.add(
            "the round trip from %s to itself is longer than to another site; are the figures in the right columns?"
                .formatted(sites.get(site)));
      }
      if (seemsShifted(site)) {
        doubts.add(
            "the row of %s is short, and its last figure fits the next column better; is a cell missing?"
                .formatted(sites.get(site)));
      }
      for (int replica : replicas) {
        String pair =
            sites.get(Math.min(site, replica)) + " and " + sites.get(Math.max(site, replica));
        long shorter = Math.min(roundTrip(site, replica), roundTrip(replica, site));
        long longer = Math.max(roundTrip(site, replica), roundTrip(replica, site));
        if (site != replica && longer == 0) {
          doubts.add(
              "the round trip between "
                  + pair
                  + " is 0, so they count as one place; correct it if it was not measured.");
        } else if (longer > 2 * shorter + NOISE_MICROS) {
          doubts.add(
              "the round trips between "
                  + pair
                  + " differ widely by direction; are the figures in the right columns?");
        }
      }
    }
    return doubts;
  }

  /** The positions of the named sites in the matrix, or of all sites if none is named. */
  public static List<Integer> positions(
      CommandSpec command, SiteMatrix matrix, List<String> names) {
    return positions(command, matrix.sites(), names);
  }

  private static List<Integer> positions(
      CommandSpec command, List<String> all, List<String> names) {
    List<Integer> positions = new ArrayList<>();
    for (String name : names.isEmpty() ? all : names) {
      int position = all.indexOf(Normalizer.normalize(name.strip(), Normalizer.Form.NFC));
      if (position < 0) {
        throw new ParameterException(
            command.commandLine(),
            "there is no site '"
                + Text.printable(name)
                + "' in the matrix; it has "
                + String.join(", ", all));
      }
      positions.add(position);
    }
    return positions;
  }
}
