package dev.lockstep.simulator.lab;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.SimClient;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A client with the default settings, which times its calls. */
@NullMarked
final class LabClient implements SimClient, ClientActions {
  private static final long EPOCH = 1_000_000_000_000L;

  private record Started(long micros, boolean isRead) {}

  private final Cluster cluster;
  private final World world;
  private final int endpoint;
  private final int sessions;
  private final Client client;
  private final Map<Long, Started> pending = new HashMap<>();
  private long calls;
  private int opened;
  private long wakeAt = Long.MAX_VALUE;

  final List<Long> writeMicros = new ArrayList<>();
  final List<Long> readMicros = new ArrayList<>();
  final Set<Digest> orderedReads = new HashSet<>();
  int failed;

  LabClient(Cluster cluster, int place, int sessions) {
    this.cluster = cluster;
    this.sessions = sessions;
    world = cluster.world();
    endpoint = world.clientEndpoint(place);
    ClientId id = World.clientId(place);
    client =
        new Client(
            new ClientConfig(
                id,
                RunConfig.CLUSTER,
                world.config().view(),
                ClientConfig.Timing.defaults(),
                world.crypto().secretDigest(-1L - place),
                Integer.MAX_VALUE),
            world.rules().quorum(),
            world.crypto().clientSigner(id),
            world.crypto(),
            this);
  }

  void open() {
    event(() -> IntStream.range(0, sessions).forEach(client::openSession));
  }

  boolean isIdle() {
    return opened >= sessions && pending.isEmpty();
  }

  void call(KvOperation operation) {
    long call = calls++;
    pending.put(call, new Started(world.now(), operation.isRead()));
    event(
        () -> {
          if (operation.isRead()) {
            client.invokeUnordered(call % sessions, call, operation.encode());
          } else {
            client.invoke(call % sessions, call, operation.encode());
          }
        });
  }

  /** Forgets the calls of the warm-up. */
  void reset() {
    writeMicros.clear();
    readMicros.clear();
    orderedReads.clear();
    failed = 0;
  }

  private void event(Runnable action) {
    client.onTime(world.now(), EPOCH + world.now());
    action.run();
    client.endTurn();
    long at = Math.max(world.now() + 1, client.nextDeadline());
    if (at < wakeAt) {
      wakeAt = at;
      world.schedule(at, () -> wake(at));
    }
  }

  private void wake(long at) {
    if (wakeAt == at) {
      wakeAt = Long.MAX_VALUE;
      event(() -> {});
    }
  }

  @Override
  public void receive(int replica, Message.ToClient message) {
    event(() -> client.onReply(replica, message));
  }

  @Override
  public void reconnected(int replica) {
    event(() -> client.onReconnect(replica));
  }

  @Override
  public void send(int replica, Message.ClientRequest message) {
    Request request = message.request();
    if (request.kind() == Request.Kind.ORDERED
        && KvOperation.decodeOrNull(request.operation()).isRead()) {
      orderedReads.add(request.digest());
    }
    cluster.network().send(endpoint, replica, message);
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    cluster.network().send(endpoint, replica, message);
  }

  @Override
  public void follow(View view) {}

  @Override
  public void completed(long call, ClientResult result) {
    Started started = Objects.requireNonNull(pending.remove(call));
    if (result.status() == ClientResult.Status.EXECUTED) {
      (started.isRead() ? readMicros : writeMicros).add(world.now() - started.micros());
    } else {
      failed++;
    }
  }

  @Override
  public void sessionOpened(long handle, OpenedResult result) {
    opened++;
  }

  /** Its later calls fail, and are counted. */
  @Override
  public void sessionLost(long handle) {}

  @Override
  public void sessionRefused(long handle) {
    throw new IllegalStateException("the group has no room for " + sessions + " sessions");
  }
}
