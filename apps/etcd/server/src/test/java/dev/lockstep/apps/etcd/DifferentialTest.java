package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.deleteOp;
import static dev.lockstep.apps.etcd.Requests.prefix;
import static dev.lockstep.apps.etcd.Requests.put;
import static dev.lockstep.apps.etcd.Requests.putOp;
import static dev.lockstep.apps.etcd.Requests.rangeOp;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.LeaseLeasesResponse;
import dev.lockstep.apps.etcd.proto.LeaseStatus;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveResponse;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.proto.WatchResponse;
import dev.lockstep.testsupport.Sizes;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same seeded requests to a real etcd and to a gateway, and compares replies, errors and
 * events. The stores keep their revision from one seed to the next.
 */
@Tag("slow")
@Timeout(1800)
class DifferentialTest {
  private static final int SEEDS = Integer.getInteger("etcd.seeds", Sizes.of(20, 200));
  private static final int OPERATIONS = 500;

  private final Map<String, Integer> seen = new TreeMap<>();
  private final List<Long> watching = new ArrayList<>();
  private RealEtcd process;
  private Connection real;
  private Connection own;
  private Watches realWatches;
  private Watches ownWatches;
  private long revision = 1;
  private long compacted = -1;
  private long latestStart;

  @BeforeEach
  void startEtcd(@TempDir Path folder) throws Exception {
    process = new RealEtcd(folder);
    real = process.connection;
  }

  @AfterEach
  void stopEtcd() {
    if (process != null) {
      process.close();
    }
  }

  /** The service is replaced by a restored copy of itself every 100 operations. */
  @Test
  void oneServiceObjectAnswersLikeEtcd() throws Exception {
    try (DirectStore store = new DirectStore("512MiB")) {
      own = store.connect(1);
      run(1, SEEDS, store);
    }
    assertThat(seen.keySet().stream().filter(name -> name.contains("etcdserver")))
        .hasSizeGreaterThanOrEqualTo(11);
  }

  @Test
  void theLayoutOnDiskAnswersLikeEtcd() throws Exception {
    try (DirectStore store = DirectStore.onDisk("512MiB")) {
      own = store.connect(1);
      run(1, SEEDS / 2, store);
      store.contexts.upgrade(store.service, 2);
      run(1 + SEEDS / 2, SEEDS / 2, store);
    }
  }

  @Test
  void fourReplicasOfWhichOneLiesAnswerLikeEtcd() throws Exception {
    try (ReplicatedStore store = new ReplicatedStore(builder -> builder)) {
      store.restartAsLiar(3);
      own = new Connection(store.gateway(true));
      run(1001, Math.max(1, SEEDS / 20), null);
      own.close();
    }
  }

  /** Values are distinct, because etcd's order of equal ones is arbitrary. */
  @Test
  @Tag("release")
  void aStoreOf200000KeysAnswersLikeEtcd() throws Exception {
    try (ReplicatedStore store = new ReplicatedStore(builder -> builder)) {
      own = new Connection(store.gateway(true));
      for (int from = 0; from < 200_000; from += 125) {
        RequestOp[] puts =
            IntStream.range(from, from + 125)
                .mapToObj(
                    i -> putOp(put("k" + (1_000_000 + i), i * 7919L % 200_003 + "v".repeat(80))))
                .toArray(RequestOp[]::new);
        assertThat(normalized(own.txn(puts))).isEqualTo(normalized(real.txn(puts)));
      }
      List<Command> commands = largeCommands();
      for (Command command : commands) {
        Object expected = outcome(real, command);
        assertThat(expected).as("%s", command).isInstanceOf(Message.class);
        long start = System.nanoTime();
        Object found = outcome(own, command);
        assertThat(found.equals(expected))
            .as("%s: %.300s", command, found instanceof String ? found : "")
            .isTrue();
        System.out.printf(
            "[measured] %s: %d ms%n",
            command.getKindCase(), (System.nanoTime() - start) / 1_000_000);
      }
      own.close();
    }
  }

  private static List<Command> largeCommands() {
    RangeRequest.Builder byValue = prefix("k").setSortTarget(RangeRequest.SortTarget.VALUE);
    RangeRequest.Builder downwards = byValue.clone().setSortOrder(RangeRequest.SortOrder.DESCEND);
    List<Command> commands = new ArrayList<>();
    for (RangeRequest.Builder range :
        List.of(
            prefix("k"),
            prefix("k").setCountOnly(true).setRevision(1200),
            byValue.clone().setLimit(7),
            downwards.clone().setKeysOnly(true),
            downwards.clone().setLimit(3).setMaxModRevision(1500).setRevision(1550))) {
      commands.add(
          Command.newBuilder().setRange(RangeQuery.newBuilder().setRequest(range)).build());
    }
    Compare.Builder allExist =
        Compare.newBuilder()
            .setKey(bytes("k"))
            .setRangeEnd(bytes("l"))
            .setResult(Compare.Result.GREATER);
    TxnRequest.Builder read =
        TxnRequest.newBuilder()
            .addCompare(allExist)
            .addSuccess(rangeOp(prefix("k").setKeysOnly(true)));
    TxnRequest.Builder write =
        TxnRequest.newBuilder()
            .addCompare(allExist)
            .addSuccess(putOp(put("k2", "zz")))
            .addSuccess(rangeOp(downwards.clone().setLimit(10)))
            .addSuccess(deleteOp(prefix("k100")))
            .addSuccess(rangeOp(prefix("k").setLimit(2)))
            .addSuccess(rangeOp(prefix("k").setKeysOnly(true).setRevision(1500)));
    commands.add(Command.newBuilder().setTxn(read).build());
    commands.add(Command.newBuilder().setTxn(write).build());
    commands.add(Command.newBuilder().setDelete(deleteOp(prefix("k")).getDelete()).build());
    commands.add(Command.newBuilder().setTxn(read).build());
    return commands;
  }

  private void run(int first, int seeds, DirectStore reloaded) throws IOException {
    for (int seed = first; seed < first + seeds; seed++) {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      RandomRequests requests = new RandomRequests(random);
      realWatches = new Watches(real.channel);
      ownWatches = new Watches(own.channel);
      for (int step = 0; step < OPERATIONS; step++) {
        String where = "seed " + seed + ", step " + step;
        if (requests.oneIn(20)) {
          watch(random, requests, where);
        } else {
          send(requests.next(revision, compacted), where);
        }
        if (reloaded != null && step % 100 == 0) {
          reloaded.reload();
        }
      }
      compareEvents("the end of seed " + seed);
      realWatches.close();
      ownWatches.close();
      watching.clear();
      if (seed % 20 == 0) {
        System.out.println("seed " + seed + ", revision " + revision);
      }
    }
    System.out.println("[measured] " + seen);
    assertThat(seen.get("events")).isGreaterThan(100 * seeds);
  }

  private void send(Command command, String where) {
    if (command.hasCompact()) {
      compareEvents(where);
    }
    Object expected = outcome(real, command);
    assertThat(outcome(own, command)).as("%s: %s", where, command).isEqualTo(expected);
    seen.merge(
        expected instanceof String error ? error : command.getKindCase().name(), 1, Integer::sum);
    if (expected instanceof Message reply) {
      Object header = reply.getField(reply.getDescriptorForType().findFieldByName("header"));
      revision = ((ResponseHeader) header).getRevision();
      compacted = command.hasCompact() ? command.getCompact().getRevision() : compacted;
    }
  }

  private static Object outcome(Connection to, Command command) {
    try {
      return normalized(
          switch (command.getKindCase()) {
            case RANGE -> to.kv.range(command.getRange().getRequest());
            case PUT -> to.kv.put(command.getPut());
            case DELETE -> to.kv.deleteRange(command.getDelete());
            case TXN -> to.kv.txn(command.getTxn());
            case COMPACT -> to.kv.compact(command.getCompact());
            case GRANT -> to.leases.leaseGrant(command.getGrant());
            case REVOKE -> to.leases.leaseRevoke(command.getRevoke());
            case KEEP_ALIVE -> to.keepAlive(command.getKeepAlive().getId());
            case TIME_TO_LIVE -> to.leases.leaseTimeToLive(command.getTimeToLive());
            default -> to.leases.leaseLeases(command.getLeases());
          });
    } catch (StatusRuntimeException e) {
      return e.getMessage();
    }
  }

  /** Drops the ids, the term and the remaining TTL, and sorts what etcd keeps in hash maps. */
  private static Message normalized(Message reply) {
    Message.Builder result = reply.toBuilder();
    FieldDescriptor field = reply.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) reply.getField(field)).getRevision();
    result.setField(field, ResponseHeader.newBuilder().setRevision(revision).build());
    if (result instanceof LeaseTimeToLiveResponse.Builder lease) {
      List<ByteString> keys = new ArrayList<>(lease.getKeysList());
      keys.sort(ByteString.unsignedLexicographicalComparator());
      lease.setTtl(Long.signum(lease.getTtl())).clearKeys().addAllKeys(keys);
    } else if (result instanceof LeaseLeasesResponse.Builder list) {
      List<LeaseStatus> leases = new ArrayList<>(list.getLeasesList());
      leases.sort(Comparator.comparingLong(LeaseStatus::getId));
      list.clearLeases().addAllLeases(leases);
    }
    return result.build();
  }

  private void watch(Random random, RandomRequests requests, String where) {
    if (!watching.isEmpty() && requests.oneIn(3)) {
      cancel(watching.get(random.nextInt(watching.size())), where);
      return;
    }
    // etcd 3.4 loses a deletion at exactly the compacted revision, so no watch starts there.
    long start = requests.oneIn(3) ? Math.max(1, revision + 4 - random.nextInt(30)) : 0;
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(requests.key())
            .setRangeEnd(requests.end())
            .setStartRevision(start == compacted ? start + 1 : start)
            .setPrevKv(requests.oneIn(2))
            .setWatchId(requests.oneIn(4) ? random.nextInt(12) : 0);
    if (requests.oneIn(4)) {
      create.addFiltersValue(random.nextInt(2));
    }
    WatchResponse created = realWatches.create(create);
    assertThat(normalized(ownWatches.create(create)))
        .as("%s: %s", where, create)
        .isEqualTo(normalized(created));
    seen.merge("watch " + created.getCancelReason(), 1, Integer::sum);
    long id = created.getWatchId();
    if (created.getCanceled()) {
      return;
    }
    if (start > 0 && start < compacted) {
      assertThat(ownWatches.cancellation(id).toBuilder().clearHeader().build())
          .as(where)
          .isEqualTo(realWatches.cancellation(id).toBuilder().clearHeader().build());
      realWatches.cancel(id); // etcd keeps the id until the client cancels too
      seen.merge("watch compacted", 1, Integer::sum);
      return;
    }
    watching.add(id);
    latestStart = Math.max(latestStart, start - 1);
    if (start > 0 && create.getStartRevision() <= revision) {
      cancel(id, where); // etcd serves the past with a delay, which would race with compactions
    }
  }

  private void cancel(long id, String where) {
    compareEvents(where);
    assertThat(normalized(ownWatches.cancel(id)))
        .as(where)
        .isEqualTo(normalized(realWatches.cancel(id)));
    assertThat(realWatches.events(id)).as(where).isEmpty();
    watching.remove(id);
  }

  /** The progress notifications of etcd 3.4 are unreliable, so ours say how many events are due. */
  private void compareEvents(String where) {
    // There is no notification before the start of a watch of the future.
    while (revision < latestStart) {
      send(Command.newBuilder().setPut(put("c", "")).build(), where);
    }
    assertThat(ownWatches.progress()).as(where).isEqualTo(revision);
    for (long id : watching) {
      List<Event> events = ownWatches.events(id);
      assertThat(events).as(where).isEqualTo(realWatches.atLeast(id, events.size()));
      seen.merge("events", events.size(), Integer::sum);
      events.clear();
      realWatches.events(id).clear();
    }
  }
}
