package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.PushListener;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.EventStream;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The routes that pass bytes to and from any service. */
@NullMarked
public final class ServiceRoutes {
  record Push(long instance, int position, int index, byte[] message, @Nullable String text) {}

  private ServiceRoutes() {}

  /**
   * Commands and queries.
   *
   * @param isWrapped whether a {@link ServiceWrapper} may answer in place of the service
   */
  public static List<Route> calls(Invoker invoker, boolean isWrapped) {
    Function<byte[], Response> response =
        reply -> {
          if (isWrapped) {
            ServiceWrapper.throwIfRefusal(reply);
          }
          return Response.bytes(reply);
        };
    return List.of(
        Route.post(
                "/v1/commands",
                "command",
                "Have the service execute a command, in the total order.")
            .accepts(byte[].class)
            .returns(byte[].class)
            .keyedBy(Request::body)
            .async(request ->
                request.calls(invoker).invokeOrderedAsync(request.body()).thenApply(response)),
        Route.post("/v1/queries", "query", "Have the service answer a linearizable read.")
            .readOnly()
            .accepts(byte[].class)
            .returns(byte[].class)
            .async(request ->
                request.calls(invoker).invokeUnorderedAsync(request.body()).thenApply(response)));
  }

  /** Pushes as events. It replaces the proxy's push listener. */
  public static Route pushes(ServiceProxy proxy) {
    EventStream events = new EventStream("missed", Map.of());
    proxy.onPush(
        new PushListener() {
          @Override
          public void onPush(long instance, int position, int index, byte[] message) {
            String text = new String(message, UTF_8);
            events.publish(
                "push",
                new Push(
                    instance,
                    position,
                    index,
                    message,
                    Arrays.equals(text.getBytes(UTF_8), message) ? text : null));
          }

          @Override
          public void onPushesMissed() {
            events.publish("missed", Map.of());
          }
        });
    return Route.get(
            "/v1/pushes",
            "listen",
            "What the service pushes to this client from now on, as the events 'push' and 'missed'.")
        .returnsText("text/event-stream")
        .async(request -> completedFuture(Response.events(events)));
  }
}
