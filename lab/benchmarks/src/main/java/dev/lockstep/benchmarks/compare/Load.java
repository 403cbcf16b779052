package dev.lockstep.benchmarks.compare;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * What clients do: closed loops of operations whose results are as long as they are.
 *
 * @param bytes of an operation, and of its result
 * @param inFlight calls that each client has outstanding
 * @param own whether each client has connections of its own
 * @param reads percentage of the calls that are reads, which need not be ordered
 */
public record Load(int bytes, int clients, int inFlight, boolean own, int reads) {

  /** Ordered operations of clients that share their connections. */
  public static Load of(int bytes, int clients, int inFlight) {
    return new Load(bytes, clients, inFlight, false, 0);
  }

  /** All calls that are outstanding at a time. */
  @JsonIgnore
  public int calls() {
    return clients * inFlight;
  }

  /** For people. */
  public String describe() {
    return bytes
        + " B, "
        + clients
        + (clients == 1 ? " client" : " clients")
        + (inFlight == 1 ? "" : " x " + inFlight)
        + (own ? " on own connections" : "")
        + (reads == 0 ? "" : ", " + reads + " % reads");
  }
}
