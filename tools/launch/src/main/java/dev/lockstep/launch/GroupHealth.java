package dev.lockstep.launch;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.network.wire.HealthQuery;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Asks the replicas for their health as a client, without their admin endpoints. Thread-safe. */
@NullMarked
public final class GroupHealth {
  private static final long ANSWER_SECONDS = 1;

  private final ServiceProxy proxy;

  public GroupHealth(ServiceProxy proxy) {
    this.proxy = proxy;
  }

  /**
   * The replicas that do not count, with the codes of the reasons. One that is just silent may be
   * absent here.
   */
  public CompletableFuture<SortedMap<Integer, List<String>>> unfit() {
    View view = proxy.view();
    Map<Integer, HealthQuery> answers = new ConcurrentHashMap<>();

    return CompletableFuture.allOf(
            view.everybody()
                .map(View.Member::replica)
                .map(id ->
                    ask(id).thenAccept(answer -> answer.ifPresent(own -> answers.put(id, own))))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> unfit(view, answers));
  }

  private CompletableFuture<Optional<HealthQuery>> ask(int id) {
    return proxy
        .askOne(id, HealthQuery.QUESTION.array())
        .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
        .handle((bytes, failure) -> failure == null ? HealthQuery.decode(bytes) : Optional.empty());
  }

  /** A replica is believed about itself. About another one, it takes more than f members. */
  static SortedMap<Integer, List<String>> unfit(View view, Map<Integer, HealthQuery> answers) {
    SortedMap<Integer, List<String>> unfit = new TreeMap<>();
    for (int id : view.everybody().map(View.Member::replica).toList()) {
      HealthQuery own = answers.get(id);
      long witnesses =
          answers.entrySet().stream()
              .filter(each ->
                  view.contains(each.getKey())
                      && each.getValue().counts()
                      && each.getValue().missing().contains(id))
              .count();
      if (own != null && !own.counts()) {
        unfit.put(id, own.codes());
      } else if (witnesses > view.faults()) {
        unfit.put(id, List.of("member_unavailable"));
      }
    }
    return unfit;
  }
}
