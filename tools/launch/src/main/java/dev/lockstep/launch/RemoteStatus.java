package dev.lockstep.launch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.network.wire.StatusQuery;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads what a replica says of itself on its client port. The replica may lie, so the result has
 * only known keys of {@code /status}, with values of the right types, and printable text.
 */
@NullMarked
final class RemoteStatus {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_TEXT = 300;
  private static final int MAX_CONDITIONS = 32;

  private RemoteStatus() {}

  /** Empty unless it is an answer to {@link StatusQuery}. */
  static Optional<ObjectNode> read(int replica, View view, byte[] answer) {
    JsonNode said;
    try {
      said = JSON.readTree(StatusQuery.decode(answer).orElse(""));
    } catch (IOException e) {
      return Optional.empty();
    }
    if (!said.isObject()) {
      return Optional.empty();
    }
    ObjectNode status = JSON.createObjectNode().put("replica", replica);
    texts(said, status, "version", "commit", "started", "state", "service");
    Stream.of("healthy", "takesPart", "degraded")
        .forEach(key -> status.put(key, said.path(key).booleanValue()));
    numbers(
        said,
        status,
        "view",
        "regency",
        "leader",
        "lastDelivered",
        "lag",
        "pendingRequests",
        "clients",
        "spare");
    if (said.has("quotaFormat")) {
      numbers(said, status, "quotaFormat");
    }
    status.put("leaseMicros", LeasePolicy.of(view));
    for (String key : List.of("connected", "available", "working")) {
      Set<Integer> named = new HashSet<>();
      said.path(key).forEach(id -> named.add(id.asInt(-1)));
      putMembers(status, key, view, named::contains);
    }
    ObjectNode code = status.putObject("code");
    texts(said.path("code"), code, "fingerprint", "build");
    numbers(said.path("code"), code, "oldestVersion", "version", "versionInForce");
    if (said.path("transfer").isObject()) {
      ObjectNode transfer = status.putObject("transfer");
      texts(said.path("transfer"), transfer, "phase");
      numbers(said.path("transfer"), transfer, "instance", "source", "pieces", "piecesDone");
    }
    ArrayNode conditions = status.putArray("conditions");
    for (int i = 0; i < Math.min(said.path("conditions").size(), MAX_CONDITIONS); i++) {
      texts(
          said.path("conditions").path(i),
          conditions.addObject(),
          "code",
          "severity",
          "message",
          "remedy");
    }
    return Optional.of(status);
  }

  private static void putMembers(
      ObjectNode status, String key, View view, Predicate<Integer> isNamed) {
    GroupSession.ids(view.members()).stream().filter(isNamed).forEach(status.putArray(key)::add);
  }

  private static void texts(JsonNode from, ObjectNode to, String... keys) {
    for (String key : keys) {
      if (from.path(key).isTextual()) {
        String text = from.path(key).asText();
        to.put(key, ProcessLog.printable(text.substring(0, Math.min(text.length(), MAX_TEXT))));
      }
    }
  }

  private static void numbers(JsonNode from, ObjectNode to, String... keys) {
    Stream.of(keys).forEach(key -> to.put(key, from.path(key).asLong()));
  }
}
