package dev.lockstep.simulator.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.ledger.Tuning;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.message.TuningRequest;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.SimClient;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Whoever manages the group: a client with the managers' keys, who also sets up the machines of
 * those who join. What is to be changed, others say.
 */
public final class SimManager implements SimClient, ClientActions {
  private static final long EPOCH = 1_000_000_000_000L;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long HANDLE = 1;
  private static final long GRAIN = 20;

  /** Request timeouts for which the answer to a change is awaited. */
  private static final int CALL_TIMEOUTS = 24;

  private final Cluster cluster;
  private final World world;
  private final int place;
  private final ClientId id;
  private final Client client;
  private final Set<Object> issued = new HashSet<>();

  /** Words of learners that they have the state, by view and replica. */
  private final Map<Integer, Map<Integer, Signed>> ready = new TreeMap<>();

  private final Map<Integer, LatencyReport> reports = new TreeMap<>();

  private long calls;
  private long pending;
  private ViewChange.Result answer;
  private boolean lost;
  private long wakeAt = NEVER;

  public SimManager(Cluster cluster) {
    this.cluster = cluster;
    world = cluster.world();
    place = world.managersPlace();
    id = World.clientId(place);
    long patience = world.config().timing().requestTimeout();
    client =
        new Client(
            new ClientConfig(
                id,
                RunConfig.CLUSTER,
                world.config().view(),
                new ClientConfig.Timing(
                    patience * 5 / 4,
                    world.config().retransmitCap(),
                    patience,
                    NEVER,
                    patience * CALL_TIMEOUTS),
                world.crypto().secretDigest(0x3A6A6E),
                4),
            world.rules().quorum(),
            world.crypto().clientSigner(id),
            world.crypto(),
            this);
    cluster.setClient(place, this);
  }

  public void start() {
    event(() -> client.openSession(HANDLE));
  }

  // -------- what others want

  /** The newest view that was proved to this client. */
  public View view() {
    return client.view();
  }

  /** Whether the last request has no answer yet. */
  public boolean isWaiting() {
    return pending != 0;
  }

  /** The answer to the last request; null if there is none or it was lost. */
  public ViewChange.Result answerOrNull() {
    return answer;
  }

  /** Asks for a change that the given managers sign, with the words of its new members. */
  public void ask(ViewChange change, int... managers) {
    ask(request(change, managers));
  }

  /** What {@link #ask} would send. */
  public ViewChange.Request request(ViewChange change, int... managers) {
    return new ViewChange.Request(change, approvals(change, managers), words(change));
  }

  /** Asks for new reports, and submits what the earlier ones justify. Returns whether they do. */
  public boolean tune() {
    view().members().forEach(member -> fetchViews(member.replica(), LatencyReport.QUESTION));
    TuningRequest request = Tuning.proposalOrNull(view(), reports.values(), EPOCH + world.now());
    if (request != null) {
      submit(request.encode(), request);
    }
    return request != null;
  }

  /** Submits a tuning request that may break any of the conditions. */
  public void tuneBadly(Random random) {
    long time = EPOCH + world.now();
    TuningRequest request =
        RogueTuner.request(view(), Tuning.usable(view(), reports.values(), time), time, random);
    submit(request.encode(), request);
  }

  public void ask(ViewChange.Request request) {
    submit(request.encode(), request.change());
  }

  private void submit(Bytes operation, Object what) {
    answer = null;
    pending = ++calls;
    if (world.isTracing()) {
      world.trace(world.name(world.clientEndpoint(place)), "asks for " + what);
    }
    event(() ->
        client.reconfigure(
            HANDLE, pending, operation, world.config().timing().requestTimeout() * CALL_TIMEOUTS));
  }

  private List<Signed> approvals(ViewChange change, int... managers) {
    byte[] statement = Statements.viewChange(RunConfig.CLUSTER, change.hash());
    List<Signed> approvals = new ArrayList<>();
    for (int manager : managers) {
      approvals.add(new Signed(manager, world.crypto().managerSigner(manager).sign(statement)));
    }
    return approvals;
  }

  private List<Signed> words(ViewChange change) {
    Map<Integer, Signed> known = ready.getOrDefault(change.base(), Map.of());
    return change.members().stream()
        .filter(member -> known.containsKey(member.replica()))
        .map(member -> known.get(member.replica()))
        .toList();
  }

  /** Whether the learner said that it has the state of the newest view. */
  public boolean isReady(int replica) {
    return ready.getOrDefault(view().id(), Map.of()).containsKey(replica);
  }

  /** Asks everybody for newer views, and learners whether they are ready. */
  public void look() {
    Message.FetchViews fetch = new Message.FetchViews(view().id());
    view().members().forEach(member -> fetchViews(member.replica(), fetch));
    view().learners().forEach(learner -> fetchViews(learner.replica(), fetch));
  }

  // -------- events

  private void event(Runnable action) {
    client.onTime(world.now(), EPOCH + world.now());
    action.run();
    if (lost) {
      lost = false;
      client.reopenSession(HANDLE);
    }
    client.endTurn();
    long deadline = client.nextDeadline();
    long at = deadline == NEVER ? NEVER : Math.max(world.now() + GRAIN, deadline);
    if (at < wakeAt) {
      wakeAt = at;
      world.schedule(at, () -> wake(at));
    }
  }

  private void wake(long at) {
    if (wakeAt == at) {
      wakeAt = NEVER;
      event(() -> {});
    }
  }

  @Override
  public void receive(int replica, Message.ToClient message) {
    event(() -> client.onReply(replica, message));
    if (message instanceof Message.Views) {
      setUpMachines();
    }
  }

  /** Every machine is given the newest proofs, in case that it comes back with nothing. */
  private void setUpMachines() {
    for (int replica = 0; replica < world.replicas(); replica++) {
      ReplicaNode node = cluster.node(replica);
      if (!node.isIdle() || view().anyOrNull(replica) != null) {
        cluster.setUp(replica, client.chain());
      }
    }
  }

  @Override
  public void reconnected(int replica) {
    event(() -> client.onReconnect(replica));
  }

  // -------- what the core wants

  @Override
  public void send(int replica, Message.ClientRequest message) {
    if (issued.add(message.request().digest())) {
      world.saw(new Sighting.Issued(id, true, message.request()));
    }
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    cluster.network().send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void follow(View view) {
    world.saw(new Sighting.Followed(id, view));
    world.figures().happened("view-changed");
  }

  @Override
  public void ready(int replica, int view, Bytes word) {
    ready.computeIfAbsent(view, any -> new TreeMap<>()).put(replica, new Signed(replica, word));
  }

  @Override
  public void reported(LatencyReport report) {
    reports.put(report.replica(), report);
  }

  @Override
  public void completed(long call, ClientResult result) {
    if (call == pending) {
      pending = 0;
      answer = result.value() == null ? null : ViewChange.Result.decodeOrNull(result.value());
      if (world.isTracing()) {
        world.trace(world.name(world.clientEndpoint(place)), result.status() + " " + answer);
      }
    }
  }

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {}

  @Override
  public void sessionLost(long handle) {
    lost = true;
  }

  @Override
  public void sessionRefused(long handle) {
    if (client.sessionOf(HANDLE) == 0) {
      long later = world.now() + world.config().timing().requestTimeout();
      world.schedule(later, () -> event(() -> client.reopenSession(HANDLE)));
    }
  }
}
