package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.ClientId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Which clients have recently waited longer than expected for their requests (RULES 43). */
@NullMarked
public final class ClientWaits {
  /** By client: the weight of its late requests minus that of its timely ones. */
  private final Map<ClientId, Long> balances = new HashMap<>();

  /** A request of the client was delivered. */
  public void add(ClientId client, boolean isLate, long weight) {
    balances.merge(client, isLate ? weight : -weight, Long::sum);
  }

  /** Whether nothing was delivered since {@link #clear}. */
  public boolean isEmpty() {
    return balances.isEmpty();
  }

  /**
   * Whether most clients spent most of their waiting on late requests. A client counts once,
   * however much it sends.
   */
  public boolean areMostLate() {
    return 2 * balances.values().stream().filter(balance -> balance > 0).count() > balances.size();
  }

  /** Starts the next period. */
  public void clear() {
    balances.clear();
  }
}
