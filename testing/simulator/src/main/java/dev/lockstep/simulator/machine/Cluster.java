package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Tracer;
import dev.lockstep.simulator.adversary.Adversary;
import dev.lockstep.simulator.adversary.Conspiracy;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import dev.lockstep.simulator.plan.Pace;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A simulated cluster: its replicas and clients, and the network between them, in a {@link World}.
 * The mechanics, without a plan of what happens: {@code run} adds a random plan, {@code script} one
 * that a test has written. One thread.
 */
public final class Cluster {
  /** Virtual time between two calls of an adversary's timer. */
  private static final long ADVERSARY_PERIOD = 20_000;

  private final World world;
  private final SimNetwork network;
  private final ReplicaNode[] nodes;

  /** By replica; null for those that are correct. */
  private final ByzantineHost[] hosts;

  /** By place; null where a script has not put one yet. */
  private final SimClient[] clients;

  public Cluster(RunConfig config, Variant variant, List<Observer> observers, Tracer tracer) {
    this(config, variant, observers, tracer, Map.of(), 0);
  }

  /**
   * Makes a cluster.
   *
   * @param variant of the protocol that all correct replicas follow
   * @param tracer null for none
   * @param scripted behaviours that are not made by name
   * @param moreClients places for clients that a script will add
   */
  public Cluster(
      RunConfig config,
      Variant variant,
      List<Observer> observers,
      Tracer tracer,
      Map<Integer, Adversary> scripted,
      int moreClients) {
    int managers = config.joiners() > 0 ? 1 : 0;
    clients =
        new SimClient
            [config.workload().clients()
                + config.clientAdversaries().size()
                + moreClients
                + managers];
    Set<Integer> byzantine = new TreeSet<>(config.adversaries().keySet());
    byzantine.addAll(scripted.keySet());
    world = new World(config, variant, observers, tracer, byzantine, clients.length);
    network = new SimNetwork(world, new Endpoints());
    nodes = new ReplicaNode[config.machines()];
    hosts = new ByzantineHost[nodes.length];
    makeReplicas(scripted);
  }

  private void makeReplicas(Map<Integer, Adversary> scripted) {
    SplittableRandom malice = RunConfigDraw.stream(world.config().seed(), "malice");
    Conspiracy conspiracy = new Conspiracy();
    conspiracy.timeoutMicros = world.config().timing().requestTimeout();
    conspiracy.obstructsFrom = world.config().pace() == Pace.STEADY ? 0 : world.config().healAt();
    for (int id = 0; id < nodes.length; id++) {
      if (!world.isByzantine(id)) {
        nodes[id] = new ReplicaNode(world, network, id, 0, null);
        continue;
      }
      List<Adversary> behaviours = new ArrayList<>();
      if (scripted.containsKey(id)) {
        behaviours.add(scripted.get(id));
      } else {
        for (String name : world.config().adversaries().get(id)) {
          behaviours.add(Adversaries.create(name));
        }
      }
      hosts[id] = new ByzantineHost(world, network, conspiracy, id, behaviours, malice.split());
      nodes[id] = hosts[id].core(0);
      conspiracy.signers.put(id, world.crypto().replicaSigner(id));
    }
  }

  /** Starts the processes of all members, one shortly after the other. */
  public void start() {
    for (int id = 0; id < world.config().replicas(); id++) {
      long at = world.now() + world.hardware().nextInt(2_000);
      if (hosts[id] != null) {
        ByzantineHost host = hosts[id];
        world.schedule(at, () -> startAdversary(host));
      } else {
        world.schedule(at, nodes[id]::start);
      }
    }
  }

  /**
   * The replica may start from now on, if it has not, and trusts these views when it has none of
   * its own.
   */
  public void setUp(int id, List<CertifiedView> views) {
    boolean joins = nodes[id].isIdle();
    if (hosts[id] == null) {
      nodes[id].setUp(views);
      return;
    }
    hosts[id].setUp(views);
    if (joins) {
      startAdversary(hosts[id]);
    }
  }

  private void startAdversary(ByzantineHost host) {
    host.start();
    world.schedule(
        world.now() + ADVERSARY_PERIOD,
        new EventQueue.Event() {
          @Override
          public void happen() {
            host.onTimer();
            world.schedule(world.now() + ADVERSARY_PERIOD, this);
          }
        });
  }

  // ---- who is there

  /** Time, chance, and those who watch. */
  public World world() {
    return world;
  }

  public SimNetwork network() {
    return network;
  }

  public ReplicaNode node(int id) {
    return nodes[id];
  }

  /** Those that were set up. */
  public List<ReplicaNode> correctNodes() {
    List<ReplicaNode> correct = new ArrayList<>();
    for (int id = 0; id < nodes.length; id++) {
      if (hosts[id] == null && !nodes[id].isIdle()) {
        correct.add(nodes[id]);
      }
    }
    return correct;
  }

  /** Highest instance that a correct replica delivered. */
  public long decisions() {
    long highest = 0;
    for (int id = 0; id < nodes.length; id++) {
      if (hosts[id] == null) {
        highest = Math.max(highest, nodes[id].machine().highestDelivered());
      }
    }
    return highest;
  }

  /** Puts a client at its place; places are counted from 0. */
  public void setClient(int place, SimClient client) {
    clients[place] = client;
  }

  // ---- faults

  /**
   * Whether this replica may lose its votes now: it counts against f until it has recovered, like
   * Byzantine replicas and wrong clocks.
   */
  public boolean mayLoseVotes(int id) {
    Set<Integer> wrongClocks = world.config().wrongClocks();
    int faulty = 0;
    for (int other = 0; other < nodes.length; other++) {
      if (other != id && hosts[other] == null && nodes[other].machine().disk().isDamaged()) {
        return false; // it may hold the last good copy of a record
      }
      if (other != id
          && (hosts[other] != null
              || nodes[other].machine().isAmnesiac()
              || nodes[other].isGone()
              || wrongClocks.contains(other))) {
        faulty++;
      }
    }
    return hosts[id] == null
        && !wrongClocks.contains(id)
        && faulty + 1 <= world.config().view().faults();
  }

  /** The machine loses power, or only its process dies if more than f would lose their votes. */
  public void cutPower(ReplicaNode node, long until) {
    if (world.config().durable() || mayLoseVotes(node.id())) {
      node.powerCycle(until);
    } else {
      node.kill(until);
    }
  }

  /** The run is over. Unwinds the tasks that are blocked, each of which holds a thread. */
  public void close() {
    for (int id = 0; id < nodes.length; id++) {
      if (hosts[id] == null) {
        nodes[id].close();
      } else {
        hosts[id].close();
      }
    }
  }

  /** Ends all transient faults. */
  public void heal() {
    world.heal();
    world.trace("world", "heals");
    network.calm();
    for (int id = 0; id < nodes.length; id++) {
      if (hosts[id] == null) {
        nodes[id].machine().resume();
        nodes[id].start();
      }
    }
    world.saw(new Sighting.Healed());
  }

  // ---- what the network brings

  private final class Endpoints implements SimNetwork.Endpoints {
    @Override
    public void arrive(int from, int to, Message message, EventQueue.Event event) {
      if (to >= nodes.length) {
        SimClient client = clients[to - nodes.length];
        if (client != null && from < nodes.length) {
          world.traceMessage("<-", to, from, message);
          client.receive(from, (Message.ToClient) message);
        }
        return;
      }
      if (hosts[to] == null && nodes[to].defers(from, event)) {
        return;
      }
      world.traceMessage("<-", to, from, message);
      SimReplica replica = hosts[to] != null ? hosts[to] : nodes[to].process();
      if (from < nodes.length) {
        replica.receive(from, (Message.ReplicaMessage) message);
      } else {
        replica.receiveFromClient(
            World.clientId(from - nodes.length), (Message.FromClient) message);
      }
    }

    @Override
    public void arriveForContacts(
        int from, int to, ContactFrame frameOrNull, EventQueue.Event event) {
      if (to < nodes.length && hosts[to] == null && nodes[to].defers(from, event)) {
        return;
      }
      if (world.isTracing()) {
        String what = frameOrNull == null ? "connects" : frameOrNull.getClass().getSimpleName();
        world.trace(world.name(to), "<- " + world.name(from) + " " + what);
      }
      if (to >= nodes.length) {
        clients[to - nodes.length].receive(from, frameOrNull);
      } else {
        SimReplica replica = hosts[to] != null ? hosts[to] : nodes[to].process();
        replica.receiveForContacts(from, frameOrNull);
      }
    }

    @Override
    public boolean frame(int from, int to, byte[] frame, EventQueue.Event event) {
      return nodes[to].takeFrame(from, frame, event);
    }

    @Override
    public void lostFrame(int replica, int peer) {
      if (nodes[replica].isUp()) {
        nodes[replica].process().loseFrames(peer);
      }
    }

    @Override
    public void overhear(int from, int to, Message.Reply reply) {
      for (ByzantineHost host : hosts) {
        if (host != null) {
          host.overhear(from, World.clientId(to - nodes.length), reply);
        }
      }
    }

    @Override
    public void reconnected(int endpoint, int peer, EventQueue.Event event) {
      if (peer >= nodes.length) {
        return;
      }
      if (!nodes[peer].isRunning()) {
        return;
      }
      if (endpoint >= nodes.length) {
        SimClient client = clients[endpoint - nodes.length];
        if (client != null) {
          client.reconnected(peer);
        }
      } else if (hosts[endpoint] != null) {
        hosts[endpoint].reconnected(peer);
      } else if (!nodes[endpoint].defers(SimLoop.TASK, event)) {
        nodes[endpoint].process().reconnected(peer);
      }
    }

    @Override
    public void closed(int replica, int peer, EventQueue.Event event) {
      boolean isStillClosed = !nodes[peer].isRunning() || network.isCut(peer, replica);
      if (replica >= nodes.length) {
        if (isStillClosed && clients[replica - nodes.length] != null) {
          clients[replica - nodes.length].disconnected(peer);
        }
        return;
      }
      if (!isStillClosed || !nodes[replica].isRunning()) {
        return;
      }
      if (hosts[replica] == null && !nodes[replica].defers(SimLoop.TASK, event)) {
        nodes[replica].process().disconnected(peer);
      }
    }
  }
}
