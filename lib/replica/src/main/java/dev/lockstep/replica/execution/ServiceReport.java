package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth;
import dev.lockstep.api.ServiceWarnings;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.StateSize;
import dev.lockstep.crypto.NoteKey;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.Condition.Code;
import dev.lockstep.replica.health.Health;
import dev.lockstep.replica.runtime.ReplicaSetup;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Asks a service and the services inside it how they are. Any thread. */
@NullMarked
public final class ServiceReport {
  private final ReplicaSetup given;
  private final String notePrefix;
  private final List<ServiceHealth> layers = new ArrayList<>();

  public ServiceReport(ReplicaSetup given) {
    this.given = given;
    notePrefix = NoteKey.prefix(given.domains().now());
    addLayers(given.service());
  }

  private void addLayers(Executable service) {
    if (service instanceof ServiceHealth own) {
      layers.add(own);
    }
    if (service instanceof ServiceWrapper wrapper) {
      addLayers(wrapper.inner());
    }
  }

  private ServiceHealth.Group group(View view, List<Integer> others) {
    List<Integer> members = view.members().stream().map(View.Member::replica).toList();
    return new ServiceHealth.Group(
        members,
        members.stream().filter(id -> id == given.self() || others.contains(id)).toList(),
        notePrefix);
  }

  public List<Condition> conditions(View view, List<Integer> connected) {
    List<Condition> all = new ArrayList<>();
    try {
      if (given.innermost() instanceof StateSize state) {
        Health.ofQuota(state, given.firstView().limits().requestBytes()).ifPresent(all::add);
      }
      if (given.service() instanceof ServiceWarnings own) {
        own.warnings().forEach(text -> all.add(Code.SERVICE_WARNING.because(text)));
      }
      for (ServiceHealth layer : layers) {
        layer.conditions(group(view, connected)).forEach(each -> all.add(condition(each)));
      }
    } catch (RuntimeException ofTheService) {
      all.add(
          Code.SERVICE_WARNING.because(
              "its service cannot report its size or its warnings: " + ofTheService));
    }
    return all;
  }

  private static Condition condition(ServiceCondition own) {
    return new Condition(
        switch (own.severity()) {
          case WARNING -> Code.SERVICE_WARNING;
          case DEGRADED -> Code.SERVICE_DEGRADED;
        },
        own.message(),
        own.remedy());
  }

  /** How many more members may stop as far as the service is concerned; 0 if it cannot tell. */
  public int spare(View view, List<Integer> available) {
    try {
      return layers.stream()
          .flatMapToInt(layer -> layer.spareMembers(group(view, available)).stream())
          .map(spare -> Math.max(0, spare))
          .min()
          .orElse(Integer.MAX_VALUE);
    } catch (RuntimeException ofTheService) {
      return 0;
    }
  }
}
