package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Manifest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A checkpoint that is durable here. */
final class KeptCheckpoint {
  private static final int MOST_PINNED = 8;

  final long instance;

  /** The protocol's part of the state, whole, as {@link CheckpointHead#encode} wrote it. */
  final Bytes head;

  final Manifest manifest;
  final Digest hash;
  final List<Certificate> certificates;

  /** How many of its bytes each peer was given. */
  private final Map<Integer, Long> given = new HashMap<>();

  /** When somebody asked last for a piece of it, in microseconds. */
  private long askedAt = Long.MIN_VALUE / 2;

  /** When somebody asked for it first after nobody had for long, in microseconds. */
  private long pinnedSince;

  KeptCheckpoint(Bytes head, Manifest manifest, List<Certificate> certificates) {
    this.instance = manifest.instance();
    this.head = head;
    this.manifest = manifest;
    this.hash = manifest.hash();
    this.certificates = certificates;
  }

  void onGiven(int peer, long bytes) {
    given.merge(peer, bytes, Long::sum);
  }

  /** Whether the peer was given as much as there is. */
  boolean isGiven(int peer) {
    return given.getOrDefault(peer, 0L) >= manifest.bytes();
  }

  /**
   * Somebody takes it.
   *
   * @param isSurplus whether only its pin keeps it; then its time never starts again (trace F95)
   */
  void onAsked(long nowMicros, long pinnedMicros, boolean isSurplus) {
    if (!isSurplus && nowMicros - askedAt >= pinnedMicros) {
      pinnedSince = nowMicros;
    }
    askedAt = nowMicros;
  }

  /**
   * Whether it has to stay because somebody takes it: as long as that one asks, but not for ever.
   * It may take a second for each megabyte and {@link #MOST_PINNED} times what it may be silent.
   */
  boolean isPinned(long nowMicros, long pinnedMicros) {
    return nowMicros - askedAt < pinnedMicros && nowMicros < pinDeadline(pinnedMicros);
  }

  /** When the pin ends at the latest, in microseconds. */
  long pinDeadline(long pinnedMicros) {
    return pinnedSince + MOST_PINNED * pinnedMicros + manifest.bytes();
  }
}
