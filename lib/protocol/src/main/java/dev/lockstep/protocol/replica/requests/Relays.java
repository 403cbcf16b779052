package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.rules.ProgressRule;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Spares a client without a link to the leader the timeout of each request (RULES 55). Times are in
 * microseconds.
 */
@NullMarked
public final class Relays {
  /** For all clients together. It stays within what the leader takes from one peer. */
  static final int PER_SECOND = 1_000;

  private static final long SECOND = 1_000_000;

  /** The leader's wish holds for so many timeouts from the client's next request. */
  private static final int TIMEOUTS = 4;

  private static final long UNUSED = Long.MAX_VALUE;

  private final ProgressRule rule;

  /** At the leader: when it last asked for a client's requests, or got one directly since. */
  private final Map<ClientId, Long> settledAt = new Remembering<>();

  /** At a follower: until when it relays a client's requests. */
  private final Map<ClientId, Long> until = new Remembering<>();

  private long second;
  private int relayed;

  public Relays(ProgressRule rule) {
    this.rule = rule;
  }

  /**
   * The leader has got a request from its peers alone. Returns whether to ask them for the next
   * ones.
   */
  public boolean asks(ClientId client, long now, long timeout) {
    Long last = settledAt.get(client);
    if (!rule.asksForRelay() || (last != null && now - last < timeout)) {
      return false;
    }
    settledAt.put(client, now);
    return true;
  }

  /** The leader has asked this follower. */
  public void onAsked(ClientId client) {
    until.put(client, UNUSED);
  }

  /** The client's own link works. */
  public void onDirect(ClientId client, long now) {
    if (!settledAt.isEmpty()) {
      settledAt.replace(client, now);
    }
  }

  /**
   * A follower has got a new request from the client. Returns whether to pass it to the leader now.
   */
  public boolean relays(ClientId client, long now, long timeout) {
    Long end = until.isEmpty() ? null : until.get(client);
    if (end == null) {
      return false;
    } else if (now > end) {
      until.remove(client);
      return false;
    }
    until.put(client, Math.min(end, now + TIMEOUTS * timeout));
    relayed = now / SECOND == second ? relayed + 1 : 1;
    second = now / SECOND;
    return relayed <= PER_SECOND;
  }
}
