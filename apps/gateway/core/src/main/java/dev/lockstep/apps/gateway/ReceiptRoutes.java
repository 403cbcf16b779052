package dev.lockstep.apps.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.SealedCalls;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.TypedCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The calls and events of a typed service in a ledger, each with its receipt. */
@NullMarked
public final class ReceiptRoutes {
  private static final String RECEIPT = "receipt";
  private static final String SCHEMA =
      """
      {"type": "object", "title": "%s", "required": ["receipt"], "properties": {"receipt": {"type": "string"}%s}}
      """;

  /** The group's ledger. */
  @FunctionalInterface
  public interface Prover {
    /** The receipt of the one call that is made through the invoker that {@code call} gets. */
    String receiptOf(Invoker through, Consumer<Invoker> call);
  }

  private final ServiceProxy proxy;
  private final Shared<Optional<ServiceDescription>> description;
  private final Prover ledger;

  ReceiptRoutes(
      ServiceProxy proxy, Shared<Optional<ServiceDescription>> description, Prover ledger) {
    this.proxy = proxy;
    this.description = description;
    this.ledger = ledger;
  }

  List<Route> all() {
    return List.of(
        Route.post(
                TypedRoutes.PATH + "{method}/receipt",
                "callMethodWithReceipt",
                "Call a method of a typed service, and get its receipt.")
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
                                Collectors.toMap(ServiceDescription.Operation::name, this::call)),
                    TypedRoutes::unknown)),
        Route.post(
                "/v1/events/{log}/{position}/receipt",
                "getEventReceipt",
                "A receipt for an event of a typed service. It makes an entry.")
            .path("log", "The name of the event log.")
            .path("position", "That of the event.")
            .returnsJson(SCHEMA.formatted("EventReceipt", ""))
            .blocking(this::event));
  }

  private Route call(ServiceDescription.Operation method) {
    String name = method.name();
    TypedArgument argument = new TypedArgument(method, proxy::maxOperationBytes);
    SealedCalls sealing = SealedCalls.of(method);
    Route.Builder route =
        Route.post(
            TypedRoutes.PATH + name + "/receipt",
            "receipt_" + name,
            "The same call with its receipt. That of a refusal is in the problem's data.");
    argument.schema().ifPresent(route::acceptsJson);
    return route
        .returnsJson(
            SCHEMA.formatted(
                TypedRoutes.title(name, "Receipt"),
                method.result().map(schema -> ", \"result\": " + schema).orElse("")))
        .keyedBy((request, key) ->
            TypedCalls.withReceipt(
                sealing.normalForm(argument.command(request.body()), key, proxy)))
        .blocking(request -> {
          byte[] command = sealing.seal(argument.command(request.body()), proxy);
          List<byte[]> reply = new ArrayList<>(1);
          String receipt;
          try {
            receipt =
                ledger.receiptOf(
                    request.calls(proxy), calls -> reply.add(calls.invokeOrdered(command)));
          } catch (CommandThrewException e) {
            throw TypedCalls.threw();
          }
          try {
            return response(receipt, sealing.open(TypedCalls.result(reply.get(0)), proxy));
          } catch (RefusedException refused) {
            throw Problem.of(refused).with(Map.of(RECEIPT, receipt));
          }
        });
  }

  private Response event(Request request) {
    byte[] command = TypedCalls.event(request.path("log"), request.pathNumber("position"));
    List<byte[]> reply = new ArrayList<>(1);
    String receipt =
        ledger.receiptOf(request.calls(proxy), named -> reply.add(named.invokeOrdered(command)));
    TypedCalls.result(reply.get(0));
    return response(receipt, new byte[0]);
  }

  private static Response response(String receipt, byte[] result) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    if (result.length > 0) {
      body.putRawValue("result", new RawValue(new String(result, UTF_8)));
    }
    return TypedRoutes.response(body.put(RECEIPT, receipt).toString().getBytes(UTF_8));
  }
}
