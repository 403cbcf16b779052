package dev.lockstep.apps.etcd;

import static dev.lockstep.apps.etcd.Requests.bytes;
import static dev.lockstep.apps.etcd.Requests.get;
import static dev.lockstep.apps.etcd.Requests.rangeOp;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CompactionRequest;
import dev.lockstep.apps.etcd.proto.Compare;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.LeaseGrantRequest;
import dev.lockstep.apps.etcd.proto.LeaseKeepAliveRequest;
import dev.lockstep.apps.etcd.proto.LeaseLeasesRequest;
import dev.lockstep.apps.etcd.proto.LeaseRevokeRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Generates requests, also invalid ones. It avoids what etcd 3.4 and 3.6 answer differently (which
 * of two faults of a transaction is reported), and what makes etcd 3.4 panic.
 */
final class RandomRequests {
  /** At most 12, because Go's sort keeps the order of equal elements only up to that size. */
  private static final List<String> KEYS =
      List.of("\0", "a", "a\0", "a/1", "a/2", "a\u00ff", "b", "b/1", "c", "\u0080", "\u00ff");

  private final Random random;
  private long revision;
  private long compacted;
  private boolean badRevisions;
  private boolean riskyPuts;

  RandomRequests(Random random) {
    this.random = random;
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  Command next(long currentRevision, long compactedRevision) {
    revision = currentRevision;
    compacted = compactedRevision;
    badRevisions = true;
    riskyPuts = true;
    Command.Builder command = Command.newBuilder();
    int kind = random.nextInt(100);
    if (kind < 25) {
      command.setPut(put(true));
    } else if (kind < 50) {
      command.setRange(RangeQuery.newBuilder().setRequest(range()));
    } else if (kind < 56) {
      command.setDelete(delete(true));
    } else if (kind < 82) {
      riskyPuts = random.nextBoolean();
      badRevisions = !riskyPuts;
      command.setTxn(txn(0));
    } else if (kind < 84) {
      command.setCompact(CompactionRequest.newBuilder().setRevision(anyRevision()));
    } else if (kind < 91) {
      long ttl = oneIn(10) ? 9_000_000_001L : 1000 + random.nextInt(9);
      command.setGrant(LeaseGrantRequest.newBuilder().setId(lease()).setTtl(ttl));
    } else if (kind < 93) {
      command.setRevoke(LeaseRevokeRequest.newBuilder().setId(lease()));
    } else if (kind < 95) {
      command.setKeepAlive(LeaseKeepAliveRequest.newBuilder().setId(lease()));
    } else if (kind < 99) {
      command.setTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(lease()).setKeys(!oneIn(4)));
    } else {
      command.setLeases(LeaseLeasesRequest.getDefaultInstance());
    }
    return command.build();
  }

  ByteString key() {
    return oneIn(100) ? ByteString.EMPTY : bytes(KEYS.get(random.nextInt(KEYS.size())));
  }

  ByteString end() {
    return oneIn(3) ? ByteString.EMPTY : oneIn(3) ? KeyRange.ZERO : key();
  }

  private ByteString value() {
    return bytes(List.of("", "x", "y", "xy", "\u00fe").get(random.nextInt(5)));
  }

  private long lease() {
    return 1 + random.nextInt(4);
  }

  private long anyRevision() {
    return oneIn(20) ? -1 : Math.max(0, revision + 2 - random.nextInt(30));
  }

  private long filter() {
    return oneIn(8) ? anyRevision() : 0;
  }

  private PutRequest.Builder put(boolean alone) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(oneIn(2));
    put.setIgnoreValue(riskyPuts && oneIn(10)).setIgnoreLease(riskyPuts && oneIn(10));
    if (!put.getIgnoreValue() || oneIn(5)) {
      put.setValue(value());
    }
    if (riskyPuts && oneIn(3) && (alone || !put.getIgnoreValue())) {
      put.setLease(lease());
    }
    return put;
  }

  private DeleteRangeRequest.Builder delete(boolean mayBeUnbounded) {
    ByteString end = oneIn(2) ? ByteString.EMPTY : end();
    return DeleteRangeRequest.newBuilder()
        .setKey(key())
        .setRangeEnd(end.equals(KeyRange.ZERO) && !mayBeUnbounded ? ByteString.EMPTY : end)
        .setPrevKv(oneIn(2));
  }

  private RangeRequest.Builder range() {
    long at = oneIn(2) ? 0 : anyRevision();
    return RangeRequest.newBuilder()
        .setKey(oneIn(3) ? KeyRange.ZERO : key())
        .setRangeEnd(end())
        .setRevision(badRevisions || (at >= compacted && at <= revision) ? at : 0)
        .setLimit(oneIn(2) ? random.nextInt(6) - 1 : 0)
        .setSortOrderValue(random.nextInt(3))
        .setSortTargetValue(oneIn(2) ? 0 : random.nextInt(5))
        .setSerializable(oneIn(4))
        .setKeysOnly(oneIn(5))
        .setCountOnly(oneIn(8))
        .setMinModRevision(filter())
        .setMaxModRevision(filter())
        .setMinCreateRevision(filter())
        .setMaxCreateRevision(filter());
  }

  private Compare.Builder compare() {
    Compare.Builder compare = Compare.newBuilder().setKey(key());
    compare.setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY);
    compare.setResultValue(random.nextInt(4)).setTargetValue(random.nextInt(5));
    return switch (oneIn(10) ? random.nextInt(6) : compare.getTargetValue()) {
      case 0 -> compare.setVersion(random.nextInt(3));
      case 1 -> compare.setCreateRevision(oneIn(2) ? 0 : anyRevision());
      case 2 -> compare.setModRevision(anyRevision());
      case 3 -> compare.setValue(value());
      case 4 -> compare.setLease(lease() - 1);
      default -> compare;
    };
  }

  private TxnRequest.Builder txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addCompare(compare());
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addSuccess(op(depth));
    }
    for (int i = random.nextInt(4); i > 0; i--) {
      txn.addFailure(op(depth));
    }
    if (oneIn(100)) {
      txn.addAllFailure(Collections.nCopies(124 + random.nextInt(5), rangeOp(get("a"))));
    }
    return txn;
  }

  private RequestOp.Builder op(int depth) {
    RequestOp.Builder op = RequestOp.newBuilder();
    return switch (random.nextInt(depth < 2 ? 7 : 6)) {
      case 0, 1, 2 -> oneIn(200) ? op : op.setPut(put(false));
      case 3, 4 -> op.setRange(range());
      case 5 -> op.setDelete(delete(!riskyPuts));
      default -> op.setTxn(txn(depth + 1));
    };
  }
}
