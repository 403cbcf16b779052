package dev.lockstep.cli.gateway;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.gateway.Gateway;
import dev.lockstep.apps.gateway.OpenIdIssuer;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.cluster.Connector;
import dev.lockstep.cli.cluster.ServiceClassLoader;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.web.LocalSecret;
import dev.lockstep.cli.web.Serving;
import dev.lockstep.http.Access;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.http.Route;
import dev.lockstep.replica.BuildInfo;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep gateway} command. */
@Command(
    name = "gateway",
    description = {
      "Serve a group over HTTP and JSON, for programs in any language.",
      "Run it on the caller's machine: it counts the replicas' replies, and whoever has its token acts as its client. /openapi.json describes the routes."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class GatewayCommand implements Callable<Integer> {
  private static final int MAX_TIMEOUT_SECONDS = 300;
  private static final String TOKEN = "gateway.token";
  private static final String HEADER = "gateway.header";

  @Parameters(
      paramLabel = "DIR",
      description = "The folder of a client, of a cluster, or of a sharded store.")
  private Path directory;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8080",
      converter = HostAndPort.class,
      description =
          "Where to listen (default: ${DEFAULT-VALUE}). Any address but loopback needs TLS.")
  private InetSocketAddress listen;

  @Option(
      names = "--service",
      paramLabel = "NAME|CLASS",
      description =
          "The group's service, which selects the routes (default: that of the replicas on this machine).")
  private @Nullable String service;

  @Option(
      names = "--start",
      description = "First run 'lockstep init DIR' if DIR holds no cluster, and 'lockstep up DIR'.")
  private boolean start;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description = "How long to wait for the replicas, for each call (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "A certificate chain in PEM, to serve HTTPS.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key in PEM.")
  private @Nullable Path key;

  @Option(
      names = "--host-name",
      paramLabel = "NAME",
      description = "A further name by which callers reach it. May be repeated.")
  private List<String> hostNames = new ArrayList<>();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token from this file, and write none into the client's folder.")
  private @Nullable Path givenToken;

  @Option(
      names = ClientLogin.OPTION,
      paramLabel = "DIR",
      description =
          "The folder of a further client. A request with that folder's token acts as that client. May be repeated.")
  private List<Path> clients = new ArrayList<>();

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description =
          "Also accept the tokens of this OpenID Connect provider. Their users act as the client in DIR.")
  private @Nullable String issuer;

  @Option(
      names = "--oidc-audience",
      paramLabel = "NAME",
      description = "What the 'aud' of those tokens must contain. Required with --oidc-issuer.")
  private @Nullable String audience;

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description =
          "Jars and folders with an Application that adds routes, and for --start with the service. A typed service's routes need none.")
  private String classpath = "";

  @Mixin private TraceOptions traces = new TraceOptions();

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  GatewayCommand() {}

  @Override
  public Integer call() throws IOException {
    checkOptions();
    try (OpenIdIssuer users = users();
        OpenTelemetrySdk sdk = traces.open()) {
      OpenTelemetry telemetry = sdk == null ? OpenTelemetry.noop() : sdk;
      int started = start ? startGroup() : 0;
      return started != 0 ? started : Serving.run(serving -> serve(serving, users, telemetry));
    }
  }

  private @Nullable OpenIdIssuer users() throws IOException {
    try {
      return issuer == null || audience == null ? null : new OpenIdIssuer(issuer, audience);
    } catch (IOException e) {
      throw new IOException("--oidc-issuer: " + e.getMessage(), e);
    }
  }

  private void serve(Serving serving, @Nullable OpenIdIssuer users, OpenTelemetry telemetry)
      throws IOException, InterruptedException {
    List<Connector.Connection> connections = new ArrayList<>();
    try {
      List<Application> applications = applications();
      List<GatewayRoutes> all = new ArrayList<>();
      for (Path folder : Stream.concat(Stream.of(directory), clients.stream()).toList()) {
        Connector.Connection connection =
            Connector.overNetwork(
                folder, Duration.ofSeconds(timeout), proxy -> proxy.openTelemetry(telemetry));
        connections.add(connection);
        all.add(GatewayRoutes.of(folder, connection.invoker(), service, applications));
      }
      Map<String, List<Route>> routes = new LinkedHashMap<>();
      for (ClientLogin login :
          ClientLogin.of(all.stream().map(GatewayRoutes::folder).toList(), this::token)) {
        routes.put(login.secret(), all.get(routes.size()).routes());
      }
      try (Gateway gateway =
          new Gateway(
              access(""),
              BuildInfo.version(),
              all.get(0).commandBytes(),
              routes,
              users,
              telemetry)) {
        announce(gateway, all.get(0), connections.get(0).invoker());
        serving.await();
      }
    } finally {
      connections.forEach(Connector.Connection::close);
    }
  }

  private List<Application> applications() throws IOException {
    try {
      return classpath.isEmpty()
          ? Applications.all()
          : ServiceLoader.load(Application.class, ServiceClassLoader.of(classpath)).stream()
              .map(ServiceLoader.Provider::get)
              .toList();
    } catch (IllegalArgumentException | ServiceConfigurationError e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private String token(Path folder, boolean isFirst) throws IOException {
    if (isFirst && givenToken != null) {
      return LocalSecret.given(givenToken);
    } else if (!isFirst && !Files.isWritable(folder)) {
      return LocalSecret.given(folder.resolve(TOKEN));
    }
    LocalSecret.requireWritable(folder, "--token-file");
    String token = LocalSecret.in(folder.resolve(TOKEN));
    LocalSecret.write(folder.resolve(HEADER), "Authorization: Bearer " + token);
    return token;
  }

  private void announce(Gateway gateway, GatewayRoutes served, Invoker invoker) {
    PrintWriter out = spec.commandLine().getOut();
    if (!served.isServiceKnown()) {
      out.println(
          "No replica here names the group's service; give --service for its own routes, unless it is a typed one.");
    }
    if (!invoker.keepsIdempotencyKeys()) {
      out.println("Only this process remembers idempotency keys, until 'lockstep upgrade DIR'.");
    }
    if (issuer != null) {
      out.printf(
          "Each user of %s with a token for '%s' acts as the client in %s.%n",
          issuer, audience, served.folder());
    }
    out.printf(
        "The gateway listens on %s. Its token is in %s.",
        gateway.address(), givenToken != null ? givenToken : served.folder().resolve(TOKEN));
    out.println(
        givenToken != null
            ? ""
            : " Try:%n  curl -H @%s %s/health"
                .formatted(served.folder().resolve(HEADER), gateway.address()));
    out.flush();
  }

  private void checkOptions() {
    if (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS) {
      throw new ParameterException(
          spec.commandLine(),
          "--timeout is " + timeout + " but must be 1 to " + MAX_TIMEOUT_SECONDS);
    } else if ((certificate == null) != (key == null)) {
      throw new ParameterException(spec.commandLine(), "--tls-cert and --tls-key go together");
    } else if ((issuer == null) != (audience == null || audience.isBlank())) {
      throw new ParameterException(
          spec.commandLine(),
          "--oidc-issuer and --oidc-audience go together, and neither is empty");
    }
    try {
      access("any"); // the tokens are read later, and with one the address needs TLS
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--listen: " + e.getMessage());
    }
  }

  private Access access(String token) {
    return new Access(
        listen,
        token,
        hostNames,
        "A gateway behind a proxy needs that name, without the port, as --host-name.",
        certificate == null || key == null ? null : new Access.Tls(certificate, key, List.of()));
  }

  private int startGroup() throws IOException {
    String folder = directory.toString();
    boolean exists = Files.exists(directory.resolve("cluster.yaml"));
    if (exists
        ? GatewayRoutes.service(ClientFolders.open(directory), service).isEmpty()
        : service == null) {
      throw new ParameterException(
          spec.commandLine(), "--start needs --service for a new group, such as --service kv");
    }
    int code = exists ? 0 : run("init", "--", folder);
    if (code == 0) {
      List<String> up = new ArrayList<>(List.of("up", "--", folder));
      if (service != null) {
        up.addAll(1, List.of("--service", service));
      }
      if (service != null && service.contains(".") && !classpath.isEmpty()) {
        up.addAll(1, List.of("--classpath", classpath));
      }
      code = run(up.toArray(String[]::new));
    }
    if (code == 0) {
      spec.commandLine().getOut().printf("The replicas run until 'lockstep down %s'.%n", folder);
    }
    return code;
  }

  private int run(String... arguments) {
    return Main.commandLine(arguments)
        .setOut(spec.commandLine().getOut())
        .setErr(spec.commandLine().getErr())
        .execute(arguments);
  }
}
