package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.config.Trust;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import dev.lockstep.testsupport.Await;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.search.Search;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(900)
class ArchiveRepairTest {
  @TempDir Path folder;

  private LocalCluster<Ledger> start() {
    return LocalCluster.<Ledger>hosting(4, 1, host -> Ledger.around(host, new Tally()))
        .parameter(Ledger.AUDITORS, "all")
        .checkpointPeriod(40)
        .onDisk(folder.resolve("data"))
        .managed()
        .start();
  }

  /** With enough instances for several checkpoints. */
  private static void grow(LedgerClient client) {
    Ledgers.growTo(client, client.size() + 700);
    IntStream.range(0, 130).forEach(i -> client.call(Tally.bytes("context")));
  }

  private static void awaitComplete(LedgerClient client, int replica) throws InterruptedException {
    long size = client.size();
    Await.until(
        "a complete archive", () -> !client.withCompleteArchive(List.of(replica), size).isEmpty());
  }

  @Test
  void allMembersAreReplacedWhileOneServesWrongTiles() throws Exception {
    try (LocalCluster<Ledger> cluster = start()) {
      LedgerClient client = new LedgerClient(cluster.client());
      grow(client);
      Receipt early = client.receipt(5);
      int liar = 3;
      cluster.kill(liar);
      cluster.restart(liar, Misbehaviour.falseReplies().interceptor());
      for (int old = 0; old < 4; old++) {
        int joined = Ledgers.replace(cluster, old);
        client.call(Tally.bytes("in the new view"));
        awaitComplete(client, joined);
        cluster.kill(old);
        grow(client);
      }
      cluster.kill(4);
      cluster.restart(4, Misbehaviour.falseReplies().interceptor());
      Trust trust = Trust.of(cluster.config(), cluster.manager().chain());
      assertThat(trust.view().members()).map(View.Member::replica).containsExactly(4, 5, 6, 7);
      assertThatThrownBy(() -> early.verify(trust)).isInstanceOf(EarlierViewException.class);
      assertThat(client.receipt(5).verify(trust).commandHash())
          .isEqualTo(early.verify(trust.atView(0)).commandHash());
      // Each mirror starts at a random replica.
      for (int i = 0; i < 8; i++) {
        Path mirror = folder.resolve("mirror" + i);
        new Mirror(new LedgerClient(cluster.client()), mirror, List.of()).update(true, done -> {});
        assertThat(Audit.run(mirror, trust, new Tally(), done -> {}).size()).isEqualTo(5 * 830 + 4);
      }
    }
  }

  /** Without disks the group forgets old decisions soon, so the replica needs a checkpoint. */
  @Test
  void aReplicaThatTookAStateFetchesItsArchive() throws Exception {
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(4, 1, host -> Ledger.around(host, new Tally()))
            .parameter(Ledger.AUDITORS, "all")
            .checkpointPeriod(40)
            .budgets(new ReplicaConfig.Budgets(4096, 8 << 20, 16 << 10, 64 << 20))
            .start()) {
      LedgerClient client = new LedgerClient(cluster.client());
      cluster.kill(1);
      grow(client);
      cluster.restart(1);
      while (transfers(cluster.replica(1)) == 0) {
        client.call(Tally.bytes("until the state is verified"));
      }
      byte[] tile = Operation.TILE.withNumbers(0, 0);
      Await.until("the tile", () -> cluster.client().askOne(1, tile).join().length > 0);
      awaitComplete(client, 1);
      for (byte[] query : List.of(tile, Operation.COMMANDS.withNumbers(0, 5000))) {
        assertThat(cluster.client().askOne(1, query).join())
            .isNotEmpty()
            .isEqualTo(cluster.client().askOne(0, query).join());
      }
    }
  }

  private static double transfers(ServiceReplica replica) {
    Search done = replica.metrics().find("lockstep.protocol.events").tag("event", "transfer_done");
    return done.functionCounters().stream().mapToDouble(FunctionCounter::count).sum();
  }

  @Test
  void aTornAndDamagedArchiveIsFetchedAgain() throws Exception {
    try (LocalCluster<Ledger> cluster = start()) {
      LedgerClient client = new LedgerClient(cluster.client());
      grow(client);
      awaitComplete(client, 1);
      cluster.kill(1);
      Path archive = folder.resolve("data/replica-1/service/ledger");
      byte[] entries = Files.readAllBytes(archive.resolve("entries"));
      byte[] commands = Files.readAllBytes(archive.resolve("commands"));
      Files.write(archive.resolve("entries"), Arrays.copyOf(entries, 1000));
      Files.write(archive.resolve("commands"), new byte[9], StandardOpenOption.WRITE);
      cluster.restart(1);
      awaitComplete(client, 1);
      assertThat(Files.readAllBytes(archive.resolve("entries"))).startsWith(entries);
      assertThat(Files.readAllBytes(archive.resolve("commands"))).startsWith(commands);
    }
  }

  @Test
  void anIdleGroupSignsAfterAViewChangeAndARestart() throws Exception {
    try (LocalCluster<Ledger> cluster = start()) {
      new LedgerClient(cluster.client()).call(Tally.bytes("a"));
      cluster.manager().change(now -> now.withLeader(1), 200);
      IntStream.range(0, 4).forEach(cluster::kill);
      IntStream.range(0, 4).forEach(cluster::restart);
      LedgerClient client = new LedgerClient(cluster.newClient());
      client.receipt(0).verify(Trust.of(cluster.config(), cluster.manager().chain()));
      assertThat(client.size()).isOne();
    }
  }
}
