package dev.lockstep.http;

import dev.lockstep.capacity.Capacity;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Bounds the open event streams, and what they leave unread. */
@NullMarked
final class Streams {
  private static final long UNREAD_BYTES_MAX = 1 << 20;

  final Capacity places;
  private final int mostOfOne;
  private final long unreadOfAll;

  /** Half of the connections stay free for calls. */
  Streams(Bounds bounds) {
    mostOfOne = bounds.streams();
    places = new Capacity("streams", Math.max(mostOfOne, bounds.connections() / 2));
    unreadOfAll = Math.max(mostOfOne * UNREAD_BYTES_MAX, 4 * bounds.bufferedBytes());
  }

  /** The place of a further stream, or null if this caller can have none. */
  Capacity.@Nullable Claim open(String identity) {
    Capacity.Claim place = places.claim(identity);
    return places.heldBy(identity) < mostOfOne && place.resize(1) ? place : null;
  }

  /** How much one stream may leave unread. */
  long unreadBytes() {
    return Math.min(UNREAD_BYTES_MAX, unreadOfAll / Math.max(1, places.used()));
  }
}
