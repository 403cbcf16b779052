package dev.lockstep.replica.health;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.api.StateSize;
import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.replica.BuildInfo;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.ReplicaStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's status as JSON: all of it for the admin endpoint, and a part for clients.
 *
 * @param started tells this run of the replica from the one before
 * @param service adds the fields about the service's code
 */
@NullMarked
public record StatusPage(
    Instant started,
    Consumer<ObjectNode> service,
    @Nullable StateSize size,
    LongSupplier lastApplied) {
  private static final List<String> KEYS_FOR_CLIENTS =
      List.of(
          "version",
          "commit",
          "started",
          "healthy",
          "takesPart",
          "degraded",
          "state",
          "view",
          "regency",
          "leader",
          "lastDelivered",
          "lag",
          "pendingRequests",
          "clients",
          "code",
          "service",
          "transfer",
          "conditions",
          "connected",
          "available",
          "working",
          "spare",
          "quotaFormat",
          "leaseMicros");

  /** The messages of other conditions may name clients, files or the service's data. */
  private static final Set<Condition.Code> MESSAGES_FOR_CLIENTS =
      Set.of(
          Condition.Code.CHANGING_LEADER,
          Condition.Code.RECOVERING,
          Condition.Code.NO_QUORUM,
          Condition.Code.BEHIND,
          Condition.Code.WRONG_CLOCK,
          Condition.Code.TIME_AHEAD,
          Condition.Code.TOO_FEW_VOTERS,
          Condition.Code.MEMBER_UNAVAILABLE,
          Condition.Code.LINK_BROKEN,
          Condition.Code.LINK_POOR,
          Condition.Code.OTHER_GENERATION,
          Condition.Code.CLONED,
          Condition.Code.LIMIT_REACHED);

  public ObjectNode forClients(ReplicaStatus now, Supplier<GroupStanding> group) {
    ObjectNode json = whole(now, group).retain(KEYS_FOR_CLIENTS);
    ArrayNode conditions = json.putArray("conditions");
    now.conditions().stream()
        .map(each ->
            MESSAGES_FOR_CLIENTS.contains(each.code())
                ? each
                : each.code().because("'lockstep status' on its machine has the details"))
        .distinct()
        .forEach(each -> each.addTo(conditions));
    return json;
  }

  ObjectNode whole(ReplicaStatus now, Supplier<GroupStanding> group) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("replica", now.replica())
        .put("cluster", now.cluster())
        .put("version", BuildInfo.version())
        .put("commit", BuildInfo.commit())
        .put("process", ProcessHandle.current().pid())
        .put("started", started.toString())
        .put("healthy", now.isHealthy())
        .put("state", name(now))
        .put("reason", now.stopReasonOrNull())
        .put("view", now.view())
        .put("mode", now.mode().name().toLowerCase(Locale.ROOT))
        .put("regency", now.regency())
        .put("leader", now.leader())
        .put("lastDelivered", now.lastDelivered())
        .put("lastApplied", lastApplied.getAsLong())
        .put("lag", now.lag())
        .put("pendingRequests", now.pendingRequests())
        .put("clients", now.clients())
        .put("durability", now.durability())
        .put("clock", now.clockRemarkOrNull())
        .put("stuck", now.stuckOrNull())
        .put("diverged", now.divergedOrNull())
        .put("takesPart", now.takesPart())
        .put("service", now.service());
    service.accept(json);
    if (size != null) {
      json.put("stateBytes", size.stateBytes())
          .put("quotaBytes", size.quotaBytes().orElse(0))
          .put("heapBytes", Runtime.getRuntime().maxMemory());
      size.quotaFormat().ifPresent(format -> json.put("quotaFormat", format));
    }
    TransferStatus transfer = now.transfer();
    if (transfer.phase() == TransferStatus.Phase.NONE) {
      json.putNull("transfer");
    } else {
      json.putObject("transfer")
          .put("phase", transfer.phase().name().toLowerCase(Locale.ROOT))
          .put("instance", transfer.instance())
          .put("source", transfer.source())
          .put("pieces", transfer.pieces())
          .put("piecesDone", transfer.piecesDone());
    }
    addConditions(json, now);
    now.conditions().stream()
        .filter(each -> Remarks.WARNINGS.contains(each.code()))
        .map(Condition::message)
        .forEach(json.putArray("warnings")::add);
    now.connected().forEach(json.putArray("connected")::add);
    now.alsoLost().forEach(json.putArray("alsoLost")::add);
    if (now.isLive()) {
      group.get().addTo(json, Health.counts(now.conditions()));
    }
    return json;
  }

  static void addConditions(ObjectNode json, ReplicaStatus now) {
    json.put("counts", Health.counts(now.conditions()));
    json.put(
        "degraded",
        now.conditions().stream()
            .anyMatch(each -> each.code().severity() == Condition.Severity.DEGRADED));
    ArrayNode all = json.putArray("conditions");
    now.conditions().forEach(each -> each.addTo(all));
  }

  static String name(ReplicaStatus now) {
    return now.state().name().toLowerCase(Locale.ROOT);
  }
}
