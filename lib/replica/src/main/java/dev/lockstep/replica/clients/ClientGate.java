package dev.lockstep.replica.clients;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.network.ClientConnection;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.replica.clients.RequestIntake.Asking;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.clients.RequestIntake.Judged;
import dev.lockstep.replica.clients.RequestIntake.Unwanted;
import dev.lockstep.replica.runtime.ReplicaCounters;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Between the clients' connections, on loops of their own, and the protocol loop. Requests are
 * decoded, hashed and checked on the client loop that read them ({@link RequestIntake}), and go
 * over in one bundle for each turn ({@link ClientLane}); replies come back the same way ({@link
 * ClientRoutes}) and are encoded on the client loop. For a few connections that loop is the
 * protocol loop itself, while they cost it little ({@link ClientListener#hostOn}).
 */
public final class ClientGate implements ClientListener.Handler {
  private final Executor protocol;
  private final RequestHandover handover;
  private final Consumer<Asking> questions;
  private final BiFunction<ClientConnection, DirectQuery, Message.Reply> queries;
  private final RequestIntake intake;
  private final ClientRoutes routes;
  private final ReplicaCounters counters;
  private final Message.FetchViews unaskedOrNull;
  private final Map<EventLoop, ClientLane> lanes = new ConcurrentHashMap<>();

  /**
   * @param protocol the protocol loop, to which the routes belong
   * @param questions called there
   * @param queries called on the client loop; returns null, or the reply that turns a query away
   * @param unaskedOrNull answered for each client that connects, as if it had asked
   */
  public ClientGate(
      Executor protocol,
      RequestHandover handover,
      Consumer<Asking> questions,
      BiFunction<ClientConnection, DirectQuery, Message.Reply> queries,
      RequestIntake intake,
      ClientRoutes routes,
      ReplicaCounters counters,
      Message.FetchViews unaskedOrNull) {
    this.protocol = protocol;
    this.handover = handover;
    this.questions = questions;
    this.queries = queries;
    this.intake = intake;
    this.routes = routes;
    this.counters = counters;
    this.unaskedOrNull = unaskedOrNull;
  }

  /**
   * Clients of a group that was founded without managers never ask for views, but a restore can
   * give it one. Returns the question that they should ask then, and otherwise null.
   */
  public static Message.FetchViews unaskedOrNull(ClusterConfig cluster) {
    int first = cluster.view().id();
    return cluster.managers().needed() == 0 && cluster.domains().restoredView(first + 1) != null
        ? new Message.FetchViews(first)
        : null;
  }

  @Override
  public void onConnected(ClientConnection connection) {
    ClientLane lane =
        lanes.computeIfAbsent(
            connection.loop(),
            loop -> new ClientLane(loop, handover, counters, System::nanoTime, this::onMessage));
    connection.attach(lane);
    lane.add(connection);
    protocol.execute(() -> routes.add(connection, lane));
    if (unaskedOrNull != null && !DirectQueryServer.isPeer(connection.client())) {
      protocol.execute(() -> questions.accept(new Asking(connection.client(), unaskedOrNull)));
    }
  }

  /** It is a guest of the protocol loop, which this is. */
  @Override
  public void onLeaving(ClientConnection connection) {
    routes.hold(connection);
    lane(connection).remove(connection);
    connection.attach(null);
  }

  @Override
  public void onDisconnected(ClientConnection connection) {
    if (lane(connection) != null) { // else it was on its way to another one
      lane(connection).remove(connection);
    }
    protocol.execute(() -> routes.remove(connection));
  }

  @Override
  public void onMessage(ClientConnection connection, byte[] bytes) {
    ClientLane lane = lane(connection);
    lane.onMessage(connection);
    Judged judged = intake.judge(connection.client(), bytes);
    if (judged instanceof Incoming incoming) {
      lane.take(incoming);
    } else if (judged instanceof RequestIntake.ForContact carried) {
      lane.take(() -> routes.onFrame(connection, carried.frame()));
    } else if (judged instanceof Unwanted unwanted) {
      connection.send(Codec.encode(unwanted.refusal()));
      connection.flush();
    } else if (judged instanceof RequestIntake.Direct direct) {
      Message.Reply refusal = queries.apply(connection, direct.query());
      if (refusal != null) {
        connection.send(Codec.encode(refusal));
        connection.flush();
        lane.penalize(connection);
      }
    } else if (judged instanceof Asking asking) {
      protocol.execute(() -> questions.accept(asking));
      lane.onQuestion(connection);
    } else {
      lane.penalize(connection);
    }
  }

  @Override
  public void onLongMessage(ClientConnection connection, int bytes) {
    lane(connection).onLongMessage(connection, bytes);
  }

  @Override
  public void onReadComplete(ClientConnection connection) {
    // The lane hands over what all its connections brought.
  }

  @Override
  public void onWritable(ClientConnection connection) {
    lane(connection).onWritable(connection);
  }

  private static ClientLane lane(ClientConnection connection) {
    return (ClientLane) connection.attachment();
  }
}
