package dev.lockstep.cli.secret;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.apps.secret.SecretService;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the replicas of the folder {@code @g} in this JVM, where they start within milliseconds. */
final class EmbeddedReplicas implements AutoCloseable {
  private final TestGroup group;
  private final SortedMap<Integer, ServiceReplica> running = new TreeMap<>();
  private final Map<Integer, ServiceHost> hosts = new HashMap<>();

  EmbeddedReplicas(TestGroup group) {
    this.group = group;
  }

  View view() throws IOException {
    return ClusterDirectory.open(group.path("g")).view();
  }

  List<Integer> members() throws IOException {
    return GroupSession.ids(view().members());
  }

  /** Starts the replicas of the view, and stops those that have left it. */
  void follow() throws IOException {
    View view = view();
    List.copyOf(running.keySet()).stream()
        .filter(id -> view.anyOrNull(id) == null)
        .forEach(id -> {
          running.get(id).whenRetired().join();
          running.remove(id).close();
        });
    for (int id : GroupSession.ids(view.everybody().toList())) {
      if (!running.containsKey(id)) {
        running.put(
            id,
            ServiceReplica.hosting(
                    ReplicaDirectory.open(group.path("g/replica-" + id)),
                    host -> {
                      hosts.put(id, host);
                      return new SecretService(host);
                    })
                .start());
      }
    }
  }

  void add() throws IOException {
    group.ok("view add @g --host 127.0.0.1");
    follow();
    group.ok("view promote @g " + running.lastKey());
  }

  /** The host of a member that has executed the most. */
  ServiceHost host() {
    return hosts.get(
        Collections.max(
            running.keySet(),
            Comparator.comparingLong(id -> running.get(id).status().lastDelivered())));
  }

  @Override
  public void close() {
    running.values().parallelStream().forEach(ServiceReplica::close);
    running.clear();
  }
}
