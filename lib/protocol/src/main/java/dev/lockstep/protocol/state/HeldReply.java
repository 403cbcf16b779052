package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;

/** A result that is held for duplicates until it is evicted. Compared by identity. */
final class HeldReply {
  final Digest request;
  final long instance;
  final Digest resultDigest;
  Bytes result; // null once evicted

  /** Until the end of its batch, a result without its bytes takes the room of so many. */
  int droppedBytes;

  /** Among all that are held. */
  final Line.Place<HeldReply> place = new Line.Place<>(this);

  HeldReply(Digest request, long instance, Digest resultDigest, Bytes result) {
    this.request = request;
    this.instance = instance;
    this.resultDigest = resultDigest;
    this.result = result;
  }

  boolean hasResult() {
    return result != null && droppedBytes == 0;
  }
}
