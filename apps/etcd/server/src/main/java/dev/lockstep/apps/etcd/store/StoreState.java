package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.command.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The whole replicated state. */
@NullMarked
final class StoreState {
  private static final String NAME = "etcd";
  private static final int VERSION = 1;
  private static final int MAX_SUBSCRIBERS = 1024;
  private static final long SUBSCRIPTION_MICROS = 60_000_000;
  private static final int SWEPT_PER_BATCH = 8192;
  private static final int EXPIRED_PER_BATCH = 8192;

  Keyspace keys = new Keyspace();
  Leases leases = new Leases();
  AccessRules rules;

  /** The id of the unfinished import, or 0. */
  long importing;

  /** The gateways that get hints, each until a time on the lease clock. */
  final TreeMap<UUID, Long> subscribers = new TreeMap<>();

  StoreState(AccessRules rules) {
    this.rules = rules;
  }

  long usedBytes() {
    return keys.bytes() + leases.size() * Leases.BYTES;
  }

  long quotaBytes() {
    return rules.policy().getQuotaBytes();
  }

  void requireSpace(long bytes) {
    EtcdError.NO_SPACE.unless(usedBytes() + bytes <= quotaBytes());
  }

  void commit() {
    keys.commit(leases::apply);
  }

  /** Runs before the commands of each batch. What is left over waits for the next one. */
  void beginBatch(long timestampMicros) {
    if (importing != 0) {
      return;
    }
    leases.advance(timestampMicros);
    int work = 0;
    for (Leases.Lease due; work < EXPIRED_PER_BATCH && (due = leases.firstDue()) != null; ) {
      work += 1 + leases.keysOf(due.id()).size();
      revoke(due);
    }
    keys.sweep(SWEPT_PER_BATCH);
    subscribers.values().removeIf(until -> until < leases.clock());
  }

  /** Deletes the lease's keys in one revision. */
  void revoke(Leases.Lease lease) {
    for (byte[] key : leases.keysOf(lease.id())) {
      keys.delete(Objects.requireNonNull(keys.get(key)));
    }
    commit();
    leases.remove(lease);
  }

  /** A gateway that finds no room still polls. */
  void subscribe(UUID client) {
    if (subscribers.size() < MAX_SUBSCRIBERS || subscribers.containsKey(client)) {
      subscribers.put(client, leases.clock() + SUBSCRIPTION_MICROS);
    }
  }

  StoreStatus status() {
    return StoreStatus.newBuilder()
        .setCompactRevision(keys.compacted())
        .setKeys(keys.keys())
        .setLeases(leases.size())
        .setUsedBytes(usedBytes())
        .setQuotaBytes(quotaBytes())
        .setSweeping(keys.isSweeping())
        .setImporting(importing != 0)
        .setNextExpiryMicros(leases.microsToNextExpiry())
        .build();
  }

  Snapshot snapshot() {
    Policy policy = rules.policy();
    long importId = importing;
    Map<UUID, Long> subscribed = new TreeMap<>(subscribers);
    List<StorePart> parts = List.of(keys.snapshot(), leases.snapshot());
    return stream -> {
      SnapshotOutput out = new SnapshotOutput(stream, NAME, VERSION);
      out.bytes(policy.toByteArray());
      out.i64(importId);
      out.i64(subscribed.size());
      for (Map.Entry<UUID, Long> each : subscribed.entrySet()) {
        out.i64(each.getKey().getMostSignificantBits());
        out.i64(each.getKey().getLeastSignificantBits());
        out.i64(each.getValue());
      }
      for (StorePart part : parts) {
        part.writeTo(out);
      }
      out.flush();
    };
  }

  static StoreState read(InputStream stream) throws IOException {
    SnapshotInput in = new SnapshotInput(stream, NAME, VERSION);
    StoreState state;
    try {
      Policy policy = Policy.parseFrom(in.bytes(RequestChecks.MAX_REQUEST_BYTES));
      state = new StoreState(new AccessRules(policy));
    } catch (EtcdException e) {
      throw in.refuse("its access rules are invalid");
    }
    state.importing = in.i64();
    long subscribed = in.count();
    if (subscribed > MAX_SUBSCRIBERS) {
      throw in.refuse("it has " + subscribed + " subscribers");
    }
    for (long i = 0; i < subscribed; i++) {
      state.subscribers.put(new UUID(in.i64(), in.i64()), in.i64());
    }
    state.keys = Keyspace.read(in);
    state.leases = Leases.read(in, state.keys);
    in.end();
    return state;
  }
}
