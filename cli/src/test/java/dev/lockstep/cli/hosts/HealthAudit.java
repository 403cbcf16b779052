package dev.lockstep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;

/** Holds what the replicas say about their health against what is so. */
record HealthAudit(HostedLockstep group, SoftAssertions checks) {
  private static final long SHOWS_WITHIN_MILLIS = 30_000;
  private static final long SERVES_WITHIN_MILLIS = 15_000;

  Set<String> codes() {
    return group.ids().stream().flatMap(id -> group.codes(id).stream()).collect(Collectors.toSet());
  }

  /** Returns how long that took. Without a quorum nothing flows, so a thin link cannot show. */
  long awaitCauses(Map<Integer, HostFault> faults, long since) throws InterruptedException {
    List<HostFault> hidden = new ArrayList<>(faults.values());
    while (!hidden.isEmpty()) {
      Set<String> shown = codes();
      if (HostedGroup.now() - since > SHOWS_WITHIN_MILLIS) {
        break;
      }
      hidden.removeIf(fault ->
          fault.causes.isEmpty()
              || !Collections.disjoint(fault.causes, shown)
              || (faults.size() > 1 && fault == HostFault.SLOW_LINK));
      Thread.sleep(500);
    }
    checks.assertThat(hidden).as("hidden among %s, which show as %s", faults, codes()).isEmpty();
    return HostedGroup.now() - since;
  }

  void requireOthersReady(int victim, HostFault fault) {
    for (int id : group.ids()) {
      JsonNode status = group.status(id);
      checks
          .assertThat(
              id == victim
                  || (status.path("counts").asBoolean() && !status.path("degraded").asBoolean()))
          .as(
              "replica %d is well during %s of %d: %s",
              id, fault, victim, status.path("conditions"))
          .isTrue();
    }
  }

  /** Stops each member in turn, as long as any replica says that one can be spared. */
  void requireTrueSpare(Object during) throws Exception {
    for (int id : group.ids()) {
      if (group.ids().stream().anyMatch(each -> group.status(each).path("spare").asInt() > 0)) {
        Hosts.run(Hosts.CLIENT, "kill -STOP " + group.process(id).pid());
        checks
            .assertThat(group.millisToTwoWrites())
            .as("without replica %d during %s", id, during)
            .isLessThan(SERVES_WITHIN_MILLIS);
        Hosts.run(Hosts.CLIENT, "kill -CONT " + group.process(id).pid());
        Thread.sleep(1_500);
      }
    }
  }

  void awaitAllWell() throws Exception {
    Await.until(
        "no conditions",
        () ->
            codes().isEmpty()
                && group.ids().stream()
                    .allMatch(id -> group.status(id).path("spare").asInt() == 1));
  }

  /** Many clients on replicas that have just started. */
  void requireNoAlarmUnderLoad() throws Exception {
    Set<String> alarms = new TreeSet<>();
    try (ServiceProxy client = group.client();
        MapWorkload load = new MapWorkload("overload", Collections.nCopies(200, client)).start()) {
      for (int second = 0; second < 20; second++) {
        Thread.sleep(1_000);
        alarms.addAll(codes());
      }
      load.stop();
    }
    checks.assertThat(alarms).as("conditions under overload").isSubsetOf("changing_leader");
  }
}
