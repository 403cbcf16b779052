package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The checks of a request that need no state. They fail in the same order as etcd's. */
@NullMarked
public final class RequestChecks {
  /** The largest command, which is also etcd's default. */
  public static final int MAX_REQUEST_BYTES = 1536 << 10;

  private static final int MAX_OPERATIONS = 128;

  /** etcd limits each level of nesting, which still allows millions of operations. */
  private static final int MAX_OPERATIONS_WITH_NESTING = 1024;

  /** What a list of operations may write, through any of its branches. */
  private record Writes(Set<ByteString> puts, List<KeyRange> deletes) {}

  private RequestChecks() {}

  static void check(RangeRequest range) {
    EtcdError.EMPTY_KEY.unless(!range.getKey().isEmpty());
    EtcdError.INVALID_SORT.unless(
        range.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
            && range.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED);
  }

  static void check(PutRequest put) {
    EtcdError.EMPTY_KEY.unless(!put.getKey().isEmpty());
    EtcdError.VALUE_PROVIDED.unless(!put.getIgnoreValue() || put.getValue().isEmpty());
    EtcdError.LEASE_PROVIDED.unless(!put.getIgnoreLease() || put.getLease() == 0);
  }

  static void check(DeleteRangeRequest delete) {
    EtcdError.EMPTY_KEY.unless(!delete.getKey().isEmpty());
  }

  static void check(TxnRequest txn) {
    EtcdError.TOO_MANY_OPERATIONS.unless(check(txn, MAX_OPERATIONS) <= MAX_OPERATIONS_WITH_NESTING);
    writes(txn.getSuccessList());
    writes(txn.getFailureList());
  }

  /** Returns the number of compares and operations, including nested ones. */
  private static int check(TxnRequest txn, int most) {
    int width =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    EtcdError.TOO_MANY_OPERATIONS.unless(width <= most);
    txn.getCompareList().forEach(each -> EtcdError.EMPTY_KEY.unless(!each.getKey().isEmpty()));
    int total = txn.getCompareCount();
    for (RequestOp op : bothBranches(txn)) {
      total++;
      switch (op.getKindCase()) {
        case RANGE -> check(op.getRange());
        case PUT -> check(op.getPut());
        case DELETE -> check(op.getDelete());
        case TXN -> total += check(op.getTxn(), most - width);
        case KIND_NOT_SET -> throw new EtcdException(EtcdError.KEY_NOT_FOUND);
      }
    }
    return total;
  }

  static List<RequestOp> bothBranches(TxnRequest txn) {
    List<RequestOp> all = new ArrayList<>(txn.getSuccessList());
    all.addAll(txn.getFailureList());
    return all;
  }

  /** With a sort target but no order and no filter, etcd sorts only the first limit + 1 keys. */
  public static boolean cutsBeforeSorting(RangeRequest range) {
    return range.getSortOrder() == RangeRequest.SortOrder.NONE
        && range.getMinModRevision() == 0
        && range.getMaxModRevision() == 0
        && range.getMinCreateRevision() == 0
        && range.getMaxCreateRevision() == 0;
  }

  /** Whether any branch has a put. */
  static boolean mayPut(TxnRequest txn) {
    return bothBranches(txn).stream()
        .anyMatch(op -> op.hasPut() || (op.hasTxn() && mayPut(op.getTxn())));
  }

  /** Whether no branch has a put or a delete. */
  public static boolean isReadOnly(TxnRequest txn) {
    return bothBranches(txn).stream()
        .allMatch(op -> op.hasRange() || (op.hasTxn() && isReadOnly(op.getTxn())));
  }

  /**
   * Refuses a key that is put twice, or put and deleted. Like etcd, this lets two cases pass: a
   * delete without an upper bound, and a nested delete that follows a nested put.
   */
  private static Writes writes(List<RequestOp> ops) {
    Writes all = new Writes(new HashSet<>(), new ArrayList<>());
    for (RequestOp op : ops) {
      if (op.hasDelete() && !op.getDelete().getRangeEnd().equals(KeyRange.ZERO)) {
        all.deletes().add(KeyRange.of(op.getDelete().getKey(), op.getDelete().getRangeEnd()));
      }
    }
    for (RequestOp op : ops) {
      if (op.hasTxn()) {
        Writes success = writes(op.getTxn().getSuccessList());
        Writes failure = writes(op.getTxn().getFailureList());
        success.puts().addAll(failure.puts()); // the branches exclude each other
        success.puts().forEach(key -> addPut(all, key));
        all.deletes().addAll(success.deletes());
        all.deletes().addAll(failure.deletes());
      }
    }
    for (RequestOp op : ops) {
      if (op.hasPut()) {
        addPut(all, op.getPut().getKey());
      }
    }
    return all;
  }

  private static void addPut(Writes writes, ByteString key) {
    EtcdError.DUPLICATE_KEY.unless(writes.puts().add(key));
    if (!writes.deletes().isEmpty()) {
      byte[] bytes = key.toByteArray();
      EtcdError.DUPLICATE_KEY.unless(
          writes.deletes().stream().noneMatch(range -> range.contains(bytes)));
    }
  }
}
