package dev.lockstep.sql.wire;

import dev.lockstep.capacity.Capacity;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * The front's memory, as one connection draws on it. All connections share the capacities.
 *
 * @param requests for messages and the rows of a {@code COPY}
 * @param kept for prepared statements, portals and cursors
 * @param answers for results that are being sent
 * @param disconnect ends the connection if its client is too slow
 */
@NullMarked
record Memory(
    Capacity requests, Capacity kept, Capacity answers, String user, Runnable disconnect) {
  static SQLException full(String what) {
    return Errors.of("53200", "out of memory: this user's share for " + what + " is in use");
  }

  Capacity.Claim forRequest() {
    return requests.claim(user, disconnect);
  }

  /** Close the claim when the result is sent. */
  Capacity.Claim sending(Result result) {
    Capacity.Claim claim = answers.claim(user, disconnect);
    claim.displace(result.bytes());
    return claim;
  }
}
