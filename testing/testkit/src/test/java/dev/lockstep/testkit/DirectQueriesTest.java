package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Trust;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("integration")
class DirectQueriesTest {
  @TempDir static Path disk;
  private static LocalCluster<Diary> cluster;
  private static ServiceProxy client;

  /** Remembers its commands. Attests "command N was X", and echoes direct queries. */
  static final class Diary implements Service, DirectQueries, Attesting {
    final ServiceHost host;
    final CountDownLatch background = new CountDownLatch(1);
    final List<String> lines = new ArrayList<>();

    Diary(ServiceHost host) {
      this.host = host;
      host.runInBackground(() -> {
        try {
          Thread.sleep(Long.MAX_VALUE);
        } catch (InterruptedException e) {
          background.countDown();
        }
      });
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      lines.add(new String(command, UTF_8));
      return bytes("" + (lines.size() - 1));
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return bytes("" + lines.size());
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      String text = new String(query, UTF_8);
      if (text.equals("throw")) {
        throw new IllegalStateException("secret");
      }
      return text.matches("\\d+")
          ? new byte[Integer.parseInt(text)]
          : bytes(text + " " + host.replica() + " " + DirectQueries.isFromPeer(context));
    }

    @Override
    public Statement attest(byte[] query, MessageContext context) {
      int index = Integer.parseInt(new String(query, UTF_8));
      return index < lines.size()
          ? new Statement("diary", List.of("" + index, lines.get(index)))
          : null;
    }

    @Override
    public Snapshot snapshot() {
      byte[] all = bytes(String.join("\0", lines));
      return out -> out.write(all);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      lines.clear();
      lines.addAll(List.of(new String(in.readAllBytes(), UTF_8).split("\0")));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @BeforeAll
  static void start() {
    cluster = LocalCluster.hosting(4, 1, Diary::new).onDisk(disk).managed().start();
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static SignedNote attested(String command) {
    return client.attest(client.invokeOrdered(bytes(command))).join();
  }

  private static Trust trust() {
    return Trust.of(cluster.config(), cluster.manager().chain());
  }

  @Test
  void oneReplicaAnswersClientsAndPeers() {
    client.invokeOrdered(bytes("connect"));
    assertThat(client.askOne(2, bytes("hello")).join()).asString().isEqualTo("hello 2 false");
    ServiceHost host = cluster.service(1).host;
    while (!host.peers().contains(2)) {
      LockSupport.parkNanos(10_000_000);
    }
    assertThat(host.askPeer(2, bytes("hello")).join()).asString().isEqualTo("hello 2 true");
  }

  @Test
  void limitsAndFailuresGiveOneRefusal() {
    assertThat(client.askOne(1, bytes("" + (1 << 20))).join()).hasSize(1 << 20);
    assertThatThrownBy(client.askOne(1, bytes("" + ((1 << 20) + 1)))::join)
        .hasMessageContaining("more than 1048576 bytes");
    assertThatThrownBy(client.askOne(1, new byte[(64 << 10) + 1])::join)
        .hasMessageContaining("at most 65536 bytes");
    assertThatThrownBy(client.askOne(9, bytes("a"))::join).hasMessageContaining("no replica 9");
    assertThatThrownBy(client.askOne(1, bytes("throw"))::join)
        .hasMessageContaining("IllegalStateException")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> attested("two\nlines")).hasMessageContaining("refuses to attest");
  }

  @Test
  void manyQueriesOfOneIdentityAreAllAnswered() {
    ClientCredentials identity = cluster.newCredentials();
    List<ServiceProxy> proxies =
        Stream.generate(() -> ServiceProxy.builder(cluster.config(), identity).build())
            .limit(3)
            .toList();
    try {
      List<CompletableFuture<byte[]>> answers =
          IntStream.range(0, 90)
              .mapToObj(i -> proxies.get(i % 3).askOne(1, bytes("" + i)))
              .toList();
      for (int i = 0; i < answers.size(); i++) {
        assertThat(answers.get(i).join()).hasSize(i);
      }
    } finally {
      proxies.forEach(ServiceProxy::close);
    }
  }

  @Test
  void replicasThatCannotTellYetAreAskedAgain() {
    int next = Integer.parseInt(new String(client.invokeUnordered(new byte[0]), UTF_8));
    CompletableFuture<SignedNote> early = client.attest(bytes("" + next));
    client.askOne(1, bytes("after the first round")).join();
    assertThat(early).isNotDone();
    client.invokeOrdered(bytes("später"));
    assertThat(trust().verify(early.join(), "diary")).containsExactly("" + next, "später");
  }

  @Test
  void aByzantineReplicaLiesInDirectAnswersButNotInNotes() {
    cluster.kill(3);
    assertThat(cluster.service(3).background.getCount()).as("its task has ended").isZero();
    cluster.restart(3, Misbehaviour.falseReplies().interceptor());
    assertThat(client.askOne(3, bytes("4")).join()).containsExactly(0, 0, 0, 1);
    for (int i = 0; i < 20; i++) {
      SignedNote note = attested("line " + i);
      assertThat(trust().verify(note, "diary")).endsWith("line " + i);
      assertThat(note.toString()).doesNotContain("replica-3");
    }
  }

  @Test
  void aProxyFollowsTheViewBeforeItReturnsANote() throws Exception {
    ServiceProxy stale = cluster.newClient();
    byte[] index = stale.invokeOrdered(bytes("before the change"));
    View changed = cluster.manager().change(now -> now.withLeader(1), 60);
    for (int i = 0; i < 10; i++) {
      client.invokeOrdered(bytes("filler"));
    }
    assertThat(trust().verify(stale.attest(index).join(), "diary")).endsWith("before the change");
    assertThat(stale.view().id()).isEqualTo(changed.id());
  }

  @Test
  void replicasWithoutDurableStorageDoNotSign() {
    try (LocalCluster<Diary> volatileGroup = LocalCluster.hosting(1, 0, Diary::new).start()) {
      byte[] index = volatileGroup.client().invokeOrdered(bytes("a"));
      assertThatThrownBy(volatileGroup.client().attest(index)::join)
          .hasMessageContaining("only durable replicas of a Byzantine group sign");
    }
  }

  @Test
  void crashOnlyReplicasDoNotSign(@TempDir Path folder) {
    try (LocalCluster<Diary> group =
        LocalCluster.hosting(1, 0, Diary::new).crashOnly().onDisk(folder).start()) {
      byte[] index = group.client().invokeOrdered(bytes("a"));
      assertThatThrownBy(group.client().attest(index)::join).hasMessageContaining("only durable");
    }
  }
}
