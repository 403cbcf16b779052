package dev.lockstep.protocol.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Distances;
import org.junit.jupiter.api.Test;

class LatencyReporterTest {
  private static final ClientId CLIENT = new ClientId(0, 1);

  private final PartFixture facts = new PartFixture(1);
  private final Distances distances = new Distances();
  private final LatencyReporter reporter =
      new LatencyReporter(
          facts.genesis,
          facts.clock,
          facts.regency,
          facts.voice,
          distances,
          id -> id == 2 ? 0 : Long.MIN_VALUE / 2,
          facts.crypto.signer(1),
          facts);

  private LatencyReport ask() {
    reporter.onQuestion(CLIENT);
    return (LatencyReport) facts.replies.get(facts.replies.size() - 1);
  }

  @Test
  void signsItsRoundTripsAndItsRecentSuspicions() {
    distances.onSample(0, 70_000, 0);
    distances.onSample(2, 500, 0);

    LatencyReport report = ask();

    assertThat(report.roundTripMicros()).containsExactly(70_000, 0, 0, LatencyReport.UNREACHABLE);
    assertThat(report.objections()).isEqualTo(0b100);
    assertThat(
            facts.crypto.replica(1, report.statement(facts.genesis.cluster()), report.signature()))
        .isTrue();
    facts.advance(LatencyReporter.OBJECTION_MICROS);
    assertThat(ask().objections()).isZero();
  }

  @Test
  void signsOncePerSecondAtMost() {
    LatencyReport first = ask();

    facts.advance(LatencyReporter.REUSE_MICROS - 1);

    assertThat(ask()).isSameAs(first);
  }
}
