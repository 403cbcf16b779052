package dev.lockstep.cli.ledger;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.Outcome;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The notary over HTTP. */
@NullMarked
final class NotaryRoutes {
  record Spend(
      @Field("The id of the transaction: 64 hexadecimal digits.") String id,
      @Field("The states that it consumes, each as HEX:INDEX.") List<String> inputs,
      @Field(value = "States that must not be consumed yet.", optional = true)
          @Nullable List<String> references,
      @Field(value = "The start of its time window, in RFC 3339.", optional = true)
          @Nullable String notBefore,
      @Field(value = "The first time after its window.", optional = true) @Nullable String until) {}

  record Committed(
      @Field("When it was first committed, in RFC 3339.") String time,
      @Field("In the format c2sp.org/tlog-proof.") String receipt) {}

  record State(
      boolean consumed,
      @Field(value = "The SHA-256 of the id that consumed it.", optional = true)
          @Nullable String consumer) {}

  record Conflict(String state, boolean reference, String consumer) {}

  private final ServiceProxy proxy;
  private final NotaryClient notary;

  private NotaryRoutes(ServiceProxy proxy) {
    this.proxy = proxy;
    notary = new NotaryClient(new LedgerClient(proxy));
  }

  static List<Route> of(ServiceProxy proxy) {
    NotaryRoutes routes = new NotaryRoutes(proxy);
    return List.of(
        Route.post(
                "/v1/notary/transactions",
                "spend",
                "Consume a transaction's inputs, unless another one has. A repetition gives the same answer.")
            .accepts(Spend.class)
            .returns(Committed.class)
            .blocking(routes::spend),
        Route.get("/v1/notary/states/{state}", "getState", "Look up whether a state is consumed.")
            .path("state", "The state, as HEX:INDEX.")
            .returns(State.class)
            .blocking(routes::state));
  }

  private Response spend(Request request) {
    Transaction transaction = transaction(request.json(Spend.class));
    Outcome outcome;
    try {
      outcome = new NotaryClient(new LedgerClient(proxy, request.calls(proxy))).commit(transaction);
    } catch (InvocationException e) {
      throw Problem.of(e).safeToRetry();
    }
    if (outcome instanceof Outcome.Committed committed) {
      return Response.json(
          new Committed(committed.time().toString(), committed.receipt().toString()));
    }
    String detail = "Not committed: " + NotaryCommand.reason(outcome) + ".";
    if (outcome instanceof Outcome.Conflict conflict) {
      throw Problem.notExecuted(409, "conflict", detail)
          .with(
              Map.of(
                  "states",
                  conflict.states().stream()
                      .map(each ->
                          new Conflict(
                              each.state().toString(),
                              each.isReference(),
                              TxId.hex(each.consumer())))
                      .toList()));
    } else if (outcome instanceof Outcome.OutsideWindow) {
      throw Problem.notExecuted(409, "outside-window", detail);
    } else if (outcome instanceof Outcome.IdReused) {
      throw Problem.notExecuted(409, "id-reused", detail);
    }
    throw outcome instanceof Outcome.Full
        ? Problem.notExecuted(507, "quota-exceeded", detail)
        : Problem.notExecuted(403, "forbidden", detail);
  }

  private static Transaction transaction(Spend spend) {
    try {
      return new Transaction(
          TxId.parse(spend.id()),
          states(spend.inputs()),
          states(spend.references()),
          TimeWindow.of(time(spend.notBefore()), time(spend.until())));
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
  }

  private static List<StateRef> states(@Nullable List<String> texts) {
    return texts == null ? List.of() : texts.stream().map(StateRef::parse).toList();
  }

  private static @Nullable Instant time(@Nullable String text) {
    return text == null ? null : TransactionOptions.time(text);
  }

  private Response state(Request request) {
    StateRef state;
    try {
      state = StateRef.parse(request.path("state"));
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
    boolean isHeld =
        !proxy.trust().domains().restored().isEmpty()
            && ExecutionRule.MANAGED_LEDGER.holdsUnder(proxy.view().rulesVersion())
            && notary.status().isHeld();
    Optional<String> consumer = notary.consumed(state).map(TxId::hex);
    if (consumer.isEmpty() && isHeld) {
      throw Problem.notExecuted(
          503,
          "unavailable",
          "The notary was restored, and cannot tell until 'lockstep notary resume' has run.");
    }
    return Response.json(new State(consumer.isPresent(), consumer.orElse(null)));
  }
}
