package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.Replier;
import dev.lockstep.api.TimerFailure;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides when the actions of a service's timers run, and runs them. */
@NullMarked
final class TimerFiring {
  /** How many fire before the commands of one batch. Logs depend on this number. */
  static final int PER_BATCH = 500;

  private static final int PER_SCAN = 1024;
  private static final int SHOWN_OF_KEY = 200;
  private static final long RETRY_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** Undoes a command that came before a timer's action. */
  private static final class TooEarly extends RuntimeException {
    TooEarly() {
      super(null, null, false, false);
    }
  }

  private final Scope scope;
  private final TimerQueue queue;
  private final Map<String, Timers<?>> declared = new HashMap<>();

  TimerFiring(Scope scope) {
    this.scope = scope;
    queue = scope.timers;
  }

  void add(String name, Timers<?> timers) {
    declared.put(name, timers);
  }

  @Nullable Timers<?> named(String name) {
    return declared.get(name);
  }

  /** Fires this batch's timers. */
  void fireDue(Replier.Outbox outbox) {
    long now = scope.context().timestampMicros();
    boolean isBounded = ExecutionRule.BOUNDED_TIMERS.holdsIn(scope.context());

    while (queue.nextMicros() <= now) {
      List<byte[]> due = queue.due(now, isBounded ? PER_BATCH : PER_SCAN);
      if (queue.timeOf(due.get(0)) > now) {
        throw new IllegalStateException("the queue of timers is forged");
      }
      for (byte[] timer : due) {
        fire(timer, now);
        scope.sendPushes(outbox);
      }
      if (isBounded) {
        queue.endPortion(now);
        break;
      }
    }
  }

  /**
   * Executes a command, all or nothing. If it meets overdue timers, it is undone, they fire, and it
   * runs again. Each round fires at least one, and no action can make another overdue.
   *
   * <p>If the command fails in the end, their actions are undone with it, and they stay due.
   */
  byte[] afterThoseItMeets(Supplier<byte[]> command) {
    return scope.atomically(queue.hasBacklog() ? () -> repeat(command) : command);
  }

  private byte[] repeat(Supplier<byte[]> command) {
    long now = scope.context().timestampMicros();
    while (true) {
      try {
        return scope.atomically(() -> {
          byte[] reply = command.get();
          if (scope.hasMetOverdue()) {
            throw new TooEarly();
          }
          return reply;
        });
      } catch (RuntimeException | AssertionError e) {
        if (!scope.hasMetOverdue()) {
          throw e;
        }

        scope.takeOverdue().forEach(timer -> fire(timer, now));
      }
    }
  }

  private void fire(byte[] timer, long now) {
    if (queue.timeOf(timer) > now) {
      return; // an earlier one has moved or cancelled it
    }
    // Before the action, so that the action can replace the next run, and a failure cannot undo it.
    boolean repeats = queue.advance(timer, now);
    String name = StoreLayout.nameIn(timer);
    String subject = "a timer of '" + name + "'";
    try {
      scope.runAsTimer(() -> requireNonNull(named(name)).fire(timer));
    } catch (RefusedException e) {
      String fate = repeats ? "runs again at its next time" : "is dropped";
      scope.report(
          new TimerFailure(
              subject + " was refused with '" + e.code() + "', and " + fate,
              keyOf(timer),
              e,
              true));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      queue.retryAt(timer, now + RETRY_MICROS);
      scope.report(
          new TimerFailure(
              subject + " failed, and is tried again within a minute", keyOf(timer), e, false));
    }
  }

  /** The key as JSON, cut short and in printable ASCII, because a caller may have chosen it. */
  private String keyOf(byte[] timer) {
    String json;
    try {
      json = requireNonNull(named(StoreLayout.nameIn(timer))).keyAsJson(timer);
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      return "unreadable"; // then the action has failed for the same reason
    }
    return json.chars()
        .limit(SHOWN_OF_KEY)
        .mapToObj(each ->
            each >= ' ' && each <= '~'
                ? Character.toString(each)
                : "\\u" + HexFormat.of().toHexDigits((char) each))
        .collect(Collectors.joining("", "", json.length() > SHOWN_OF_KEY ? "..." : ""));
  }
}
