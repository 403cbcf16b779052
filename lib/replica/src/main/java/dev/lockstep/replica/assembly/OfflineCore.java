package dev.lockstep.replica.assembly;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.execution.ServiceWork;
import dev.lockstep.replica.runtime.CoreConfig;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A protocol core that only turns stored decisions into deliveries, as it does before a start. It
 * knows the sessions and the views, and so which requests are executed.
 */
@NullMarked
final class OfflineCore {
  private final Replica core;
  private final StartState state;
  private final List<Delivery> delivered = new ArrayList<>();

  OfflineCore(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials keys,
      StartState state,
      boolean usesStore) {
    this.state = state;
    Actions ports =
        (Actions)
            Proxy.newProxyInstance(
                Actions.class.getClassLoader(),
                new Class<?>[] {Actions.class},
                (proxy, method, arguments) -> act(method, arguments));
    core =
        new Replica(
            CoreConfig.of(cluster, settings, usesStore),
            CoreConfig.rules(cluster),
            new ReplicaSigner(keys),
            cluster.verifier(),
            ports);
  }

  /**
   * Keeps deliveries, whatever code they are for. Nothing is sent or stored, and each other
   * question is answered with no.
   */
  private @Nullable Object act(Method method, Object[] arguments) {
    if (method.getName().equals("deliver")) {
      delivered.add((Delivery) arguments[0]);
    }
    return method.getReturnType() == boolean.class ? method.getName().equals("canExecute") : null;
  }

  /** One delivery for each of the next decisions. */
  List<Delivery> deliver(List<Record.Decided> decisions) {
    delivered.clear();
    core.replay(state, decisions, 0, 0);
    return List.copyOf(delivered);
  }

  void onExecuted(ServiceWork.Executed executed) {
    core.onExecuted(executed.instance(), executed.results());
  }

  View view() {
    return core.view();
  }

  Bytes checkpointHead() {
    return core.inspect().checkpointHead();
  }
}
