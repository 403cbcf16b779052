package dev.lockstep.apps.gateway;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.typed.ServiceDescription;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a group whether it runs a typed service, and with which methods. Direct queries cannot
 * change any other service.
 */
@NullMarked
public final class Descriptions {
  private static final long LOOK_MILLIS = 100;

  private Descriptions() {}

  /**
   * What enough members say that one of them is correct. Fails with an {@link InvocationException}
   * if too few agree.
   */
  public static CompletableFuture<Optional<ServiceDescription>> ask(ServiceProxy proxy) {
    CompletableFuture<Optional<ServiceDescription>> agreed = new CompletableFuture<>();
    followViews(proxy, -1, agreed);
    return agreed;
  }

  /** A new client knows only the view in its folder, whose members may all have left. */
  private static void followViews(
      ServiceProxy proxy, int asked, CompletableFuture<Optional<ServiceDescription>> agreed) {
    if (agreed.isDone()) {
      return;
    }
    View view = proxy.view();
    if (view.id() != asked) {
      askMembers(proxy, view, agreed);
    }
    CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> followViews(proxy, view.id(), agreed));
  }

  private static void askMembers(
      ServiceProxy proxy, View view, CompletableFuture<Optional<ServiceDescription>> agreed) {
    int needed = view.byzantine() ? view.faults() + 1 : 1;
    Map<Optional<ServiceDescription>, Integer> votes = new ConcurrentHashMap<>();
    AtomicInteger open = new AtomicInteger(view.size());
    AtomicInteger refusals = new AtomicInteger();
    for (View.Member member : view.members()) {
      CompletableFuture<byte[]> answer =
          proxy.askOne(member.replica(), ServiceDescription.question());
      agreed.whenComplete((description, failure) -> answer.cancel(false));
      answer.whenComplete((bytes, failure) -> {
        if (proxy.view().id() != view.id()) {
          return;
        }
        if (failure instanceof ForbiddenException forbidden) {
          if (refusals.incrementAndGet() >= needed) {
            agreed.completeExceptionally(forbidden);
          }
        } else if (failure == null
            || (failure instanceof InvocationException e
                && e.outcome() == InvocationException.Outcome.REFUSED)) {
          Optional<ServiceDescription> said =
              failure == null ? ServiceDescription.decode(bytes) : Optional.empty();
          if (votes.merge(said, 1, Integer::sum) >= needed) {
            agreed.complete(said);
          }
        }
        if (open.decrementAndGet() == 0) {
          agreed.completeExceptionally(
              new InvocationException(
                  InvocationException.Outcome.NOT_EXECUTED,
                  proxy.explainTimeout("too few replicas described their service in time")));
        }
      });
    }
  }

  /** Why there is no such method, as a sentence without a full stop. */
  public static String lacks(Optional<ServiceDescription> description, String method) {
    return description
        .map(known ->
            "version %d of the service has no method '%s', only %s"
                .formatted(
                    known.version(),
                    method,
                    known.operations().stream()
                        .map(ServiceDescription.Operation::name)
                        .collect(Collectors.joining(", "))))
        .orElse("the group runs no typed service");
  }
}
