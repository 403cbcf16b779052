package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.AccessRule;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** What one client may do: the union of its rules. */
@NullMarked
final class Rights {
  final RangeSet read;
  final RangeSet write;
  final boolean compact;

  /** Whether any rule applies to the client. */
  final boolean any;

  Rights(List<AccessRule> rules) {
    read = union(rules, AccessRule::getRead);
    write = union(rules, AccessRule::getWrite);
    compact = rules.stream().anyMatch(AccessRule::getCompact);
    any = !rules.isEmpty();
  }

  private static RangeSet union(List<AccessRule> rules, Predicate<AccessRule> grants) {
    return new RangeSet(
        rules.stream()
            .filter(grants)
            .map(rule -> KeyRange.of(rule.getPrefix(), KeyRange.prefixEnd(rule.getPrefix())))
            .toList());
  }

  void requireRead(ByteString key, ByteString end) {
    EtcdError.PERMISSION_DENIED.unless(read.covers(KeyRange.of(key, end)));
  }

  /** A write that returns the previous records is a read too. */
  void requireWrite(ByteString key, ByteString end, boolean returnsPrevious) {
    KeyRange range = KeyRange.of(key, end);
    EtcdError.PERMISSION_DENIED.unless(
        write.covers(range) && (!returnsPrevious || read.covers(range)));
  }

  /** Checks the compares and both branches, so that a refusal says nothing about the data. */
  void require(TxnRequest txn) {
    txn.getCompareList().forEach(compare -> requireRead(compare.getKey(), compare.getRangeEnd()));
    for (RequestOp op : RequestChecks.bothBranches(txn)) {
      switch (op.getKindCase()) {
        case RANGE -> requireRead(op.getRange().getKey(), op.getRange().getRangeEnd());
        case PUT -> require(op.getPut());
        case DELETE -> require(op.getDelete());
        default -> require(op.getTxn());
      }
    }
  }

  void require(PutRequest put) {
    requireWrite(put.getKey(), ByteString.EMPTY, put.getPrevKv());
  }

  void require(DeleteRangeRequest delete) {
    requireWrite(delete.getKey(), delete.getRangeEnd(), delete.getPrevKv());
  }
}
