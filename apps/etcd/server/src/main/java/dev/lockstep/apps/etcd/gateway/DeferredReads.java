package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.DeferredRead;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.RequestOp;
import dev.lockstep.apps.etcd.proto.ResponseOp;
import dev.lockstep.apps.etcd.proto.TxnRequest;
import dev.lockstep.apps.etcd.proto.TxnResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Reads the records that the store left out of a transaction's response. */
@NullMarked
final class DeferredReads {
  private record Operation(RequestOp request, ResponseOp.Builder response) {}

  private DeferredReads() {}

  static CompletableFuture<TxnResponse> complete(
      StoreClient store,
      TxnRequest request,
      TxnResponse partial,
      List<DeferredRead> reads,
      AnswerMemory.Share memory) {
    TxnResponse.Builder response = partial.toBuilder();
    List<Operation> executed = new ArrayList<>();
    collect(request, response, executed);
    Iterator<DeferredRead> rest = reads.iterator();
    return Calls.repeat(
            () -> {
              DeferredRead read = rest.next();
              Operation operation = executed.get(read.getOperation());
              return RangeAnswer.read(store, rangeOf(operation.request), read, memory)
                  .thenAccept(found -> insert(found, operation.response))
                  .thenApply(done -> rest.hasNext());
            })
        .thenApply(done -> response.build());
  }

  private static void collect(
      TxnRequest request, TxnResponse.Builder response, List<Operation> executed) {
    List<RequestOp> branch =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    for (int i = 0; i < branch.size(); i++) {
      if (branch.get(i).hasTxn()) {
        collect(branch.get(i).getTxn(), response.getResponsesBuilder(i).getTxnBuilder(), executed);
      } else {
        executed.add(new Operation(branch.get(i), response.getResponsesBuilder(i)));
      }
    }
  }

  private static RangeRequest rangeOf(RequestOp op) {
    return switch (op.getKindCase()) {
      case PUT -> RangeRequest.newBuilder().setKey(op.getPut().getKey()).build();
      case DELETE ->
          RangeRequest.newBuilder()
              .setKey(op.getDelete().getKey())
              .setRangeEnd(op.getDelete().getRangeEnd())
              .build();
      default -> op.getRange();
    };
  }

  private static void insert(RangeResponse.Builder found, ResponseOp.Builder response) {
    switch (response.getKindCase()) {
      case PUT -> response.getPutBuilder().setPrevKv(found.getKvs(0));
      case DELETE -> response.getDeleteBuilder().addAllPrevKvs(found.getKvsList());
      default -> response.setRange(found.setHeader(response.getRange().getHeader()));
    }
  }
}
