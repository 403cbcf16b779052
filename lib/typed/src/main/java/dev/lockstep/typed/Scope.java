package dev.lockstep.typed;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SortedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The call, timer or migration that a service is executing, through which its maps reach the store.
 */
@NullMarked
final class Scope {
  private record Push(UUID client, byte[] message) {}

  final SortedStore store;
  final Shapes shapes = new Shapes();
  final TimerQueue timers;

  private final List<Push> pushes = new ArrayList<>();
  private @Nullable MessageContext context;
  private @Nullable Random random;
  private boolean isRead;
  private boolean hasBegun;
  private int version = 1;

  Scope(SortedStore store) {
    this.store = store;
    timers = new TimerQueue(store);
  }

  /** A migration has no context. */
  void begin(@Nullable MessageContext next, int nextVersion, boolean reads) {
    context = next;
    version = nextVersion;
    isRead = reads;
    random = null;
    hasBegun = true;
    pushes.clear();
  }

  /** Undoes the action's writes and pushes if it throws. */
  <T> T atomically(Supplier<T> action) {
    try {
      return isRead ? action.get() : store.atomically(action);
    } catch (RuntimeException | Error e) {
      dropCaches();
      pushes.clear();
      throw e;
    }
  }

  void dropCaches() {
    shapes.dropCache();
    timers.dropCache();
  }

  void declare(String name, Shapes.Shape shape) {
    if (hasBegun) {
      throw new IllegalStateException("declare '" + name + "' in a field or in the constructor");
    }
    shapes.declare(Codecs.checkedName(name), shape);
  }

  /** The store, for a write to what has this name. */
  SortedStore writing(String name) {
    requireCommand();
    shapes.record(name, version, store);
    return store;
  }

  private void requireCommand() {
    if (isRead) {
      throw new IllegalStateException(
          "a method with @Read cannot write, push, set a timer or draw random numbers");
    }
  }

  int version() {
    return version;
  }

  MessageContext context() {
    if (context == null) {
      throw new IllegalStateException(
          "only a call or a timer has a time, a caller, random numbers and pushes");
    }
    return context;
  }

  /** The first time that this batch has not reached. */
  long nextMicros() {
    return context == null ? 1 : context.timestampMicros() + 1;
  }

  Random random() {
    requireCommand();
    if (random == null) {
      random = context().random();
    }
    return random;
  }

  void push(UUID client, byte[] message) {
    context();
    pushes.add(new Push(client, message));
  }

  void sendPushes(Replier.Outbox outbox) {
    pushes.forEach(each -> outbox.push(each.client, each.message));
    pushes.clear();
  }
}
