package dev.lockstep.simulator.lab;

import org.jspecify.annotations.NullMarked;

/**
 * What the clients of a {@link Lab} do.
 *
 * @param perSecond calls of all clients together, at random times; 0 for one call at a time
 * @param seconds of virtual time in which calls are made and measured
 * @param readPercent the share of calls that are unordered reads
 * @param requestBytes added to each command
 * @param replyBytes added to each result
 */
@NullMarked
public record Load(int perSecond, int seconds, int readPercent, int requestBytes, int replyBytes) {
  /** Small writes. */
  public static Load writes(int perSecond, int seconds) {
    return new Load(perSecond, seconds, 0, 0, 0);
  }
}
