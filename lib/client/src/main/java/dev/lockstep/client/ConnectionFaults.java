package dev.lockstep.client;

import dev.lockstep.network.ReplicaLinks;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Explains a timeout by what keeps the client from connecting. Thread-safe. */
@NullMarked
record ConnectionFaults(ReplicaLinks links, CertificateEnd certificateEnd) {
  /** One faulty replica can refuse with any reason, so refusals only add to the given one. */
  String explain(String reason) {
    List<String> refusals = links.refusals();
    return certificateEnd.explain(
        refusals.isEmpty() ? reason : reason + " (" + String.join(", and ", refusals) + ")");
  }
}
