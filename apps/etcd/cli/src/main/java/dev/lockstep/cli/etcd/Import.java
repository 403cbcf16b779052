package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.ImportPart;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaseGrpc;
import dev.lockstep.apps.etcd.proto.LeaseLeasesRequest;
import dev.lockstep.apps.etcd.proto.LeaseStatus;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveRequest;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveResponse;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import dev.lockstep.apps.etcd.store.KeyRange;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads a source at one revision, and sends its leases and keys to the store in parts. */
@NullMarked
final class Import {
  private static final int PART_BYTES = 512 << 10;
  private static final int PART_RECORDS = 5000;

  /** etcd limits a page by count only, and a record may have 1.5 MiB. */
  private static final int MIN_PAGE = 16;

  private static final int MAX_PAGE = 2000;
  private static final int PAGE_BYTES = 4 << 20;
  private static final int MAX_RESPONSE_BYTES = 48 << 20;
  private static final long CALL_SECONDS = 60;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Channel source;
  private final StoreClient store;
  private final Consumer<String> out;
  private final Set<Long> leases = new HashSet<>();
  private final ImportPart.Builder part =
      ImportPart.newBuilder().setFirst(true).setId(ThreadLocalRandom.current().nextLong() | 1);
  private int partBytes;
  private long copied;
  private long expired;
  private long reportedAt = System.nanoTime();

  Import(Channel source, StoreClient store, Consumer<String> out) {
    this.source = source;
    this.store = store;
    this.out = out;
  }

  void run() {
    RangeRequest.Builder all =
        RangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO);
    RangeResponse count = kv().range(all.clone().setCountOnly(true).build());
    long revision = count.getHeader().getRevision();
    part.setRevision(revision);
    out.accept("Importing %d keys at revision %d.".formatted(count.getCount(), revision));
    copyLeases();
    copyKeys(all.setRevision(revision).setLimit(MIN_PAGE), count.getCount());
    part.setLast(true);
    send();
    out.accept(
        "Imported %d keys and %d leases. The store is at revision %d."
            .formatted(copied, leases.size(), revision + 1));
    if (expired > 0) {
      out.accept("Left out %d keys whose leases expired meanwhile.".formatted(expired));
    }
    long now = kv().range(all.clear().setKey(KeyRange.ZERO).build()).getHeader().getRevision();
    if (now != revision) {
      out.accept(
          "WARNING: the source has gone on to revision %d. Those changes were not imported."
              .formatted(now));
    }
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(source)
        .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(MAX_RESPONSE_BYTES);
  }

  private LeaseGrpc.LeaseBlockingStub lease() {
    return LeaseGrpc.newBlockingStub(source).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  private void copyLeases() {
    List<LeaseStatus> listed =
        lease().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList();
    for (LeaseStatus each : listed) {
      LeaseTimeToLiveResponse lease =
          lease().leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(each.getId()).build());
      if (lease.getTtl() >= 0) {
        leases.add(each.getId());
        makeRoom(lease.getSerializedSize());
        part.addLeases(lease.toBuilder().clearHeader());
      }
      progress(leases.size(), listed.size(), "leases");
    }
  }

  private void copyKeys(RangeRequest.Builder rest, long total) {
    while (true) {
      RangeResponse page = page(rest);
      for (KeyValue record : page.getKvsList()) {
        if (record.getLease() == 0 || leases.contains(record.getLease())) {
          makeRoom(record.getSerializedSize());
          part.addKvs(record);
          copied++;
        } else {
          expired++;
        }
        progress(copied, total, "keys");
      }
      if (!page.getMore() || page.getKvsCount() == 0) {
        return;
      }
      long fitting = (long) PAGE_BYTES * page.getKvsCount() / page.getSerializedSize();
      rest.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(KeyRange.ZERO))
          .setLimit(Math.max(MIN_PAGE, Math.min(MAX_PAGE, fitting)));
    }
  }

  /** Falls back to the smallest page where records suddenly become large. */
  private RangeResponse page(RangeRequest.Builder rest) {
    try {
      return kv().range(rest.build());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      return kv().range(rest.setLimit(MIN_PAGE).build());
    }
  }

  private void makeRoom(int bytes) {
    if (partBytes > 0
        && (partBytes + bytes > PART_BYTES
            || part.getKvsCount() + part.getLeasesCount() == PART_RECORDS)) {
      send();
    }
    partBytes += bytes;
  }

  private void send() {
    StoreArgument.await(store.write(Command.newBuilder().setImportPart(part)));
    part.clearFirst().clearKvs().clearLeases();
    partBytes = 0;
  }

  private void progress(long done, long total, String things) {
    if (System.nanoTime() - reportedAt > PROGRESS_NANOS) {
      reportedAt = System.nanoTime();
      out.accept("%d of %d %s".formatted(done, total, things));
    }
  }
}
