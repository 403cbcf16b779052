package dev.lockstep.apps.gateway;

import dev.lockstep.client.GroupManager;
import dev.lockstep.client.GroupTuner;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.launch.GroupHealth;
import dev.lockstep.launch.Quorum;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a client can find out about its group, without the replicas' admin endpoints. */
@NullMarked
public final class GroupRoutes {
  record Member(
      int id,
      @Field("Its host and its port for clients.") String address,
      @Field("member or learner.") String role,
      int weight,
      @Field("Whether it has answered the gateway just now.") boolean answers,
      @Field("The codes of what keeps it from counting, such as disk_stalled.")
          List<String> conditions) {}

  record Group(
      String name,
      @Field("The newest view that was proved to the gateway.") int view,
      @Field("How many members may be faulty.") int faults,
      @Field(value = "From the members' signed reports; absent if too few report.", optional = true)
          @Nullable Integer leader,
      @Field("Whether a quorum answers, votes and executes.") boolean healthy,
      List<Member> members) {}

  record Health(boolean healthy) {}

  private final ClusterConfig cluster;
  private final ServiceProxy proxy;
  private final GroupHealth health;

  private GroupRoutes(ClusterConfig cluster, ServiceProxy proxy) {
    this.cluster = cluster;
    this.proxy = proxy;
    health = new GroupHealth(proxy);
  }

  /** {@code /v1/group} and {@code /health}. */
  public static List<Route> of(ClusterConfig cluster, ServiceProxy proxy) {
    GroupRoutes routes = new GroupRoutes(cluster, proxy);
    Shared<Group> group = new Shared<>(() -> CompletableFuture.supplyAsync(routes::ask));
    return List.of(
        Route.get("/v1/group", "getGroup", "The members, view, leader and health of the group.")
            .returns(Group.class)
            .async(request -> group.get().thenApply(Response::json)),
        health(() -> group.get().thenApply(Group::healthy)));
  }

  /** {@code /health} by any probe. A probe that fails counts as false. */
  public static Route health(Supplier<CompletableFuture<Boolean>> probe) {
    Shared<Boolean> shared = new Shared<>(probe);
    return Route.get(
            "/health", "getHealth", "Status 200 while a quorum answers, and 503 otherwise.")
        .open()
        .returns(Health.class)
        .async(request ->
            shared
                .get()
                .handle((healthy, failure) -> {
                  if (failure != null || !healthy) {
                    throw Problem.notExecuted(
                        503,
                        "unavailable",
                        "Too few replicas answer, vote and execute. See /v1/group or 'lockstep status'.");
                  }
                  return Response.json(new Health(true));
                }));
  }

  private Group ask() {
    try {
      CompletableFuture<SortedMap<Integer, List<String>>> unfit = health.unfit();
      Set<Integer> answering =
          new GroupManager(cluster, proxy, List.of())
              .answering(
                  ids -> proxy.view().everybody().allMatch(each -> ids.contains(each.replica())),
                  1);
      View view = proxy.view();
      boolean healthy =
          Quorum.isFormed(
              view, answering.stream().filter(id -> !unfit.join().containsKey(id)).toList());
      List<Member> members =
          view.everybody()
              .map(each -> {
                ClusterConfig.Member contact = Contact.of(each, cluster);
                return new Member(
                    each.replica(),
                    contact.host() + ":" + contact.clientPort(),
                    view.contains(each.replica()) ? "member" : "learner",
                    each.weight(),
                    answering.contains(each.replica()),
                    unfit.join().getOrDefault(each.replica(), List.of()));
              })
              .toList();
      return new Group(
          cluster.name(), view.id(), view.faults(), healthy ? leader() : null, healthy, members);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Problem.notExecuted(503, "unavailable", "The gateway is stopping.");
    }
  }

  private @Nullable Integer leader() throws InterruptedException {
    try {
      return new GroupTuner(proxy).advise(1).leader();
    } catch (TimeoutException e) {
      return null;
    }
  }
}
