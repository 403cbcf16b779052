package dev.lockstep.typed;

import dev.lockstep.api.AccessControlled;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Enrolment;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Need;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.ServiceMeters;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.api.StoredService;
import dev.lockstep.api.StoredValues;
import dev.lockstep.api.TimedService;
import dev.lockstep.api.VersionedService;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The base of a service that implements a plain interface. Each call is all or nothing: if it
 * throws, its writes, timers, events and pushes are undone. The code must be deterministic, and
 * keep all state in its {@linkplain #map maps}.
 *
 * <pre>{@code
 * public final class TallyService extends TypedService implements Tally {
 *   private final StoredMap<String, Long> sums = map("sums", String.class, Long.class);
 *
 *   public TallyService(ServiceHost host) {
 *     super(host, Tally.class);
 *   }
 *   ...
 * }
 * }</pre>
 */
@NullMarked
public abstract class TypedService extends StoredService
    implements VersionedService,
        TimedService,
        Replier,
        DirectQueries,
        StoredValues,
        ManagedService,
        AccessControlled {
  /** The code of the refusal of a call that would grow the state beyond the quota. */
  public static final String QUOTA_EXCEEDED = "state-quota-exceeded";

  /** No method's name starts with this byte. */
  private static final int QUOTA_FORMAT = 0x01;

  private static final byte[] QUOTA_KEY = StoreLayout.QUOTA.prefix("");

  private final SortedMap<String, TypedMethod> methods;
  private final Map<String, StoredMap<?, ?>> maps = new HashMap<>();
  private final Scope scope;
  private final TimerFiring timers;
  private final EventLogs logs;
  private final StoreQuota quota;
  private final ServiceMeters meters;
  private final Supplier<String> callersOrganisation;
  private int newestVersion;

  /**
   * Checks the interface and its types.
   *
   * @throws IllegalArgumentException naming the method, field or type that cannot be replicated
   */
  @SuppressWarnings("this-escape") // The parts keep the reference, and use it only in calls.
  protected TypedService(ServiceHost host, Class<?> api) {
    super(host, true);
    methods = TypedMethod.allOf(api);
    checkClass(getClass(), api);
    scope = new Scope(host.store());
    meters = host.meters();
    callersOrganisation = () -> scope.enrolment().organisation();
    timers = new TimerFiring(scope);
    logs = new EventLogs(this, scope);
    quota = new StoreQuota(scope.store, QUOTA_FORMAT, ExecutionRule.TYPED_QUOTA);
    scope.shapes.declare(
        Shapes.METHODS,
        (version, lines) -> {
          methods.values().forEach(each -> each.describe(version, lines));
          logs.describe(version).forEach(each -> lines.add(each.name() + ": event log"));
        });
    newestVersion = methods.values().stream().mapToInt(TypedMethod::newestVersion).max().orElse(1);
  }

  private static void checkClass(Class<?> service, Class<?> api) {
    if (!api.isAssignableFrom(service)) {
      throw new IllegalArgumentException(
          service.getName() + " does not implement " + api.getName());
    }
    for (Class<?> type = service;
        type != null && type != TypedService.class;
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isFinal(field.getModifiers()) && !field.isSynthetic()) {
          throw new IllegalArgumentException(
              type.getSimpleName()
                  + "."
                  + field.getName()
                  + " is not final, and no checkpoint would hold it; keep state in a map()");
        }
      }
      for (Method method : type.getDeclaredMethods()) {
        if (Stream.of(Read.class, Since.class, Role.class).anyMatch(method::isAnnotationPresent)) {
          throw new IllegalArgumentException(
              type.getSimpleName()
                  + "."
                  + method.getName()
                  + " has @Read, @Since or @Role, which belong on the interface");
        }
      }
    }
  }

  /** Declares a map, for a final field. Its name stays the same for the life of the group. */
  protected final <K, V> StoredMap<K, V> map(String name, Class<K> key, Class<V> value) {
    StoredMap<K, V> declared =
        new StoredMap<>(scope, name, key, codec(value, "the value of the map '" + name + "'"));
    maps.put(name, declared);
    codec(key, name); // a later constant of an enum raises the version
    return declared;
  }

  /**
   * Declares timers, for a final field. The action is all or nothing too. If it throws anything but
   * a {@link RefusedException}, it is tried again a minute later. The replica reports both to its
   * operator.
   *
   * <p>Each batch fires up to 500 due timers before its commands. If more are due, a command that
   * gets, sets or cancels one of the others still finds that its action has run.
   */
  protected final <K> Timers<K> timers(String name, Class<K> key, Consumer<K> action) {
    Timers<K> declared = new Timers<>(scope, name, key, action);
    timers.add(name, declared);
    codec(key, name); // a later constant of an enum raises the version
    return declared;
  }

  /** Declares pushes, for a final field. */
  protected final <M> Topic<M> topic(String name, Class<M> message) {
    return new Topic<>(scope, name, codec(message, "the topic '" + name + "'"));
  }

  /**
   * Declares an event log, for a final field. Its name stays the same for the life of the group. If
   * a later version brings the log, mark the field with {@link Since}.
   *
   * @param keep how many of the latest events stay; {@link Long#MAX_VALUE} leaves all removal to
   *     {@link EventLog#trim}
   * @param mayRead whether a client may read the events. It runs like a {@link Read} method, for
   *     each page
   */
  protected <E> EventLog<E> eventLog(
      String name, Class<E> event, long keep, Predicate<ClientIdentity> mayRead) {
    EventLog<E> declared =
        new EventLog<>(scope, name, codec(event, "the event log '" + name + "'"), keep);
    logs.add(name, declared, mayRead, stored -> true);
    return declared;
  }

  /**
   * The same for a log of which each reader gets only some events.
   *
   * @param maySee whether the {@link #caller} with its {@link #enrolment} gets an event. It runs
   *     like a {@link Read} method
   */
  protected <E> EventLog<E> eventLog(
      String name,
      Class<E> event,
      long keep,
      Predicate<ClientIdentity> mayRead,
      Predicate<E> maySee) {
    EventLog<E> declared =
        new EventLog<>(scope, name, codec(event, "the event log '" + name + "'"), keep);
    logs.add(name, declared, mayRead, stored -> maySee.test(declared.value(stored)));
    return declared;
  }

  private Codec codec(Class<?> type, String where) {
    Codec codec = Codecs.of(type, where);
    newestVersion = Math.max(newestVersion, codec.newestVersion());
    return codec;
  }

  /** The authenticated caller. In a timer it is an identity that nobody has. */
  protected final ClientIdentity caller() {
    return new ClientIdentity(scope.caller());
  }

  /** The caller's organisation, name and roles. In a timer they are empty. */
  protected Enrolment enrolment() {
    return scope.enrolment();
  }

  /** The group's time. */
  protected final Instant now() {
    return Instant.EPOCH.plus(scope.context().timestampMicros(), ChronoUnit.MICROS);
  }

  /** See {@link MessageContext#random}. */
  protected final Random random() {
    return scope.random();
  }

  /**
   * A new id, in place of {@link UUID#randomUUID}. It is the same on all replicas. The leader can
   * predict it, so it is no secret.
   */
  protected UUID randomUuid() {
    return scope.randomUuid();
  }

  /**
   * The next value of a counter whose values clients keep, in place of {@code last + 1}. See {@link
   * MessageContext#nextNumber}.
   */
  protected long nextNumber(long last) {
    return scope.nextNumber(last);
  }

  /**
   * Runs one step of a call, all or nothing. If it throws, its writes, timers, events and pushes
   * are undone, and those of the rest of the call stay.
   *
   * @return the step's refusal, or empty if it succeeded. Any other exception is thrown on
   */
  protected Optional<RefusedException> attempt(Runnable step) {
    try {
      scope.runAtomically(step);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e);
    }
  }

  /** The version by which this call must be executed. */
  protected final int serviceVersion() {
    return scope.version();
  }

  /** Throws a {@link RefusedException} unless the condition holds. */
  protected static void require(boolean condition, String code, String message) {
    if (!condition) {
      throw new RefusedException(code, message);
    }
  }

  /**
   * Changes the maps and timers when the group switches to this version; see {@link
   * VersionedService#onUpgrade}.
   */
  protected void migrate(int version) {}

  /**
   * The highest {@link Since}. Override it for a version that changes only behavior. A group goes
   * by the larger of the two numbers.
   */
  @Override
  public int version() {
    return newestVersionInTypes();
  }

  @Override
  protected int newestVersionInTypes() {
    return Math.max(newestVersion, logs.newestVersion());
  }

  @Override
  public final void onUpgrade(int version) {
    onUpgrade(version, 0);
  }

  @Override
  public final void onUpgrade(int version, long numberFloor) {
    scope.beginMigration(version, numberFloor);
    try {
      scope.writing(Shapes.METHODS);
      migrate(version);
    } finally {
      // The replica undoes a migration that fails.
      scope.dropCaches();
    }
  }

  @Override
  public final List<Need> needs(byte[] sent, CallKind kind) {
    if (kind == CallKind.DIRECT) {
      return List.of(); // it only describes the methods
    } else if (kind == CallKind.ATTESTATION) {
      return kind.defaultNeeds();
    }
    byte[] command = LoadStep.callIn(sent);
    String name = TypedCalls.firstWord(command);
    TypedMethod method = methods.get(name);
    if (EventLogs.COMMANDS.contains(name)) {
      return List.of(EventLogs.need(name, command, TypedCalls.after(name, command)));
    }
    return method == null ? kind.defaultNeeds() : List.of(method.need());
  }

  @Override
  protected final byte[] execute(byte[] command, MessageContext context, SortedStore store) {
    if (quota.isCommand(command, context)) {
      scope.begin(context, context.serviceVersion(), true);
      return quota.execute(command, context.isOrdered(), state -> store.put(QUOTA_KEY, state));
    }
    LoadStep step = ExecutionRule.LOAD_STEPS.holdsIn(context) ? LoadStep.of(command) : null;
    byte[] call = step == null ? command : LoadStep.callIn(command);
    String name = TypedCalls.firstWord(call);
    boolean isKnown = methods.containsKey(name) || EventLogs.COMMANDS.contains(name);
    Consumer<String> ended = meters.beginCall(isKnown ? name : ":unknown", context);
    String outcome = "threw";
    try {
      byte[] reply = dispatch(name, call, step, context);
      outcome = TypedCalls.isOk(reply) ? "ok" : "refused";
      return reply;
    } finally {
      ended.accept(outcome);
    }
  }

  private byte[] dispatch(
      String name, byte[] command, @Nullable LoadStep step, MessageContext context) {
    int version = context.serviceVersion();
    int from = TypedCalls.after(name, command);
    TypedMethod method = methods.get(name);
    scope.begin(context, version, method == null || method.isRead());
    try {
      if (EventLogs.isCommand(name, context) && logs.hasAny(version)) {
        context.markAsRead();
        return logs.read(name, command, from);
      } else if (method == null || method.since() > version) {
        throw new RefusedException(
            RefusedException.UNKNOWN_METHOD,
            "version " + version + " of the service has no method '" + Mismatch.shown(name) + "'");
      } else if (method.need().isRole() && !context.enrolment().hasRole(method.need().name())) {
        // Without an access policy nobody has a role, and the replica refuses nothing.
        throw new RefusedException("forbidden", "this client lacks " + method.need());
      } else if (method.isRead()) {
        context.markAsRead();
        return method.call(this, command, from, version, callersOrganisation);
      }
      if (step != null) {
        step.requireTurn(scope.store, context.client());
      }
      require(
          context.isOrdered(),
          "not-a-read",
          "this method changes the state, so it must be ordered");
      return timers.afterThoseItMeets(() -> {
        long before = scope.bytesWithoutNewShapes();
        scope.writing(Shapes.METHODS);
        byte[] reply = method.call(this, command, from, version, callersOrganisation);
        if (step != null) {
          step.take(scope.store, context.client());
        }
        String excess = quota.excess(scope.bytesWithoutNewShapes() - before);
        if (excess != null) {
          throw new RefusedException(QUOTA_EXCEEDED, excess);
        }
        return reply;
      });
    } catch (RefusedException e) {
      return TypedCalls.refusal(e);
    }
  }

  @Override
  public final byte[] reply(MessageContext context, byte[] command, byte[] result, Outbox outbox) {
    scope.sendPushes(outbox);
    return result;
  }

  @Override
  public final long nextDeadlineMicros() {
    return scope.timers.nextMicros();
  }

  /** Fires timers that are due, and {@linkplain MessageContext#report reports} those that fail. */
  @Override
  public final void onDeadline(MessageContext context, Outbox outbox) {
    scope.begin(context, context.serviceVersion(), false);
    timers.fireDue(outbox);
  }

  /** Moves all timers back too, so each keeps the time that it has left. */
  @Override
  public final void onTimeSetBack(long micros, MessageContext context) {
    scope.begin(context, context.serviceVersion(), false);
    scope.timers.moveBack(micros);
  }

  @Override
  public void setApprovals(Approvals approvals) {
    quota.setApprovals(approvals);
  }

  @Override
  public void setQuotaApprovals(Approvals approvals) {
    quota.setApprovals(approvals);
  }

  @Override
  public OptionalInt quotaFormat() {
    return quota.format();
  }

  @Override
  public void setFirstQuota(long bytes) {
    quota.setFirst(bytes);
  }

  @Override
  public OptionalLong quotaBytes() {
    return quota.bytes();
  }

  @Override
  public final long stateBytes() {
    return super.stateBytes();
  }

  @Override
  protected final void onStoreRestored(SortedStore restored) {
    scope.dropCaches();
    quota.load(restored.get(QUOTA_KEY));
    scope.shapes.check(restored, VersionedService.of(this).version());
  }

  @Override
  public final byte @Nullable [] reread(byte[] key, byte[] value, int serviceVersion) {
    if (key[0] != StoreLayout.ENTRY.ordinal()) {
      return null;
    }
    String name = StoreLayout.nameIn(key);
    StoredMap<?, ?> map = maps.get(name);
    Timers<?> timer = timers.named(name);
    if (map != null) {
      return map.reread(key, value, serviceVersion);
    } else if (timer != null) {
      return StoreLayout.join(timer.reread(key), value);
    }
    byte[] event = logs.reread(name, value, serviceVersion);
    return event == null ? null : StoreLayout.join(key, event);
  }

  @Override
  public final String nameOfEntry(byte[] key) {
    String name = StoreLayout.nameIn(key);
    StoredMap<?, ?> map = maps.get(name);
    return (map == null ? "an entry" : map.nameOf(key)) + " of '" + name + "'";
  }

  @Override
  public final byte @Nullable [] answer(byte[] query, MessageContext context) {
    int version = context.serviceVersion();
    return Arrays.equals(query, ServiceDescription.question())
        ? new ServiceDescription(
                version,
                methods.values().stream()
                    .filter(each -> each.since() <= version)
                    .map(each -> each.operation(version))
                    .toList(),
                logs.describe(version))
            .encode()
        : null;
  }
}
