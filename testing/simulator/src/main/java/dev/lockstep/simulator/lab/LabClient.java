package dev.lockstep.simulator.lab;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.ledger.Tuning;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.TuningRequest;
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
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A client with the default settings, which times its calls. */
@NullMarked
final class LabClient implements SimClient, ClientActions {
  private static final long EPOCH = 1_000_000_000_000L;

  private static final long TUNE_MICROS = 10_000_000;
  private static final long REPORT_MICROS = 1_000_000;
  private static final long TUNING_CALL = Long.MAX_VALUE;

  private record Started(long micros, boolean isRead) {}

  private final Cluster cluster;
  private final World world;
  private final int endpoint;
  private final int sessions;
  private final Client client;
  private final Map<Long, Started> pending = new HashMap<>();
  private final Map<Integer, LatencyReport> reports = new TreeMap<>();
  private long calls;
  private int opened;
  private long wakeAt = Long.MAX_VALUE;

  final List<Long> writeMicros = new ArrayList<>();

  /** When each of those writes was made. */
  final List<Long> writtenAt = new ArrayList<>();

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
    event(() -> {
      if (operation.isRead()) {
        client.invokeUnordered(call % sessions, call, operation.encode());
      } else {
        client.invoke(call % sessions, call, operation.encode());
      }
    });
  }

  View view() {
    return client.view();
  }

  /** Does what {@code view tune --watch} does, from now on. */
  void tune() {
    view().members().forEach(member -> fetchViews(member.replica(), LatencyReport.QUESTION));
    world.schedule(world.now() + REPORT_MICROS, this::submitTuning);
    world.schedule(world.now() + TUNE_MICROS, this::tune);
  }

  private void submitTuning() {
    TuningRequest request = Tuning.proposalOrNull(view(), reports.values(), EPOCH + world.now());
    if (request != null) {
      event(() -> client.reconfigure(0, TUNING_CALL, request.encode(), TUNE_MICROS));
    }
  }

  @Override
  public void reported(LatencyReport report) {
    reports.put(report.replica(), report);
  }

  /** Forgets the calls of the warm-up. */
  void reset() {
    writeMicros.clear();
    writtenAt.clear();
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
    if (call == TUNING_CALL) {
      return;
    }
    Started started = Objects.requireNonNull(pending.remove(call));
    if (result.status() == ClientResult.Status.EXECUTED) {
      (started.isRead() ? readMicros : writeMicros).add(world.now() - started.micros());
      if (!started.isRead()) {
        writtenAt.add(started.micros());
      }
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
