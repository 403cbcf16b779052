package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.assertRefused;
import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.proto.LockRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.UnlockRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.histories.History;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import dev.lockstep.testsupport.Await;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees that need a real group: linearizability, mutual exclusion, and outages. */
@Tag("slow")
@Timeout(600)
class FaultsTest {
  private static final int COUNT = 400;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger progress = new AtomicInteger();
  private ReplicatedStore store;
  private volatile boolean over;

  @BeforeEach
  void begin(@TempDir Path folder) {
    store =
        new ReplicatedStore(builder ->
            builder
                .onDisk(folder)
                .parameter(StoreParameters.QUOTA, "128MiB")
                .checkpointPeriod(300));
  }

  @AfterEach
  void end() {
    over = true;
    threads.shutdownNow();
    store.close();
  }

  private static long number(KeyValue record) {
    return record.getValue().isEmpty() ? 0 : Long.parseLong(record.getValue().toStringUtf8());
  }

  private static long number(RangeResponse response) {
    return response.getCount() == 0 ? 0 : number(response.getKvs(0));
  }

  private void awaitOperations(List<Future<?>> workers) throws Exception {
    int target = progress.get() + 1000;
    Await.until(
        "operations",
        () -> progress.get() >= target || workers.stream().anyMatch(Future::isDone),
        progress::get);
  }

  @Test
  void twoGatewaysAreLinearizableAndWatchesCompleteUnderFaults() throws Exception {
    List<Connection> gateways =
        List.of(new Connection(store.gateway(true)), new Connection(store.gateway(false)));
    History history = new History();
    List<Future<?>> workers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Random random = new Random(i);
      workers.add(threads.submit(() -> operate(gateways, random, history)));
    }
    List<Future<?>> watchers =
        List.of(
            threads.submit(() -> follow(gateways.get(0), gateways.get(1))),
            threads.submit(() -> follow(gateways.get(1), gateways.get(0))));
    awaitOperations(workers);
    store.cluster.wipe(0);
    awaitOperations(workers);
    store.cluster.restart(0, Misbehaviour.falseReplies().interceptor());
    awaitOperations(workers);
    awaitOperations(workers);
    over = true;
    for (Future<?> worker : workers) {
      worker.get();
    }
    gateways.get(0).put(put("r-end", ""));
    for (Future<?> watcher : watchers) {
      watcher.get();
    }
    assertThat(history.violation()).isEmpty();
    gateways.forEach(Connection::close);
  }

  private void operate(List<Connection> gateways, Random random, History history) {
    while (!over) {
      Connection etcd = gateways.get(random.nextInt(2));
      int key = random.nextInt(3);
      if (random.nextInt(3) == 0) {
        long value = 1 + random.nextInt(1_000_000);
        History.Call call = history.invoked(KvOperation.put(key, value));
        PutResponse response = etcd.kv.put(put("r" + key, "" + value).setPrevKv(true).build());
        history.returned(call, number(response.getPrevKv()));
      } else {
        History.Call call = history.invoked(KvOperation.get(key));
        history.returned(call, number(etcd.range(get("r" + key))));
      }
      progress.incrementAndGet();
    }
  }

  /** Every revision is one put, so a complete watch counts up by one. */
  private static void follow(Connection watched, Connection other) {
    try (Watches watches = new Watches(watched.channel)) {
      watches.create(Watches.of(prefix("r")).setStartRevision(1));
      long revision = 1;
      while (true) {
        KeyValue last = null;
        for (Event event : watches.next().getEventsList()) {
          last = event.getKv();
          assertThat(last.getModRevision()).isEqualTo(++revision);
        }
        KeyValue read = other.range(RangeRequest.newBuilder().setKey(last.getKey())).getKvs(0);
        assertThat(read.getModRevision()).isGreaterThanOrEqualTo(revision);
        if (last.getKey().equals(bytes("r-end"))) {
          return;
        }
      }
    }
  }

  /** The counter is read and written without a compare, so only the lock protects it. */
  @Test
  void twentyClientsCountUnderALockWhileHoldersDie() throws Exception {
    int[] ports = {store.gateway(true), store.gateway(true)};
    AtomicInteger deaths = new AtomicInteger();
    List<Future<?>> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      int port = ports[i % 2];
      clients.add(
          threads.submit(() -> {
            while (!countUntilDeath(port)) {
              deaths.incrementAndGet();
            }
            return null;
          }));
    }
    for (Future<?> client : clients) {
      client.get();
    }
    try (Connection etcd = new Connection(ports[0])) {
      KeyValue counter = etcd.range(get("counter")).getKvs(0);
      assertThat(number(counter)).isEqualTo(COUNT);
      assertThat(counter.getVersion()).isEqualTo(COUNT);
    }
    assertThat(deaths).hasValue(5);
  }

  /** Returns false if the client dropped its connection while it held the lock. */
  private boolean countUntilDeath(int port) {
    ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    try (Connection etcd = new Connection(port)) {
      long lease = etcd.grant(5);
      renewals.scheduleWithFixedDelay(() -> etcd.keepAlive(lease), 1, 1, TimeUnit.SECONDS);
      LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(etcd.channel);
      for (long count = 0; count < COUNT; ) {
        ByteString key =
            locks
                .lock(LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build())
                .getKey();
        count = number(etcd.range(get("counter")));
        if (count < COUNT) {
          etcd.put(put("counter", "" + (count + 1)));
        }
        if (count % (COUNT / 5) == 20) {
          return false;
        }
        locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
      }
      return true;
    } finally {
      renewals.shutdownNow();
    }
  }

  @Test
  void aLeaseOutlivesThirtySecondsWithoutAQuorum() throws Exception {
    Metadata asksForLeader = new Metadata();
    asksForLeader.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    try (Connection etcd = new Connection(store.gateway(true));
        Watches patient = new Watches(etcd.channel);
        Watches impatient =
            new Watches(
                ClientInterceptors.intercept(
                    etcd.channel, MetadataUtils.newAttachHeadersInterceptor(asksForLeader)))) {
      long lease = etcd.grant(10);
      etcd.put(put("session", "").setLease(lease));
      patient.create(Watches.of(get("session")));
      impatient.create(Watches.of(get("session")));
      etcd.keepAlive(lease);
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      store.cluster.kill(0);
      store.cluster.kill(1);
      assertRefused(EtcdError.NO_LEADER, impatient::next);
      TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
      store.cluster.restart(0);
      store.cluster.restart(1);
      assertThat(etcd.keepAlive(lease).getTtl()).isEqualTo(10);
      assertThat(etcd.keys(get("session"))).hasSize(1);
      assertThat(patient.atLeast(0, 1).get(0).getType()).isEqualTo(Event.Type.DELETE);
    }
  }
}
