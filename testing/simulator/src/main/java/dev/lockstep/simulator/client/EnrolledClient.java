package dev.lockstep.simulator.client;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.SimClient;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps to the protocol, presents whatever it is given, and makes one call at a time.
 * It gives up a call that takes long, so nothing is promised to it.
 */
@NullMarked
public final class EnrolledClient implements SimClient, ClientActions {
  private static final long EPOCH = 1_000_000_000_000L;
  private static final long HANDLE = 1;
  private static final int CALL_TIMEOUTS = 6;

  private final Cluster cluster;
  private final World world;
  private final int place;
  private final ClientId id;
  private final long patience;
  private final Set<Request> issued = new HashSet<>();

  private @Nullable Client process;
  private int processes;

  /** The last session that was opened, which the next process closes. */
  private long session;

  private long calls;

  /** The last request of the call in flight. */
  private @Nullable Request asked;

  private boolean isBusy;

  /** Takes this place among the cluster's clients. */
  public EnrolledClient(Cluster cluster, int place) {
    this.cluster = cluster;
    this.place = place;
    world = cluster.world();
    id = World.clientId(place);
    patience = world.config().timing().requestTimeout();
    cluster.setClient(place, this);
  }

  public ClientId id() {
    return id;
  }

  /** Whether it has a process, and so can call. */
  public boolean isRunning() {
    return process != null;
  }

  public boolean isBusy() {
    return isBusy;
  }

  /** A new process opens a session with these bytes. */
  public void present(Bytes endorsement) {
    ClientConfig.Timing timing =
        new ClientConfig.Timing(
            patience * 5 / 4,
            world.config().retransmitCap(),
            patience,
            Long.MAX_VALUE,
            patience * 24);
    process =
        new Client(
            new ClientConfig(
                id,
                RunConfig.CLUSTER,
                world.config().view(),
                timing,
                world.crypto().secretDigest(0xACCE55 + processes++),
                1,
                endorsement),
            world.rules().quorum(),
            world.crypto().clientSigner(id),
            world.crypto(),
            this);
    event(client -> client.openSession(HANDLE, session));
  }

  public void call(Bytes operation, boolean isUnordered) {
    long call = ++calls;
    isBusy = true;
    asked = null;
    event(client -> {
      if (isUnordered) {
        client.invokeUnordered(HANDLE, call, operation);
      } else {
        client.invoke(HANDLE, call, operation);
      }
    });
    watch(call, world.now() + CALL_TIMEOUTS * patience);
  }

  private void watch(long call, long until) {
    if (isBusy && call == calls && world.now() >= until) {
      end();
    } else if (isBusy && call == calls) {
      event(client -> {});
      world.schedule(world.now() + patience / 2, () -> watch(call, until));
    }
  }

  private void end() {
    process = null;
    isBusy = false;
  }

  private void event(Consumer<Client> action) {
    Client client = process;
    if (client != null) {
      client.onTime(world.now(), EPOCH + world.now());
      action.accept(client);
      client.endTurn();
    }
  }

  @Override
  public void receive(int replica, Message.ToClient message) {
    event(client -> client.onReply(replica, message));
  }

  @Override
  public void reconnected(int replica) {
    event(client -> client.onReconnect(replica));
  }

  @Override
  public void send(int replica, Message.ClientRequest message) {
    Request request = message.request();
    if (issued.add(request)) {
      world.saw(new Sighting.Issued(id, false, request));
      asked = request.kind() == Request.Kind.OPEN ? asked : request;
    }
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void completed(long call, ClientResult result) {
    isBusy = false;
    if (result.status() != ClientResult.Status.EXECUTED) {
      end();
      return;
    }
    String reason = ForbiddenException.reasonIn(result.value().array());
    world.figures().happened(reason == null ? "access-given" : "access-refused");
    if (asked != null && asked.kind() == Request.Kind.ORDERED) {
      world.saw(new Sighting.Answered(asked, result.value()));
    }
  }

  @Override
  public void follow(View view) {}

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {
    session = opened.session();
  }

  @Override
  public void sessionLost(long handle) {
    end();
  }

  @Override
  public void sessionRefused(long handle) {
    end();
  }
}
