package dev.lockstep.replica.runtime;

import dev.lockstep.network.contact.ContactServer;
import dev.lockstep.protocol.port.Event;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a replica counts, from any thread, and how it appears among the metrics. */
public final class ReplicaCounters {
  private static final Event[] EVENTS = Event.values();
  private static final String EVENTS_METER = "lockstep.protocol.events";
  private static final String BAD_MESSAGES_METER = "lockstep.peer.bad.messages";

  /** What one replica has caused. */
  private record Peer(int id, LongAdder[] events, LongAdder badMessages) {}

  private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();

  private final Set<Integer> configured;
  private Set<Integer> lastView = Set.of();
  private Set<Integer> beforeLastView = Set.of();

  /** By event, those that no known replica caused. */
  private final LongAdder[] otherEvents = perEvent();

  /** Null before {@link #bindTo}. */
  private MeterRegistry boundOrNull;

  public final Latencies latencies = new Latencies();

  private final Map<ContactServer.Event, LongAdder> contactEvents =
      new EnumMap<>(ContactServer.Event.class);
  private final LongAdder badClientMessages = new LongAdder();
  private final LongAdder refusedRequests = new LongAdder();
  private final LongAdder refusedForSpace = new LongAdder();
  private final LongAdder clientsHeld = new LongAdder();
  private final LongAdder clientsUnread = new LongAdder();
  private final LongAdder clientsPaused = new LongAdder();
  private final LongAdder longRequestsWaited = new LongAdder();
  private final LongAdder serviceExceptions = new LongAdder();
  private final LongAdder timerFailures = new LongAdder();
  private final LongAdder damagedPieces = new LongAdder();
  private final LongAdder instances = new LongAdder();
  private final LongAdder requests = new LongAdder();

  /**
   * @param ids of all replicas
   */
  public ReplicaCounters(int... ids) {
    configured = Arrays.stream(ids).boxed().collect(Collectors.toSet());
    configured.forEach(this::addPeer);
    for (ContactServer.Event event : ContactServer.Event.values()) {
      contactEvents.put(event, new LongAdder());
    }
  }

  private static LongAdder[] perEvent() {
    return Stream.generate(LongAdder::new).limit(EVENTS.length).toArray(LongAdder[]::new);
  }

  /**
   * The replicas of the next view get their own labels. Those who joined and left again lose theirs
   * one view later, so that the number of series does not grow with each replacement.
   */
  public synchronized void onView(Set<Integer> replicas) {
    replicas.forEach(this::addPeer);
    for (int id : beforeLastView) {
      if (!replicas.contains(id) && !lastView.contains(id) && !configured.contains(id)) {
        removePeer(id);
      }
    }
    beforeLastView = lastView;
    lastView = replicas;
  }

  private void removePeer(int id) {
    peers.remove(id);
    if (boundOrNull != null) {
      Search.in(boundOrNull)
          .name(name -> name.equals(EVENTS_METER) || name.equals(BAD_MESSAGES_METER))
          .tag("peer", Integer.toString(id))
          .meters()
          .forEach(boundOrNull::remove);
    }
  }

  private void addPeer(int id) {
    Peer peer = new Peer(id, perEvent(), new LongAdder());
    if (peers.putIfAbsent(id, peer) == null && boundOrNull != null) {
      bind(peer, boundOrNull);
    }
  }

  public void count(Event event, int peer) {
    Peer known = peers.get(peer);
    (known == null ? otherEvents : known.events)[event.ordinal()].increment();
  }

  public void count(ContactServer.Event event) {
    contactEvents.get(event).increment();
  }

  public void badPeerMessage(int peer) {
    Peer known = peers.get(peer);
    if (known != null) {
      known.badMessages.increment();
    }
  }

  public void badClientMessage() {
    badClientMessages.increment();
  }

  public void refusedRequest() {
    refusedRequests.increment();
  }

  void refusedForSpace() {
    refusedForSpace.increment();
  }

  public void clientHeld() {
    clientsHeld.increment();
  }

  public void clientUnread() {
    clientsUnread.increment();
  }

  public void longRequestWaits() {
    longRequestsWaited.increment();
  }

  public long longRequestsThatWaited() {
    return longRequestsWaited.sum();
  }

  public void clientsPaused() {
    clientsPaused.increment();
  }

  public void timerFailure() {
    timerFailures.increment();
  }

  public void serviceException() {
    serviceExceptions.increment();
  }

  public void damagedPiece() {
    damagedPieces.increment();
  }

  public void delivered(int commands) {
    instances.increment();
    requests.add(commands);
  }

  /** How often the event was counted, whoever caused it. */
  public long total(Event event) {
    long sum = otherEvents[event.ordinal()].sum();
    for (Peer peer : peers.values()) {
      sum += peer.events[event.ordinal()].sum();
    }
    return sum;
  }

  private static void bind(LongAdder[] events, String peer, MeterRegistry registry) {
    for (Event event : EVENTS) {
      counter(EVENTS_METER, events[event.ordinal()])
          .description("Events of the protocol, by kind and by the replica that caused them")
          .tag("event", event.name().toLowerCase(Locale.ROOT))
          .tag("peer", peer)
          .register(registry);
    }
  }

  private static void bind(Peer peer, MeterRegistry registry) {
    bind(peer.events, Integer.toString(peer.id), registry);
    counter(BAD_MESSAGES_METER, peer.badMessages)
        .description("Messages of a replica that cannot be decoded; they were dropped")
        .tag("peer", Integer.toString(peer.id))
        .register(registry);
  }

  public synchronized void bindTo(MeterRegistry registry) {
    boundOrNull = registry;
    latencies.bindTo(registry, peers.keySet().stream().mapToInt(Integer::intValue).toArray());
    bind(otherEvents, "none", registry);
    peers.values().forEach(peer -> bind(peer, registry));
    contactEvents.forEach((event, count) ->
        counter("lockstep.contact.calls", count)
            .description("Calls that clients sent through a contact, by what became of them here")
            .tag("event", event.name().toLowerCase(Locale.ROOT))
            .register(registry));
    counter("lockstep.client.bad.messages", badClientMessages)
        .description("Messages of clients that cannot be decoded or are not authentic")
        .register(registry);
    counter("lockstep.client.refused", refusedRequests)
        .description("Requests that the service's request verifier refused")
        .register(registry);
    counter("lockstep.client.refused.for.space", refusedForSpace)
        .description("Requests that were answered BUSY because the disk is nearly full")
        .register(registry);
    counter("lockstep.client.held", clientsHeld)
        .description("Pauses in reading from a client that exceeded its budget")
        .register(registry);
    counter("lockstep.client.unread", clientsUnread)
        .description("Pauses in reading from a client that left replies unread")
        .register(registry);
    counter("lockstep.client.deferred", longRequestsWaited)
        .description("Long requests that waited unread for 50 ms or more")
        .register(registry);
    counter("lockstep.client.paused", clientsPaused)
        .description("Pauses in reading from all clients while the protocol was behind")
        .register(registry);
    counter("lockstep.client.reads.dropped", otherEvents[Event.READ_DROPPED.ordinal()])
        .description("Reads refused because too many of the client's reads were waiting")
        .register(registry);
    counter("lockstep.timer.failures", timerFailures)
        .description("Timers whose action was refused or threw")
        .register(registry);
    counter("lockstep.service.exceptions", serviceExceptions)
        .description("Exceptions that the service threw")
        .register(registry);
    counter("lockstep.checkpoint.damaged.pieces", damagedPieces)
        .description("Pieces of checkpoints that could not be read from the disk, or were damaged")
        .register(registry);
    counter("lockstep.delivered.instances", instances)
        .description("Instances delivered since the start, with those replayed from the log")
        .register(registry);
    counter("lockstep.delivered.requests", requests)
        .description("Requests delivered since the start, with those replayed from the log")
        .register(registry);
  }

  private static FunctionCounter.Builder<LongAdder> counter(String name, LongAdder adder) {
    return FunctionCounter.builder(name, adder, LongAdder::doubleValue);
  }
}
