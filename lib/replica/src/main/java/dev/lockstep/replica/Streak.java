package dev.lockstep.replica;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * How long something has held at every look. It counts looks, so a pause of the process is no
 * evidence. One thread looks, and any may read.
 */
@NullMarked
final class Streak {
  static final long LOOK_MILLIS = 500;

  /** Overload, a cold JVM and a change of leader pass sooner. */
  static final int LASTING_SECONDS = 10;

  private final AtomicInteger looks = new AtomicInteger();
  private long awaited;

  void look(boolean holds) {
    looks.set(holds ? looks.get() + 1 : 0);
  }

  /** It holds while the same work is awaited; 0 stands for none. */
  void lookAt(long work) {
    look(work != 0 && work == awaited);
    awaited = work;
  }

  /** It holds until the position has reached what was the target when the streak began. */
  void lookBehind(long position, long target) {
    look(position < Math.min(awaited, target));
    awaited = looks.get() == 0 ? target : awaited;
  }

  long seconds() {
    return looks.get() * LOOK_MILLIS / 1000;
  }

  boolean isLasting() {
    return seconds() >= LASTING_SECONDS;
  }
}
