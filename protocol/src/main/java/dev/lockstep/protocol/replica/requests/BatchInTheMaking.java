package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.List;

/** What a choice took so far, within the limits of a batch and a fair share of it per client. */
final class BatchInTheMaking {
  private final List<PooledRequest> requests = new ArrayList<>();
  private final Limits limits;
  private final int perClient;
  private long bytes;
  private int commands;
  private int ofClient;

  /**
   * @param clients that have something for it; one alone has nobody to leave room for
   */
  BatchInTheMaking(Limits limits, int clients) {
    this.limits = limits;
    perClient = clients == 1 ? limits.batchRequests() : Math.max(1, limits.batchRequests() / 2);
  }

  List<PooledRequest> requests() {
    return requests;
  }

  void beginClient() {
    ofClient = 0;
  }

  boolean hasSomeOfClient() {
    return ofClient > 0;
  }

  boolean isFull() {
    return commands >= limits.batchRequests() || bytes >= limits.batchBytes();
  }

  /**
   * Takes the request, which is in flight then. Returns false when it does not fit; one that is
   * larger than a batch travels alone.
   */
  boolean add(PooledRequest request) {
    int size = request.request.operation().length();
    int more = request.request.commands();
    boolean fits = bytes + size <= limits.batchBytes() && commands + more <= limits.batchRequests();
    if (isFull() || ofClient >= perClient || (!requests.isEmpty() && !fits)) {
      return false;
    }
    bytes += size;
    commands += more;
    ofClient += more;
    request.inFlight = true;
    requests.add(request);
    return true;
  }
}
