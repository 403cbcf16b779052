package dev.lockstep.simulator.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.Tuning;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * A client that abuses tuning (RULES 44). It omits reports, asks for any assignment, changes the
 * set of weights, or invents reports, which only crash mode cannot notice.
 */
@NullMarked
final class RogueTuner {
  private static final long STALE_MICROS = 7_200_000_000L;

  private RogueTuner() {}

  /**
   * Makes a request.
   *
   * @param genuine the usable reports that the client has
   */
  static TuningRequest request(View view, List<LatencyReport> genuine, long time, Random random) {
    List<LatencyReport> reports = new ArrayList<>(genuine);
    Collections.shuffle(reports, random);
    if (!Tuning.areEnough(view, reports) || !view.byzantine() || random.nextInt(4) == 0) {
      reports = invented(view, random.nextInt(4) == 0 ? time - STALE_MICROS : time, random);
    } else if (random.nextBoolean()) {
      reports = reports.subList(0, view.size() - view.faults());
    }
    TuningRequest best = new Tuning(view, reports, TuningRule.STANDARD).best();
    List<Integer> weights = new ArrayList<>(best.weights());
    int dice = random.nextInt(6);
    if (dice == 0) {
      weights.replaceAll(weight -> 2 * weight);
    } else if (dice == 1) {
      Collections.shuffle(weights, random);
    }
    return new TuningRequest(
        weights, dice == 2 ? random.nextInt(view.size() + 2) : best.leader(), reports);
  }

  /** About half of the members seem far from all others. */
  private static List<LatencyReport> invented(View view, long time, Random random) {
    List<LatencyReport> reports = new ArrayList<>();
    for (View.Member member : view.members()) {
      int micros = random.nextBoolean() ? 400_000 : 20_000;
      reports.add(
          new LatencyReport(
              member.replica(),
              view.id(),
              time,
              0,
              Collections.nCopies(view.size(), micros),
              0,
              Bytes.EMPTY));
    }
    return reports;
  }
}
