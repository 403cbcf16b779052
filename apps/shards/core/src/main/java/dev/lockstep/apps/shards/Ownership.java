package dev.lockstep.apps.shards;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replicated state: the ranges that a group owns, and its side of each move.
 *
 * <p>The map changes only when this group seals or adopts a slice, and each change raises the epoch
 * of the keys. So the map alone shows that a slice was adopted, however long ago, and a replayed
 * slice has no effect. Sealing takes the data out of the service, so a range can return before its
 * old copy is dropped. Each method checks everything before it changes anything.
 */
@NullMarked
final class Ownership {
  static final int SLICE_BYTES = 512 << 10;
  static final int MAX_SEALED = 8;

  /** How far the clocks of two groups may differ. */
  private static final long MAX_SKEW_MICROS = TimeUnit.DAYS.toMicros(1);

  /** Clients read the whole map, and a {@link Rewrite} must fit a request. */
  private static final int MAX_MAP_BYTES = 256 << 10;

  private static final long MAX_RESERVED_BYTES = 1L << 50;

  private record Sealed(Bytes data, Digest digest) {
    Sealed(Bytes data) {
      this(data, Digest.hash(data.array()));
    }
  }

  private record Expected(Move plan, long reservedBytes) {}

  private final Partitionable service;
  private final Membership membership;
  private final Map<Move, Sealed> sealed = new LinkedHashMap<>();

  /** By source, because a source has one plan at a time. */
  private final SortedMap<String, Expected> expected = new TreeMap<>();

  private final Handovers handovers = new Handovers();
  private RangeMap map = RangeMap.UNKNOWN;
  private long lastPlanEpoch;
  private @Nullable Move outgoing;

  /** The keys of the outgoing plan that are still to be sealed. */
  private @Nullable KeyRange unsealed;

  Ownership(Partitionable service, Membership membership) {
    this.service = service;
    this.membership = membership;
  }

  private String name() {
    return membership.identity().name();
  }

  private long store() {
    return membership.identity().store();
  }

  private long lastEpoch() {
    return Math.max(lastPlanEpoch, map.epochs(KeyRange.ALL).getMax());
  }

  RangeMap map() {
    return map;
  }

  GroupStatus status() {
    return new GroupStatus(
        membership.identity(),
        service.format(),
        membership.peers(),
        map,
        lastEpoch(),
        outgoing,
        List.copyOf(sealed.keySet()),
        expected.values().stream().map(Expected::plan).toList());
  }

  @Nullable Move outgoing() {
    return outgoing;
  }

  int sealedCount() {
    return sealed.size();
  }

  void ownEverything() {
    map = RangeMap.of(name(), 1);
  }

  boolean hasHandovers() {
    return !handovers.isEmpty();
  }

  List<Claim> handovers(KeyRange keys, MessageContext context) {
    return handovers.recent(keys, context.timestampMicros());
  }

  private void noteHandover(Claim claim, MessageContext context) {
    if (ExecutionRule.SHARD_TENURES.holdsIn(context)) {
      handovers.add(claim, context.timestampMicros());
    }
  }

  /** Returns null if the group owns all these keys. */
  @Nullable Claim redirect(KeyRange keys) {
    return membership.identity().hasJoined() ? map.firstForeign(keys, name()) : map.claims().get(0);
  }

  /**
   * An epoch may not exceed the group's time. So nobody can use up the epochs, and a restored group
   * can continue above all that it has forgotten.
   */
  void plan(Move plan, long nowMicros) throws RefusedException {
    if (plan.equals(outgoing)) {
      return;
    }
    Wire.require(plan.source().equals(name()), "it is not the source of the plan");
    membership.trustOf(plan.target());
    Wire.require(outgoing == null, "another move is unfinished; run 'lockstep shards resume'");
    Wire.require(redirect(plan.range()) == null, "it does not own the whole range");
    Wire.require(
        plan.epoch() > lastEpoch() && plan.epoch() <= nowMicros,
        "the plan is outdated; run the command again");
    byte[] to = plan.range().to();
    Wire.require(
        Math.max(plan.range().from().length, to == null ? 0 : to.length) <= service.maxBoundBytes(),
        "a bound may have at most " + service.maxBoundBytes() + " bytes");
    Wire.require(
        Wire.encode(map.with(plan.claim())::writeTo).length
            <= Math.max(MAX_MAP_BYTES, Wire.encode(map::writeTo).length),
        "its map is full; move neighbouring ranges together, or use shorter bounds");
    lastPlanEpoch = plan.epoch();
    outgoing = plan;
    unsealed = plan.range();
  }

  /** Gives up the next slice of the plan. Returns null if none is left. */
  @Nullable Move seal(Move plan, MessageContext context) throws RefusedException {
    KeyRange rest = unsealed;
    if (!plan.equals(outgoing) || rest == null) {
      return null;
    }
    Wire.require(sealed.size() < MAX_SEALED, "too many slices are sealed and not yet adopted");
    Partitionable.Export export = service.exportRange(rest, SLICE_BYTES);
    Wire.require(
        rest.contains(export.range()) && Arrays.equals(rest.from(), export.range().from()),
        "its service exported another range than the start of the requested one");
    Wire.require(
        export.data().length() <= Shard.MAX_SLICE_BYTES,
        "its service exported a slice of more than " + Shard.MAX_SLICE_BYTES + " bytes");
    Move slice = plan.on(export.range());
    // The data is safe before the service is asked to remove it, in case that throws halfway.
    sealed.put(slice, new Sealed(export.data()));
    map.within(slice.range()).forEach(ended -> noteHandover(ended.on(plan.range()), context));
    map = map.with(slice.claim());
    unsealed = rest.after(slice.range());
    service.removeRange(slice.range());
    return slice;
  }

  /** Seals no more slices of the plan. Returns whether any were left. */
  boolean cancel(Move plan) {
    if (!plan.equals(outgoing) || unsealed == null) {
      return false;
    }
    unsealed = null;
    endPlanIfDone();
    return true;
  }

  private void endPlanIfDone() {
    if (unsealed == null && sealed.isEmpty()) {
      outgoing = null;
    }
  }

  @Nullable Bytes dataOf(Move slice) {
    Sealed found = sealed.get(slice);
    return found == null ? null : found.data();
  }

  /** A slice that is gone gets a statement too, so that a second mover does not wait for one. */
  Attesting.@Nullable Statement attestSealed(Move slice) {
    Sealed found = sealed.get(slice);
    if (found != null) {
      return new Attesting.Statement(Move.SEALED, slice.lines(store(), found.digest()));
    }
    return map.epochs(slice.range()).getMin() >= slice.epoch()
        ? new Attesting.Statement(Move.GONE, slice.lines(store()))
        : null;
  }

  void drop(Move slice, String note) throws RefusedException {
    if (sealed.containsKey(slice)) {
      membership.requireAttested(slice.target(), note, Move.ADOPTED, slice.lines(store()));
      sealed.remove(slice);
      endPlanIfDone();
    }
  }

  void expect(Move plan, long bytes, long nowMicros) throws RefusedException {
    Wire.require(plan.epoch() <= nowMicros + MAX_SKEW_MICROS, "the plan's epoch is too high");
    Wire.require(plan.target().equals(name()), "it is not the target of the plan");
    membership.trustOf(plan.source());
    Wire.require(bytes >= 0 && bytes <= MAX_RESERVED_BYTES, "the reservation is out of range");
    Expected before = expected.get(plan.source());
    if (before != null && before.plan().equals(plan)) {
      return;
    }
    long free =
        service.freeBytes() - (reservedBytes() - (before == null ? 0 : before.reservedBytes()));
    Wire.require(
        bytes == 0 || bytes <= free,
        "the range needs "
            + bytes
            + " bytes, but its quota leaves "
            + Math.max(0, free)
            + "; raise the quota, or move a smaller range");
    setExpected(new Expected(plan, bytes));
  }

  private void setExpected(Expected next) {
    expected.put(next.plan().source(), next);
    service.setReservedBytes(reservedBytes());
  }

  void release(Move plan) {
    expected.values().removeIf(each -> each.plan().equals(plan));
    service.setReservedBytes(reservedBytes());
  }

  private long reservedBytes() {
    return expected.values().stream().mapToLong(Expected::reservedBytes).sum();
  }

  boolean isOverQuota() {
    return service.freeBytes() < 0;
  }

  private boolean hasAdopted(Move slice) {
    return slice.target().equals(name()) && map.epochs(slice.range()).getMin() >= slice.epoch();
  }

  /** Never refused for the quota, because nobody else can serve a sealed slice. */
  void adopt(Move slice, byte[] data, String note, MessageContext context) throws RefusedException {
    if (hasAdopted(slice)) {
      return;
    }
    Expected awaited = expected.get(slice.source());
    if (awaited == null
        || !awaited.plan().on(slice.range()).equals(slice)
        || !awaited.plan().range().contains(slice.range())) {
      throw Wire.refusal("it has no plan for this slice");
    }
    Wire.require(
        map.ownedBy(name(), slice.range()).isEmpty()
            && map.epochs(slice.range()).getMax() < slice.epoch(),
        "it owns keys of this slice, or knows a newer owner");
    membership.requireAttested(
        slice.source(), note, Move.SEALED, slice.lines(store(), Digest.hash(data)));
    try {
      service.importRange(slice.range(), data);
    } catch (IllegalArgumentException e) {
      throw Wire.refusal("its service cannot import the slice; do both groups run the same one?");
    }
    map = map.with(slice.claim());
    noteHandover(new Claim(awaited.plan().range(), slice.source(), slice.epoch()), context);
    long left = Math.max(0, awaited.reservedBytes() - service.bytesIn(slice.range()));
    setExpected(new Expected(awaited.plan(), left));
  }

  Attesting.@Nullable Statement attestAdopted(Move slice) {
    return hasAdopted(slice) ? new Attesting.Statement(Move.ADOPTED, slice.lines(store())) : null;
  }

  /** Takes a new map, deletes the data that it gives to others, and cancels all plans. */
  void rewrite(Rewrite rewrite, MessageContext context) throws RefusedException {
    long nowMicros = context.timestampMicros();
    Wire.require(
        rewrite.expected().equals(map.digest()), "its map has changed; run the command again");
    for (Move slice : rewrite.discarded()) {
      Sealed found = sealed.remove(slice);
      if (found != null && map.ownedBy(name(), slice.range()).isEmpty()) {
        service.importRange(slice.range(), found.data().array()); // the keys may be ours again
      }
    }
    // A group that is not reconciled may know epochs that this one has forgotten, and would attest
    // the adoption of any slice below them.
    lastPlanEpoch = Math.max(lastPlanEpoch, nowMicros);
    for (Claim old : map.claims()) {
      if (old.group().equals(name()) && !rewrite.map().within(old.range()).equals(List.of(old))) {
        noteHandover(old, context);
      }
    }
    // Keys may come here from a restored group, or leave a restored one before its next write.
    long floor =
        Math.max(
            context.batch().numberFloor(),
            ExecutionRule.RECONCILED_NUMBERS.holdsIn(context) ? nowMicros : 0);
    if (floor > 0) {
      service.raiseNumbers(floor);
    }
    map = rewrite.map();
    for (Claim claim : map.claims()) {
      if (!claim.group().equals(name())) {
        service.removeRange(claim.range());
      }
    }
    unsealed = null;
    endPlanIfDone();
    expected.clear();
    service.setReservedBytes(0);
  }

  void writeTo(ByteWriter out) {
    map.writeTo(out);
    out.i64(lastPlanEpoch);
    Wire.optional(out, outgoing, Move::writeTo);
    Wire.optional(out, unsealed, KeyRange::writeTo);
    out.i32(sealed.size());
    sealed.forEach((slice, each) -> {
      slice.writeTo(out);
      out.bytes(each.data().array());
    });
    Wire.list(
        out, expected.values(), (each, to) -> each.plan().writeTo(to.i64(each.reservedBytes())));
    handovers.writeTo(out);
  }

  /** Call it after the service has restored its own state. */
  void restore(ByteReader in, boolean hasHandovers) throws RefusedException {
    map = RangeMap.read(in);
    lastPlanEpoch = in.i64();
    outgoing = in.flag() ? Move.read(in) : null;
    unsealed = in.flag() ? KeyRange.read(in) : null;
    sealed.clear();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      sealed.put(Move.read(in), new Sealed(new Bytes(in.bytes(Shard.MAX_SLICE_BYTES))));
    }
    expected.clear();
    for (int left = in.count(Integer.BYTES); left > 0; left--) {
      long reserved = in.i64();
      Move plan = Move.read(in);
      expected.put(plan.source(), new Expected(plan, reserved));
    }
    handovers.restore(in, hasHandovers);
    service.setReservedBytes(reservedBytes());
  }
}
