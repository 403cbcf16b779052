package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.awaitOperations;
import static dev.lockstep.systemtests.Clusters.report;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * As {@link HostileTest}, in a group with so few clients that the attacker is served by the
 * protocol's own thread, with what is dearest there.
 */
@Tag("slow")
@Timeout(400)
class HostileGuestTest {
  private static final long MEASURED_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** How often the load is measured with the attack and with harmless work in turn. */
  private static final int ROUNDS = Integer.getInteger("hostile.rounds", 1);

  private ProcessCluster cluster;
  private MapWorkload load;
  private ClientCredentials attacker;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    cluster = Clusters.map(folder).start();
    attacker = cluster.newCredentials();
    load = Clusters.load("honest", cluster, 2);
    for (int step = 0; step < 10; step++) { // each with its own deadline, for a busy machine
      awaitOperations(load, 300);
    }
  }

  @AfterEach
  void judge() throws Exception {
    try (ProcessCluster ended = cluster;
        MapWorkload judged = load) {
      Clusters.judge(judged, ended);
    }
  }

  private void withstand(String name, BiFunction<Integer, RawPeer, Attack.Round> atReplica)
      throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      measure(name, atReplica);
    }
  }

  private void measure(String name, BiFunction<Integer, RawPeer, Attack.Round> atReplica)
      throws IOException {
    RawClient connections = RawClient.of(cluster, attacker);
    connections.readAll();
    List<Attack.Round> rounds = new ArrayList<>();
    for (RawPeer peer : connections.peers()) {
      rounds.add(atReplica.apply(rounds.size(), peer));
    }
    Sample during;
    double share;
    Attack attack = Attack.start(rounds, connections);
    try (attack) {
      LockSupport.parkNanos(MEASURED_NANOS); // until what the attack needs is compiled
      long used = Attack.processorNanos();
      during = Sample.take(cluster, -1, load, MEASURED_NANOS);
      share = (Attack.processorNanos() - used) / (double) MEASURED_NANOS;
    }
    Sample beside = Burner.beside(share, () -> Sample.take(cluster, -1, load, MEASURED_NANOS));
    report(
        "%s: %.0f ops/s beside as much harmless work, %.0f during (%.0f %% of that); %d changes of"
            + " leaders; each replica spends %.0f %% on it; %.0f connections moved",
        name,
        beside.rate(),
        during.rate(),
        100 * during.rate() / beside.rate(),
        Clusters.highestRegency(cluster),
        during.percentBesides(beside),
        moved());
    awaitOperations(load, 100);
  }

  private double moved() {
    double moved = 0;
    for (int id = 0; id < cluster.size(); id++) {
      moved += cluster.replica(id).metric("lockstep_network_events_total", "event=\"moved\"");
    }
    return moved;
  }

  @Test
  void guestThatSendsEachByteInARecordOfItsOwn() throws IOException {
    int length = 1 << 19;
    withstand(
        "a guest that sends each byte in a record of TLS",
        (id, peer) ->
            () -> {
              peer.out.writeInt(length);
              for (int i = 0; i < length; i++) {
                peer.out.write(0);
                peer.out.flush();
              }
            });
  }

  @Test
  void guestThatReadsALongListAgainAndAgain() throws IOException {
    try (ServiceProxy proxy = cluster.newClient()) {
      new BftMapList(proxy).set("long", Collections.nCopies(12_000, "x"));
    }
    byte[] command = RecordedCommand.of(map -> map.get("long"));
    long[] sequences = new long[cluster.size()];
    withstand(
        "a guest that reads a list of 12,000 entries each 2 ms",
        (id, peer) ->
            () -> {
              peer.send(
                  new Message.ClientRequest(
                      RawPeer.unordered(attacker, ++sequences[id], command), id));
              peer.out.flush();
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            });
  }
}
