package dev.lockstep.apps.shards;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One {@link Claim} for every key, as a group or a client knows it. Immutable. */
@NullMarked
final class RangeMap {
  static final RangeMap UNKNOWN = of(Claim.UNKNOWN, 0);

  /** Sorted, without gaps. Neighbours differ in group or epoch. */
  private final List<Claim> claims;

  private RangeMap(List<Claim> claims) {
    this.claims = claims;
  }

  static RangeMap of(String group, long epoch) {
    return new RangeMap(List.of(new Claim(KeyRange.ALL, group, epoch)));
  }

  /** The claims must cover all keys, in their order. */
  static RangeMap of(List<Claim> claims) {
    List<Claim> joined = new ArrayList<>();
    claims.forEach(claim -> append(joined, claim, claim.range()));
    return new RangeMap(joined);
  }

  List<Claim> claims() {
    return claims;
  }

  private int indexOf(byte[] key) {
    int low = 0;
    int high = claims.size() - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (KeyRange.isBelow(key, claims.get(middle).range().to())) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The claims for the keys of a range, cut to it. */
  List<Claim> within(KeyRange range) {
    List<Claim> found = new ArrayList<>();
    for (int i = indexOf(range.from()); i < claims.size(); i++) {
      KeyRange common = claims.get(i).range().intersection(range);
      if (common == null) {
        break;
      }
      found.add(claims.get(i).on(common));
    }
    return found;
  }

  /** The owner of a range's first key. */
  String ownerOfStart(KeyRange range) {
    return claimOfStart(range).group();
  }

  /** The claim for a range's first key, uncut. */
  Claim claimOfStart(KeyRange range) {
    return claims.get(indexOf(range.from()));
  }

  /**
   * The first claim that gives keys of the range to another group, uncut; null if there is none.
   */
  @Nullable Claim firstForeign(KeyRange range, String group) {
    for (int i = indexOf(range.from()); i < claims.size(); i++) {
      Claim claim = claims.get(i);
      if (!KeyRange.isBelow(claim.range().from(), range.to())) {
        break;
      } else if (!claim.group().equals(group)) {
        return claim;
      }
    }
    return null;
  }

  /** The longest start of a range that has one owner. */
  KeyRange firstPart(KeyRange range) {
    Claim next = firstForeign(range, ownerOfStart(range));
    return next == null ? range : KeyRange.of(range.from(), next.range().from());
  }

  /** The parts of a range that belong to a group, with neighbours joined. */
  List<KeyRange> ownedBy(String group, KeyRange range) {
    List<KeyRange> owned = new ArrayList<>();
    for (KeyRange rest = range; rest != null; ) {
      KeyRange part = firstPart(rest);
      if (ownerOfStart(part).equals(group)) {
        owned.add(part);
      }
      rest = rest.after(part);
    }
    return owned;
  }

  LongSummaryStatistics epochs(KeyRange range) {
    return within(range).stream().mapToLong(Claim::epoch).summaryStatistics();
  }

  RangeMap with(Claim claim) {
    return with(claim, old -> true);
  }

  /** Takes over the claim where it is newer and this map names the given owner. */
  RangeMap learn(Claim claim, String formerOwner) {
    return with(claim, old -> old.group().equals(formerOwner) && old.epoch() < claim.epoch());
  }

  /** Takes over the claim for those of its keys whose present claim is accepted by the filter. */
  RangeMap with(Claim claim, Predicate<Claim> replaces) {
    if (within(claim.range()).stream().noneMatch(replaces)) {
      return this;
    }
    List<Claim> next = new ArrayList<>(claims.size() + 2);
    for (Claim old : claims) {
      KeyRange common = old.range().intersection(claim.range());
      if (common == null || !replaces.test(old)) {
        append(next, old, old.range());
      } else {
        append(next, old, old.range().before(common));
        append(next, claim, common);
        append(next, old, old.range().after(common));
      }
    }
    return new RangeMap(next);
  }

  private static void append(List<Claim> list, Claim claim, @Nullable KeyRange range) {
    if (range == null) {
      return;
    }
    Claim last = list.isEmpty() ? null : list.get(list.size() - 1);
    if (last != null && last.epoch() == claim.epoch() && last.group().equals(claim.group())) {
      list.set(list.size() - 1, last.on(KeyRange.of(last.range().from(), range.to())));
    } else {
      list.add(claim.on(range));
    }
  }

  void writeTo(ByteWriter out) {
    Wire.list(out, claims, Claim::writeTo);
  }

  static RangeMap read(ByteReader in) throws RefusedException {
    List<Claim> claims = Wire.list(in, Claim::read);
    byte[] next = new byte[0];
    for (Claim claim : claims) {
      Wire.require(Arrays.equals(claim.range().from(), next), "the map has a gap or an overlap");
      next = claim.range().to();
    }
    Wire.require(next == null, "the map does not cover all keys");
    return new RangeMap(claims);
  }

  Digest digest() {
    return Digest.hash(Wire.encode(this::writeTo));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RangeMap that && claims.equals(that.claims);
  }

  @Override
  public int hashCode() {
    return claims.hashCode();
  }

  @Override
  public String toString() {
    return claims.toString();
  }
}
