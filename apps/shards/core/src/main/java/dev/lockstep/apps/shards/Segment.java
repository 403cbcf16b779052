package dev.lockstep.apps.shards;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What all groups know of a range in which none of their claims, slices or plans begins or ends.
 *
 * @param newest the claim with the highest epoch that names a group, if any does
 * @param copies newest first
 */
@NullMarked
record Segment(KeyRange range, Claim newest, List<Copy> copies) {
  private static final Comparator<Copy> AGE =
      Comparator.comparingLong(Copy::epoch).thenComparing(copy -> copy.slice() == null);

  /** Divides all keys into segments, in their order. */
  static List<Segment> all(List<GroupStatus> groups, Set<String> restored) {
    NavigableSet<byte[]> starts = new TreeSet<>(Arrays::compareUnsigned);
    for (GroupStatus status : groups) {
      status.map().claims().forEach(claim -> starts.add(claim.range().from()));
      for (Move move :
          Stream.concat(status.sealed().stream(), Stream.ofNullable(status.outgoing())).toList()) {
        starts.add(move.range().from());
        Stream.ofNullable(move.range().to()).forEach(starts::add);
      }
    }
    return starts.stream()
        .map(start -> of(KeyRange.of(start, starts.higher(start)), groups, restored))
        .toList();
  }

  private static Segment of(KeyRange range, List<GroupStatus> groups, Set<String> restored) {
    Claim newest = new Claim(range, Claim.UNKNOWN, 0);
    List<Copy> copies = new ArrayList<>();
    for (GroupStatus status : groups) {
      Claim claim = status.map().within(range).get(0);
      if (!claim.group().equals(Claim.UNKNOWN) && claim.epoch() > newest.epoch()) {
        newest = claim;
      }
      if (claim.group().equals(status.name())) {
        copies.add(new Copy(status, claim, null, !restored.contains(status.name())));
      }
      for (Move slice : status.sealed()) {
        if (slice.range().contains(range)) {
          copies.add(new Copy(status, slice.claim().on(range), slice, false));
        }
      }
    }
    copies.sort(AGE.reversed());
    return new Segment(range, newest, copies);
  }

  Claim claimAt(GroupStatus status) {
    return status.map().within(range).get(0);
  }

  /** Whether the newest copy may lack keys that another one has. */
  boolean hasDiverged() {
    return copies.stream().skip(1).anyMatch(older -> !older.isAncestorOf(copies.get(0)));
  }

  /** Whether no group serves the keys, and none has the data of their last known owner. */
  boolean lacksNewestData() {
    return copies.isEmpty()
        || (copies.stream().noneMatch(Copy::isServed) && copies.get(0).epoch() < newest.epoch());
  }
}
