package dev.lockstep.fabric.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** What all parts of a simulated run share: its clock, its dice, and what is noted of it. */
final class SimulatedWorld {
  static final String CHANNEL = "raftsig10";
  static final long SECOND = 1_000_000;

  /** When faults end. */
  static final long HEAL_AT = 20 * SECOND;

  final Random random;
  final VirtualTime time = new VirtualTime();
  final List<String> trace = new ArrayList<>();

  SimulatedWorld(long seed) {
    random = new Random(seed);
  }

  boolean isHealed() {
    return time.nowMicros() >= HEAL_AT;
  }

  void note(String what) {
    trace.add(time.nowMicros() + " " + what);
  }

  /** A bug in a callback must end the run, and not only the stream that it was in. */
  static AssertionError broken(String what, Throwable cause) {
    return new AssertionError(what, cause);
  }
}
