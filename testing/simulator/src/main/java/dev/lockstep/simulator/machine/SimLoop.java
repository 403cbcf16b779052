package dev.lockstep.simulator.machine;

import dev.lockstep.simulator.Sighting;
import dev.lockstep.storage.TaskQueue;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * The thread of one process that owns the protocol: it takes one event after the other, and each
 * takes its time, so that whoever causes much work delays what follows.
 *
 * <p>What arrives meanwhile waits: the messages of each peer in their channel, the rest among the
 * tasks. As in the real process channels are served in turn, each for a while, and then the tasks.
 */
final class SimLoop implements TaskQueue {
  /** Stands for the endpoint of whatever no peer has caused. */
  static final int TASK = Integer.MAX_VALUE;

  /** How long one channel is served before the others have their turn, in nanoseconds. */
  private static final long TURN_NANOS = 1_000_000;

  private static final long SECOND = 1_000_000;

  private final World world;
  private final Machine machine;
  private final SimEnvironment environment;

  /** Those whose time has come, in their order. */
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  private final RunTasks runTasks = new RunTasks();
  private boolean areTasksDue;
  private boolean isWorking;

  /** Of each replica by its id; behind them the tasks. */
  private final ArrayDeque<EventQueue.Event>[] queues;

  private int waiting;

  /** The queue whose turn it is, and what that took so far. */
  private int turn;

  private long turnNanos;

  /** The event that may happen although others wait: it is its turn. */
  private EventQueue.Event next;

  /** For the messages of each peer in this second, in nanoseconds. */
  private final long[] worked;

  private long secondEnds;

  /** When the thread is done with all that it has taken, in nanoseconds of virtual time. */
  private long freeAt;

  @SuppressWarnings({"unchecked", "rawtypes"})
  SimLoop(World world, Machine machine, SimEnvironment environment) {
    this.world = world;
    this.machine = machine;
    this.environment = environment;
    queues = new ArrayDeque[world.replicas() + 1];
    worked = new long[world.replicas()];
    for (int i = 0; i < queues.length; i++) {
      queues[i] = new ArrayDeque<>();
    }
  }

  /**
   * True when the thread is busy: the event will happen again when its turn comes.
   *
   * @param endpoint who caused it; all but replicas are tasks
   */
  boolean isBusyFor(int endpoint, EventQueue.Event event) {
    if (event == next) {
      next = null;
      return false;
    }
    if (waiting == 0 && freeAt <= world.now() * 1_000) {
      return false;
    }
    queues[Math.min(endpoint, queues.length - 1)].add(event);
    if (waiting++ == 0) {
      world.schedule(whenFree(), new Turn());
    }
    return true;
  }

  /** When what happens now will be done, in microseconds of virtual time. */
  long whenFree() {
    return Math.max(world.now(), freeAt / 1_000);
  }

  /** Something arrives that takes so long to receive. Returns what handling it took beyond that. */
  long handle(long nanos, Runnable event) {
    long took = work(nanos, event);
    int bundle = environment.isBooting() ? 0 : world.config().network().bundle();
    if (bundle == 0) {
      work(0, this::drain);
    } else if (!areTasksDue) {
      // What arrives until then belongs to the same turn.
      areTasksDue = true;
      world.schedule(world.now() + world.hardware().nextInt(bundle), runTasks);
    }
    return took - machine.takes(nanos);
  }

  private long work(long nanos, Runnable event) {
    isWorking = true;
    long took =
        environment.run(
            null,
            () -> {
              environment.spend(nanos);
              event.run();
            });
    isWorking = false;
    if (machine.isCorrect()) {
      spend(took);
    }
    return took;
  }

  private void drain() {
    while (!tasks.isEmpty() && environment.isAlive()) {
      tasks.remove().run();
    }
  }

  @Override
  public void execute(Runnable task) {
    if (environment.isOnLoop()) {
      add(task);
    } else {
      world.schedule(environment.reached(), () -> arrive(task));
    }
  }

  @Override
  public void schedule(Runnable task, long nanos) {
    world.schedule(environment.after(nanos), () -> arrive(task));
  }

  @Override
  public CompletableFuture<Void> end() {
    return CompletableFuture.runAsync(() -> {}, this);
  }

  private void add(Runnable task) {
    tasks.add(task);
    if (!isWorking && !areTasksDue) {
      areTasksDue = true;
      world.schedule(world.now(), runTasks);
    }
  }

  private void arrive(Runnable task) {
    tasks.add(task);
    if (!areTasksDue) {
      areTasksDue = true;
      runTasks.happen();
    }
  }

  private final class RunTasks implements EventQueue.Event {
    @Override
    public void happen() {
      if (environment.takes(this) && !isBusyFor(TASK, this)) {
        areTasksDue = false;
        work(Costs.TASK_NANOS, SimLoop.this::drain);
      }
    }
  }

  /** What happens now takes so long. */
  private void spend(long nanos) {
    freeAt = Math.max(freeAt, world.now() * 1_000) + nanos;
    turnNanos += nanos;
    world.figures().worked(machine.id(), nanos);
  }

  /**
   * What happened took so long because of a message of this peer, beyond taking that from its
   * channel. That is reported for each second.
   */
  void account(int peer, long nanos) {
    if (world.now() >= secondEnds) {
      for (int id = 0; id < worked.length; id++) {
        if (worked[id] > 0) {
          world.saw(new Sighting.Worked(machine.id(), id, worked[id] / 1_000));
        }
        worked[id] = 0;
      }
      secondEnds = world.now() + SECOND;
    }
    worked[peer] += machine.atUsualSpeed(nanos);
  }

  private EventQueue.Event poll() {
    while (queues[turn].isEmpty() || (turn < queues.length - 1 && turnNanos > TURN_NANOS)) {
      turn = (turn + 1) % queues.length;
      turnNanos = 0;
    }
    waiting--;
    return queues[turn].poll();
  }

  private final class Turn implements EventQueue.Event {
    @Override
    public void happen() {
      if (!environment.takes(this)) {
        return;
      }
      next = poll();
      next.happen();
      next = null;
      if (waiting > 0) {
        world.schedule(whenFree(), this);
      }
    }
  }
}
