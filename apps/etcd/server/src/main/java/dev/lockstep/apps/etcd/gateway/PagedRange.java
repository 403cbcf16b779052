package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads a Range in pages, all at the revision of the first one. */
@NullMarked
final class PagedRange {
  private final StoreClient store;
  private final Consumer<RangeResponse> pages;
  private final RangeQuery.Builder query;
  private long revision;
  private boolean more;

  private PagedRange(StoreClient store, RangeRequest request, Consumer<RangeResponse> pages) {
    this.store = store;
    this.pages = pages;
    query = RangeQuery.newBuilder().setRequest(request);
  }

  /** Passes the pages on in order, and yields the store's revision at the first one. */
  static CompletableFuture<Long> read(
      StoreClient store, RangeRequest request, Consumer<RangeResponse> pages) {
    PagedRange range = new PagedRange(store, request, pages);
    return Calls.repeat(range::nextPage).thenApply(done -> range.revision);
  }

  private CompletableFuture<Boolean> nextPage() {
    Command.Builder command = Command.newBuilder().setRange(query);
    return (query.getContinued() ? store.readFixed(command) : store.read(command))
        .thenApply(this::take);
  }

  private boolean take(Reply reply) {
    RangeResponse page = reply.getRange().getResponse();
    pages.accept(page);
    more |= page.getMore();
    if (!query.getContinued()) {
      revision = reply.getRevision();
    }
    ByteString resume = reply.getRange().getResumeKey();
    if (resume.isEmpty()) {
      return false;
    }
    RangeRequest.Builder rest = query.getRequestBuilder();
    if (rest.getRevision() <= 0) {
      rest.setRevision(revision);
    }
    if (rest.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      rest.setRangeEnd(resume.concat(KeyRange.ZERO));
    } else {
      rest.setKey(resume);
    }
    rest.setCountOnly(rest.getCountOnly() || more);
    query.setContinued(true).setReceived(query.getReceived() + page.getKvsCount());
    return true;
  }
}
