package dev.lockstep.testkit;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Access;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tries the operations of a service as a client of each built-in role, and as one without a role.
 *
 * @param <O> names an operation, such as a constant of an enum
 */
@NullMarked
public final class AccessTable<O> {
  private static final String NO_ROLE = "stranger";

  private final Map<String, ServiceProxy> clients = new LinkedHashMap<>();
  private final Supplier<?> state;
  private final Set<O> tried = new HashSet<>();

  /**
   * For a running cluster.
   *
   * @param state reads what a refused call must leave equal
   */
  public AccessTable(LocalCluster<?> cluster, Supplier<?> state) {
    this.state = state;
    clients.put(NO_ROLE, cluster.enrol(NO_ROLE));
    for (String role : List.of(Access.MONITOR, Access.READER, Access.WRITER, Access.ADMIN)) {
      clients.put(role, cluster.enrol(role, role));
    }
  }

  /**
   * Sends a command as each client.
   *
   * @param roles besides {@code admin}, that the access policy must admit
   * @throws AssertionError if it decides otherwise, or a refused call changes the state
   */
  public void check(O operation, CallKind kind, byte[] command, String... roles) {
    tried.add(operation);
    clients.forEach(
        (role, proxy) -> {
          Object before = state.get();
          boolean isRefused = isRefused(proxy, kind, command);
          String call = "%s (%s) as %s".formatted(operation, kind, role);
          if (isRefused == (role.equals(Access.ADMIN) || List.of(roles).contains(role))) {
            throw new AssertionError(call + (isRefused ? " is refused" : " is admitted"));
          } else if (isRefused && !Objects.deepEquals(before, state.get())) {
            throw new AssertionError(call + " is refused, but changes the state");
          }
        });
  }

  private static boolean isRefused(ServiceProxy proxy, CallKind kind, byte[] command) {
    CompletableFuture<?> call =
        switch (kind) {
          case ORDERED -> proxy.invokeOrderedAsync(command);
          case UNORDERED -> proxy.invokeUnorderedAsync(command);
          case DIRECT -> proxy.askOne(proxy.view().members().get(0).replica(), command);
          case ATTESTATION -> proxy.attest(command);
        };
    try {
      call.join();
      return false;
    } catch (CompletionException e) {
      if (e.getCause() instanceof ForbiddenException) {
        return true;
      }
      throw e;
    }
  }

  /** Throws {@link AssertionError} unless each of these operations was checked. */
  public void requireAll(Collection<O> operations) {
    List<O> missing = operations.stream().filter(each -> !tried.contains(each)).toList();
    if (!missing.isEmpty()) {
      throw new AssertionError("the table lacks " + missing);
    }
  }
}
