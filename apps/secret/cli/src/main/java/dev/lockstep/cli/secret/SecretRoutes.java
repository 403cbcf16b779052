package dev.lockstep.cli.secret;

import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.secret.SecretClient;
import dev.lockstep.apps.secret.SecretException;
import dev.lockstep.apps.secret.SecretInfo;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.cli.web.ServiceProblems;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.http.EntityTags;
import dev.lockstep.http.Field;
import dev.lockstep.http.Problem;
import dev.lockstep.http.Request;
import dev.lockstep.http.Response;
import dev.lockstep.http.Route;
import dev.lockstep.services.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Secrets over HTTP. The gateway encrypts and decrypts, so it sees their values. */
@NullMarked
final class SecretRoutes {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final String ONE = "/v1/secrets/{name}";
  private static final String TAG = "The version of the secret, in quotes.";

  record Secrets(List<Shown.Secret> secrets) {}

  record History(List<Shown.HistoryEntry> events) {}

  record Access(
      @Field("An identity like c12ab-34cd.") String client,
      @Field("reader, owner or none.") String right) {}

  private final ServiceProxy proxy;
  private final SecretClient secrets;

  private SecretRoutes(ServiceProxy proxy) {
    this.proxy = proxy;
    secrets = new SecretClient(proxy, PATIENCE);
  }

  static List<Route> of(ServiceProxy proxy) {
    return new SecretRoutes(proxy).routes();
  }

  private List<Route> routes() {
    return List.of(
        Route.get("/v1/secrets", "listSecrets", "List all secrets, without their values.")
            .returns(Secrets.class)
            .blocking(
                explained(request -> Response.json(new Secrets(Shown.secrets(secrets, proxy))))),
        EntityTags.checkedBy(
                named(Route.get(ONE, "getSecret", "Read a value. The group records the read.")))
            .returns(byte[].class)
            .returnsHeader("ETag", TAG)
            .blocking(explained(this::get)),
        EntityTags.checkedBy(
                named(
                    Route.put(
                        ONE,
                        "putSecret",
                        "Create a secret that the gateway's client owns, or replace its value.")))
            .query(
                "coOwner", boolean.class, "true to replace a secret that another client created.")
            .query(
                "newValue",
                boolean.class,
                "true to state that the value was never sent to the group before.")
            .accepts(byte[].class)
            .confidential(proxy::keyedHash)
            .returns(Shown.Secret.class)
            .returnsHeader("ETag", TAG)
            .blocking(explained(this::put)),
        named(Route.delete(ONE, "deleteSecret", "Delete the value and the readers of a secret."))
            .confidential(proxy::keyedHash)
            .blocking(explained(this::delete)),
        named(
                Route.post(
                    "/v1/secret-access/{name}",
                    "setSecretAccess",
                    "Grant or revoke a client's right."))
            .accepts(Access.class)
            .confidential(proxy::keyedHash)
            .blocking(explained(this::access)),
        named(
                Route.get(
                    "/v1/secret-history/{name}",
                    "getSecretHistory",
                    "Show who wrote, read, granted and revoked a secret."))
            .returns(History.class)
            .blocking(
                explained(request ->
                    Response.json(new History(Shown.history(secrets, request.path("name")))))));
  }

  private static Route.Builder named(Route.Builder route) {
    return route.restOfPath("name", "The name of the secret.");
  }

  private Response put(Request request) {
    if (request.body().length == 0) {
      throw Problem.badRequest("The value is empty.");
    }
    Set<SecretClient.PutOption> options =
        ValueCommands.options(flag(request, "coOwner"), flag(request, "newValue"));
    SecretInfo written =
        writing(request)
            .putIf(
                EntityTags.allowed(request),
                request.path("name"),
                request.body(),
                List.of(),
                options);
    return Response.json(Shown.secret(written, proxy.view()))
        .withHeader("ETag", EntityTags.of(written.version()));
  }

  private static boolean flag(Request request, String name) {
    String text = request.query(name).orElse("false");
    if (!List.of("true", "false").contains(text)) {
      throw Problem.badRequest("The parameter " + name + " is true or false.");
    }
    return text.equals("true");
  }

  private SecretClient writing(Request request) {
    return new SecretClient(proxy, request.calls(proxy), PATIENCE);
  }

  private Response get(Request request) {
    SecretClient.Opened opened = secrets.open(request.path("name"));
    return EntityTags.read(request, opened.info().version(), opened.value());
  }

  private Response delete(Request request) {
    writing(request).delete(request.path("name"));
    return Response.empty();
  }

  private Response access(Request request) {
    Access access = request.json(Access.class);
    UUID client =
        ClientNames.parse(access.client())
            .orElseThrow(
                () -> Problem.badRequest("The client is not an identity like c12ab-34cd."));
    switch (access.right()) {
      case "reader", "owner" ->
          writing(request).grant(request.path("name"), client, access.right().equals("owner"));
      case "none" -> writing(request).revoke(request.path("name"), client);
      default -> throw Problem.badRequest("The right is reader, owner or none.");
    }
    return Response.empty();
  }

  private static Function<Request, Response> explained(Function<Request, Response> handler) {
    return request -> {
      try {
        return handler.apply(request);
      } catch (ServiceException e) {
        throw ServiceProblems.of(e);
      } catch (SecretException e) {
        String detail = String.valueOf(e.getMessage());
        throw switch (e.reason()) {
          case UNKNOWN -> Problem.notExecuted(404, "not-found", detail);
          case OTHER_VERSION -> Problem.notExecuted(412, "precondition-failed", detail);
          case NOT_A_READER, NOT_AN_OWNER, MAY_NOT_CREATE ->
              Problem.notExecuted(403, "forbidden", detail);
          case INVALID_NAME -> Problem.badRequest(detail);
          case TOO_LARGE -> Problem.notExecuted(413, "too-large", detail);
          case TOO_FEW_MEMBERS, HIGH_THRESHOLD, TOO_FEW_SHARES, HELD ->
              Problem.notExecuted(503, "unavailable", detail);
          case EXPOSED ->
              Problem.of(new InvocationException(InvocationException.Outcome.EXECUTED, detail));
          default -> Problem.notExecuted(409, "conflict", detail);
        };
      }
    };
  }
}
