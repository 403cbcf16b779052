package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeferredRead;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.ResponseHeader;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.RequestChecks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Puts the pages of one Range together, and sorts them if they are too many for the store. */
@NullMarked
final class RangeAnswer {
  private final RangeRequest request;
  private final AnswerMemory.Share memory;
  private final boolean sortsHere;
  private final List<KeyValue> records = new ArrayList<>();
  private long count;
  private boolean more;
  private long bytes;
  private long reserved;

  private RangeAnswer(RangeRequest request, AnswerMemory.Share memory, boolean sortsHere) {
    this.request = request;
    this.memory = memory;
    this.sortsHere = sortsHere;
  }

  /** The header has only the revision. See {@link PagedRange#read} for {@code deferred}. */
  static CompletableFuture<RangeResponse.Builder> read(
      StoreClient store,
      RangeRequest request,
      @Nullable DeferredRead deferred,
      AnswerMemory.Share memory) {
    RangeAnswer plain = new RangeAnswer(request, memory, false);
    CompletableFuture<RangeResponse.Builder> answer =
        PagedRange.read(store, request, deferred, plain::take).thenApply(plain::response);
    if (request.getSortTarget() == RangeRequest.SortTarget.KEY || request.getCountOnly()) {
      return answer;
    }
    RangeAnswer sorted = new RangeAnswer(request, memory, true);
    return answer.exceptionallyCompose(failure ->
        Calls.error(failure) == EtcdError.TOO_LARGE
            ? PagedRange.read(store, sorted.byKey(), deferred, sorted::take)
                .thenApply(sorted::response)
            : CompletableFuture.failedFuture(failure));
  }

  /** The request for all records that take part in the sorting. */
  private RangeRequest byKey() {
    return request.toBuilder()
        .clearSortOrder()
        .clearSortTarget()
        .setKeysOnly(
            request.getKeysOnly() && request.getSortTarget() != RangeRequest.SortTarget.VALUE)
        .setLimit(
            request.getLimit() > 0 && RequestChecks.cutsBeforeSorting(request)
                ? request.getLimit() + 1
                : 0)
        .build();
  }

  private CompletableFuture<?> take(RangeResponse page) {
    records.addAll(page.getKvsList());
    count += page.getCount();
    more |= page.getMore();
    bytes += page.getSerializedSize() + (long) page.getKvsCount() * AnswerMemory.RECORD_OVERHEAD;
    if (sortsHere && request.getLimit() > 0 && records.size() / 2 > request.getLimit()) {
      sortAndCut();
    }
    long growth = Math.max(0, bytes - reserved);
    reserved += growth;
    return memory.add(growth);
  }

  /** The sort is stable, so equal records stay in the order of their keys, as in the store. */
  private void sortAndCut() {
    Comparator<KeyValue> order =
        switch (request.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
          default ->
              Comparator.comparing(
                  KeyValue::getValue, ByteString.unsignedLexicographicalComparator());
        };
    records.sort(
        request.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order.reversed() : order);
    while (request.getLimit() > 0 && records.size() > request.getLimit()) {
      bytes -=
          records.remove(records.size() - 1).getSerializedSize() + AnswerMemory.RECORD_OVERHEAD;
      more = true;
    }
  }

  private RangeResponse.Builder response(long revision) {
    if (sortsHere) {
      sortAndCut();
      if (request.getKeysOnly()) {
        records.replaceAll(record -> record.toBuilder().clearValue().build());
      }
    }
    return RangeResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
        .addAllKvs(records)
        .setCount(count)
        .setMore(more);
  }
}
