package dev.lockstep.typed;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.KeyedCommand;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link TypedService} through its interface. A call fails with the service's {@link
 * RefusedException}, or with an {@link InvocationException} if it has no result. Safe for any
 * number of threads.
 *
 * <pre>{@code
 * TypedClient<Tally> client = TypedClient.of(Tally.class, proxy);
 * long sum = client.service().add(apples);
 * CompletableFuture<Long> later = client.callAsync(tally -> tally.add(apples));
 * }</pre>
 *
 * @param <T> the interface
 */
@NullMarked
public final class TypedClient<T> {
  private record Call(TypedMethod method, byte[] command) {}

  private final Class<T> api;
  private final Map<String, TypedMethod> methods;
  private final Map<String, SealedCalls> sealing;
  private final Invoker invoker;
  private final @Nullable String key;

  private TypedClient(
      Class<T> api,
      Map<String, TypedMethod> methods,
      Map<String, SealedCalls> sealing,
      Invoker invoker,
      @Nullable String key) {
    this.sealing = sealing;
    this.key = key;
    this.api = api;
    this.methods = methods;
    this.invoker = invoker;
  }

  /**
   * A client that calls through a {@code ServiceProxy} or any other invoker, which stays the
   * caller's to close.
   */
  public static <T> TypedClient<T> of(Class<T> api, Invoker invoker) {
    return new TypedClient<>(api, TypedMethod.allOf(api), new ConcurrentHashMap<>(), invoker, null);
  }

  /** A client for one command; see {@link Invoker#withIdempotencyKey}. */
  public TypedClient<T> withIdempotencyKey(String key) {
    KeyedCommand.checkKey(key);
    return new TypedClient<>(api, methods, sealing, invoker, key);
  }

  private SealedCalls sealingOf(Call call) {
    return sealing.computeIfAbsent(
        call.method.method().getName(),
        name -> SealedCalls.of(call.method.operation(Codec.CLIENT)));
  }

  private Invoker invokerOf(Call call) {
    String given = key;
    if (given == null) {
      return invoker;
    }
    byte[] meaning = sealingOf(call).normalForm(call.command, given, invoker);
    return invoker.withIdempotencyKey(given, sent -> meaning);
  }

  private byte[] sealed(Call call) {
    return sealingOf(call).seal(call.command, invoker);
  }

  /** The service, whose methods wait for their results. */
  public T service() {
    return proxy(call -> {
      try {
        return result(
            call,
            TypedCalls.result(
                call.method.isRead()
                    ? invokerOf(call).invokeUnordered(sealed(call))
                    : invokerOf(call).invokeOrdered(sealed(call))));
      } catch (CommandThrewException e) {
        throw TypedCalls.threw();
      }
    });
  }

  /**
   * Makes a call without blocking. The future completes as that of {@link
   * Invoker#invokeOrderedAsync}.
   *
   * @param call calls exactly one method, and returns its result untouched
   */
  @SuppressWarnings("unchecked") // R is the method's result type
  public <R> CompletableFuture<R> callAsync(Function<T, R> call) {
    List<Call> made = new ArrayList<>(1);
    Object returned = call.apply(recorder(made));
    Call only = only(made);
    if (!Objects.equals(returned, placeholder(only))) {
      throw new IllegalArgumentException(
          "return the method's result untouched, and use thenApply on the future");
    }
    return sealingOf(only).opening(send(only), json -> (R) result(only, json));
  }

  /** As {@link #callAsync}, for a void method. */
  public CompletableFuture<Void> runAsync(Consumer<T> call) {
    List<Call> made = new ArrayList<>(1);
    call.accept(recorder(made));
    return send(only(made)).thenRun(() -> {});
  }

  private T recorder(List<Call> made) {
    return proxy(call -> {
      made.add(call);
      return placeholder(call);
    });
  }

  /** Unusual numbers, so that arithmetic on them shows. */
  private static @Nullable Object placeholder(Call call) {
    Class<?> type = call.method.method().getReturnType();
    if (type == long.class) {
      return -7_777_777_777L;
    } else if (type == int.class) {
      return -777_777_777;
    }
    return type == boolean.class ? false : null;
  }

  private static Call only(List<Call> made) {
    if (made.size() != 1) {
      throw new IllegalArgumentException(
          "call exactly one method of the service, not " + made.size());
    }
    return made.get(0);
  }

  private CompletableFuture<byte[]> send(Call call) {
    try {
      return TypedCalls.result(
          call.method.isRead()
              ? invokerOf(call).invokeUnorderedAsync(sealed(call))
              : invokerOf(call).invokeOrderedAsync(sealed(call)));
    } catch (InvocationException | RefusedException notSealed) {
      return CompletableFuture.failedFuture(new CompletionException(notSealed));
    }
  }

  private @Nullable Object result(Call call, byte[] json) {
    Codec codec = call.method.result();
    try {
      return codec == null
          ? null
          : CanonicalJson.read(sealingOf(call).open(json, invoker), 0, codec, Codec.CLIENT);
    } catch (Mismatch | RefusedException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED,
          "the reply does not fit this client's interface: "
              + (e instanceof Mismatch mismatch
                  ? mismatch.sentence("the result")
                  : e.getMessage()));
    }
  }

  /** A default method runs at the caller, which is not what these annotations ask for. */
  private static void requireLocal(Method method) {
    if (method.isAnnotationPresent(Read.class) || method.isAnnotationPresent(Since.class)) {
      throw new UnsupportedOperationException(
          method.getDeclaringClass().getSimpleName()
              + "."
              + method.getName()
              + " has @Read or @Since, but a default method never reaches the service; remove its"
              + " body from the interface, or the annotation");
    }
  }

  private T proxy(Function<Call, @Nullable Object> handler) {
    return api.cast(
        Proxy.newProxyInstance(
            api.getClassLoader(),
            new Class<?>[] {api},
            (self, method, arguments) -> {
              if (method.getDeclaringClass() == Object.class) {
                return method.getName().equals("equals")
                    ? self == arguments[0]
                    : method.invoke(this);
              } else if (method.isDefault()) {
                requireLocal(method);
                return InvocationHandler.invokeDefault(self, method, arguments);
              }
              TypedMethod typed = requireNonNull(methods.get(method.getName()));
              return handler.apply(new Call(typed, typed.command(arguments)));
            }));
  }
}
