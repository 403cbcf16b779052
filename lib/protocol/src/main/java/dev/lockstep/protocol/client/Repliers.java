package dev.lockstep.protocol.client;

import dev.lockstep.protocol.message.Request;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the member that is to send a large result whole (RULES 30). Members are positions in one
 * view, and times are in microseconds.
 */
@NullMarked
final class Repliers {
  /** For so long a member that let a result be waited for is not named. */
  static final long PASSED_OVER_MICROS = 1_000_000;

  /** Where calls take longer than this, it matters which member is named. */
  static final long DISTANT_MICROS = 10_000;

  private final long[] passedOverUntil;

  /** The members whose replies completed the last read and the last write; 0 in a local network. */
  private long quickReaders;

  private long quickWriters;

  Repliers(int members) {
    passedOverUntil = new long[members];
    Arrays.fill(passedOverUntil, Long.MIN_VALUE);
  }

  /** The members in turn, and of a distant group only those whose replies come first. */
  int choose(Pending pending, long now) {
    long quick = pending.kind == Request.Kind.UNORDERED ? quickReaders : quickWriters;
    int first = (int) (pending.number % passedOverUntil.length);
    int member = next(first, quick, now);
    if (member < 0) {
      member = next(first, -1L, now);
    }
    return member < 0 ? first : member;
  }

  /** The first of these members from a position on that is not passed over, or -1. */
  private int next(int first, long members, long now) {
    for (int i = 0; members != 0 && i < passedOverUntil.length; i++) {
      int member = (first + i) % passedOverUntil.length;
      if ((members & 1L << member) != 0 && now >= passedOverUntil[member]) {
        return member;
      }
    }
    return -1;
  }

  /** The replies of these members have completed the call. */
  void onAnswered(Pending pending, long members, long now) {
    long quick = now - pending.launchedAt > DISTANT_MICROS ? members : 0;
    if (pending.kind == Request.Kind.UNORDERED) {
      quickReaders = quick;
    } else {
      quickWriters = quick;
    }
  }

  void passOver(int member, long now) {
    passedOverUntil[member] = RequestSender.sum(now, PASSED_OVER_MICROS);
  }
}
