package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.network.contact.Demand;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import dev.lockstep.simulator.Sighting;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The real contact server of one process, and the connections that clients have made to it. */
@NullMarked
final class SimContacts {
  private final class Connection implements ContactServer.Channel {
    private final int endpoint;

    Connection(int endpoint) {
      this.endpoint = endpoint;
    }

    @Override
    public ClientId client() {
      return World.clientId(endpoint - world.replicas());
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void send(ContactFrame frame) {
      if (connections.get(endpoint) == this) {
        out.accept(endpoint, frame);
      }
    }

    @Override
    public void receive(Message.ClientRequest message) {
      process.receiveFromClient(client(), message);
    }
  }

  private final World world;
  private final ReplicaProcess process;
  private final ReplicaAssembly assembly;
  private final BiConsumer<Integer, ContactFrame> out;
  private final ContactServer server;
  private final Map<Integer, Connection> connections = new HashMap<>();

  /**
   * @param out sends to an endpoint
   */
  SimContacts(
      World world,
      int id,
      ReplicaProcess process,
      ReplicaAssembly assembly,
      BiConsumer<Integer, ContactFrame> out) {
    this.world = world;
    this.process = process;
    this.assembly = assembly;
    this.out = out;
    server =
        new ContactServer(
            id,
            new Counted(world, id, process, assembly.forContacts(false)),
            out,
            () -> world.crypto().secretDigest(world.hardware().nextLong()),
            // A run has too few clients for a crowd, so any reply makes a replica busy.
            new Demand(1, 1),
            world.flaw().contacts());
  }

  ContactServer server() {
    return server;
  }

  /** A frame arrives, or with null a client has made a new connection. */
  void receive(int from, @Nullable ContactFrame frame) {
    assembly.feed(core -> {
      if (frame == null) {
        connect(from);
      } else if (from < world.replicas()) {
        server.onFrame(from, frame);
      } else {
        Connection connection = connections.get(from);
        if (connection != null) {
          server.onFrame(connection, frame);
        }
      }
    });
  }

  private void connect(int endpoint) {
    Connection fresh = new Connection(endpoint);
    Connection old = connections.put(endpoint, fresh);
    if (old != null) {
      server.onDisconnected(old);
    }
    server.onConnected(fresh);
  }

  /** Counts among the figures of the run, and shows reads to the checkers. */
  private record Counted(World world, int id, ReplicaProcess process, ContactServer.Core real)
      implements ContactServer.Core {
    @Override
    public void count(ContactServer.Event event) {
      world.figures().happened("contact-" + event.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public long now() {
      return real.now();
    }

    @Override
    public QuorumSystem quorums() {
      return real.quorums();
    }

    @Override
    public int leader() {
      return real.leader();
    }

    @Override
    public boolean suitsContacts() {
      return real.suitsContacts();
    }

    @Override
    public void take(ClientId client, Message.ClientRequest message) {
      if (message.request().kind() == Request.Kind.UNORDERED) {
        process.saw(new Sighting.ReadArrived(id, message.request().digest()));
        world.figures().happened("contact-read");
      }
      real.take(client, message);
    }
  }
}
