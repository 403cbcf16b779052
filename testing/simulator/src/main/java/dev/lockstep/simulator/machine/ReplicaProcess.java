package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.CoreStatus;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.replica.runtime.StopSwitch;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.plan.Fault;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One process of a replica: the real {@link ReplicaAssembly} in a {@link SimEnvironment}. */
final class ReplicaProcess implements SimReplica, StopSwitch {
  /** Looking at everything that is held takes time. */
  private static final int HOLDINGS_REPORTED_EVERY = 8;

  private final World world;
  private final SimNetwork network;
  private final Machine machine;
  private final int id;
  private final SimEnvironment environment;
  private final SimLoop loop;
  private final SimLinks links;
  private final ReplicaAssembly assembly;

  /** The records that the checkers have not seen confirmed. */
  private final ArrayDeque<Sighting.Persisting> pending = new ArrayDeque<>();

  /** What the disk held before a mutant made it forget; null otherwise. */
  private List<Record> remembered;

  private Replica replica;
  private String stopReason;
  private boolean isListening;
  private boolean takesFrames;
  private int turns;
  private boolean hasInstalled;

  /** It has installed a state, and the checkers have not heard yet that this is proved. */
  private boolean tentative;

  /** The ticket of the last record that it wrote before it was a full member again. */
  private long lastOfRecovery = Long.MAX_VALUE;

  /**
   * @param output where what the core says goes instead of the network; null for a correct replica
   * @param views what it trusts while it has none of its own
   */
  ReplicaProcess(
      World world,
      SimNetwork network,
      Machine machine,
      CoreOutput output,
      List<CertifiedView> views) {
    this.world = world;
    this.network = network;
    this.machine = machine;
    id = machine.id();
    environment = new SimEnvironment(world, machine, this::failed);
    loop = environment.loop();
    links = new SimLinks(world, network, machine, this, environment, output);
    SimService service = SimService.of(world, machine, this);
    SimSetup setup =
        new SimSetup(world, machine, this, machine.disk().mount(environment), views, service);
    assembly = new ReplicaAssembly(setup, environment, links, this, new CompositeMeterRegistry());
    if (world.config().origin().contacts()) {
      links.serveContacts(assembly);
    }
  }

  // ---- its life

  void start() {
    remembered = machine.disk().forget(world.flaw());
    environment.queue("main").execute(this::boot);
  }

  private void boot() {
    try {
      assembly.start(List::of);
    } catch (IOException | InterruptedException e) {
      stop("its start failed: " + e.getMessage());
      return;
    }
    if (isAlive()) {
      machine.disk().onRepaired();
      environment.onBooted();
      isListening = true;
      listenForFrames(replica().peers());
      network.announceStart(id, machine.lives() > 1);
    }
  }

  /** The start has read the disk, and is about to make the core. */
  Actions watch(Actions ports) {
    StartState found = assembly.found();
    if (found.kind() == StartState.Kind.LOST) {
      machine.onLossNoticed();
    }
    if (machine.isCorrect()) {
      // The checkers hold an old copy to the rules for lost votes.
      StartState.Kind kind = machine.isOldCopy() ? StartState.Kind.LOST : found.kind();
      saw(
          new Sighting.Started(
              id,
              new StartState(
                  kind,
                  remembered == null ? machine.disk().records() : remembered,
                  found.checkpoint())));
      saw(new Sighting.Clock(id, machine.wall()));
    }
    Checkpoint newest = found.checkpoint();
    machine.trace(
        "starts "
            + found.kind()
            + (newest == null ? "" : " after a checkpoint of " + newest.instance()));
    return new WatchedPorts(world, machine, this, ports);
  }

  /** It is told to stop, and closes its files in order. */
  void shutDown(Runnable then) {
    stopReason = "closed";
    isListening = false;
    takesFrames = false;
    environment
        .queue("close")
        .execute(() -> {
          assembly.endWork();
          assembly.closeFiles(() -> {});
          world.schedule(
              environment.reached(),
              () -> {
                if (isAlive()) {
                  then.run();
                }
              });
        });
  }

  /** It has died. */
  void unwind() {
    environment.unwind();
  }

  @Override
  public void stop(String why) {
    if (stopReason != null || !isAlive()) {
      return;
    }
    stopReason = why;
    if (environment.hasDiskFailed()) {
      machine.stopForDisk();
    } else if (environment.isBooting() && machine.disk().isDamaged()) {
      machine.stopForRepair(why);
    } else {
      machine.halt(why);
      unwind();
    }
  }

  /** Nothing may throw, whatever it is fed. */
  @Override
  public void failed(Throwable e) {
    if (e instanceof Violation violation) {
      world.fail(violation);
    } else if (isAlive() && !environment.hasDiskFailed()) {
      StringWriter stack = new StringWriter();
      e.printStackTrace(new PrintWriter(stack));
      world.fail(new Violation("EXCEPTION", machine.name() + " threw " + stack));
    }
    stop("internal error: " + e);
  }

  @Override
  public String reasonOrNull() {
    return stopReason;
  }

  // ---- what others ask

  /** Null until the start has made it. One that has halted can still be asked. */
  Replica replica() {
    if (replica == null) {
      replica = assembly.coreOrNull();
    }
    return replica;
  }

  ReplicaAssembly assembly() {
    return assembly;
  }

  SimEnvironment environment() {
    return environment;
  }

  SimLinks links() {
    return links;
  }

  int id() {
    return id;
  }

  boolean isCorrect() {
    return machine.isCorrect();
  }

  boolean isAlive() {
    return environment.isAlive();
  }

  /** Whether its start has ended. */
  boolean isListening() {
    return isListening;
  }

  /** What happens now takes so much more. */
  void spend(long nanos) {
    environment.spend(nanos);
  }

  /** Tells the core something, as a task of the protocol loop. */
  void tell(Consumer<Replica> event) {
    loop.execute(() -> assembly.feed(event));
  }

  // ---- what the network brings

  @Override
  public void receive(int from, Message.ReplicaMessage message) {
    saw(new Sighting.Received(from, id, message));
    long began = world.handlingListenerOrNull() == null ? 0 : System.nanoTime();
    long took =
        loop.handle(
            Costs.received(Costs.bytes(message)),
            () -> {
              if (world.flaw() != Flaw.NONE) {
                assembly.feed(core -> world.flaw().receives(core, message));
              }
              assembly.onMessage(from, message);
              if (machine.isCorrect() && began != 0) {
                world.handlingListenerOrNull().handled(message, System.nanoTime() - began);
              }
            });
    if (machine.isCorrect()) {
      loop.account(from, took);
    }
  }

  @Override
  public void receiveFromClient(ClientId client, Message.FromClient message) {
    if (message instanceof Message.ClientRequest sent) {
      Request request = sent.request();
      if (request.kind() == Request.Kind.UNORDERED) {
        saw(new Sighting.ReadArrived(id, request.digest()));
      } else if (world.config().view().requestsAreSigned()
          && !world
              .crypto()
              .client(
                  request.client(),
                  Statements.request(world.domains().now(), request.digest()),
                  request.signature())) {
        return;
      }
    }
    loop.handle(Costs.TASK_NANOS, () -> assembly.onClientMessage(client, message));
  }

  @Override
  public void receiveForContacts(int from, ContactFrame frameOrNull) {
    loop.handle(Costs.TASK_NANOS, () -> links.receiveForContacts(from, frameOrNull));
  }

  @Override
  public void reconnected(int peer) {
    loop.handle(Costs.TASK_NANOS, () -> assembly.onConnected(peer));
  }

  void disconnected(int peer) {
    loop.handle(Costs.TASK_NANOS, () -> assembly.onDisconnected(peer));
  }

  void handOver() {
    assembly.handOver();
  }

  /** Its storage asks these replicas, and learns from a lost frame that one is out of reach. */
  void listenForFrames(List<Integer> peers) {
    takesFrames = true;
    peers.stream()
        .filter(peer -> peer != id)
        .forEach(peer -> assembly.onFramesConnected(peer, true));
  }

  boolean takesFrames() {
    return takesFrames;
  }

  void receiveFrame(int from, byte[] frame) {
    loop.handle(Costs.received(frame.length), () -> assembly.onFrame(from, frame));
  }

  void loseFrames(int peer) {
    if (takesFrames) {
      assembly.onFramesConnected(peer, false);
      assembly.onFramesConnected(peer, true);
    }
  }

  // ---- what the checkers see of it

  /** They see only correct replicas, and nothing of one that is as good as dead. */
  void saw(Sighting sighting) {
    if (machine.isCorrect() && isAlive()) {
      world.saw(sighting);
    }
  }

  void onPersisting(long ticket, Record record) {
    pending.add(new Sighting.Persisting(id, ticket, record));
    saw(pending.getLast());
  }

  /** Those that may not be in the file yet. */
  List<Record> unconfirmed() {
    return pending.stream().map(Sighting.Persisting::record).toList();
  }

  /** Before anything that a replica may do only with a durable record, or a proved state. */
  void beforeAction() {
    noteConfirmed();
    noteProved(0);
  }

  private void noteConfirmed() {
    long confirmed = 0;
    while (!pending.isEmpty() && assembly.isConfirmed(pending.peek().ticket())) {
      confirmed = pending.poll().ticket();
    }
    if (confirmed > 0) {
      saw(new Sighting.Persisted(id, confirmed));
    }
  }

  /** It takes up a state of others, which may be anything until it is proved. */
  void onInstall() {
    hasInstalled = true;
  }

  private void noteProved(int unreported) {
    if (hasInstalled && replica().status().isTentative()) {
      tentative = true;
    } else if (tentative) {
      hasInstalled = false;
      tentative = false;
      saw(new Sighting.Proved(id, replica().lastDelivered() - unreported));
    }
  }

  /** Whether the batch that it delivers now is what a correct replica has. */
  boolean reportsState() {
    noteConfirmed();
    noteProved(1);
    return machine.isCorrect() && !tentative;
  }

  void onTurnEnded() {
    if (!isListening || !isAlive()) {
      return;
    }
    beforeAction();
    if (machine.isCorrect() && ++turns % HOLDINGS_REPORTED_EVERY == 0) {
      CoreStatus status = replica().status();
      int most = 0;
      for (View.Member member : status.view().members()) {
        most = Math.max(most, replica().inspect().sponsoredRequests(member.replica()));
      }
      saw(new Sighting.Held(id, status.openInstances(), most, status.pendingRequests()));
      if (world.config().has(Fault.FAILED_READ) && !status.isTentative()) {
        Map.Entry<Long, Digest> replies = replica().inspect().replyHash();
        saw(new Sighting.Replies(id, replies.getKey(), replies.getValue()));
      }
    }
    noteRecovered();
  }

  /** A power loss mutes it again until the decision that made it a full member is durable. */
  private void noteRecovered() {
    if (!machine.isAmnesiac() || machine.isOldCopy() || replica().status().isLearner()) {
      lastOfRecovery = Long.MAX_VALUE;
    } else if (pending.isEmpty() || pending.getFirst().ticket() > lastOfRecovery) {
      machine.recovered();
    } else {
      lastOfRecovery = Math.min(lastOfRecovery, pending.getLast().ticket());
    }
  }
}
