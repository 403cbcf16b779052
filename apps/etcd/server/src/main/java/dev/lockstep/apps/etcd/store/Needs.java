package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The rights that a command needs, as far as its bytes show them. */
@NullMarked
final class Needs {
  static final String COMPACT = EtcdService.COMPACT;

  /** To see the leases, and to be told of new revisions. */
  static final Need ANY_RIGHT =
      Need.someKey(Need.READ).or(Need.someKey(Need.WRITE)).or(Need.all(COMPACT));

  private Needs() {}

  static List<Need> of(Command command) {
    List<Need> needs = new ArrayList<>();
    switch (command.getKindCase()) {
      case RANGE -> add(command.getRange().getRequest(), needs);
      case PUT -> add(command.getPut(), needs);
      case DELETE -> add(command.getDelete(), needs);
      case TXN -> add(command.getTxn(), needs);
      case CHECK_WATCH ->
          needs.add(
              KeyRange.of(command.getCheckWatch().getKey(), command.getCheckWatch().getRangeEnd())
                  .need(Need.READ));
      case COMPACT -> needs.add(Need.all(COMPACT));
      case IMPORT_PART -> needs.addAll(List.of(Need.all(COMPACT), Need.all(Need.WRITE)));
      // The store also checks the keys of the lease.
      case GRANT, REVOKE, KEEP_ALIVE -> needs.add(Need.someKey(Need.WRITE));
      case TIME_TO_LIVE, LEASES -> needs.add(ANY_RIGHT);
      // The reply to EVENTS names the denied spans, so that the gateway cancels only their watches.
      case EVENTS, TICK, GET_POLICY, SET_POLICY, KIND_NOT_SET -> {}
    }
    return needs;
  }

  /** The compares and both branches count, so that a refusal says nothing about the data. */
  private static void add(TxnRequest txn, List<Need> needs) {
    txn.getCompareList()
        .forEach(each -> needs.add(KeyRange.of(each.getKey(), each.getRangeEnd()).need(Need.READ)));
    for (RequestOp op : RequestChecks.bothBranches(txn)) {
      switch (op.getKindCase()) {
        case RANGE -> add(op.getRange(), needs);
        case PUT -> add(op.getPut(), needs);
        case DELETE -> add(op.getDelete(), needs);
        case TXN -> add(op.getTxn(), needs);
        case KIND_NOT_SET -> {}
      }
    }
  }

  private static void add(RangeRequest range, List<Need> needs) {
    needs.add(KeyRange.of(range.getKey(), range.getRangeEnd()).need(Need.READ));
  }

  private static void add(PutRequest put, List<Need> needs) {
    addWrite(KeyRange.of(put.getKey(), ByteString.EMPTY), put.getPrevKv(), needs);
  }

  private static void add(DeleteRangeRequest delete, List<Need> needs) {
    addWrite(KeyRange.of(delete.getKey(), delete.getRangeEnd()), delete.getPrevKv(), needs);
  }

  private static void addWrite(KeyRange range, boolean returnsPrevious, List<Need> needs) {
    needs.add(range.need(Need.WRITE));
    if (returnsPrevious) {
      needs.add(range.need(Need.READ));
    }
  }
}
