package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaderKey;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The recipe behind locks and elections. Each contender owns the key NAME/LEASE, and the oldest key
 * wins. The layout is that of etcd's client libraries, so their locks exclude these.
 */
@NullMarked
final class WaitQueue {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  /** The TTL of the lease that a contender without one gets. */
  private static final long DEFAULT_TTL = 60;

  /** A contender that has reached the head of its queue. */
  record Head(LeaderKey key, ResponseHeader header) {}

  private final KvEndpoint kv;
  private final LeaseEndpoint leases;

  WaitQueue(KvEndpoint kv, LeaseEndpoint leases) {
    this.kv = kv;
    this.leases = leases;
  }

  /** The oldest or the newest key of a queue. */
  static RangeRequest.Builder first(ByteString name, RangeRequest.SortOrder order) {
    ByteString prefix = name.concat(SLASH);
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(KeyRange.prefixEnd(prefix))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(order)
        .setLimit(1);
  }

  static TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.Target.CREATE)
                .setCreateRevision(revision));
  }

  static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
  }

  /** Joins a queue and waits for its head. A contender that gives up or fails leaves it. */
  CompletableFuture<Head> acquire(ByteString name, long lease, ByteString value, Waiter waiter) {
    if (lease == 0) {
      return leases
          .grant(LeaseGrantRequest.newBuilder().setTtl(DEFAULT_TTL).build())
          .thenCompose(granted -> acquire(name, granted.getId(), value, waiter));
    }
    ByteString key = name.concat(SLASH).concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    TxnRequest join =
        ifCreatedAt(key, 0)
            .addSuccess(put(key, value, lease))
            .addFailure(RequestOp.newBuilder().setRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    LeaderKey.Builder own = LeaderKey.newBuilder().setName(name).setKey(key).setLease(lease);
    return kv.txn(join)
        .thenCompose(joined -> {
          if (joined.getSucceeded()) {
            return awaitHead(own.setRev(joined.getHeader().getRevision()).build(), waiter, true);
          }
          KeyValue existing = joined.getResponses(0).getRange().getKvs(0);
          LeaderKey again = own.setRev(existing.getCreateRevision()).build();
          return existing.getValue().equals(value)
              ? awaitHead(again, waiter, false)
              : replaceValue(again, value).thenCompose(put -> awaitHead(again, waiter, false));
        });
  }

  /** A call that did not create the key never deletes it: an earlier call may hold the lock. */
  private CompletableFuture<Head> awaitHead(LeaderKey own, Waiter waiter, boolean isCreator) {
    RangeRequest.Builder predecessor =
        first(own.getName(), RangeRequest.SortOrder.DESCEND)
            .setMaxCreateRevision(own.getRev() - 1)
            .setKeysOnly(true);
    TxnRequest look =
        ifCreatedAt(own.getKey(), own.getRev())
            .addSuccess(RequestOp.newBuilder().setRange(predecessor))
            .build();
    CompletableFuture<Head> head = new CompletableFuture<>();
    Calls.repeat(() -> kv.txn(look).thenCompose(seen -> step(own, seen, waiter, head)))
        .exceptionallyCompose(failure ->
            (isCreator ? leave(own) : CompletableFuture.completedFuture(null))
                .handle((left, alsoFailed) -> head.completeExceptionally(failure))
                .thenApply(done -> null));
    return head;
  }

  /** Yields whether to look again. */
  private static CompletableFuture<Boolean> step(
      LeaderKey own, TxnResponse seen, Waiter waiter, CompletableFuture<Head> head) {
    if (waiter.isCancelled()) {
      throw new CancellationException();
    } else if (!seen.getSucceeded()) {
      throw Calls.unknown("mutex: session is expired");
    }
    RangeResponse before = seen.getResponses(0).getRange();
    if (before.getKvsCount() == 0) {
      head.complete(new Head(own, seen.getHeader()));
      return CompletableFuture.completedFuture(false);
    }
    WatchCreateRequest.Builder deletion =
        WatchCreateRequest.newBuilder()
            .setKey(before.getKvs(0).getKey())
            .addFilters(WatchCreateRequest.Filter.NOPUT);
    return waiter.eventsAfter(seen.getHeader().getRevision(), deletion).thenApply(events -> true);
  }

  /** Succeeds only while the key is the one that the contender created. */
  CompletableFuture<TxnResponse> replaceValue(LeaderKey own, ByteString value) {
    return kv.txn(
        ifCreatedAt(own.getKey(), own.getRev())
            .addSuccess(put(own.getKey(), value, own.getLease()))
            .build());
  }

  CompletableFuture<TxnResponse> leave(LeaderKey own) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(own.getKey());
    return kv.txn(
        ifCreatedAt(own.getKey(), own.getRev())
            .addSuccess(RequestOp.newBuilder().setDelete(delete))
            .build());
  }
}
