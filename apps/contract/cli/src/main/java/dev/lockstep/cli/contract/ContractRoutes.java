package dev.lockstep.cli.contract;

import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.contract.CodeInfo;
import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractInfo;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractMessage;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Rules;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.cli.web.ServiceProblems;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.services.ServiceException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Contracts over HTTP. The body of a call is the contract's message. */
@NullMarked
final class ContractRoutes {
  record Called(
      @Field(value = "The hash of stored code, or the address of a new contract.", optional = true)
          @Nullable String name,
      @Field("The contract's response, as the JSON text that it wrote.") String response,
      long gas,
      @Field(value = "If it was asked for, and the group gave it in time.", optional = true)
          @Nullable String receipt,
      @Field(
              value = "The events of all contracts of the call, as the text of a JSON array.",
              optional = true)
          @Nullable String events,
      @Field(value = "The data of the response, in base64.", optional = true)
          @Nullable String data) {}

  record ContractList(List<ContractInfo> contracts) {}

  record CodeList(List<CodeInfo> code) {}

  private final ServedGroup group;

  private ContractRoutes(ServedGroup group) {
    this.group = group;
  }

  static List<Route> of(ServedGroup group) {
    ContractRoutes routes = new ContractRoutes(group);
    String address = "The address of the contract.";
    return List.of(
        ordered(Route.post("/v1/code", "storeCode", "Store a WebAssembly module."))
            .blocking(routes::store),
        ordered(
                metered(
                    Route.post(
                        "/v1/code/{hash}/contracts",
                        "instantiate",
                        "Make a contract of stored code.")))
            .path("hash", "The SHA-256 or the number of the code.")
            .query("admin", String.class, "The address that may migrate it.")
            .query("label", String.class, "A name for people.")
            .blocking(request ->
                routes.call(
                    request,
                    client ->
                        client.send(
                            ContractMessage.instantiate(
                                request.path("hash").toLowerCase(Locale.ROOT),
                                message(request),
                                request.query("admin").orElse(""),
                                request.query("label").orElse("")),
                            gas(request)))),
        ordered(
                metered(
                    Route.post(
                        "/v1/contracts/{address}/migrate/{code}",
                        "migrate",
                        "Give a contract other code.")))
            .path("address", address)
            .path("code", "The SHA-256 or the number of the code.")
            .blocking(request ->
                routes.call(
                    request,
                    client ->
                        client.send(
                            ContractMessage.migrate(
                                request.path("address"),
                                request.path("code").toLowerCase(Locale.ROOT),
                                message(request)),
                            gas(request)))),
        Route.get("/v1/contracts", "listContracts", "List all contracts.")
            .returns(ContractList.class)
            .blocking(request -> routes.show(client -> new ContractList(client.contracts()))),
        Route.get("/v1/code", "listCode", "List the stored modules.")
            .returns(CodeList.class)
            .blocking(request -> routes.show(client -> new CodeList(client.codes()))),
        ordered(
                metered(
                    Route.post("/v1/contracts/{address}/execute", "execute", "Call a contract.")))
            .path("address", address)
            .blocking(request ->
                routes.call(
                    request,
                    client ->
                        client.send(
                            ContractMessage.execute(request.path("address"), message(request)),
                            gas(request)))),
        metered(Route.post("/v1/contracts/{address}/query", "queryContract", "Ask a contract."))
            .path("address", address)
            .accepts(byte[].class)
            .returns(Called.class)
            .readOnly()
            .blocking(request ->
                routes.call(
                    request,
                    client ->
                        client.query(request.path("address"), message(request), gas(request)))));
  }

  private static Route.Builder metered(Route.Builder route) {
    return route.query("gas", long.class, "The most gas to use.");
  }

  private static Route.Builder ordered(Route.Builder route) {
    return route
        .query("receipt", boolean.class, "true to get the receipt, if the group has a ledger.")
        .accepts(byte[].class)
        .returns(Called.class);
  }

  private static long gas(Request request) {
    return request.queryNumber("gas", 1, ContractLimits.MAX_GAS).orElse(ContractClient.GROUP_LIMIT);
  }

  private static String message(Request request) {
    String text = new String(request.body(), StandardCharsets.UTF_8);
    if (Calls.json(text).isEmpty()
        || !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), request.body())) {
      throw Problem.badRequest("The body is not JSON in UTF-8.");
    }
    return text;
  }

  private Response store(Request request) {
    try {
      Calls.check(request.body());
    } catch (InvalidModuleException e) {
      throw Problem.notExecuted(
          422, "invalid-module", "The module is refused: " + Calls.flaw(e) + ".");
    }
    return call(request, contracts -> contracts.client().store(request.body()));
  }

  private boolean isUpgraded() {
    return Rules.of(
            Math.min(ContractService.VERSION, group.proxy().orElseThrow().view().serviceVersion()))
        .hasMessages();
  }

  private Response show(Function<ContractClient, Object> read) {
    ContractClient client = new ContractClient(group.invoker());
    if (client.limits().isEmpty()) {
      throw Problem.badRequest(Contracts.UPGRADE);
    }
    return Response.json(read.apply(client));
  }

  private Response call(Request request, Function<Contracts, Result> call) {
    Receipts receipts = receipts(request);
    Result result;
    try {
      result =
          call.apply(
              new Contracts(
                  new ContractClient(receipts == null ? request.calls(group.invoker()) : receipts),
                  isUpgraded()));
    } catch (ServiceException e) {
      throw ServiceProblems.of(e);
    }
    if (!result.isOk()) {
      throw problem(result);
    }
    return Response.json(
        new Called(
            result.name().isEmpty() ? null : result.name(),
            result.text(),
            result.gas(),
            receipt(receipts),
            result.events().isEmpty() ? null : result.events(),
            result.data().isEmpty() ? null : result.data()));
  }

  private @Nullable Receipts receipts(Request request) {
    return switch (request.query("receipt").orElse("false")) {
      case "false" -> null;
      case "true" ->
          Applications.extension(group.parameters())
              .receipts(group.proxy().orElseThrow())
              .map(receipts -> receipts.through(request.calls(group.invoker())))
              .orElseThrow(
                  () -> Problem.badRequest("This group has no ledger, so there are no receipts."));
      default -> throw Problem.badRequest("The parameter receipt is true or false.");
    };
  }

  /** The call has been executed, so a missing receipt must not look like its failure. */
  private static @Nullable String receipt(@Nullable Receipts receipts) {
    try {
      return receipts == null ? null : receipts.lastReceipt();
    } catch (InvocationException e) {
      return null;
    }
  }

  private static Problem problem(Result result) {
    String detail = Calls.explain(result);
    Problem problem =
        switch (result.kind()) {
          case THROTTLED -> Problem.notExecuted(429, "throttled", detail);
          case UNKNOWN -> Problem.notExecuted(404, "not-found", detail);
          case FORBIDDEN -> Problem.notExecuted(403, "forbidden", detail);
          case FULL -> Problem.notExecuted(507, "quota-exceeded", detail);
          case INVALID_MODULE -> Problem.notExecuted(422, "invalid-module", detail);
          case OUT_OF_GAS -> Problem.notExecuted(422, "out-of-gas", detail);
          case REJECTED -> Problem.notExecuted(422, "rejected", detail);
          default -> Problem.notExecuted(422, "trapped", detail);
        };
    return problem.with(Map.of("gas", result.gas()));
  }
}
