package dev.lockstep.replica.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Syncs one byte now and then, so that a failed disk shows in an idle group too. */
@NullMarked
public final class DiskProbe {
  public static final long PERIOD_MILLIS = 5_000;

  /** Odd while a probe is under way. */
  private final AtomicLong steps = new AtomicLong();

  private volatile Optional<String> failure = Optional.empty();

  public void run(Path folder) {
    steps.incrementAndGet();
    try (FileChannel file =
        FileChannel.open(
            folder.resolve("probe.tmp"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      file.write(ByteBuffer.allocate(1));
      file.force(false);
      failure = Optional.empty();
    } catch (IOException e) {
      failure = Optional.of(e.toString());
    }
    steps.incrementAndGet();
  }

  /** A number for the probe that is under way, or 0. Any thread. */
  public long awaited() {
    long now = steps.get();
    return now % 2 == 1 ? now : 0;
  }

  /** Of the last probe. Any thread. */
  public Optional<String> failure() {
    return failure;
  }
}
