package dev.lockstep.launch;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a slow start from a standstill. Processes that are awaited together share one watch,
 * because each may need the others for a quorum. A process is known by its log file. Not
 * thread-safe.
 *
 * <p>Every wait ends. A step advances until it reaches the total that it first named, and after
 * that only while less remains than ever before. So following a busy group at a distance is a
 * standstill. Steps and their repetitions are limited in number.
 */
@NullMarked
public final class ProgressWatch {
  static final int MAX_STEPS = 64;

  /** A source of a state transfer that fails or lies explains a few. */
  static final int MAX_RESTARTS = 3;

  /** For so many timeouts, another machine's word keeps a wait going. */
  static final int MAX_HEARSAY_TIMEOUTS = 60;

  private static final Duration NEWS_PERIOD = Duration.ofSeconds(5);
  private static final int MAX_LOG_BYTES = 1 << 20;

  private final Duration timeout;
  private final LongSupplier nanos;
  private final long began;
  private final Map<Path, Watched> processes = new HashMap<>();
  private long advancedAt;

  /** The timeout is the longest standstill, and the first one begins now. */
  public ProgressWatch(Duration timeout) {
    this(timeout, System::nanoTime);
  }

  ProgressWatch(Duration timeout, LongSupplier nanos) {
    this.timeout = timeout;
    this.nanos = nanos;
    began = nanos.getAsLong();
    advancedAt = began;
  }

  /**
   * Takes what a process reports, and what it has logged since the last look.
   *
   * @return every few seconds its latest advance, if that is new
   */
  public Optional<String> look(Path log, List<Progress> reported) throws IOException {
    Watched process = processes.computeIfAbsent(log, Watched::new);
    process.newLines().flatMap(line -> Progress.inLogLine(line).stream()).forEach(process::take);
    reported.forEach(process::take);
    return process.news();
  }

  /** As {@link #look}, for figures that another machine may have made up. */
  Optional<String> hear(Path log, List<Progress> claimed) throws IOException {
    return look(
        log, hasPassed(timeout.multipliedBy(MAX_HEARSAY_TIMEOUTS), began) ? List.of() : claimed);
  }

  /** The same for a replica whose log is not on this machine. */
  public Optional<String> hear(int replica, List<Progress> claimed) throws IOException {
    return hear(Path.of("/dev/null", Integer.toString(replica)), claimed);
  }

  /** Ends the standstill. */
  void advance() {
    advancedAt = nanos.getAsLong();
  }

  /** Whether nothing has advanced for the timeout. */
  public boolean hasStalled() {
    return hasPassed(timeout, advancedAt);
  }

  /** For the message of a failure. */
  public String standstill() {
    return timeout.toSeconds() + " s without progress";
  }

  private boolean hasPassed(Duration time, long since) {
    return Duration.ofNanos(nanos.getAsLong() - since).compareTo(time) >= 0;
  }

  private final class Watched {
    private final Path log;
    private final Map<String, Step> steps = new HashMap<>();
    private long offset;
    private long toldAt = began;
    private Optional<String> untold = Optional.empty();

    Watched(Path log) {
      this.log = log;
      offset = log.toFile().length();
    }

    void take(Progress now) {
      Step known = steps.get(now.step());
      if (known == null ? steps.size() < MAX_STEPS : known.advancesTo(now)) {
        steps.putIfAbsent(now.step(), new Step(now));
        untold = Optional.of(now.text());
        advance();
      }
    }

    Optional<String> news() {
      Optional<String> news = untold.filter(any -> hasPassed(NEWS_PERIOD, toldAt));
      if (news.isPresent()) {
        untold = Optional.empty();
        toldAt = nanos.getAsLong();
      }
      return news;
    }

    Stream<String> newLines() throws IOException {
      if (!Files.isRegularFile(log) || !Files.isReadable(log)) {
        return Stream.empty();
      }
      try (SeekableByteChannel file = Files.newByteChannel(log)) {
        // A file that has become shorter was rotated.
        offset = Math.max(offset > file.size() ? 0 : offset, file.size() - MAX_LOG_BYTES);
        byte[] bytes = Channels.newInputStream(file.position(offset)).readNBytes(MAX_LOG_BYTES);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] != '\n') {
          end--;
        }
        offset += end;
        return new String(bytes, 0, end, StandardCharsets.UTF_8).lines();
      }
    }
  }

  private static final class Step {
    private long goal;
    private Progress best;
    private int restarts;

    Step(Progress first) {
      goal = first.total();
      best = first;
    }

    boolean advancesTo(Progress now) {
      if (now.done() < best.done() && restarts < MAX_RESTARTS) {
        restarts++;
        goal = now.total();
      } else if (now.done() <= best.done() || (best.done() >= goal && left(now) >= left(best))) {
        return false;
      }
      best = now;
      return true;
    }

    private static long left(Progress progress) {
      return Math.max(0, progress.total() - progress.done());
    }
  }
}
