package dev.lockstep.protocol.ledger;

import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Turns the members' reports into a matrix in which each member is a site (RULES 44). */
@NullMarked
final class ReportedSites {
  /**
   * A link counts as at most so much slower than its best detour. Otherwise a member could report
   * one link as endless, and its single client would outweigh all others.
   */
  static final long DETOUR_MICROS = 50_000;

  private static final long UNKNOWN = -1;
  private static final long FAR = SiteMatrix.MAX_ROUND_TRIP_MICROS;

  private ReportedSites() {}

  /** The sites are in the order of the members' positions in the view. */
  static SiteMatrix matrix(View view, List<LatencyReport> reports, TuningRule rule) {
    long[][] told = told(view, reports, rule);
    long[][] shortest = new long[told.length][];
    Arrays.setAll(
        shortest, from -> Arrays.stream(told[from]).map(t -> t == UNKNOWN ? FAR : t).toArray());
    // Only members that report are stopovers: the links of others rest on one word.
    for (LatencyReport report : reports) {
      int via = view.indexOf(report.replica());
      for (long[] row : shortest) {
        Arrays.setAll(row, to -> Math.min(row[to], row[via] + shortest[via][to]));
      }
    }
    for (int from = 0; from < told.length; from++) {
      for (int to = 0; to < told.length; to++) {
        told[from][to] =
            told[from][to] == UNKNOWN
                ? shortest[from][to]
                : Math.min(told[from][to], shortest[from][to] + DETOUR_MICROS);
      }
    }
    return new SiteMatrix(
        view.members().stream().map(member -> "replica " + member.replica()).toList(), told);
  }

  private static long[][] told(View view, List<LatencyReport> reports, TuningRule rule) {
    long[][] micros = new long[view.size()][view.size()];
    Arrays.stream(micros).forEach(row -> Arrays.fill(row, UNKNOWN));
    for (LatencyReport report : reports) {
      int from = view.indexOf(report.replica());
      for (int to = 0; to < view.size(); to++) {
        long word = report.roundTripMicros().get(to);
        long time = word < 0 ? FAR : Math.min(word, FAR);
        micros[from][to] = micros[from][to] == UNKNOWN ? time : rule.link(micros[from][to], time);
        micros[to][from] = micros[from][to];
      }
    }
    return micros;
  }
}
