package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.List;

/** What a choice took so far, within the limits of a batch and a fair share of it per client. */
final class BatchInTheMaking {
  private final List<PooledRequest> requests = new ArrayList<>();
  private final Limits limits;
  private final Portions portions;
  private final int requestsPerClient;
  private final int commandsPerClient;
  private long bytes;
  private int commands;
  private int requestsOfClient;
  private int commandsOfClient;
  private long workOfClient;

  /**
   * @param clients that have something for it; one alone has nobody to leave room for
   */
  BatchInTheMaking(Limits limits, int clients) {
    this.limits = limits;
    portions = new Portions(limits);
    int shares = clients == 1 ? 1 : 2;
    requestsPerClient = Math.max(1, limits.batchRequests() / shares);
    commandsPerClient = limits.batchCommands() / shares;
  }

  List<PooledRequest> requests() {
    return requests;
  }

  void beginClient() {
    requestsOfClient = 0;
    commandsOfClient = 0;
    workOfClient = 0;
  }

  /** Whether the client has had its turn. Less than a portion at the end of a batch is none. */
  boolean hasServedClient() {
    return requestsOfClient > 0 && (!isFull() || workOfClient >= Portions.ONE);
  }

  boolean isFull() {
    return requests.size() >= limits.batchRequests()
        || commands >= limits.batchCommands()
        || bytes >= limits.batchBytes();
  }

  /**
   * Takes the request, which is in flight then. Returns false when it does not fit; one that is
   * larger than a batch travels alone.
   */
  boolean add(PooledRequest request) {
    int size = request.request.operation().length();
    int more = request.request.commands();
    boolean fits = bytes + size <= limits.batchBytes() && commands + more <= limits.batchCommands();
    boolean hasItsShare =
        requestsOfClient >= requestsPerClient || commandsOfClient >= commandsPerClient;
    if (isFull() || hasItsShare || (!requests.isEmpty() && !fits)) {
      return false;
    }
    bytes += size;
    commands += more;
    requestsOfClient++;
    commandsOfClient += more;
    workOfClient += portions.of(request.request);
    request.inFlight = true;
    requests.add(request);
    return true;
  }
}
