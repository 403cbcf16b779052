package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.simulator.Consortium;
import dev.lockstep.simulator.Describe;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.Tracer;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * What everything in a run has around it: virtual time, chance, the configuration, and those who
 * watch. It knows nobody who lives in it; that is {@link Cluster}.
 *
 * <p>Endpoints are the replicas by their ids, then the clients by their places.
 */
public final class World {
  /** Counts the service's commands, as clients would keep it for a version. */
  public static final long NUMBER_REGISTER = Long.MIN_VALUE + 2;

  private final RunConfig config;
  private final Variant variant;
  private final List<Observer> observers;
  private final Tracer tracer;
  private final EventQueue queue = new EventQueue();
  private final SimCrypto crypto;
  private final SplittableRandom hardware;
  private final SplittableRandom storage;
  private final boolean[] byzantine;
  private final int clientPlaces;
  private final Map<ClientId, Endorsement> certificates = new HashMap<>();
  private final Figures figures = new Figures();

  private long now;
  private long happened;
  private boolean healed;
  private boolean isWatched = true;
  private int serviceVersion = 1;
  private long highestNumber;
  private Domains domains = Domains.only(RunConfig.CLUSTER);
  private boolean wantsLoad = true;
  private HandlingListener handlingListener;
  private final Baton baton = new Baton();

  /** What was found within the present event. Thrown there, a replica would catch it. */
  private Violation found;

  /**
   * @param tracer null for none
   * @param byzantine the replicas that need not do what the protocol says
   * @param clientPlaces for clients of all kinds
   */
  World(
      RunConfig config,
      Variant variant,
      List<Observer> observers,
      Tracer tracer,
      Set<Integer> byzantine,
      int clientPlaces) {
    this.config = config;
    this.variant = variant;
    this.observers = List.copyOf(observers);
    this.tracer = tracer;
    this.byzantine = new boolean[config.machines()];
    byzantine.forEach(id -> this.byzantine[id] = true);
    this.clientPlaces = clientPlaces;
    crypto = new SimCrypto(config.seed());
    hardware = RunConfigDraw.stream(config.seed(), "machines");
    storage = RunConfigDraw.stream(config.seed(), "storage");
  }

  // ---- time

  public long now() {
    return now;
  }

  public void schedule(long at, EventQueue.Event event) {
    queue.add(at, event);
  }

  /** Events so far. */
  public long happened() {
    return happened;
  }

  /**
   * Lets events happen until the condition holds; false when there is none until the given time.
   */
  public boolean runUntil(BooleanSupplier condition, long until) {
    boolean[] holds = {false};
    baton.drive(() -> {
      throwFound();
      holds[0] = condition.getAsBoolean();
      return !holds[0] && step(until);
    });
    return holds[0];
  }

  /** Lets time pass. */
  public void runTo(long time) {
    runUntil(() -> false, time);
    now = Math.max(now, time);
  }

  /** Whether an event is under way. */
  public boolean isRunning() {
    return baton.isDriving();
  }

  Baton baton() {
    return baton;
  }

  /** Ends the run after the present event, or at once outside of one. */
  public void fail(Violation violation) {
    found = found == null ? violation : found;
    if (!isRunning()) {
      throwFound();
    }
  }

  private void throwFound() {
    Violation violation = found;
    found = null;
    if (violation != null) {
      throw violation;
    }
  }

  private boolean step(long until) {
    if (queue.nextTime() > until) {
      return false;
    }
    long time = queue.nextTime();
    if (time > now) {
      now = time;
    }
    happened++;
    queue.poll().happen();
    return true;
  }

  // ---- what is given

  public RunConfig config() {
    return config;
  }

  public Rules rules() {
    return variant.rules();
  }

  public Flaw flaw() {
    return variant.flaw();
  }

  public SimCrypto crypto() {
    return crypto;
  }

  /** The generations of the group. */
  public Domains domains() {
    return domains;
  }

  /** Before any process starts. */
  void setDomains(Domains restored) {
    domains = restored;
  }

  Variant variant() {
    return variant;
  }

  /** A new chain of views that begins with the first. */
  ProvenViews proofs() {
    return new ProvenViews(config.view(), domains, crypto, view -> {});
  }

  /** Randomness of processors: how long execution and cryptography take. */
  SplittableRandom hardware() {
    return hardware;
  }

  /** A time around the mean, with a tail. */
  static long around(SplittableRandom random, int mean) {
    long time = mean / 2 + random.nextInt(mean + 1);
    return (random.nextInt() & 63) == 0 ? time * 8 : time;
  }

  /** Randomness of disks. */
  SplittableRandom storage() {
    return storage;
  }

  // ---- who is where

  /** Replicas that there may ever be. */
  public int replicas() {
    return byzantine.length;
  }

  public boolean isByzantine(int replica) {
    return byzantine[replica];
  }

  /** In ascending order. */
  public List<Integer> byzantine() {
    List<Integer> ids = new ArrayList<>();
    for (int id = 0; id < byzantine.length; id++) {
      if (byzantine[id]) {
        ids.add(id);
      }
    }
    return ids;
  }

  /** Whether the process at the endpoint is correct. */
  boolean isCorrect(int endpoint) {
    return endpoint < replicas()
        ? !isByzantine(endpoint)
        : endpoint - replicas() < config.workload().clients();
  }

  int clientPlaces() {
    return clientPlaces;
  }

  /** The place of the one who changes the group, where anybody does. */
  public int managersPlace() {
    return clientPlaces - 1;
  }

  public static ClientId clientId(int place) {
    return new ClientId(0, place + 1);
  }

  /** The organisation signs the claims, and the client's connections prove them from now on. */
  public Endorsement enrol(ClientId client, String organisation, Endorsement claims) {
    Endorsement certificate = crypto.endorse(Consortium.keyOf(organisation), client, claims);
    certificates.put(client, certificate);
    saw(new Sighting.Enrolled(client, certificate));
    return certificate;
  }

  Endorsement certificateOrNull(ClientId client) {
    return certificates.get(client);
  }

  public int clientEndpoint(int place) {
    return replicas() + place;
  }

  /** The endpoint of a client identity, or -1 when there is no such client. */
  int endpoint(ClientId client) {
    return client.high() == 0 && client.low() >= 1 && client.low() <= clientPlaces
        ? replicas() + (int) client.low() - 1
        : -1;
  }

  // ---- the two phases of a run

  /** Whether all transient faults are over. */
  public boolean isHealed() {
    return healed;
  }

  void heal() {
    healed = true;
  }

  /** Whether clients shall go on although they have done what they had to do. */
  public boolean wantsLoad() {
    return wantsLoad;
  }

  public void stopLoad() {
    wantsLoad = false;
  }

  /** The highest version of the service that has been in force at a correct replica. */
  int serviceVersion() {
    return serviceVersion;
  }

  /** The highest value of the service's counter that a client may have seen. */
  public long highestNumber() {
    return highestNumber;
  }

  void onNumber(long number) {
    highestNumber = Math.max(highestNumber, number);
  }

  void onServiceVersion(int inForce) {
    serviceVersion = Math.max(serviceVersion, inForce);
  }

  // ---- those who watch

  /** The run is over for the observers. */
  public void stopWatching() {
    isWatched = false;
  }

  /** All observers see it, in their order. */
  public void saw(Sighting sighting) {
    try {
      for (int i = 0; isWatched && found == null && i < observers.size(); i++) {
        observers.get(i).saw(now, sighting);
      }
    } catch (Violation violation) {
      fail(violation);
    }
  }

  /** Whether the run may end, as far as the observers are concerned. */
  public boolean isSettled() {
    return observers.stream().allMatch(Observer::isSettled);
  }

  /** What happened so far, in numbers. */
  public Figures figures() {
    return figures;
  }

  /** Gets the real time that each message took which a correct replica handled. */
  public interface HandlingListener {
    void handled(Message.ReplicaMessage message, long nanos);
  }

  public void onHandled(HandlingListener listener) {
    handlingListener = listener;
  }

  HandlingListener handlingListenerOrNull() {
    return handlingListener;
  }

  Tracer tracerOrNull() {
    return tracer;
  }

  public boolean isTracing() {
    return tracer != null;
  }

  public void trace(String source, String text) {
    if (tracer != null) {
      tracer.line(String.format("%12.6f %-6s %s", now / 1e6, source, text));
    }
  }

  void traceMessage(String verb, int endpoint, int peer, Message message) {
    if (tracer != null) {
      trace(name(endpoint), verb + " " + name(peer) + " " + Describe.message(message));
    }
  }

  /** In traces: R0 is correct, B1 is Byzantine, c2 is a client. */
  public String name(int endpoint) {
    if (endpoint >= replicas()) {
      return "c" + (endpoint - replicas() + 1);
    }
    return (isByzantine(endpoint) ? "B" : "R") + endpoint;
  }
}
