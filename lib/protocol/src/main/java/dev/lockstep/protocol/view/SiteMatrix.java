package dev.lockstep.protocol.view;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The time that a message takes between any two sites. Immutable. */
@NullMarked
public final class SiteMatrix {
  /** The longest round trip that a matrix may hold. */
  public static final long MAX_ROUND_TRIP_MICROS = 10_000_000;

  private final List<String> sites;
  private final long[][] oneWayMicros;

  /**
   * Creates a matrix. A message takes a quarter of the round trips of both directions together.
   *
   * @param roundTripMicros from the site of the row to that of the column; the diagonal is ignored
   */
  public SiteMatrix(List<String> sites, long[][] roundTripMicros) {
    this.sites = List.copyOf(sites);
    int size = sites.size();
    oneWayMicros = new long[size][size];
    for (int from = 0; from < size; from++) {
      for (int to = 0; to < size; to++) {
        oneWayMicros[from][to] =
            from == to ? 0 : (roundTripMicros[from][to] + roundTripMicros[to][from]) / 4;
      }
    }
  }

  /** Five Amazon EC2 regions, as measured for table 5.7 of the thesis that introduced WHEAT. */
  public static SiteMatrix ec2() {
    long[][] roundTrips = {
      {0, 171_000, 205_000, 217_000, 70_000},
      {171_000, 0, 340_000, 211_000, 88_000},
      {205_000, 336_000, 0, 359_000, 255_000},
      {217_000, 208_000, 359_000, 0, 123_000},
      {71_000, 88_000, 256_000, 123_000, 0}
    };
    return new SiteMatrix(
        List.of("oregon", "ireland", "sydney", "sao-paulo", "virginia"), roundTrips);
  }

  /** The names of the sites. All methods identify a site by its position in this list. */
  public List<String> sites() {
    return sites;
  }

  /** The time from one site to another, which is the same in both directions. */
  public long oneWayMicros(int from, int to) {
    return oneWayMicros[from][to];
  }

  @Override
  public String toString() {
    return sites.toString();
  }
}
