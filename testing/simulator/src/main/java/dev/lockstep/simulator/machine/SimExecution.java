package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.delivery.RecentEffects;
import dev.lockstep.simulator.Sighting;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The executing thread of one process: does one thing after the other, behind the protocol. While
 * it is idle, the protocol's thread executes the batches of a quick service at the end of its turn.
 */
final class SimExecution {
  /** Hashing the table of sessions takes time. */
  private static final int SESSIONS_COMPARED_EVERY = 8;

  /** Most commands of one turn that the protocol's thread executes, and most bytes of them. */
  private static final int COMMANDS_IN_PLACE = 1024;

  private static final int BYTES_IN_PLACE = 64 << 10;

  /** A batch that was executed before its delivery, with the state before it and the hash after. */
  private record Ahead(long instance, byte[] before, List<ServiceResult> results, Digest after) {}

  private final World world;
  private final ReplicaProcess process;
  private final SimService service;

  private final boolean quick;

  /** Batches of this turn that the protocol's thread will execute, unless other work follows. */
  private final List<Delivery> inPlace = new ArrayList<>();

  private final ArrayDeque<Ahead> ahead = new ArrayDeque<>();

  /** The last instance that was handed over to run ahead, and was not rolled back. */
  private long sentAhead;

  /** When the last work is done, on either thread. */
  private long busyUntil;

  /** When the service's own thread is idle. */
  private long idleAt;

  /** The state after this instance is wanted for a checkpoint; 0 for none. */
  private long snapshotAt;

  private byte[] snapshot;

  /** The instance of the last snapshot. */
  private long snapshotted = -1;

  /** The instance whose state the last read saw. */
  private long readAt;

  /** The last delivered instance that the service has executed; -1 after a restore. */
  private long executedUpTo = -1;

  SimExecution(World world, ReplicaProcess process, SimService service) {
    this.world = world;
    this.process = process;
    this.service = service;
    quick = world.config().network().quick() && !world.config().workload().pushes();
  }

  /** When so many requests will be executed, after everything before them. */
  private long slot(int requests) {
    return occupy(micros(requests));
  }

  private long occupy(long micros) {
    busyUntil = Math.max(busyUntil, world.now()) + micros;
    idleAt = busyUntil;
    return busyUntil;
  }

  private long micros(int requests) {
    long time = 1;
    int mean = world.flaw().executes(world.config().network().execution());
    for (int i = 0; i < requests; i++) {
      time += SimStorage.around(world.hardware(), mean);
    }
    return time;
  }

  /** When the service will have taken up a state, after everything before. */
  long whenInstalled() {
    sentAhead = 0;
    handOver();
    return occupy(SimStorage.around(world.hardware(), world.config().network().install()));
  }

  void deliver(Delivery delivery) {
    long instance = delivery.instance();
    if (process.reportsState()) {
      world.saw(new Sighting.Delivered(process.id(), delivery));
      if (instance % SESSIONS_COMPARED_EVERY == 0) {
        world.saw(
            new Sighting.Sessions(
                process.id(), instance, process.replica().inspect().sessionHash()));
      }
    }
    if (world.isTracing()) {
      world.trace(
          process.name(),
          "delivers "
              + instance
              + " "
              + delivery.commands().stream().map(Delivery.Command::request).toList());
    }
    inPlace.add(delivery);
    if (!quick || idleAt > world.now()) {
      handOver();
    }
  }

  /** The batches of this turn go to the service's thread. */
  private void handOver() {
    for (Delivery delivery : inPlace) {
      process.at(slot(toExecute(delivery)), () -> executed(delivery));
    }
    inPlace.clear();
  }

  /** The protocol's thread executes what is left to it; the results are an event of their own. */
  void endTurn() {
    if (isTooMuchInPlace()) {
      handOver();
    }
    for (Delivery delivery : inPlace) {
      process.spend(1_000 * micros(toExecute(delivery)));
      busyUntil = Math.max(busyUntil + 1, process.whenDone());
      process.at(busyUntil, () -> executed(delivery));
    }
    inPlace.clear();
  }

  private boolean isTooMuchInPlace() {
    long commands = 0;
    long bytes = 0;
    for (Delivery delivery : inPlace) {
      for (Delivery.Command each : delivery.commands()) {
        commands += each.request().commands();
        bytes += each.request().operation().length();
      }
    }
    return commands > COMMANDS_IN_PLACE || bytes > BYTES_IN_PLACE;
  }

  private int toExecute(Delivery delivery) {
    return delivery.instance() <= sentAhead ? 0 : delivery.size();
  }

  void runAhead(Delivery delivery) {
    handOver();
    sentAhead = delivery.instance();
    world.saw(new Sighting.RanAhead(process.id(), sentAhead));
    process.at(
        slot(delivery.size()),
        () -> {
          byte[] before = service.snapshot();
          List<ServiceResult> results = execute(delivery, new ArrayList<>());
          ahead.add(new Ahead(delivery.instance(), before, results, service.stateHash()));
          process.replica().onRanAhead(delivery.instance(), results);
        });
  }

  void rollBack(long instance) {
    handOver();
    sentAhead = instance - 1;
    world.saw(new Sighting.RanAhead(process.id(), sentAhead));
    process.at(
        slot(1),
        () -> {
          while (!ahead.isEmpty() && ahead.getLast().instance() >= instance) {
            service.restore(ahead.removeLast().before());
          }
          if (readAt >= instance) {
            world.figures().happened("rolled-back-under-a-read");
          }
          readAt = Math.min(readAt, instance - 1);
          if (snapshotted == instance - 1) {
            world.figures().happened("rolled-back-to-checkpoint");
          }
          process.replica().onRolledBack(instance);
        });
  }

  private List<ServiceResult> execute(Delivery delivery, List<ClientPush> pushes) {
    return service.execute(delivery, pushes).stream().map(ServiceResult::of).toList();
  }

  private void executed(Delivery delivery) {
    List<ClientPush> pushes = new ArrayList<>();
    Ahead confirmed = ahead.poll();
    List<ServiceResult> results =
        confirmed == null ? execute(delivery, pushes) : confirmed.results();
    Digest state = confirmed == null ? service.stateHash() : confirmed.after();
    if (process.reportsState()) {
      world.saw(new Sighting.Executed(process.id(), delivery.instance(), state));
    }
    executedUpTo = delivery.instance();
    fixIfWanted();
    if (!world.flaw().pushesThroughCore()) {
      pushes.forEach(push -> process.ports().reply(push.client(), push.message()));
      pushes.clear();
    }
    tellDeadline();
    if (process.reportsState() && service.deadline() != Long.MAX_VALUE) {
      world.saw(new Sighting.DeadlineSet(service.deadline(), service.deadline() - service.time()));
    }
    attest(delivery.instance());
    long replies =
        results.stream()
            .mapToLong(each -> each.digest().a())
            .reduce(1, (sum, each) -> 31 * sum + each);
    process
        .replica()
        .onEffects(
            delivery.instance(),
            world
                .flaw()
                .effects(
                    process.id(), delivery.instance(), RecentEffects.checksum(replies, state.a())));
    process.replica().onExecuted(delivery.instance(), results, pushes);
  }

  /** As if a client asked for an attestation after every batch. */
  private void attest(long instance) {
    if (world.config().durable()
        && world.config().view().byzantine()
        && process.isCorrect()
        && service.lastInstance() == instance
        && world.flaw().attests(process.replica().inspect().mayAttest(instance))) {
      world.saw(new Sighting.Attested(process.id(), instance, service.stateHash()));
    }
  }

  void read(ClientId client, Request request, int replier) {
    handOver();
    process.at(slot(request.commands()), () -> serve(client, request, replier));
  }

  private void serve(ClientId client, Request request, int replier) {
    ServiceResult result = ServiceResult.of(service.read(request));
    readAt = service.lastInstance();
    if (process.isCorrect()) {
      world.saw(
          new Sighting.ReadServed(
              process.id(), request.digest(), result.digest(), readAt, service.stateHash()));
    }
    if (service.time() < 0) {
      process.replica().onRead(client, request, replier, result);
    } else {
      process.replica().onReadAt(request, replier, result, service.time());
    }
  }

  void tellDeadline() {
    process.replica().onDeadline(service.deadline());
  }

  void snapshot(long instance) {
    handOver();
    snapshotAt = instance;
    snapshot = null;
    fixIfWanted();
  }

  private void fixIfWanted() {
    if (snapshotAt == executedUpTo) {
      snapshotted = snapshotAt;
      snapshot =
          ahead.isEmpty() || !world.flaw().checkpointsDeliveredState()
              ? service.snapshot()
              : ahead.getFirst().before();
    }
  }

  /** The state that was asked for, once. */
  byte[] takeSnapshot() {
    byte[] taken = snapshot;
    snapshot = null;
    snapshotAt = 0;
    return taken;
  }

  /** Replaces the state of the service; false if the content is no state. */
  boolean restore(byte[] content) {
    boolean done = service.restore(content);
    executedUpTo = -1;
    tellDeadline();
    return done;
  }
}
