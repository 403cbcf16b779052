package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import java.util.function.Supplier;

/** Carries out what the core of a process wants done, or has the part do it whose task it is. */
final class ReplicaPorts implements Actions {
  private final World world;
  private final SimNetwork network;
  private final Machine machine;
  private final ReplicaProcess process;
  private final int id;

  /** Null when the replica is correct. */
  private final CoreOutput output;

  private final SimExecution execution;
  private final SimStorage storage;
  private final SimSignatures signatures;
  private final Signer signer;

  ReplicaPorts(
      World world,
      SimNetwork network,
      Machine machine,
      ReplicaProcess process,
      CoreOutput output,
      SimExecution execution,
      Signer signer) {
    this.world = world;
    this.network = network;
    this.output = output;
    this.machine = machine;
    this.process = process;
    this.execution = execution;
    this.signer = signer;
    id = machine.id();
    storage = new SimStorage(world, machine, process, execution);
    signatures = new SimSignatures(world, process);
  }

  // ---- messages

  @Override
  public void broadcast(Iterable<Integer> others, Message.ReplicaMessage message) {
    for (int other : others) {
      send(other, message);
    }
  }

  @Override
  public void send(int to, Message.ReplicaMessage message) {
    if (machine.isDying()) {
      return;
    }
    process.noteProved();
    Message.ReplicaMessage leaves = world.flaw().sends(process.replica(), to, message);
    if (leaves == null) {
      return;
    }
    if (output != null) {
      output.coreSends(machine.twin(), to, leaves);
      return;
    }
    world.saw(new Sighting.Sent(id, to, leaves));
    process.spend(Costs.sent(Costs.bytes(leaves)));
    network.send(id, to, leaves, process.whenDone());
  }

  @Override
  public void reply(ClientId client, Message.ToClient message) {
    if (machine.isDying()) {
      return;
    }
    if (output != null) {
      output.coreReplies(client, message);
      return;
    }
    Message.ToClient leaves = world.flaw().replies(id, message);
    if (leaves != null) {
      process.spend(Costs.sent(Costs.bytes(leaves)));
      world.saw(new Sighting.Replied(id, client, leaves));
      network.send(id, world.endpoint(client), leaves, process.whenDone());
    }
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    for (int place = 0; place < world.clientPlaces(); place++) {
      reply(World.clientId(place), message);
    }
  }

  // ---- signatures

  @Override
  public void signAccept(Message.Accept unsigned, byte[] statement) {
    Message.Accept signed =
        new Message.Accept(
            unsigned.instance(), unsigned.regency(), unsigned.digest(), signer.sign(statement));
    process.spend(world.config().network().crypto() * 1_000L);
    process.atEndOfTurn(() -> process.replica().onAcceptSigned(signed));
  }

  @Override
  public void verifyAccept(int sender, Message.Accept accept, byte[] statement) {
    boolean genuine = world.crypto().replica(sender, statement, accept.signature());
    process.atEndOfTurn(
        () -> process.replica().onAcceptVerified(sender, accept, world.flaw().isGenuine(genuine)));
  }

  @Override
  public void verifyRequest(int sender, Request request, byte[] statement) {
    boolean genuine = world.crypto().client(request.client(), statement, request.signature());
    process.checksElsewhere();
    signatures.checkRequest(
        sender, () -> process.replica().onRequestVerified(sender, request, genuine));
  }

  // ---- storage

  @Override
  public void persist(long ticket, Record record) {
    storage.persist(ticket, record);
  }

  @Override
  public void readDecisions(int requester, long from, long to, int bytes) {
    storage.readDecisions(requester, from, to, bytes);
  }

  @Override
  public boolean storesDecisions() {
    return true;
  }

  @Override
  public void truncate(long below) {
    storage.truncate(below);
  }

  @Override
  public void checkpoint(long instance, Supplier<Bytes> head, boolean provisional) {
    storage.checkpoint(instance, head, provisional);
  }

  @Override
  public void publish(long instance) {
    storage.publish(instance);
  }

  @Override
  public void releaseCheckpoint(long instance) {
    storage.releaseCheckpoint(instance);
  }

  @Override
  public void readPiece(int requester, long instance, int piece) {
    storage.readPiece(requester, instance, piece);
  }

  @Override
  public void receive(Checkpoint checkpoint) {
    storage.receive(checkpoint);
  }

  @Override
  public void storePiece(long instance, int piece, Bytes bytes) {
    storage.storePiece(instance, piece, bytes);
  }

  @Override
  public void install(Checkpoint checkpoint) {
    storage.install(checkpoint);
  }

  // ---- execution

  @Override
  public void deliver(Delivery delivery) {
    machine.delivered(delivery.instance());
    execution.deliver(delivery);
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    execution.read(client, request, replier);
  }

  @Override
  public boolean canRunAhead() {
    return !world.config().workload().pushes();
  }

  @Override
  public void runAhead(Delivery delivery) {
    execution.runAhead(delivery);
  }

  @Override
  public void rollBack(long instance) {
    execution.rollBack(instance);
  }

  @Override
  public void snapshot(long instance) {
    execution.snapshot(instance);
  }

  // ---- who takes part

  @Override
  public void follow(View view) {
    if (output == null) {
      world.saw(new Sighting.ViewKnown(id, view));
    }
  }

  @Override
  public void retired() {
    // It goes on all the same, for clients that ask where to.
    machine.trace("retires");
  }

  // ---- what is told

  @Override
  public void halt(String reason) {
    machine.halt(reason);
  }

  @Override
  public void count(Event event, int peer) {
    if (output == null) {
      world.figures().counted(id, event, process.replica().regency());
      if (event == Event.SUSPECTED_LEADER) {
        world.saw(new Sighting.Suspected(id, process.replica().regency(), peer));
      } else if (event == Event.DIVERGED) {
        world.saw(new Sighting.Diverged(id, process.replica().inspect().divergence().first()));
      } else if (event == Event.SLOW_LEADER) {
        world.saw(new Sighting.Complained(id, peer));
      } else if (event == Event.INSTALLED_REGENCY) {
        world.saw(new Sighting.Installed(id));
      }
    }
  }

  @Override
  public void trace(String line) {
    world.trace(machine.name(), ". " + line);
  }

  @Override
  public boolean traces() {
    return world.isTracing();
  }
}
