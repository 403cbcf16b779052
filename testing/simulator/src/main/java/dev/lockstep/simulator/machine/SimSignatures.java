package dev.lockstep.simulator.machine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The thread of one process that checks clients' signatures on the requests that peers bring, for
 * each peer in turn. What it has done is told in bundles. ACCEPTs are signed and checked on the
 * protocol's thread ({@link ReplicaPorts}).
 */
final class SimSignatures {
  private static final int MOST_AT_ONCE = 16;

  private final World world;
  private final ReplicaProcess process;

  /** Of each replica by its id. */
  private final ArrayDeque<Runnable>[] queues;

  private int turn;
  private int waiting;
  private long busyUntil;
  private boolean workDue;

  @SuppressWarnings({"unchecked", "rawtypes"})
  SimSignatures(World world, ReplicaProcess process) {
    this.world = world;
    this.process = process;
    queues = new ArrayDeque[world.replicas()];
    for (int i = 0; i < queues.length; i++) {
      queues[i] = new ArrayDeque<>();
    }
  }

  /** One is to be checked; what comes of it is told to the core. */
  void checkRequest(int sender, Runnable told) {
    queues[sender].add(told);
    waiting++;
    begin();
  }

  private Runnable pollOrNull() {
    if (waiting == 0) {
      return null;
    }
    do {
      turn = (turn + 1) % queues.length;
    } while (queues[turn].isEmpty());
    waiting--;
    return queues[turn].poll();
  }

  private void begin() {
    if (!workDue) {
      workDue = true;
      // What is wanted within the same turn of the protocol comes in one piece.
      process.beside(Math.max(world.now() + 1, busyUntil), this::work);
    }
  }

  private void work() {
    workDue = false;
    List<Runnable> bundle = new ArrayList<>(MOST_AT_ONCE);
    long micros = 0;
    Runnable next = pollOrNull();
    while (next != null) {
      bundle.add(next);
      micros += SimStorage.around(world.hardware(), world.config().network().crypto());
      next = bundle.size() == MOST_AT_ONCE ? null : pollOrNull();
    }
    busyUntil = world.now() + micros;
    process.at(busyUntil, () -> bundle.forEach(Runnable::run));
    if (bundle.size() == MOST_AT_ONCE) {
      begin();
    }
  }
}
