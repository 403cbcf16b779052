package dev.lockstep.apps.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.testsupport.Await;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An unmodified etcd client library, through two gateways of four replicas. */
@Timeout(120)
class JetcdTest {
  private static ByteSequence text(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static Client connect(int port) {
    return Client.builder().endpoints("http://127.0.0.1:" + port).build();
  }

  @Test
  @Tag("slow")
  void keysWatchesLeasesLocksAndElectionsSurviveTheLeader() throws Exception {
    try (ReplicatedStore store = new ReplicatedStore(builder -> builder);
        Client alice = connect(store.gateway(true));
        Client bob = connect(store.gateway(true))) {
      BlockingQueue<String> events = new LinkedBlockingQueue<>();
      bob.getWatchClient()
          .watch(
              text("app/"),
              WatchOption.builder().isPrefix(true).withRevision(1).build(),
              Watch.listener(response ->
                  response
                      .getEvents()
                      .forEach(
                          e -> events.add(e.getEventType() + " " + e.getKeyValue().getKey()))));
      KV kv = alice.getKVClient();
      long shortLease = alice.getLeaseClient().grant(2).get().getID();
      kv.put(text("app/session"), text(""), PutOption.builder().withLeaseId(shortLease).build())
          .get();
      assertThat(List.of(events.take(), events.take()))
          .containsExactly("PUT app/session", "DELETE app/session");

      store.cluster.kill(0);
      for (boolean isFirst : new boolean[] {true, false}) {
        boolean created =
            kv.txn()
                .If(new Cmp(text("app/a"), Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
                .Then(Op.put(text("app/a"), text("1"), PutOption.DEFAULT))
                .commit()
                .get()
                .isSucceeded();
        assertThat(created).isEqualTo(isFirst);
      }
      assertThat(events.take()).isEqualTo("PUT app/a");
      assertThat(bob.getKVClient().get(text("app/a")).get().getKvs().get(0).getValue())
          .isEqualTo(text("1"));
      kv.compact(4).get();
      assertThatThrownBy(
              () -> kv.get(text("app/a"), GetOption.builder().withRevision(2).build()).get())
          .hasMessageContaining("required revision has been compacted");

      long first = alice.getLeaseClient().grant(60).get().getID();
      long second = bob.getLeaseClient().grant(60).get().getID();
      assertThat(alice.getLeaseClient().keepAliveOnce(first).get().getTTL()).isEqualTo(60);
      ByteSequence held = alice.getLockClient().lock(text("lock"), first).get().getKey();
      Future<?> waiting = bob.getLockClient().lock(text("lock"), second);
      GetOption queue = GetOption.builder().isPrefix(true).build();
      Await.until("Bob's key", () -> kv.get(text("lock/"), queue).get().getCount() == 2);
      assertThat(waiting).isNotDone();
      alice.getLockClient().unlock(held).get();
      waiting.get();

      elect(alice, first, bob, second);
      assertThat(alice.getClusterClient().listMember().get().getMembers()).hasSize(1);
    }
  }

  private static void elect(Client alice, long first, Client bob, long second) throws Exception {
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    bob.getElectionClient()
        .observe(
            text("boss"),
            new Election.Listener() {
              @Override
              public void onNext(LeaderResponse response) {
                leaders.add(response.getKv().getValue().toString());
              }

              @Override
              public void onError(Throwable failure) {
                leaders.add(failure.toString());
              }

              @Override
              public void onCompleted() {}
            });
    LeaderKey key =
        alice.getElectionClient().campaign(text("boss"), first, text("alice")).get().getLeader();
    assertThat(leaders.take()).isEqualTo("alice");
    Future<?> rival = bob.getElectionClient().campaign(text("boss"), second, text("bob"));
    alice.getElectionClient().proclaim(key, text("alice again")).get();
    assertThat(leaders.take()).isEqualTo("alice again");
    assertThat(rival).isNotDone();
    alice.getLeaseClient().revoke(first).get();
    rival.get();
    assertThat(leaders.take()).isEqualTo("bob");
    assertThatThrownBy(() -> alice.getElectionClient().proclaim(key, text("late")).get())
        .hasMessageContaining("NotLeader");
  }
}
