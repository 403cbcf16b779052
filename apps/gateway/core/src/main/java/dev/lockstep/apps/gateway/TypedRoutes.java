package dev.lockstep.apps.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.SealedCalls;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.TypedCalls;
import io.opentelemetry.context.Context;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The routes of a typed service's methods and event logs. The group describes them, so they follow
 * its upgrades.
 */
@NullMarked
public final class TypedRoutes {
  static final String PATH = "/v1/service/";
  private static final String BYTES = "{\"type\":\"string\",\"format\":\"byte\"";

  private TypedRoutes() {}

  /** The routes that stand for them. */
  public static List<Route> of(ServiceProxy proxy, Optional<ReceiptRoutes.Prover> ledger) {
    Shared<Optional<ServiceDescription>> description = new Shared<>(() -> Descriptions.ask(proxy));
    List<Route> routes = new ArrayList<>();
    routes.add(
        Route.post(PATH + "{method}", "callMethod", "Call a method of a typed service.")
            .path("method", "Its name.")
            .accepts(byte[].class)
            .family(
                new DescribedRoutes(
                    proxy,
                    description,
                    "method",
                    service ->
                        service.operations().stream()
                            .collect(
                                Collectors.toMap(
                                    ServiceDescription.Operation::name,
                                    each -> route(proxy, each))),
                    TypedRoutes::unknown)));
    routes.addAll(new EventRoutes(proxy, description).all());
    ledger.ifPresent(prover -> routes.addAll(new ReceiptRoutes(proxy, description, prover).all()));
    return routes;
  }

  static Problem unknown(Optional<ServiceDescription> found, String name) {
    return Problem.notExecuted(
        404, RefusedException.UNKNOWN_METHOD, Descriptions.lacks(found, name));
  }

  private static Route route(ServiceProxy proxy, ServiceDescription.Operation method) {
    String name = method.name();
    TypedArgument argument = new TypedArgument(method, proxy::maxOperationBytes);
    Route.Builder route =
        Route.post(
            PATH + name,
            "service_" + name,
            method.isRead() ? "A read of the service." : "A command of the service.");
    argument.schema().ifPresent(route::acceptsJson);
    method.result().map(TypedRoutes::resultSchema).ifPresent(route::returnsJson);
    SealedCalls sealing = SealedCalls.of(method);
    return (method.isRead() ? route.readOnly() : route)
        .keyedBy((request, key) -> sealing.normalForm(argument.command(request.body()), key, proxy))
        .async(request -> {
          byte[] plain = argument.command(request.body());
          Invoker calls = request.calls(proxy);
          Supplier<CompletableFuture<byte[]>> send =
              () -> {
                byte[] command = sealing.seal(plain, proxy);
                return method.isRead()
                    ? calls.invokeUnorderedAsync(command)
                    : calls.invokeOrderedAsync(command);
              };
          // Another thread continues this one's trace.
          CompletableFuture<byte[]> reply = sealing.sealing(Context.current().wrapSupplier(send));
          return sealing.opening(
              TypedCalls.result(reply), json -> response(sealing.open(json, proxy)));
        });
  }

  /** If a whole result has the format of bytes, Python's client returns the JSON text for it. */
  private static String resultSchema(String schema) {
    return schema.startsWith(BYTES)
        ? "{\"type\":\"string\",\"description\":\"Bytes in base64.\""
            + schema.substring(BYTES.length())
        : schema;
  }

  /** The name of a schema that belongs to a method or a log, such as {@code BidArgument}. */
  static String title(String name, String suffix) {
    return Character.toUpperCase(name.charAt(0)) + name.substring(1) + suffix;
  }

  static Response response(byte[] json) {
    return json.length == 0
        ? Response.empty()
        : Response.of(
            "application/json",
            ByteBuffer.allocate(json.length + 1).put(json).put((byte) '\n').array());
  }
}
