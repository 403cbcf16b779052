package dev.lockstep.storage;

import dev.lockstep.protocol.replica.delivery.RecentEffects;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link Checksums} of what one instance did. They depend on no other instance's digest and on
 * no checkpoint, so they are equal on all correct replicas of a deterministic service.
 *
 * @param batch tells apart two batches of one instance, as after more than f replicas lost their
 *     logs
 * @param replies {@link #VARYING} if the service declares that they differ by design
 * @param writes to the sorted store, in their order, without those that were undone
 */
@NullMarked
public record EffectDigest(
    long instance, long batch, long replies, long pushes, long writes, Store store) {
  /** Stands for replies that are not compared. */
  public static final long VARYING = 0;

  /** Where the sorted store is. The ordinals are stored. */
  public enum Store {
    NONE,
    HEAP,
    DISK
  }

  /** As replicas compare it with each other. */
  public long checksum() {
    return RecentEffects.checksum(
        replies, Checksums.add(Checksums.add(Checksums.START, pushes), writes));
  }

  /**
   * The names of the effects that differ. A state that has moved to disk is written differently.
   */
  public List<String> differences(EffectDigest other) {
    List<String> names = new ArrayList<>();
    if (replies != other.replies && replies != VARYING && other.replies != VARYING) {
      names.add("replies");
    }
    if (pushes != other.pushes) {
      names.add("pushes");
    }
    if (writes != other.writes && store == other.store) {
      names.add("writes");
    }
    return names;
  }
}
