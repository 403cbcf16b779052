package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.Retention;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.command.SnapshotOutput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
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
  private static final int NEWEST_VERSION = 2;

  /** Of a snapshot that also counts the restores. */
  private static final int RESTORED_FORMAT = 3;

  /** The start of 2026. Ticks have 14 digits until 2057. */
  private static final long FIRST_TICK_MICROS = 1_767_225_600_000_000L;

  private static final long TICK_MICROS = 10;

  private static final int SWEPT_PER_STEP = 256;
  private static final int MAX_SUBSCRIBERS = 1024;
  private static final long SUBSCRIPTION_MICROS = 60_000_000;
  private static final int SWEPT_PER_BATCH = 8192;
  private static final int EXPIRED_PER_BATCH = 8192;

  /**
   * Leases and the lists of their keys stay on the heap, which the quota of a store on disk does
   * not bound.
   */
  private static final int MAX_LEASES_ON_DISK = 200_000;

  private static final long MAX_ATTACHED_BYTES_ON_DISK = 64L << 20;

  Keyspace keys;
  Leases leases = new Leases();
  History history = new History();
  AccessRules rules;

  /** The version of the store's rules. It never goes back. */
  private int version = 1;

  /** How many restores the revision has jumped for. */
  private long restores;

  /** The space that the last refused write needed, until there is that much; else 0. */
  private long refusedBytes;

  /** How far the running command would have exceeded the quota. Not part of the state. */
  long lackingBytes;

  /** The id of the unfinished import, or 0. */
  long importing;

  /** The gateways that get hints, each until a time on the lease clock. */
  final TreeMap<UUID, Long> subscribers = new TreeMap<>();

  StoreState(AccessRules rules, Versions versions) {
    keys = new Keyspace(versions);
    this.rules = rules;
  }

  long usedBytes() {
    return keys.bytes() + leases.size() * Leases.BYTES;
  }

  long quotaBytes() {
    return rules.policy().getQuotaBytes();
  }

  /** Whether the rules are those of release 0.3. */
  boolean hasFirstRules() {
    return version == 1;
  }

  void upgradeRules() {
    version = NEWEST_VERSION;
  }

  /**
   * After a new restore, moves the revision past all that clients may hold, and compacts, so that
   * they list again. The time is such a revision, also if one backup is restored twice, unless a
   * store has taken more revisions than the time has units.
   *
   * @param isShort whether to count in ticks, because Lua's JSON keeps only 14 digits. A store that
   *     is ahead of the ticks, as after an earlier jump to microseconds, keeps the microseconds
   */
  void afterRestores(long count, long timestampMicros, boolean isShort) {
    if (count > restores && importing == 0) {
      restores = count;
      history = new History();
      long ticks = (timestampMicros - FIRST_TICK_MICROS) / TICK_MICROS;
      keys.startAt(
          isShort && ticks > keys.revision()
              ? ticks
              : Math.max(keys.revision() + 1, timestampMicros));
    }
  }

  Allowance scale(Allowance allowance) {
    return hasFirstRules() ? allowance : allowance.scaleTo(keys.keys() + leases.size());
  }

  /** The first rules keep a lease small enough for one command of a fixed allowance. */
  void requireRoomInLease(long lease) {
    EtcdError.NO_SPACE.unless(
        !keys.isOnDisk() || leases.attachedBytes() < MAX_ATTACHED_BYTES_ON_DISK);
    EtcdError.TOO_LARGE.unless(
        !hasFirstRules()
            || leases.keysOf(lease).size() + keys.pendingChanges() < Allowance.MAX_KEYS);
  }

  Leases.Lease grant(long id, long ttl, UUID owner) {
    EtcdError.NO_SPACE.unless(!keys.isOnDisk() || leases.size() < MAX_LEASES_ON_DISK);
    return leases.grant(id, ttl, owner, hasFirstRules() ? Allowance.MAX_KEYS : Leases.MAX_LEASES);
  }

  void requireSpace(long bytes) {
    lackingBytes = Math.max(0, usedBytes() + bytes - quotaBytes());
    EtcdError.NO_SPACE.unless(lackingBytes == 0);
  }

  /**
   * Frees history for a command that was refused and rolled back, and returns whether it should run
   * again. If not, the store counts as full.
   */
  boolean makeRoom() {
    if (hasFirstRules() || importing != 0 || lackingBytes == 0) {
      return false;
    }
    long target = usedBytes() - lackingBytes;
    if (target >= 0 && shrinkTo(target)) {
      return true;
    }
    // A write that could never fit must not raise an alarm that never ends.
    refusedBytes = Math.min(quotaBytes() - target, quotaBytes() / 2);
    return false;
  }

  private boolean shrinkTo(long bytes) {
    while (usedBytes() > bytes && (keys.isSweeping() || history.giveWay(keys, retention()))) {
      keys.sweep(SWEPT_PER_STEP);
    }
    return usedBytes() <= bytes;
  }

  Retention retention() {
    return rules.policy().getRetention();
  }

  /** A physical compaction does not wait for watchers. */
  void compact(long revision, boolean isPhysical) {
    keys.compact(revision);
    if (hasFirstRules()) {
      keys.raiseFloor(revision);
    } else {
      history.release(keys, leases.clock(), !isPhysical && !subscribers.isEmpty());
    }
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
    if (!hasFirstRules()) {
      history.retain(keys, retention(), timestampMicros);
      history.release(keys, leases.clock(), !subscribers.isEmpty());
    }
    keys.sweep(SWEPT_PER_BATCH);
    subscribers.values().removeIf(until -> until < leases.clock());
  }

  /** Runs after the commands of each batch. */
  void endBatch() {
    refusedBytes = Math.min(refusedBytes, quotaBytes() / 2);
    if (refusedBytes > 0 && shrinkTo(quotaBytes() - refusedBytes)) {
      refusedBytes = 0;
    }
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
    StoreStatus.Builder status = StoreStatus.newBuilder();
    if (!hasFirstRules()) {
      status
          .setRulesVersion(version)
          .setFull(refusedBytes > 0)
          .setHistoryExpires(history.expires(keys, retention()));
    }
    return status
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
    int format = restores > 0 ? RESTORED_FORMAT : version;
    long restored = restores;
    long refused = refusedBytes;
    List<StorePart> parts = new ArrayList<>(List.of(keys.snapshot(), leases.snapshot()));
    if (!hasFirstRules()) {
      parts.add(history.snapshot(keys));
      parts.add(out -> out.i64(refused));
    }
    if (restored > 0) {
      parts.add(out -> out.i64(restored));
    }
    return stream -> {
      SnapshotOutput out = new SnapshotOutput(stream, NAME, format);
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

  static StoreState read(InputStream stream, Versions versions) throws IOException {
    SnapshotInput in = new SnapshotInput(stream, NAME, 1, RESTORED_FORMAT);
    StoreState state;
    try {
      Policy policy = Policy.parseFrom(in.bytes(RequestChecks.MAX_REQUEST_BYTES));
      state = new StoreState(new AccessRules(policy), versions);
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
    state.keys = Keyspace.read(in, versions);
    state.leases = Leases.read(in, state.keys);
    state.version = Math.min(in.version(), NEWEST_VERSION);
    if (!state.hasFirstRules()) {
      state.history = History.read(in, state.keys);
      state.refusedBytes = in.count();
    }
    state.restores = in.version() == RESTORED_FORMAT ? in.count() : 0;
    in.end();
    return state;
  }
}
