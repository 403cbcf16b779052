package dev.lockstep.cli.web;

import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The group for which an application is asked for routes.
 *
 * @param invoker calls its service
 * @param proxy empty for a folder that stands for several groups
 * @param parameters those of {@code cluster.yaml}
 * @param service the class of its service; empty if that is unknown on this machine
 */
@NullMarked
public record ServedGroup(
    Invoker invoker, Optional<ServiceProxy> proxy, Map<String, String> parameters, String service) {
  public boolean runs(Class<?> type) {
    return service.equals(type.getName());
  }
}
