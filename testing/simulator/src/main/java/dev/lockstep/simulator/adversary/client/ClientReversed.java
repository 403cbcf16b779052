package dev.lockstep.simulator.adversary.client;

import org.jspecify.annotations.NullMarked;

/**
 * Sends each second request long before its predecessor, so that it is late under any leader. No
 * replica may blame the leader for that (RULES 43).
 */
@NullMarked
public final class ClientReversed implements ClientAdversary {
  /** Longer than a replica expects a request to wait, at any distance that runs draw. */
  private static final long LEAD_MICROS = 1_500_000;

  private long session;

  /** The last sequence that was sent early. */
  private long early;

  private long predecessorAt = Long.MAX_VALUE;

  @Override
  public void misbehave(ClientContext context, int someone) {
    if (session != context.session() || context.next() > early) {
      session = context.session();
      early = context.next() + 1;
      predecessorAt = context.wallMicros() + LEAD_MICROS;
      context.toAllAlike(context.request(early, context.write()));
    } else if (context.wallMicros() >= predecessorAt) {
      predecessorAt = Long.MAX_VALUE;
      context.toAllAlike(context.request(early - 1, context.write()));
    }
  }
}
