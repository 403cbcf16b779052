package dev.lockstep.simulator.machine;

import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.Geography;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Directed links between endpoints: the replicas by their ids, then the clients. Channels are FIFO
 * and lose what is under way when they are made anew (RULES 24); faults make them worse than that.
 */
public final class SimNetwork {
  /** What a script wants to happen to a message. */
  public enum Fate {
    PASS,
    DROP,
    HOLD
  }

  /** A script that looks at every message before it is sent. */
  public interface Interceptor {
    Fate onSend(int from, int to, Message message);
  }

  private static final class Link {
    final int from;
    final int to;
    int base;

    /** When everything that was sent so far has left. */
    long sentBy;

    /** No message arrives before this, so that the channel stays FIFO. */
    long last;

    /** Goes up when the channel is made anew; what was sent before is lost. */
    int epoch;

    int cut;
    boolean dead;
    int loss;
    int duplication;
    int reordering;
    long delay;
    long heldUntil;

    Link(int from, int to, int base) {
      this.from = from;
      this.to = to;
      this.base = base;
    }
  }

  /** Whoever is at the endpoints. An event that somebody is too busy for comes again. */
  interface Endpoints {
    void arrive(int from, int to, Message message, EventQueue.Event event);

    /** A frame of a call through a contact arrives, or with null a client's new connection. */
    void arriveForContacts(int from, int to, ContactFrame frameOrNull, EventQueue.Event event);

    /** A frame of the storage arrives. False if nobody is there to take it. */
    boolean frame(int from, int to, byte[] frame, EventQueue.Event event);

    /** A frame to or from the peer is lost, so the replica's open questions to it fail. */
    void lostFrame(int replica, int peer);

    /** A correct replica's reply is on its way to a client. */
    void overhear(int from, int to, Message.Reply reply);

    /** The channel to the peer was made anew. */
    void reconnected(int endpoint, int peer, EventQueue.Event event);

    /** The replica's channel to the peer was closed, and may have been made anew since. */
    void closed(int replica, int peer, EventQueue.Event event);
  }

  private static final class Arrival implements EventQueue.Event {
    private final Link link;
    private final int epoch;
    private final Consumer<EventQueue.Event> handing;

    Arrival(Link link, Consumer<EventQueue.Event> handing) {
      this.link = link;
      this.epoch = link.epoch;
      this.handing = handing;
    }

    @Override
    public void happen() {
      if (link.epoch == epoch) {
        handing.accept(this);
      }
    }
  }

  private final class Reconnected implements EventQueue.Event {
    private final int endpoint;
    private final int peer;

    Reconnected(int endpoint, int peer) {
      this.endpoint = endpoint;
      this.peer = peer;
    }

    @Override
    public void happen() {
      receivers.reconnected(endpoint, peer, this);
    }
  }

  private final World world;
  private final Endpoints receivers;
  private final SplittableRandom random;
  private final int jitter;

  /** Null if the distance alone gives the times of the links. */
  private final Geography sites;

  private final int bytesPerMicro;

  /** Null if messages are passed on as they are. */
  private final Wire wire;

  private final int endpoints;
  private final Link[] links;
  private final List<TargetedLoss> targeted = new ArrayList<>();
  private int leaderless;
  private Interceptor interceptor;
  private boolean closesLinks;

  SimNetwork(World world, Endpoints receivers) {
    this.world = world;
    this.receivers = receivers;
    endpoints = world.replicas() + world.clientPlaces();
    RunConfig config = world.config();
    this.random = RunConfigDraw.stream(config.seed(), "network");
    RunConfig.Distance distance = config.network().distance();
    this.jitter = distance.jitter;
    sites = config.network().geographyOrNull();
    this.bytesPerMicro = distance.bytesPerMicro;
    this.wire = config.network().codec() ? new Wire(config.view().codecLimits()) : null;
    SplittableRandom geography = RunConfigDraw.stream(config.seed(), "geography");
    links = new Link[endpoints * endpoints];
    for (int from = 0; from < endpoints; from++) {
      for (int to = 0; to < endpoints; to++) {
        // Most links are short; a few are as long as the distance allows.
        int spread = distance.baseMax - distance.baseMin;
        int base = distance.baseMin + (int) (spread * Math.pow(geography.nextDouble(), 2));
        if (sites != null) {
          base = sites.oneWayMicros(from, to, world.replicas());
        }
        links[from * endpoints + to] = new Link(from, to, base);
      }
    }
  }

  public void intercept(Interceptor script) {
    this.interceptor = script;
  }

  private Link link(int from, int to) {
    return links[from * endpoints + to];
  }

  // ---- sending

  public void send(int from, int to, Message message) {
    send(from, to, message, world.now());
  }

  /**
   * Sends a message.
   *
   * @param at when it leaves
   */
  void send(int from, int to, Message message, long at) {
    if (to < 0 || to >= endpoints) {
      return;
    }
    Message carried = wire == null ? message : wire.carry(message, world.isCorrect(from));
    if (carried == null) {
      return;
    }
    if (interceptor != null) {
      Fate fate = interceptor.onSend(from, to, carried);
      if (fate != Fate.PASS) {
        world.traceMessage(fate == Fate.DROP ? "drops" : "holds", from, to, carried);
        return;
      }
    }
    Link link = link(from, to);
    if (link.cut > 0 || link.dead || isTargeted(from, to, carried) || isHit(link.loss)) {
      world.traceMessage("loses", from, to, carried);
      if (carried instanceof Message.Push && !link.dead) {
        // Nobody repeats a push, and a real channel loses one only when it breaks.
        announce(to, from);
      }
      return;
    }
    transmit(link, carried, at);
    if (isHit(link.duplication)) {
      transmit(link, carried, at);
    }
    if (world.config().workload().repeats()
        && carried instanceof Message.Reply reply
        && world.isCorrect(from)) {
      receivers.overhear(from, to, reply);
    }
  }

  /** The client makes a new connection to the replica, for which it may get an offer. */
  public void connect(int client, int replica) {
    Link link = link(client, replica);
    if (link.cut == 0 && !link.dead) {
      transmit(
          link, 0, world.now(), event -> receivers.arriveForContacts(client, replica, null, event));
    }
  }

  public void send(int from, int to, ContactFrame frame) {
    send(from, to, frame, world.now());
  }

  /** It goes through its bytes and meets the faults of its link, but no script sees it. */
  void send(int from, int to, ContactFrame frame, long at) {
    byte[] bytes = ContactCodec.encode(frame);
    ContactFrame carried = ContactCodec.decode(bytes);
    if (carried == null) {
      throw new Violation("CODEC", "a frame is refused: " + frame);
    }
    Link link = link(from, to);
    if (link.cut > 0 || link.dead || isHit(link.loss)) {
      return;
    }
    for (int copies = isHit(link.duplication) ? 2 : 1; copies > 0; copies--) {
      transmit(
          link, bytes.length, at, event -> receivers.arriveForContacts(from, to, carried, event));
    }
  }

  /** Sends a frame of the storage. Like TCP, a link loses one only when it is cut. */
  void sendFrame(int from, int to, byte[] frame, long at) {
    Link link = link(from, to);
    long arrival = Math.max(at, link.heldUntil) + link.base + frame.length / bytesPerMicro;
    world.schedule(
        arrival,
        new EventQueue.Event() {
          @Override
          public void happen() {
            if (link.cut > 0 || link.dead || !receivers.frame(from, to, frame, this)) {
              receivers.lostFrame(from, to);
              receivers.lostFrame(to, from);
            }
          }
        });
  }

  /** Puts a message on its way, whatever the faults. */
  public void transmit(int from, int to, Message message) {
    transmit(link(from, to), message, world.now());
  }

  private boolean isHit(int perMillion) {
    return perMillion > 0 && random.nextInt(1_000_000) < perMillion;
  }

  private void transmit(Link link, Message message, long leaves) {
    transmit(
        link,
        Costs.bytes(message),
        leaves,
        event -> receivers.arrive(link.from, link.to, message, event));
  }

  private void transmit(Link link, long bytes, long leaves, Consumer<EventQueue.Event> handing) {
    // What is long takes its time, and holds up what follows it.
    link.sentBy = Math.max(leaves, link.sentBy) + bytes / bytesPerMicro;
    long delay = link.base + jitter(link);
    if (link.delay > 0) {
      delay += random.nextLong(link.delay);
    }
    delay += LinkLags.micros(world, link.from, link.to);
    long at = Math.max(link.sentBy, link.heldUntil) + delay;
    if (link.reordering > 0) {
      at += random.nextInt(link.reordering);
    } else {
      at = Math.max(at, link.last);
      link.last = at;
    }
    world.schedule(at, new Arrival(link, handing));
  }

  private long jitter(Link link) {
    if (sites != null) {
      return random.nextLong(1 + (long) link.base * sites.jitterPercent() / 100);
    }
    long micros = random.nextInt(jitter);
    if ((random.nextInt() & 31) == 0) {
      // A heavier tail than the uniform jitter: scheduling, retransmissions of the transport.
      micros += random.nextInt(jitter * 8);
    }
    return micros;
  }

  private boolean isTargeted(int from, int to, Message message) {
    if (leaderless > 0 && (message instanceof Message.Propose || message instanceof Message.Sync)) {
      return true;
    }
    if (targeted.isEmpty() || to >= world.replicas() || from >= world.replicas()) {
      return false;
    }
    for (TargetedLoss loss : targeted) {
      if (loss.takes(to, message)) {
        return true;
      }
    }
    return false;
  }

  // ---- faults

  /** Switches a fault of the links on or off. */
  public void apply(FaultEvent event, boolean on) {
    int sign = on ? 1 : -1;
    switch (event.fault()) {
      case LOSS -> forTouched(event, link -> link.loss += (int) (sign * event.amount()));
      case DUPLICATION ->
          forTouched(event, link -> link.duplication += (int) (sign * event.amount()));
      case REORDERING ->
          forTouched(event, link -> link.reordering += (int) (sign * event.amount()));
      case DELAY -> forTouched(event, link -> link.delay += sign * event.amount());
      case PARTITION, ISOLATION, ONE_WAY -> cut(event, sign);
      case LEADERLESS -> leaderless += sign;
      case STALL -> {
        if (on) {
          forPairs(
              event,
              (a, b) -> {
                hold(link(a, b), event.until());
                hold(link(b, a), event.until());
              });
        }
      }
      case TARGETED -> {
        if (on) {
          targeted.add(new TargetedLoss(event));
        } else {
          targeted.removeIf(active -> active.event() == event);
        }
      }
      default -> throw new IllegalArgumentException("not a fault of the network: " + event);
    }
  }

  private void cut(FaultEvent event, int sign) {
    boolean both = event.fault() != Fault.ONE_WAY;
    forPairs(
        event,
        (a, b) -> {
          link(a, b).cut += sign;
          if (both) {
            link(b, a).cut += sign;
          }
          if (sign < 0) {
            announceReconnect(a, b);
          } else if (both) {
            announceClosed(a, b);
            announceClosed(b, a);
          }
        });
  }

  private static void hold(Link link, long until) {
    link.heldUntil = Math.max(link.heldUntil, until);
  }

  private interface OnLink {
    void accept(Link link);
  }

  private interface OnPair {
    void accept(int a, int b);
  }

  /** All links that start or end at one of the targets. */
  private void forTouched(FaultEvent event, OnLink action) {
    for (Link link : links) {
      if (isIn(event.targets(), link.from) || isIn(event.targets(), link.to)) {
        action.accept(link);
      }
    }
  }

  private static boolean isIn(long mask, int endpoint) {
    return endpoint < 64 && (mask >>> endpoint & 1) != 0;
  }

  private void forPairs(FaultEvent event, OnPair action) {
    for (int a = 0; a < world.replicas(); a++) {
      for (int b = 0; b < world.replicas(); b++) {
        if (a != b && isIn(event.targets(), a) && isIn(event.peers(), b)) {
          action.accept(a, b);
        }
      }
    }
  }

  /** Channels between targets and peers are made anew; everything under way on them is lost. */
  public void reconnect(FaultEvent event) {
    forPairs(event, this::reset);
    if (event.peers() == (1L << world.replicas()) - 1) {
      for (int replica = 0; replica < world.replicas(); replica++) {
        for (int client = world.replicas(); client < endpoints; client++) {
          if (isIn(event.targets(), replica)) {
            reset(replica, client);
          }
        }
      }
    }
  }

  public void reset(int a, int b) {
    forget(link(a, b));
    forget(link(b, a));
    announceReconnect(a, b);
  }

  /** Both ends will soon notice that their channel was made anew. */
  public void announceReconnect(int a, int b) {
    announce(a, b);
    announce(b, a);
  }

  /**
   * A process listens now. The other replicas will soon notice, and its clients if it came back.
   */
  void announceStart(int replica, boolean isRestart) {
    for (int endpoint = 0; endpoint < endpoints; endpoint++) {
      if (endpoint >= world.replicas()) {
        if (isRestart) {
          announce(endpoint, replica);
        }
      } else if (endpoint != replica && !isCut(endpoint, replica)) {
        announceReconnect(endpoint, replica);
      }
    }
  }

  private void announce(int endpoint, int peer) {
    world.schedule(
        world.now() + 100 + world.hardware().nextInt(1_000), new Reconnected(endpoint, peer));
  }

  /** From now on replicas notice crashes and partitions as closed links, not only as silence. */
  public void closeLinksOnFaults() {
    closesLinks = true;
  }

  private void announceClosed(int replica, int peer) {
    boolean cares = replica < world.replicas() || world.config().origin().contacts();
    if (closesLinks && replica != peer && peer < world.replicas() && cares) {
      world.schedule(
          world.now() + link(peer, replica).base,
          new EventQueue.Event() {
            @Override
            public void happen() {
              receivers.closed(replica, peer, this);
            }
          });
    }
  }

  public boolean isCut(int from, int to) {
    return link(from, to).cut > 0;
  }

  private void forget(Link link) {
    link.epoch++;
    link.last = world.now();
    link.sentBy = world.now();
  }

  /** The process at the endpoint is gone; what was on its way to it is lost. */
  void losePending(int endpoint) {
    for (int from = 0; from < endpoints; from++) {
      forget(link(from, endpoint));
      announceClosed(from, endpoint);
    }
  }

  /** From now on every message between this site and another takes so much longer. */
  public void slowDown(int site, int micros) {
    for (Link link : links) {
      boolean leaves = sites.site(link.from, world.replicas()) == site;
      link.base += leaves != (sites.site(link.to, world.replicas()) == site) ? micros : 0;
    }
  }

  /** Nothing arrives on this link any more, for the whole run. */
  public void kill(int from, int to) {
    link(from, to).dead = true;
  }

  /** Cuts or mends the channel between two endpoints, for scripts. */
  public void setCut(int a, int b, boolean cut) {
    link(a, b).cut = cut ? 1 : 0;
    link(b, a).cut = cut ? 1 : 0;
    if (cut) {
      announceClosed(a, b);
      announceClosed(b, a);
    } else {
      reset(a, b);
    }
  }

  /** The end of all transient faults. */
  void calm() {
    targeted.clear();
    leaderless = 0;
    for (Link link : links) {
      boolean wasCut = link.cut > 0;
      link.cut = 0;
      link.loss = 0;
      link.duplication = 0;
      link.reordering = 0;
      link.delay = 0;
      link.heldUntil = 0;
      if (wasCut) {
        announceReconnect(link.from, link.to);
      }
    }
  }
}
