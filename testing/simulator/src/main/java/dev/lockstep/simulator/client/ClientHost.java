package dev.lockstep.simulator.client;

import dev.lockstep.network.contact.ContactClient;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.Bundler;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.client.Invocation;
import dev.lockstep.protocol.client.Lane;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.SimNetwork;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.Pace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One process of a correct client around the real {@link Client} core, with some sessions: one that
 * is closed, opened anew and watched, and others beside it.
 */
final class ClientHost implements ClientActions, ContactClient.Host {
  private static final long EPOCH = 1_000_000_000_000L;

  /** The handle of the first session; those of the others follow. */
  private static final int FIRST = 1;

  private static final int QUEUED_CALLS = 64;

  private static final int LANES = 4;

  /** One call in so many has a comparator, where its lane can have a session of its own. */
  private static final int COMPARED = 32;

  private final World world;
  private final SimNetwork network;
  private final int place;
  private final ClientId id;
  private final ClientNode node;
  private final Client client;
  private final ContactClient contacts;
  private final Set<Integer> connected = new HashSet<>();
  private final long patience;
  private final long callTimeout;

  /** Null if each call is a request. Its lanes share the first session. */
  private final Bundler bundler;

  private final Lane[] lanes = new Lane[LANES];
  private final Set<Digest> issued = new HashSet<>();

  /** Instance, position and index of each push that was accepted. */
  private final Set<List<Number>> pushed = new HashSet<>();

  /** By handle: the session of an earlier process that is closed with the OPEN, or 0. */
  private final long[] closes;

  /** By handle: whether the group knows the session no longer. */
  private final boolean[] lost;

  /** By call that has not ended: its handle. */
  private final Map<Long, Long> handles = new HashMap<>();

  /** The reply that the core is handling, or null. */
  private Message.Reply heard;

  private boolean stopped;

  /**
   * Makes a process.
   *
   * @param sessions how many it has at the same time
   * @param process number of the process of this client; each has its own nonces
   * @param callTimeout after which a call is given up; {@link Long#MAX_VALUE} for never
   */
  ClientHost(
      Cluster cluster, int place, ClientNode node, int sessions, int process, long callTimeout) {
    world = cluster.world();
    network = cluster.network();
    this.place = place;
    this.node = node;
    closes = new long[FIRST + sessions];
    lost = new boolean[FIRST + sessions];
    id = World.clientId(place);
    patience = world.config().timing().requestTimeout();
    ClientConfig.Timing timing =
        new ClientConfig.Timing(
            patience * 5 / 4,
            world.config().retransmitCap(),
            patience,
            callTimeout,
            // Longer than the longest timeout, after which it is forwarded; yet short, since the
            // group holds what it knows of an OPEN until then, and only a few per client.
            patience * 24);
    client =
        new Client(
            new ClientConfig(
                id,
                world.domains().now(),
                world.config().view(),
                timing,
                world.crypto().secretDigest(1_000_003L * (place + 1) + process),
                QUEUED_CALLS,
                enrol()),
            world.rules().quorum(),
            world.rules().progress(),
            world.crypto().clientSigner(id),
            world.crypto(),
            this);
    contacts =
        new ContactClient(client, this, world.flaw().contacts(), timing.retransmitMicros(), place);
    this.callTimeout = callTimeout;
    bundler = world.config().workload().bundles() ? new Bundler(client, FIRST, any -> {}) : null;
    Arrays.setAll(lanes, lane -> new Lane(FIRST + 1 + lane));
  }

  private Bytes enrol() {
    if (!world.config().view().hasAccessPolicy()) {
      return Bytes.EMPTY;
    }
    Endorsement claims =
        Consortium.claims(Consortium.ACME, Long.MAX_VALUE, List.of(Consortium.WORKER));
    return world.enrol(id, Consortium.ACME, claims).encode();
  }

  // ---- events

  private void before() {
    client.onTime(world.now(), EPOCH + world.now());
  }

  /** Does what may not be done within an event of the core. */
  private void after() {
    for (int handle = FIRST; handle < lost.length; handle++) {
      if (lost[handle]) {
        lost[handle] = false;
        client.reopenSession(handle);
      }
    }
    if (bundler != null) {
      bundler.endTurn();
      node.arm(bundler.nextDeadline());
    }
    contacts.endTurn(world.now());
    node.arm(contacts.nextDeadline());
    client.endTurn();
    node.arm(client.nextDeadline());
  }

  /**
   * Opens all sessions.
   *
   * @param earlier those of an earlier process, which are closed; 0 for none
   */
  void open(long[] earlier) {
    connectToNew(client.view());
    if (world.config().workload().pushes()) {
      before();
      client.listenForPushes();
      world.saw(new Sighting.Listens(id));
    }
    for (int handle = FIRST; handle < closes.length; handle++) {
      open(handle, earlier[handle]);
    }
  }

  private void connectToNew(View view) {
    for (View.Member member : view.members()) {
      if (!connected.contains(member.replica())) {
        connect(member.replica());
      }
    }
  }

  private void connect(int replica) {
    if (world.config().origin().contacts()) {
      connected.add(replica);
      contacts.onConnected(replica);
      network.connect(world.clientEndpoint(place), replica);
    }
  }

  private void open(int handle, long earlier) {
    closes[handle] = earlier;
    before();
    client.openSession(handle, earlier);
    after();
  }

  /** The first session is not needed any more; another one takes its place. */
  void replace() {
    before();
    client.closeSession(FIRST);
    after();
    open(FIRST, 0);
  }

  /** The first session is closed and opened anew in one. */
  void reopen() {
    reopen(FIRST);
  }

  private void reopen(int handle) {
    before();
    client.reopenSession(handle);
    after();
  }

  void invoke(long call, Bytes operation, boolean unordered) {
    if (bundler != null) {
      bundler.add(invocation(call, operation, unordered));
      node.arm(world.now()); // others of its burst come before that
      return;
    }
    long handle = handleFor(call);
    handles.put(call, handle);
    before();
    if (unordered) {
      client.invokeUnordered(handle, call, operation);
    } else {
      client.invoke(handle, call, operation);
    }
    after();
  }

  /** In a quiet run the sessions stand for separate programs, so one does not wait for another. */
  private long handleFor(long call) {
    long handle = FIRST + call % (closes.length - FIRST);
    boolean isTaken = world.config().pace() != Pace.STEADY && handles.containsValue(handle);
    return isTaken ? FIRST + (call + 1) % (closes.length - FIRST) : handle;
  }

  private Invocation invocation(long call, Bytes operation, boolean unordered) {
    Lane lane = lanes[(int) (call % LANES)];
    boolean compared = lane.handle() < closes.length && call / LANES % COMPARED == COMPARED / 4;
    return new Invocation(
        lane,
        unordered ? Request.Kind.UNORDERED : Request.Kind.ORDERED,
        operation.array(),
        compared ? Bytes::equals : null,
        null,
        callTimeout == Long.MAX_VALUE ? callTimeout : world.now() + callTimeout) {
      @Override
      protected void onEnded(ClientResult.Status status, byte[] resultOrNull) {
        ended(
            call, new ClientResult(status, resultOrNull == null ? null : new Bytes(resultOrNull)));
      }
    };
  }

  void receive(int replica, Message.ToClient message) {
    before();
    hear(replica, message);
    after();
  }

  void receive(int replica, ContactFrame frame) {
    before();
    contacts.onFrame(replica, frame);
    after();
  }

  @Override
  public void deliver(int replica, Message.Reply reply) {
    hear(replica, reply);
  }

  private void hear(int replica, Message.ToClient message) {
    world.saw(new Sighting.Heard(id, replica, message));
    heard =
        message instanceof TentativeReply tentative
            ? tentative.reply()
            : message instanceof LeasedReply leased
                ? leased.reply()
                : message instanceof Message.Reply reply ? reply : null;
    client.onReply(replica, message);
    heard = null;
  }

  void reconnected(int replica) {
    before();
    connect(replica);
    client.onReconnect(replica);
    after();
  }

  void disconnected(int replica) {
    contacts.onDisconnected(replica);
    wake();
  }

  void wake() {
    before();
    after();
  }

  /** The process is gone. */
  void stop() {
    stopped = true;
  }

  /** The id of the first session, or 0. */
  long session() {
    return client.sessionOf(FIRST);
  }

  /** The ids of all sessions by their handles, 0 for those that are not open. */
  long[] sessions() {
    long[] ids = new long[closes.length];
    for (int handle = FIRST; handle < ids.length; handle++) {
      ids[handle] = client.sessionOf(handle);
    }
    return ids;
  }

  // ---- what the core wants

  @Override
  public boolean isConnected(int replica) {
    return replica >= world.replicas() || !network.isCut(world.clientEndpoint(place), replica);
  }

  @Override
  public void send(int replica, Message.ClientRequest message) {
    issue(message.request());
    network.send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public boolean sendThroughContact(Message.ClientRequest message) {
    issue(message.request());
    return contacts.send(message, world.now());
  }

  @Override
  public void send(int replica, ContactFrame frame) {
    network.send(world.clientEndpoint(place), replica, frame);
  }

  private void issue(Request request) {
    if (issued.add(request.digest())) {
      world.saw(new Sighting.Issued(id, true, request));
      if (request.kind() == Request.Kind.OPEN) {
        node.onOpen();
      }
    }
  }

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    network.send(world.clientEndpoint(place), replica, message);
  }

  @Override
  public void follow(View view) {
    world.saw(new Sighting.Followed(id, view));
    connectToNew(view);
  }

  @Override
  public void pushed(Message.Push push) {
    world.saw(new Sighting.Pushed(id, push));
    if (!pushed.add(List.of(push.instance(), push.position(), push.index()))) {
      throw new Violation("PUSH", id + " was told twice of " + push);
    }
  }

  @Override
  public void pushesMissed() {
    world.saw(new Sighting.PushesMissed(id));
  }

  @Override
  public void completed(long call, ClientResult result) {
    handles.remove(call);
    // The answer to an OPEN completes the calls of the session that it closes.
    if (result.status() == ClientResult.Status.EXECUTED
        && heard != null
        && heard.outcome() == Outcome.EXECUTED) {
      world.saw(new Sighting.Completed(id, heard));
    }
    if (bundler == null) {
      ended(call, result);
    } else {
      bundler.onCompleted(call, result);
    }
  }

  private void ended(long call, ClientResult result) {
    switch (result.status()) {
      case EXECUTED -> node.onResult(call, result.value());
      case CONFLICT ->
          throw new Violation("CLIENT", "another request took the place of call " + call);
      case NOT_EXECUTED, REFUSED, BUSY -> {
        world.saw(new Sighting.Denied(id, call));
        node.onUnknown(call, result.status().name());
      }
      default -> node.onUnknown(call, result.status().name());
    }
  }

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {
    closes[(int) handle] = 0;
    if (handle == FIRST) {
      node.onOpened(opened.session());
    }
  }

  @Override
  public void sessionLost(long handle) {
    lost[(int) handle] = true;
    if (bundler != null) {
      bundler.onSessionOver(handle);
    }
    if (handle == FIRST) {
      node.onOpening();
    }
  }

  @Override
  public void sessionRefused(long handle) {
    long kept = client.sessionOf(handle);
    if (kept == 0) {
      world.schedule(world.now() + patience, () -> tryAgain((int) handle));
    }
    if (handle == FIRST) {
      if (kept == 0) {
        node.onOpening();
      } else {
        node.onOpened(kept);
      }
    }
  }

  private void tryAgain(int handle) {
    if (stopped) {
      return;
    }
    if (closes[handle] == 0) {
      reopen(handle);
      return;
    }
    // A plain reopening would forget what is to be closed, and leave it behind for ever.
    before();
    client.closeSession(handle);
    after();
    open(handle, closes[handle]);
  }
}
