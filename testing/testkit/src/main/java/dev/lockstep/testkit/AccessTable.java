package dev.lockstep.testkit;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.client.GroupGovernance;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Tries the operations of a service as a client of each built-in role and as one without a role.
 * Also as an admin that is revoked, one whose certificate has expired, and one whose organisation
 * has left.
 *
 * @param <O> names an operation, such as a constant of an enum
 */
@NullMarked
public final class AccessTable<O> {
  private static final String NO_ROLE = "stranger";
  private static final String DEPARTED = "departed";
  private static final int CHANGE_SECONDS = 60;

  private final Map<String, ServiceProxy> clients = new LinkedHashMap<>();
  private final Map<String, ServiceProxy> outsiders = new LinkedHashMap<>();

  /** An outsider gets no connection, and so no answer. None of its calls may ever succeed. */
  private final Map<String, CompletableFuture<?>> unanswered = new LinkedHashMap<>();

  private final Supplier<?> state;
  private final Set<O> tried = new HashSet<>();

  /**
   * For a running cluster that is {@linkplain LocalCluster.Builder#managed managed}.
   *
   * @param state reads what a refused call must leave equal
   */
  public AccessTable(LocalCluster<?> cluster, Supplier<?> state) {
    this.state = state;
    clients.put(NO_ROLE, cluster.enrol(NO_ROLE));
    for (String role : List.of(Access.MONITOR, Access.READER, Access.WRITER, Access.ADMIN)) {
      clients.put(role, cluster.enrol(role, role));
    }
    outsiders.put("revoked", revoked(cluster));
    outsiders.put(
        "expired",
        cluster.enrol(cluster.authority(), "expired", Duration.ofMinutes(-1), Access.ADMIN));
    outsiders.put("departed", departed(cluster));
  }

  private static ServiceProxy revoked(LocalCluster<?> cluster) {
    ServiceProxy client = cluster.enrol("revoked", Access.ADMIN);
    new GroupGovernance(client).proposals(); // it has a session
    ClientId id =
        new ClientId(client.id().getMostSignificantBits(), client.id().getLeastSignificantBits());
    new GroupGovernance(cluster.enrol("owner", Organisation.OWNER)).revoke(id, Bytes.EMPTY);
    return client;
  }

  private static ServiceProxy departed(LocalCluster<?> cluster) {
    ClientAuthority authority = ClientAuthority.generate(DEPARTED);
    Organisation guests =
        new Organisation(
            DEPARTED,
            List.of(ClientAuthority.inView(authority.certificate())),
            List.of(),
            List.of(Access.ADMIN));
    change(cluster, access -> access.with(guests));
    ServiceProxy client = cluster.enrol(authority, DEPARTED, ClientAuthority.LONG, Access.ADMIN);
    new GroupGovernance(client).proposals();
    change(cluster, access -> access.without(DEPARTED));
    return client;
  }

  private static void change(LocalCluster<?> cluster, UnaryOperator<Access> edit) {
    try {
      cluster
          .manager()
          .change(now -> now.withAccess(edit.apply(now.access().orElseThrow())), CHANGE_SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("the group does not change its organisations", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while the group changes its organisations", e);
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
    clients.forEach((role, proxy) -> {
      Object before = state.get();
      if (role.equals(NO_ROLE)) {
        outsiders.forEach((who, its) ->
            unanswered.put(
                "%s (%s) as %s".formatted(operation, kind, who), send(its, kind, command)));
      }
      boolean isRefused = isRefused(proxy, kind, command);
      String call = "%s (%s) as %s".formatted(operation, kind, role);
      if (isRefused == (role.equals(Access.ADMIN) || List.of(roles).contains(role))) {
        throw new AssertionError(call + (isRefused ? " is refused" : " is admitted"));
      } else if (isRefused && !Objects.deepEquals(before, state.get())) {
        throw new AssertionError(call + " is refused, but changes the state");
      }
    });
    unanswered.forEach((call, answer) -> {
      if (answer.isDone() && !answer.isCompletedExceptionally()) {
        throw new AssertionError(call + " is admitted");
      }
    });
  }

  private static CompletableFuture<?> send(ServiceProxy proxy, CallKind kind, byte[] command) {
    return switch (kind) {
      case ORDERED -> proxy.invokeOrderedAsync(command);
      case UNORDERED -> proxy.invokeUnorderedAsync(command);
      case DIRECT -> proxy.askOne(proxy.view().members().get(0).replica(), command);
      case ATTESTATION -> proxy.attest(command);
    };
  }

  private static boolean isRefused(ServiceProxy proxy, CallKind kind, byte[] command) {
    try {
      send(proxy, kind, command).join();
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
