package dev.lockstep.simulator.client;

import dev.lockstep.api.KeyedCommand;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.SimClient;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One identity whose processes all make the same call with an idempotency key (RULES 57). Each dies
 * when the next one starts, and leaves its session open.
 */
@NullMarked
public final class KeyedCaller implements SimClient, ClientActions {
  private static final long EPOCH = 1_000_000_000_000L;
  private static final long HANDLE = 1;

  /** No other client uses it. */
  public static final long REGISTER = 1L << 50;

  private final Cluster cluster;
  private final World world;
  private final int place;
  private final ClientId id;

  /** By sequence and replica: the calls that are still on their way. */
  private final TreeMap<Long, Map<Integer, Message.ClientRequest>> delayed = new TreeMap<>();

  private @Nullable Client process;
  private int processes;
  private boolean isDelayed;
  private boolean hasResult;

  /** Takes this place among the cluster's clients. */
  public KeyedCaller(Cluster cluster, int place) {
    this.cluster = cluster;
    this.place = place;
    world = cluster.world();
    id = World.clientId(place);
    cluster.setClient(place, this);
  }

  /** A new process makes the call. If it is delayed, it arrives only after {@link #releaseOne}. */
  public void attempt(boolean delays) {
    start(delays, List.of(keyed()));
  }

  /** A new process makes another call and then this one. Both are delayed. */
  public void attemptBehindAnother() {
    start(true, List.of(KvOperation.add(REGISTER, 0).encode(), keyed()));
  }

  private Bytes keyed() {
    byte[] command = KvOperation.add(REGISTER, 1).encode().array();
    byte[] keyed = KeyedCommand.of("once", command, command);
    return new Bytes(
        GroupRule.KEYED_DEADLINES.holdsIn(world.config().view())
            ? KeyedCommand.withDeadline(keyed)
            : keyed);
  }

  private void start(boolean delays, List<Bytes> calls) {
    isDelayed = delays;
    hasResult = false;
    long patience = world.config().timing().requestTimeout();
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
                world.crypto().secretDigest(0x4B4559 + processes++),
                calls.size()),
            world.rules().quorum(),
            world.crypto().clientSigner(id),
            world.crypto(),
            this);
    event(client -> {
      client.openSession(HANDLE);
      for (int i = 0; i < calls.size(); i++) {
        client.invoke(HANDLE, i + 1, calls.get(i));
      }
    });
    tick(processes, patience);
  }

  private void tick(int life, long period) {
    if (life == processes && process != null) {
      event(client -> {});
      world.schedule(world.now() + period, () -> tick(life, period));
    }
  }

  /** The first delayed call goes on its way. */
  public void releaseOne() {
    if (!delayed.isEmpty()) {
      delayed.pollFirstEntry().getValue().forEach(this::transmit);
    }
  }

  /** Whether the last process has the call's result. */
  public boolean hasResult() {
    return hasResult;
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
    if (isDelayed && message.request().kind() == Request.Kind.ORDERED) {
      delayed
          .computeIfAbsent(message.request().sequence(), any -> new TreeMap<>())
          .put(replica, message);
    } else {
      transmit(replica, message);
    }
  }

  private void transmit(int replica, Message.ClientRequest message) {
    // A process that dies is owed no answer, so it does not count as a correct client.
    world.saw(new Sighting.Issued(id, false, message.request()));
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void completed(long call, ClientResult result) {
    hasResult = result.status() == ClientResult.Status.EXECUTED;
    process = null;
    if (hasResult) {
      world.figures().happened("keyed-call");
    }
  }

  @Override
  public void follow(View view) {}

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {}

  @Override
  public void sessionLost(long handle) {}

  @Override
  public void sessionRefused(long handle) {}
}
