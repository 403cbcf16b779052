package dev.lockstep.replica.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * How long something has held at every look. It counts looks, so a pause of the process is no
 * evidence. One thread looks, and any may read.
 */
@NullMarked
public final class Streak {
  public static final long LOOK_MILLIS = 500;

  /** Overload, a cold JVM and a change of leader pass sooner. */
  public static final int LASTING_SECONDS = 10;

  private final AtomicInteger looks = new AtomicInteger();
  private long awaited;

  public void look(boolean holds) {
    looks.set(holds ? looks.get() + 1 : 0);
  }

  /** It holds while the same work is awaited; 0 stands for none. */
  public void lookAt(long work) {
    look(work != 0 && work == awaited);
    awaited = work;
  }

  /** It holds until the position has reached what was the target when the streak began. */
  public void lookBehind(long position, long target) {
    look(position < Math.min(awaited, target));
    awaited = looks.get() == 0 ? target : awaited;
  }

  public long seconds() {
    return looks.get() * LOOK_MILLIS / 1000;
  }

  public boolean isLasting() {
    return seconds() >= LASTING_SECONDS;
  }
}
