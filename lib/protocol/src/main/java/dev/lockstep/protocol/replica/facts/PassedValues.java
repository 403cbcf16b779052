package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The values that a replica held for instances which a transferred state has passed. That state
 * brings the certificates of its last W instances. With the matching value, each of them is a whole
 * decision that a peer may get nowhere else (trace F92).
 */
@NullMarked
final class PassedValues {
  private record Value(Batch batch, List<Request> bodies) {}

  private final TreeMap<Long, Map<Digest, Value>> byInstance = new TreeMap<>();

  void keep(Batch batch, List<Request> bodies) {
    byInstance
        .computeIfAbsent(batch.instance(), any -> new HashMap<>())
        .putIfAbsent(batch.digest(), new Value(batch, bodies));
  }

  /** The decision that the certificate proves, if its value is here. */
  DecisionLog.@Nullable Entry decisionOrNull(long instance, Certificate certificate) {
    Value value = byInstance.getOrDefault(instance, Map.of()).get(certificate.digest());
    return value == null ? null : DecisionLog.Entry.of(value.batch, certificate, value.bodies);
  }

  void dropBelow(long instance) {
    while (!byInstance.isEmpty() && byInstance.firstKey() < instance) {
      byInstance.pollFirstEntry();
    }
  }
}
