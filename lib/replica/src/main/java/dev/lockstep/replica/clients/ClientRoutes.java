package dev.lockstep.replica.clients;

import dev.lockstep.network.ClientConnection;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.replica.clients.ClientLane.Outgoing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * How replies find the clients: of each identity its connections, and what is to be sent at the end
 * of the turn. On the protocol loop.
 */
public final class ClientRoutes {
  /** The way to one connection. */
  private final class Route implements ContactServer.Channel {
    final ClientConnection connection;

    /** Null while the connection is between two loops. */
    ClientLane lane;

    /** What it is to be sent when it has arrived. */
    final List<Outgoing> held = new ArrayList<>(0);

    boolean isRemoved;

    Route(ClientConnection connection) {
      this.connection = connection;
    }

    @Override
    public ClientId client() {
      return connection.client();
    }

    @Override
    public void send(ContactFrame frame) {
      if (!isRemoved) {
        add(null, ContactCodec.encode(frame));
      }
    }

    @Override
    public void receive(Message.ClientRequest message) {
      if (lane != null) {
        lane.receive(connection, message);
      }
    }

    private void add(Message.ToClient messageOrNull, byte[] frameOrNull) {
      List<Outgoing> waiting =
          lane == null ? held : replies.computeIfAbsent(lane, any -> new ArrayList<>(32));
      waiting.add(new Outgoing(connection, messageOrNull, frameOrNull));
    }
  }

  /** Of each client its connections; how many there may be is for the listener to say. */
  private final Map<ClientId, List<Route>> routes = new HashMap<>();

  /** What this turn has for each client loop. */
  private final Map<ClientLane, List<Outgoing>> replies = new LinkedHashMap<>();

  /** Runs something with the replica's contact server, within a turn. */
  private final Consumer<Consumer<ContactServer>> contacts;

  private final BiConsumer<ClientId, Boolean> gone;

  /**
   * @param gone told when a client has lost its last connection, and with false of its first
   */
  public ClientRoutes(
      Consumer<Consumer<ContactServer>> contacts, BiConsumer<ClientId, Boolean> gone) {
    this.gone = gone;
    this.contacts = contacts;
  }

  /** The connection is served by this lane from now on, and gets what was held for it. */
  public void add(ClientConnection connection, ClientLane lane) {
    Route route = routeOrNull(connection);
    if (route == null) {
      Route fresh = new Route(connection);
      if (!routes.containsKey(connection.client())) {
        gone.accept(connection.client(), false);
      }
      routes.computeIfAbsent(connection.client(), any -> new ArrayList<>(2)).add(fresh);
      contacts.accept(server -> server.onConnected(fresh));
      route = fresh;
    }
    route.lane = lane;
    if (!route.held.isEmpty()) {
      lane.post(List.copyOf(route.held));
      route.held.clear();
    }
  }

  /** The connection leaves its lane: what is for it waits until it is {@linkplain #add added}. */
  void hold(ClientConnection connection) {
    Route route = routeOrNull(connection);
    List<Outgoing> ofThisTurn = replies.get(route.lane);
    if (ofThisTurn != null) {
      ofThisTurn.removeIf(each -> each.connection() == connection && route.held.add(each));
    }
    route.lane = null;
  }

  void remove(ClientConnection connection) {
    Route route = routeOrNull(connection);
    if (route != null) {
      route.isRemoved = true;
      routes.computeIfPresent(
          connection.client(), (any, its) -> its.remove(route) && its.isEmpty() ? null : its);
      contacts.accept(server -> server.onDisconnected(route));
      if (!routes.containsKey(connection.client())) {
        gone.accept(connection.client(), true);
      }
    }
  }

  /** A frame for the contact server has come over the connection. */
  void onFrame(ClientConnection connection, ContactFrame frame) {
    Route route = routeOrNull(connection);
    if (route != null) {
      contacts.accept(server -> server.onFrame(route, frame));
    }
  }

  private Route routeOrNull(ClientConnection connection) {
    for (Route route : routes.getOrDefault(connection.client(), List.of())) {
      if (route.connection == connection) {
        return route;
      }
    }
    return null;
  }

  /** What the client's newest connection has proved, or null. */
  public Endorsement claimsOf(ClientId client) {
    List<Route> own = routes.get(client);
    return own == null ? null : own.get(own.size() - 1).connection.claimsOrNull();
  }

  /** To every connection of the client: which of its processes asked is for them to know. */
  public void reply(ClientId client, Message.ToClient message, byte[] noticeOrNull) {
    for (Route route : routes.getOrDefault(client, List.of())) {
      route.add(message, noticeOrNull);
    }
  }

  /** To every connection of every client. */
  public void replyToAll(Message.ToClient message) {
    routes.keySet().forEach(client -> reply(client, message, null));
  }

  /** End of a turn of the protocol loop: one hand-over for each client loop. */
  public void flush() {
    if (!replies.isEmpty()) {
      replies.forEach(ClientLane::post);
      replies.clear();
    }
  }

  /** Identities that are connected. */
  public int clients() {
    return routes.size();
  }
}
