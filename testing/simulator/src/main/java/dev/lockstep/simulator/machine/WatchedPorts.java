package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Stands between a core and its real ports: shows the checkers what passes, and adds a mutant's
 * {@link Flaw}.
 */
@NullMarked
record WatchedPorts(World world, Machine machine, ReplicaProcess process, Actions ports)
    implements Actions {
  /** Hashing the table of sessions takes time. */
  private static final int SESSIONS_COMPARED_EVERY = 8;

  @Override
  public void signAccept(Message.Accept unsigned, byte[] statement) {
    process.spend(world.config().network().crypto() * 1_000L);
    ports.signAccept(unsigned, statement);
  }

  @Override
  public void verifyAccept(int sender, Message.Accept accept, byte[] statement) {
    if (world.flaw().checksAccepts()) {
      ports.verifyAccept(sender, accept, statement);
    } else {
      process.tell(core -> core.onAcceptVerified(sender, accept, true));
    }
  }

  @Override
  public void persist(long ticket, Record record) {
    process.beforeAction();
    boolean isWritten = world.flaw().writes(record);
    if (isWritten) {
      process.onPersisting(ticket, record);
      machine.persistenceMoment(false);
      ports.persist(ticket, record);
    }
    if (!isWritten || !world.flaw().waitsFor(record)) {
      process.tell(core -> core.onPersisted(ticket));
    }
  }

  @Override
  public void truncate(long below) {
    long cut = world.flaw().truncates(below);
    if (machine.isCorrect()) {
      process.saw(
          new Sighting.Truncated(
              machine.id(), machine.disk().oldestCheckpointFrom(below - 1), cut));
    }
    ports.truncate(cut);
  }

  @Override
  public void publish(long instance) {
    ports.publish(instance);
    if (!world.flaw().waitsForPublishing()) {
      process.tell(core -> core.onPublished(instance));
    }
  }

  @Override
  public void install(Checkpoint checkpoint) {
    process.onInstall();
    Bytes head = flawed(checkpoint.head(), world.flaw()::installs);
    ports.install(
        new Checkpoint(
            checkpoint.instance(), head, checkpoint.contentBytes(), checkpoint.pieces()));
  }

  private interface HeadFlaw {
    Bytes apply(Bytes head, CodecLimits limits) throws DecodeException;
  }

  /** A forged head that the mutant cannot read stays as it is. */
  private Bytes flawed(Bytes head, HeadFlaw flaw) {
    try {
      return flaw.apply(head, world.config().view().codecLimits());
    } catch (DecodeException forged) {
      return head;
    }
  }

  @Override
  public void deliver(Delivery delivery) {
    long instance = delivery.instance();
    machine.delivered(instance);
    if (process.reportsState()) {
      boolean isFast = process.replica().lastDelivered() < instance;
      process.saw(new Sighting.Delivered(machine.id(), delivery, isFast));
      if (instance % SESSIONS_COMPARED_EVERY == 0) {
        process.saw(
            new Sighting.Sessions(
                machine.id(), instance, process.replica().inspect().sessionHash()));
      }
    }
    if (world.isTracing()) {
      machine.trace(
          "delivers "
              + instance
              + " "
              + delivery.commands().stream().map(Delivery.Command::request).toList());
    }
    ports.deliver(world.flaw().executes(delivery, world.crypto()));
  }

  @Override
  public void runAhead(Delivery delivery) {
    process.saw(new Sighting.RanAhead(machine.id(), delivery.instance()));
    ports.runAhead(world.flaw().executes(delivery, world.crypto()));
  }

  @Override
  public void rollBack(long instance) {
    process.saw(new Sighting.RanAhead(machine.id(), instance - 1));
    ports.rollBack(instance);
  }

  @Override
  public void count(Event event, int peer) {
    int id = machine.id();
    if (machine.isCorrect() && process.isAlive()) {
      Replica core = process.replica();
      world.figures().counted(id, event, core.regency());
      switch (event) {
        case SUSPECTED_LEADER -> world.saw(new Sighting.Suspected(id, core.regency(), peer));
        case DIVERGED -> world.saw(new Sighting.Diverged(id, core.inspect().divergence().first()));
        case SLOW_LEADER -> world.saw(new Sighting.Complained(id, peer));
        case INSTALLED_REGENCY -> world.saw(new Sighting.Installed(id));
        default -> {}
      }
    }
    ports.count(event, peer);
  }

  @Override
  public void trace(String line) {
    machine.trace(". " + line);
  }

  @Override
  public boolean traces() {
    return world.isTracing();
  }

  @Override
  public void send(int replica, Message.ReplicaMessage message) {
    ports.send(replica, message);
  }

  @Override
  public void broadcast(Iterable<Integer> others, Message.ReplicaMessage message) {
    ports.broadcast(others, message);
  }

  @Override
  public void reply(ClientId client, Message.ToClient message) {
    ports.reply(client, message);
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    ports.replyToAll(message);
  }

  @Override
  public void readDecisions(int requester, long from, long to, int bytes) {
    ports.readDecisions(requester, from, to, bytes);
  }

  @Override
  public boolean storesDecisions() {
    return ports.storesDecisions();
  }

  @Override
  public void checkpoint(long instance, Supplier<Bytes> head, boolean provisional) {
    ports.checkpoint(instance, () -> flawed(head.get(), world.flaw()::stores), provisional);
  }

  @Override
  public void releaseCheckpoint(long instance) {
    ports.releaseCheckpoint(instance);
  }

  @Override
  public void readPiece(int requester, long instance, int piece) {
    ports.readPiece(requester, instance, piece);
  }

  @Override
  public void receive(Checkpoint checkpoint) {
    ports.receive(checkpoint);
  }

  @Override
  public void storePiece(long instance, int piece, Bytes bytes) {
    ports.storePiece(instance, piece, bytes);
  }

  @Override
  public void verifyRequest(int sender, Request request, byte[] statement) {
    ports.verifyRequest(sender, request, statement);
  }

  @Override
  public void read(ClientId client, Request request, int replier) {
    ports.read(client, request, replier);
  }

  @Override
  public void snapshot(long instance) {
    ports.snapshot(instance);
  }

  @Override
  public boolean canRunAhead() {
    return ports.canRunAhead();
  }

  @Override
  public void follow(View view) {
    ports.follow(view);
  }

  @Override
  public void retired() {
    ports.retired();
  }

  @Override
  public void halt(String reason) {
    ports.halt(reason);
  }

  @Override
  public void loseVotes() {
    // One that still recovers may have claimed an incarnation, and crashed before it stored that.
    if (!machine.isAmnesiac() && machine.isCorrect()) {
      world.fail(new Violation("A1", "replica " + machine.id() + " doubts its sound data"));
    }
    ports.loseVotes();
    machine.onLossNoticed();
  }

  @Override
  public boolean canExecute(View state, View next) {
    return ports.canExecute(state, next);
  }

  @Override
  public boolean authenticatesPeers() {
    return ports.authenticatesPeers();
  }
}
