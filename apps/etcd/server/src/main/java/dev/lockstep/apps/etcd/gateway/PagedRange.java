package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.DeferredRead;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a Range in pages, all at the revision of the first one. */
@NullMarked
final class PagedRange {
  private final StoreClient store;
  private final Function<RangeResponse, CompletableFuture<?>> pages;
  private final RangeQuery.Builder query;
  private final CommandOptions later;
  private long revision;
  private boolean more;

  private PagedRange(
      StoreClient store,
      RangeRequest request,
      @Nullable DeferredRead deferred,
      Function<RangeResponse, CompletableFuture<?>> pages) {
    this.store = store;
    this.pages = pages;
    query = RangeQuery.newBuilder().setRequest(request);
    CommandOptions.Builder options = CommandOptions.newBuilder().setReadsKept(true);
    if (deferred != null) {
      query.setContinued(true).getRequestBuilder().setRevision(deferred.getRevision());
      options.setChanges(deferred.getChanges());
    }
    later = options.build();
  }

  /**
   * Passes the pages on in order, and yields the store's revision at the first one.
   *
   * @param deferred if given, the moment to read; the result is then 0
   * @param pages returns a future that completes when it can take the next page
   */
  static CompletableFuture<Long> read(
      StoreClient store,
      RangeRequest request,
      @Nullable DeferredRead deferred,
      Function<RangeResponse, CompletableFuture<?>> pages) {
    PagedRange range = new PagedRange(store, request, deferred, pages);
    return Calls.repeat(range::nextPage).thenApply(done -> range.revision);
  }

  private CompletableFuture<Boolean> nextPage() {
    Command.Builder command = Command.newBuilder().setRange(query);
    return (query.getContinued() ? store.readFixed(command, later) : store.read(command))
        .thenCompose(
            reply -> pages.apply(reply.getRange().getResponse()).thenApply(taken -> take(reply)));
  }

  private boolean take(Reply reply) {
    RangeResponse page = reply.getRange().getResponse();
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
