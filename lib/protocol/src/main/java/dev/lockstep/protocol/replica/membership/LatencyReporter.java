package dev.lockstep.protocol.replica.membership;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.port.Transport;
import dev.lockstep.protocol.replica.facts.Distances;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells clients what this member has measured, so that they can tune the group (RULES 44). */
@NullMarked
public final class LatencyReporter {
  /** A member objects to a leader for so long after it suspected it, in microseconds. */
  static final long OBJECTION_MICROS = 3_600_000_000L;

  /** Clients cannot cause more than one signature in this time. */
  static final long REUSE_MICROS = 1_000_000;

  private final Genesis genesis;
  private final Clock clock;
  private final Regency regency;
  private final Voice voice;
  private final Distances distances;
  private final IntToLongFunction suspectedAt;
  private final Signer signer;
  private final Transport transport;

  private @Nullable LatencyReport last;
  private long madeAt;

  /**
   * Creates the reporter.
   *
   * @param suspectedAt by replica, when this one last suspected it
   */
  public LatencyReporter(
      Genesis genesis,
      Clock clock,
      Regency regency,
      Voice voice,
      Distances distances,
      IntToLongFunction suspectedAt,
      Signer signer,
      Transport transport) {
    this.genesis = genesis;
    this.clock = clock;
    this.regency = regency;
    this.voice = voice;
    this.distances = distances;
    this.suspectedAt = suspectedAt;
    this.signer = signer;
    this.transport = transport;
  }

  /** A client asks for a report. */
  public void onQuestion(ClientId client) {
    View view = regency.view();
    if (!view.contains(regency.self()) || !voice.mayReply()) {
      return;
    }
    if (last == null || last.view() != view.id() || clock.now() - madeAt >= REUSE_MICROS) {
      last = report(view);
      madeAt = clock.now();
    }
    transport.reply(client, last);
  }

  private LatencyReport report(View view) {
    List<Integer> roundTrips = new ArrayList<>();
    long objections = 0;
    for (View.Member member : view.members()) {
      int id = member.replica();
      objections |=
          clock.now() - suspectedAt.applyAsLong(id) < OBJECTION_MICROS
              ? 1L << roundTrips.size()
              : 0;
      roundTrips.add(
          id == regency.self() || distances.isReachable(id)
              ? (int) Math.min(distances.roundTrip(id), SiteMatrix.MAX_ROUND_TRIP_MICROS)
              : LatencyReport.UNREACHABLE);
    }
    LatencyReport report =
        new LatencyReport(
            regency.self(),
            view.id(),
            clock.wall(),
            regency.installed(),
            roundTrips,
            objections,
            Bytes.EMPTY);
    return view.byzantine()
        ? report.signed(signer.sign(report.statement(genesis.cluster())))
        : report;
  }
}
