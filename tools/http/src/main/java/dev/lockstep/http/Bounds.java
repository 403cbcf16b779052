package dev.lockstep.http;

import org.jspecify.annotations.NullMarked;

/**
 * What a server takes at a time, from all callers together.
 *
 * @param bodyBytes of one request
 * @param bufferedBytes of all bodies together; as much again is for idempotency keys, and four
 *     times that for unread responses
 * @param streams of one token or user
 */
@NullMarked
public record Bounds(int bodyBytes, long bufferedBytes, int connections, int calls, int streams) {
  /** The usual bounds for this JVM's heap, which holds a body several times on its way. */
  public static Bounds forBodiesOf(int bodyBytes) {
    long buffered = Runtime.getRuntime().maxMemory() / 16;
    return new Bounds((int) Math.min(bodyBytes, buffered), buffered, 2048, 1400, 32);
  }
}
