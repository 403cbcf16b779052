package dev.lockstep.simulator.machine;

import dev.lockstep.simulator.disk.Device;
import dev.lockstep.simulator.plan.LeaseDraw;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The clocks, threads and disk of one process, on virtual time. Each task runs as one event. What
 * it costs is added up meanwhile, and delays all that it hands to others.
 */
@NullMarked
final class SimEnvironment implements Environment, Device {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long ROOM_BYTES = 1L << 40;

  /** Mean time of a write to the page cache. */
  private static final int WRITE_MICROS = 4;

  /** The further syncs of a task in the background find the device's cache flushed. */
  private static final int FURTHER_SYNC_PARTS = 8;

  /** Runs last seconds, so their upkeep comes this many times as often. */
  private static final Map<String, Integer> HASTE = Map.of("summary", 8, "scrub", 8);

  /** Unwinds a task that was blocked when its process ended. */
  private static final class Ended extends Error {
    Ended() {
      super("the process has ended", null, false, false);
    }
  }

  private final World world;
  private final Machine machine;
  private final int life;
  private final Consumer<Throwable> onFailure;
  private final SplittableRandom random;

  /** What the monotonic clock showed when virtual time began. */
  private final long clockBase;

  private final int clockSpeed;
  private final SimLoop loop;
  private final Set<Blocked> blocked = new LinkedHashSet<>();

  /** The queue whose task runs; null for the protocol loop, and between events. */
  private @Nullable SimQueue current;

  /** What that task has taken so far, in nanoseconds, without its checks of signatures. */
  private long spent;

  private long checkedBefore;
  private boolean hasSynced;

  /** When the last sync of any queue is done. */
  private long syncedAt;

  /** A start takes no time, unless it waits for something. */
  private boolean isBooting = true;

  private boolean hasDiskFailed;

  /** The listener gets what a task throws. */
  SimEnvironment(World world, Machine machine, Consumer<Throwable> onFailure) {
    this.world = world;
    this.machine = machine;
    this.onFailure = onFailure;
    life = machine.lives();
    random = world.storage().split();
    clockBase = random.nextLong(1_000_000_000L);
    clockSpeed = LeaseDraw.clockSpeed(world.config(), machine.id());
    loop = new SimLoop(world, machine, this);
  }

  SimLoop loop() {
    return loop;
  }

  void onBooted() {
    isBooting = false;
  }

  boolean isBooting() {
    return isBooting;
  }

  /** Whether what the process says or writes still counts. */
  boolean isAlive() {
    return machine.runs(life) && !machine.isDying();
  }

  /** Whether an event may happen now: else it is void, or comes again. */
  boolean takes(EventQueue.Event event) {
    return isAlive() && !machine.defers(event);
  }

  // ---- tasks and their costs

  /** Runs a task, and returns what it took since it began or last blocked, in nanoseconds. */
  long run(@Nullable SimQueue queue, Runnable task) {
    enter(queue);
    try {
      task.run();
    } catch (Ended e) {
      // It has unwound.
    } catch (RuntimeException | Error e) {
      onFailure.accept(e);
    }
    long took = spent();
    enter(null);
    return took;
  }

  private void enter(@Nullable SimQueue queue) {
    current = queue;
    spent = 0;
    hasSynced = false;
    checkedBefore = world.crypto().verifications();
  }

  /** The running task takes so much more. */
  void spend(long nanos) {
    spent += nanos;
  }

  private long spent() {
    long checks = world.crypto().verifications() - checkedBefore;
    long nanos = spent + checks * world.config().network().crypto() * 1_000;
    return isBooting ? 0 : current == null ? machine.takes(nanos) : nanos;
  }

  /** The virtual time that the running task has reached. */
  long reached() {
    return (current == null ? loop.whenFree() : world.now()) + spent() / 1_000;
  }

  /** Whether the caller is on the protocol loop. */
  boolean isOnLoop() {
    return current == null;
  }

  /** The virtual time at which so many nanoseconds will have passed on the monotonic clock. */
  long after(long nanos) {
    return nanos >= NEVER / LeaseDraw.EXACT
        ? NEVER
        : clockTime() + (nanos / 1_000 + 1) * LeaseDraw.EXACT / clockSpeed + 1;
  }

  private long clockTime() {
    return current == null ? world.now() : reached();
  }

  @Override
  public long nanoTime() {
    return (clockTime() * clockSpeed / LeaseDraw.EXACT + clockBase) * 1_000;
  }

  @Override
  public long wallMicros() {
    return machine.wall();
  }

  @Override
  public long randomLong() {
    return random.nextLong();
  }

  @Override
  public TaskQueue queue(String name) {
    return name.equals("protocol")
        ? loop
        : new SimQueue(world, this, name, HASTE.getOrDefault(name, 1));
  }

  // ---- blocking

  @Override
  public boolean await(CompletableFuture<?> event, long nanos) {
    SimQueue queue = current;
    if (!isAlive()) {
      throw new Ended();
    } else if (event.isDone() || nanos <= 0) {
      return event.isDone();
    } else if (queue == null) {
      throw new IllegalStateException("the protocol loop blocks");
    }
    Blocked task = new Blocked();
    long earliest = reached();
    event.whenComplete((result, failure) -> world.schedule(Math.max(earliest, clockTime()), task));
    if (after(nanos) != NEVER) {
      world.schedule(after(nanos), task);
    }
    blocked.add(task);
    enter(null);
    world.baton().block(task.wait);
    enter(queue);
    if (!isAlive()) {
      throw new Ended();
    }
    return event.isDone();
  }

  private final class Blocked implements EventQueue.Event {
    private final Baton.Wait wait = new Baton.Wait();

    @Override
    public void happen() {
      if (blocked.contains(this) && (!isAlive() || !machine.defers(this))) {
        blocked.remove(this);
        world.baton().resume(wait);
      }
    }
  }

  /** The process has ended. */
  void unwind() {
    if (world.isRunning()) {
      blocked.forEach(task -> world.schedule(world.now(), task));
    } else if (!blocked.isEmpty()) {
      world.baton().drive(this::unwindOne);
    }
  }

  private boolean unwindOne() {
    Optional<Blocked> next = blocked.stream().findFirst();
    next.ifPresent(Blocked::happen);
    return next.isPresent();
  }

  // ---- the disk

  /** Whether a call has failed on purpose. */
  boolean hasDiskFailed() {
    return hasDiskFailed;
  }

  private boolean isInBackground() {
    return current != null && !current.name().equals("log") && !current.name().equals("service");
  }

  private void call() throws IOException {
    if (isAlive()) {
      machine.persistenceMoment(current != null && current.name().equals("checkpoint"));
    }
    if (!isAlive()) {
      throw new IOException("the process has ended");
    } else if (machine.isDiskFull()) {
      hasDiskFailed = true;
      throw new IOException("No space left on device");
    }
    if (isInBackground()) {
      // It may have seen what another queue's sync has made true.
      spend(Math.max(0, syncedAt - reached()) * 1_000);
    }
  }

  @Override
  public long beforeChange() throws IOException {
    call();
    spend(World.around(random, WRITE_MICROS) * 1_000);
    return reached();
  }

  @Override
  public long beforeSync() throws IOException {
    call();
    long micros = World.around(random, world.config().network().fsync());
    spend(Math.max(0, machine.diskStalledUntil() - reached()) * 1_000);
    spend((hasSynced ? micros / FURTHER_SYNC_PARTS : micros) * 1_000);
    hasSynced = true;
    syncedAt = Math.max(syncedAt, reached());
    return reached();
  }

  @Override
  public long usableBytes() {
    return ROOM_BYTES;
  }
}
