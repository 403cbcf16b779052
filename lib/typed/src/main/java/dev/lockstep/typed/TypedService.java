package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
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
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The base of a service that implements a plain interface. Each call is all or nothing: if it
 * throws, its writes, timers and pushes are undone. The code must be deterministic, and keep all
 * state in its {@linkplain #map maps}.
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
    implements VersionedService, TimedService, Replier, DirectQueries, StoredValues {
  private static final long RETRY_MICROS = TimeUnit.MINUTES.toMicros(1);
  private static final int TIMERS_PER_SCAN = 1024;

  private final SortedMap<String, TypedMethod> methods;
  private final Map<String, Timers<?>> timers = new HashMap<>();
  private final Map<String, StoredMap<?, ?>> maps = new HashMap<>();
  private final Scope scope;
  private int newestVersion;

  /**
   * Checks the interface and its types.
   *
   * @throws IllegalArgumentException naming the method, field or type that cannot be replicated
   */
  protected TypedService(ServiceHost host, Class<?> api) {
    super(host);
    methods = TypedMethod.allOf(api);
    checkClass(getClass(), api);
    scope = new Scope(host.store());
    scope.shapes.declare(
        Shapes.METHODS,
        (version, lines) -> methods.values().forEach(each -> each.describe(version, lines)));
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
        if (method.isAnnotationPresent(Read.class) || method.isAnnotationPresent(Since.class)) {
          throw new IllegalArgumentException(
              type.getSimpleName()
                  + "."
                  + method.getName()
                  + " has @Read or @Since, which belong on the interface");
        }
      }
    }
  }

  /** Declares a map, for a final field. Its name stays the same for the life of the group. */
  protected final <K, V> StoredMap<K, V> map(String name, Class<K> key, Class<V> value) {
    StoredMap<K, V> declared =
        new StoredMap<>(scope, name, key, codec(value, "the value of the map '" + name + "'"));
    maps.put(name, declared);
    return declared;
  }

  /**
   * Declares timers, for a final field. The action runs before any command whose time has reached
   * the timer's, and is all or nothing too. If it throws anything but a {@link RefusedException},
   * it is tried again a minute later.
   */
  protected final <K> Timers<K> timers(String name, Class<K> key, Consumer<K> action) {
    Timers<K> declared = new Timers<>(scope, name, key, action);
    timers.put(name, declared);
    return declared;
  }

  /** Declares pushes, for a final field. */
  protected final <M> Topic<M> topic(String name, Class<M> message) {
    return new Topic<>(scope, name, codec(message, "the topic '" + name + "'"));
  }

  private Codec codec(Class<?> type, String where) {
    Codec codec = Codecs.of(type, where);
    newestVersion = Math.max(newestVersion, codec.newestVersion());
    return codec;
  }

  /** The authenticated caller. In a timer it is an identity that nobody has. */
  protected final ClientIdentity caller() {
    return new ClientIdentity(scope.context().client());
  }

  /** The group's time. */
  protected final Instant now() {
    return Instant.EPOCH.plus(scope.context().timestampMicros(), ChronoUnit.MICROS);
  }

  /** See {@link MessageContext#random}. */
  protected final Random random() {
    return scope.random();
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

  /** The highest {@link Since}. Override it for a version that changes only behavior. */
  @Override
  public int version() {
    return newestVersion;
  }

  @Override
  public final void onUpgrade(int version) {
    scope.begin(null, version, false);
    scope.writing(Shapes.METHODS);
    migrate(version);
  }

  @Override
  protected final byte[] execute(byte[] command, MessageContext context, SortedStore store) {
    int version = context.serviceVersion();
    String name = TypedCalls.firstWord(command);
    TypedMethod method = methods.get(name);
    scope.begin(context, version, method == null || method.isRead());
    try {
      if (method == null || method.since() > version) {
        throw new RefusedException(
            RefusedException.UNKNOWN_METHOD,
            "version " + version + " of the service has no method '" + Mismatch.shown(name) + "'");
      }
      require(
          method.isRead() || context.isOrdered(),
          "not-a-read",
          "this method changes the state, so it must be ordered");
      return scope.atomically(
          () -> {
            if (!method.isRead()) {
              scope.writing(Shapes.METHODS);
            }
            return method.call(this, command, TypedCalls.after(name, command), version);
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

  /**
   * Fires all timers that are due. It then throws the first failure, so that the replica logs it.
   */
  @Override
  public final void onDeadline(MessageContext context, Outbox outbox) {
    long now = context.timestampMicros();
    scope.begin(context, context.serviceVersion(), false);
    RuntimeException first = null;
    while (nextDeadlineMicros() <= now) {
      List<byte[]> due = scope.timers.due(now, TIMERS_PER_SCAN);
      if (scope.timers.timeOf(due.get(0)) > now) {
        throw new IllegalStateException("the queue of timers is forged");
      }
      for (byte[] timer : due) {
        // An earlier one may have moved or cancelled it.
        RuntimeException failure = scope.timers.timeOf(timer) <= now ? fire(timer, now) : null;
        first = first == null ? failure : first;
        scope.sendPushes(outbox);
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private @Nullable RuntimeException fire(byte[] timer, long now) {
    scope.timers.cancel(timer);
    try {
      scope.atomically(
          () -> {
            requireNonNull(timers.get(StoreLayout.nameIn(timer))).fire(timer);
            return true;
          });
      return null;
    } catch (RefusedException e) {
      return null;
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      scope.timers.set(timer, now + RETRY_MICROS);
      return new IllegalStateException(
          "one of the timers '"
              + StoreLayout.nameIn(timer)
              + "' failed, and is tried again in a minute",
          e);
    }
  }

  @Override
  protected final void onStoreRestored(SortedStore restored) {
    scope.dropCaches();
    scope.shapes.check(restored, version());
  }

  @Override
  public final byte @Nullable [] reread(byte[] key, byte[] value, int serviceVersion) {
    if (key[0] != StoreLayout.ENTRY.ordinal()) {
      return null;
    }
    StoredMap<?, ?> map = maps.get(StoreLayout.nameIn(key));
    Timers<?> timer = timers.get(StoreLayout.nameIn(key));
    return map != null
        ? map.reread(key, value, serviceVersion)
        : timer == null ? null : timer.reread(key);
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
                    .toList())
            .encode()
        : null;
  }
}
