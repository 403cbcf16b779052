package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.ImportPart;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.LeaseTimeToLiveResponse;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Fills an unused store with another etcd's keys, keeping their revisions. The store serves nothing
 * between the first part and the last one, so nobody sees half of an import.
 */
@NullMarked
final class Importer {
  private static final long MAX_REVISION = 1L << 62;

  private Importer() {}

  static void apply(StoreState state, ImportPart part, UUID client, Allowance allowance) {
    long revision = part.getRevision();
    EtcdError.MALFORMED.unless(part.getId() != 0 && revision > 0 && revision < MAX_REVISION);
    allowance.visit((long) part.getKvsCount() + part.getLeasesCount());
    if (part.getFirst()) {
      EtcdError.NOT_EMPTY.unless(
          state.importing != 0 || (state.keys.revision() == 1 && state.leases.size() == 0));
      state.keys = state.keys.emptied();
      state.leases = new Leases();
      state.history = new History();
      state.subscribers.clear();
      state.importing = part.getId();
      // No key may be newer than the store, or its snapshots would be invalid.
      state.keys.startAt(revision + 1);
    }
    EtcdError.SUPERSEDED.unless(
        state.importing == part.getId() && state.keys.revision() == revision + 1);
    for (LeaseTimeToLiveResponse lease : part.getLeasesList()) {
      EtcdError.MALFORMED.unless(lease.getId() != 0);
      state.requireSpace(Leases.BYTES);
      state.grant(lease.getId(), lease.getGrantedTtl(), client);
    }
    for (KeyValue record : part.getKvsList()) {
      insert(state, record, revision);
    }
    if (part.getLast()) {
      state.importing = 0;
    }
  }

  private static void insert(StoreState state, KeyValue record, long revision) {
    Version version =
        new Version(
            record.getKey().toByteArray(),
            record.getValue().toByteArray(),
            record.getCreateRevision(),
            record.getModRevision(),
            0,
            record.getVersion(),
            record.getLease());
    EtcdError.MALFORMED.unless(
        version.key.length > 0
            && version.count > 0
            && version.count < MAX_REVISION
            && version.create > 0
            && version.create <= version.mod
            && version.mod <= revision
            && state.keys.get(version.key) == null);
    EtcdError.TOO_LARGE.unless(
        version.key.length + version.value.length <= RequestChecks.MAX_REQUEST_BYTES);
    if (version.lease != 0) {
      state.leases.require(version.lease);
      state.requireRoomInLease(version.lease);
    }
    state.requireSpace(version.bytes());
    state.keys.insert(version);
    state.leases.attach(version);
  }
}
