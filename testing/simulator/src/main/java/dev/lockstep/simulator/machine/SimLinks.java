package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.replica.peers.Links;
import dev.lockstep.simulator.Sighting;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The links of a process, on the simulated network. Messages leave before their turn ends. */
@NullMarked
final class SimLinks implements Links {
  private final World world;
  private final SimNetwork network;
  private final Machine machine;
  private final ReplicaProcess process;
  private final SimEnvironment environment;
  private final int id;

  /** Null when the replica is correct. */
  private final @Nullable CoreOutput output;

  /** Null unless the run has contacts. */
  private @Nullable SimContacts contacts;

  SimLinks(
      World world,
      SimNetwork network,
      Machine machine,
      ReplicaProcess process,
      SimEnvironment environment,
      @Nullable CoreOutput output) {
    this.world = world;
    this.network = network;
    this.machine = machine;
    this.process = process;
    this.environment = environment;
    this.output = output;
    id = machine.id();
  }

  void serveContacts(ReplicaAssembly assembly) {
    contacts = new SimContacts(world, id, process, assembly, this::sendForContacts);
  }

  private void sendForContacts(int to, ContactFrame frame) {
    if (environment.isAlive() && output != null) {
      output.serverSends(to, frame);
    } else if (environment.isAlive()) {
      network.send(id, to, frame, environment.reached());
    }
  }

  void receiveForContacts(int from, @Nullable ContactFrame frame) {
    if (contacts != null) {
      contacts.receive(from, frame);
    }
  }

  private boolean isCarried(ClientId client, Message.ToClient message, byte @Nullable [] notice) {
    return contacts != null && contacts.server().onReply(client, message, notice != null);
  }

  @Override
  public void send(int peer, Message.ReplicaMessage message) {
    if (!environment.isAlive() || (machine.isOldCopy() && isHidden(message))) {
      return;
    }
    process.beforeAction();
    Message.ReplicaMessage leaves = world.flaw().sends(process.replica(), peer, message);
    if (leaves != null && output != null) {
      output.coreSends(machine.twin(), peer, leaves);
    } else if (leaves != null) {
      world.saw(new Sighting.Sent(id, peer, leaves));
      environment.spend(Costs.sent(Costs.bytes(leaves)));
      network.send(id, peer, leaves, environment.reached());
    }
  }

  /**
   * An old copy is a faulty replica until it notices, and the checkers expect a correct one. So its
   * messages are lost, except for its votes and testimony in crash mode, where they must not come.
   */
  private boolean isHidden(Message.ReplicaMessage message) {
    if (!world.config().view().byzantine()) {
      return !(message instanceof Message.Propose
          || (message instanceof Message.Accept vote && !isRepeated(vote))
          || message instanceof Message.Stop
          || message instanceof Message.StopData
          || message instanceof Message.Sync);
    } else if (message instanceof Message.Sync) {
      world.saw(new Sighting.Received(id, id, message));
    }
    return true;
  }

  /** A vote that its data holds is as harmless as a late message. */
  private boolean isRepeated(Message.Accept vote) {
    return process.assembly().found().records().stream()
        .anyMatch(each ->
            each instanceof Record.Wrote wrote
                && wrote.instance() == vote.instance()
                && wrote.regency() == vote.regency());
  }

  @Override
  public void broadcast(Iterable<Integer> peers, Message.ReplicaMessage message) {
    if (contacts != null) {
      contacts.server().beforeBroadcast();
    }
    for (int peer : peers) {
      send(peer, message);
    }
  }

  @Override
  public void reply(ClientId client, Message.ToClient message, byte @Nullable [] notice) {
    if (!environment.isAlive()) {
      return;
    } else if (output != null) {
      if (!isCarried(client, message, notice)) {
        output.coreReplies(client, message);
      }
      return;
    }
    process.beforeAction();
    Message.ToClient leaves = world.flaw().replies(id, message);
    if (leaves != null) {
      environment.spend(Costs.sent(Costs.bytes(leaves)));
      world.saw(new Sighting.Replied(id, client, leaves));
      if (!isCarried(client, leaves, notice)) {
        network.send(id, world.endpoint(client), leaves, environment.reached());
      }
    }
  }

  @Override
  public @Nullable Endorsement claimsOf(ClientId client) {
    return world.certificateOrNull(client);
  }

  @Override
  public void replyToAll(Message.ToClient message) {
    for (int place = 0; place < world.clientPlaces(); place++) {
      reply(World.clientId(place), message, null);
    }
  }

  @Override
  public void flush() {
    if (contacts != null) {
      contacts.server().endTurn();
    }
    process.onTurnEnded();
  }

  @Override
  public void sendFrame(int peer, byte[] frame) {
    if (environment.isAlive()) {
      network.sendFrame(
          id, peer, output == null ? frame : output.coreAnswers(frame), environment.reached());
    }
  }

  @Override
  public void openForRepairs(View view) {
    process.listenForFrames(view.everybody().map(View.Member::replica).toList());
  }

  @Override
  public void follow(View view, List<Integer> peers) {
    process.saw(new Sighting.ViewKnown(id, view));
  }

  @Override
  public void keep(List<Record> records) {
    // A run hands its views to joiners itself.
  }

  @Override
  public void retired() {
    // It goes on all the same, for clients that ask where to.
    machine.trace("retires");
  }

  @Override
  public void onRefused(int peer) {
    // The loop serves the channels in turn, and reads none of them more slowly.
  }

  @Override
  public boolean isPoor(int peer) {
    return false;
  }

  @Override
  public int clients() {
    return world.clientPlaces();
  }

  @Override
  public boolean authenticatesPeers() {
    return true;
  }
}
