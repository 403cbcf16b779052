package dev.lockstep.protocol.client;

/**
 * How long calls take at the moment, as TCP tells when a packet is lost (RFC 6298): the smoothed
 * time from the first send to the answer, and four times what it varies by. Where many calls wait
 * in a busy group, what was sent is not lost, and sending it again would make the group busier.
 */
final class AnswerTimes {
  private long meanMicros;
  private long deviationMicros;
  private boolean known;

  /** A call was answered. */
  void add(long micros) {
    if (known) {
      deviationMicros += (Math.abs(micros - meanMicros) - deviationMicros) / 4;
      meanMicros += (micros - meanMicros) / 8;
    } else {
      meanMicros = micros;
      deviationMicros = micros / 2;
      known = true;
    }
  }

  /** Nearly every call is answered within this, in microseconds; 0 before the first answer. */
  long usualMicros() {
    // On a steady link the deviation tends to 0, and every other call would be late.
    return meanMicros + Math.max(4 * deviationMicros, meanMicros / 8);
  }

  long meanMicros() {
    return meanMicros;
  }

  boolean isKnown() {
    return known;
  }
}
