package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.DeferredRead;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.PutResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.proto.ResponseOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Executes one Put, DeleteRange or Txn whose form and key permissions have been checked. The caller
 * commits the changes, or rolls them back after an exception.
 */
@NullMarked
final class Transaction {
  private static final int DELETED_AT_ONCE = 256;

  private final StoreState state;
  private final Keyspace keys;
  private final UUID client;
  private final Predicate<Need> rights;
  private final Allowance allowance;
  private final boolean defers;
  private final List<DeferredRead> deferred = new ArrayList<>();

  /** The number of the operation that runs. */
  private int operation;

  Transaction(
      StoreState state, UUID client, Predicate<Need> rights, Allowance allowance, boolean defers) {
    this.state = state;
    this.keys = state.keys;
    this.client = client;
    this.rights = rights;
    this.allowance = allowance;
    this.defers = defers;
  }

  /** The records that the response lacks. */
  List<DeferredRead> deferred() {
    return deferred;
  }

  /** Runs a read for the response. If it is too large, it is left to the gateway. */
  private void readOrDefer(long revision, Runnable read) {
    try {
      read.run();
    } catch (EtcdException e) {
      if (!defers || e.error() != EtcdError.TOO_LARGE) {
        throw e;
      }
      deferred.add(
          DeferredRead.newBuilder()
              .setOperation(operation)
              .setRevision(revision > 0 ? revision : keys.revision())
              .setChanges(revision > 0 ? 0 : keys.pendingChanges())
              .build());
    }
  }

  /** All compares, also nested ones, and all checks see the state before the transaction. */
  TxnResponse txn(TxnRequest request) {
    List<Boolean> path = new ArrayList<>();
    plan(request, path);
    return apply(request, path.iterator()).build();
  }

  private void plan(TxnRequest txn, List<Boolean> path) {
    boolean succeeded = txn.getCompareList().stream().allMatch(this::holds);
    path.add(succeeded);
    for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
      if (op.hasRange()) {
        RangeReader.checkRevision(keys, op.getRange().getRevision(), keys.compacted());
      } else if (op.hasPut()) {
        check(op.getPut());
      } else if (op.hasTxn()) {
        plan(op.getTxn(), path);
      }
    }
  }

  private TxnResponse.Builder apply(TxnRequest txn, Iterator<Boolean> path) {
    boolean succeeded = path.next();
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
    for (RequestOp op : succeeded ? txn.getSuccessList() : txn.getFailureList()) {
      ResponseOp.Builder result = ResponseOp.newBuilder();
      switch (op.getKindCase()) {
        case RANGE -> result.setRange(range(op.getRange()).setHeader(header()));
        case PUT -> result.setPut(apply(op.getPut()).setHeader(header()));
        case DELETE -> delete(op.getDelete()).setIn(result, header());
        default ->
            result.setTxn(apply(op.getTxn(), path).setHeader(ResponseHeader.getDefaultInstance()));
      }
      response.addResponses(result);
      operation += op.hasTxn() ? 0 : 1;
    }
    return response;
  }

  private RangeResponse.Builder range(RangeRequest request) {
    RangeResponse.Builder response = RangeResponse.newBuilder();
    readOrDefer(
        request.getRevision(),
        () -> response.mergeFrom(new RangeReader(keys, allowance, request, 0).all().build()));
    return response;
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(keys.head()).build();
  }

  PutResponse put(PutRequest put) {
    check(put);
    return apply(put).build();
  }

  private void check(PutRequest put) {
    if (put.getLease() != 0) {
      // Otherwise a stranger's key could take the lease out of its holder's control.
      state.leases.requireControl(state.leases.require(put.getLease()), client, rights, allowance);
    }
    if (put.getIgnoreValue() || put.getIgnoreLease()) {
      EtcdError.KEY_NOT_FOUND.unless(keys.header(put.getKey().toByteArray()) != null);
    }
  }

  private PutResponse.Builder apply(PutRequest put) {
    allowance.visitInBulk(1);
    byte[] key = put.getKey().toByteArray();
    byte[] value = put.getValue().toByteArray();
    long lease = put.getLease();
    Version before = PutKey.readsValue(put) ? keys.get(key) : keys.header(key);
    PutResponse.Builder response = PutResponse.newBuilder();
    if (before == null) {
      EtcdError.KEY_NOT_FOUND.unless(!put.getIgnoreValue() && !put.getIgnoreLease());
    } else {
      value = put.getIgnoreValue() ? before.value : value;
      lease = put.getIgnoreLease() ? before.lease : lease;
      if (put.getPrevKv()) {
        readOrDefer(0, () -> response.setPrevKv(allowance.send(before, true)));
      }
    }
    if (lease != 0 && (before == null || before.lease != lease)) {
      state.requireRoomInLease(lease);
    }
    EtcdError.TOO_LARGE.unless(key.length + value.length <= RequestChecks.MAX_REQUEST_BYTES);
    state.requireSpace((long) Version.OVERHEAD + key.length + value.length);
    keys.put(key, before, value, lease);
    return response;
  }

  Deletion delete(DeleteRangeRequest delete) {
    KeyRange range = visit(delete.getKey(), delete.getRangeEnd());
    ByteString[] records = {ByteString.EMPTY};
    if (delete.getPrevKv()) {
      readOrDefer(0, () -> records[0] = encodedRecords(range));
    }
    long count = 0;
    List<Version> some = new ArrayList<>();
    KeyRange rest = range;
    while (true) {
      scanLive(rest, version -> some.add(version.shortened(0)) && some.size() < DELETED_AT_ONCE);
      some.forEach(keys::delete);
      count += some.size();
      if (some.size() < DELETED_AT_ONCE) {
        return new Deletion(count, records[0]);
      }
      rest = new KeyRange(some.get(some.size() - 1).key, range.to);
      some.clear();
    }
  }

  private ByteString encodedRecords(KeyRange range) {
    ByteString.Output records = ByteString.newOutput();
    scanLive(
        range,
        version -> {
          Deletion.encode(allowance.send(version, true), records);
          return true;
        });
    return records.toByteString();
  }

  /** Charges for all keys of the range. */
  private KeyRange visit(ByteString key, ByteString end) {
    KeyRange range = KeyRange.of(key, end);
    allowance.visitInBulk(end.isEmpty() ? 1 : keys.count(range));
    return range;
  }

  private void scanLive(KeyRange range, Predicate<Version> visitor) {
    keys.scan(
        range,
        Moment.endOf(keys.head()),
        (key, version) -> visitor.test(Objects.requireNonNull(version)));
  }

  /** A missing key has no value, and 0 for every number. */
  private boolean holds(Compare compare) {
    byte[] value = compare.getValue().toByteArray();
    boolean[] result = {
      compare.getTarget() != Compare.Target.VALUE
          && holds(compare, value, Version.tombstone(Version.NOTHING, 0, 0))
    };
    scanLive(
        visit(compare.getKey(), compare.getRangeEnd()),
        version -> {
          result[0] = holds(compare, value, version);
          return result[0];
        });
    return result[0];
  }

  private static boolean holds(Compare compare, byte[] value, Version version) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(version.count, compare.getVersion());
          case CREATE -> Long.compare(version.create, compare.getCreateRevision());
          case MOD -> Long.compare(version.mod, compare.getModRevision());
          case VALUE -> KeyRange.ORDER.compare(version.value, value);
          case LEASE -> Long.compare(version.lease, compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
