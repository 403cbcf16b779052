package dev.lockstep.replica.execution;

import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.RunningCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a command that does not return, and samples its stack. It never interrupts or skips the
 * command, because a timeout would do so on some replicas and not on others.
 */
@NullMarked
public final class CommandWatch {
  /** The interval at which one thread is to call {@link #look}. */
  public static final long LOOK_MILLIS = 250;

  private static final Logger LOG = LoggerFactory.getLogger(CommandWatch.class);

  /** A longer gap between two looks is a pause of the whole process, and not the command's time. */
  private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final int self;
  private final CommandMarker marker;
  private final long limitNanos;
  private final Supplier<Thread> executing;
  private @Nullable RunningCommand seen;
  private @Nullable MigrationProgress migration;
  private long lookedAt;
  private long sampleAtAge;
  private volatile long ageNanos;

  public CommandWatch(int self, CommandMarker marker, Duration limit, Supplier<Thread> executing) {
    this.self = self;
    this.marker = marker;
    this.executing = executing;
    limitNanos = limit.toNanos();
  }

  /** From now on a migration's time counts from its last progress. */
  public void follow(MigrationProgress progress) {
    migration = progress;
  }

  public void look(long nowNanos) {
    RunningCommand before = seen;
    RunningCommand now = marker.running().orElse(null);
    long gap = Math.min(nowNanos - lookedAt, MAX_GAP_NANOS);
    seen = now;
    lookedAt = nowNanos;
    MigrationProgress progress =
        now != null && now.position() == RunningCommand.UPGRADE ? migration : null;
    if (now == null
        || before == null
        || now.serial() != before.serial()
        || now.position() != before.position()) {
      if (progress != null) {
        progress.begin(nowNanos);
      }
      if (before != null && ageNanos >= limitNanos) {
        LOG.warn("replica {}: its service has finished {}", self, before.describe());
      }
      ageNanos = 0;
      sampleAtAge = 0;
      return;
    }
    if (progress != null && progress.hasAdvanced(nowNanos)) {
      if (now.stuck()) {
        marker.sample(now, false, "");
      }
      ageNanos = 0;
      sampleAtAge = limitNanos / 2;
      return;
    }
    long age = ageNanos + gap;
    ageNanos = age;
    // Early samples are for a command that exhausts the heap. Each one pauses the JVM, so they thin
    // out.
    if (!now.stuck() && age >= sampleAtAge) {
      sampleAtAge = Math.min(2 * age, limitNanos);
      marker.sample(now, age >= limitNanos, stack());
      stuck()
          .ifPresent(command ->
              LOG.error(
                  "replica {}: {} in {}", self, RunningCommand.STUCK, command.describeWithStack()));
    }
  }

  private String stack() {
    return Stream.of(executing.get().getStackTrace())
        .takeWhile(frame -> !frame.getClassName().equals(ServiceExecutor.class.getName()))
        .map(StackTraceElement::toString)
        .collect(Collectors.joining("\n"));
  }

  /** Any thread. */
  public boolean isMigrating() {
    return marker.running().filter(each -> each.position() == RunningCommand.UPGRADE).isPresent();
  }

  /** Any thread. */
  public Optional<RunningCommand> stuck() {
    return marker.running().filter(RunningCommand::stuck);
  }

  /** How long the present command has run, or a migration since its last progress. Any thread. */
  public double seconds() {
    return ageNanos / 1e9;
  }
}
