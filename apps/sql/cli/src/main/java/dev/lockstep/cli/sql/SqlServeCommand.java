package dev.lockstep.cli.sql;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.options.LoopbackPort;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.web.LocalSecret;
import dev.lockstep.cli.web.Serving;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.wire.WireServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The {@code lockstep sql serve} command. */
@Command(
    name = "serve",
    description = {
      "Serve a PostgreSQL-backed group to psql and other PostgreSQL clients.",
      "It listens on 127.0.0.1 only, because it acts with the client's key."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class SqlServeCommand implements Callable<Integer> {
  private static final int MAX_TIMEOUT_SECONDS = 3600;

  @Parameters(
      paramLabel = "DIR",
      description = "The folder of 'lockstep sql init', or of one of its clients.")
  private Path directory;

  @Option(
      names = "--listen",
      paramLabel = "[127.0.0.1:]PORT",
      converter = LoopbackPort.class,
      defaultValue = "5432",
      description = "The port; 0 takes a free one (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "120",
      description = "How long a statement may take (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "Read the password from this file, and write none into the client's folder.")
  private @Nullable Path givenPassword;

  @Option(
      names = "--isolation",
      paramLabel = "read-committed|repeatable-read",
      converter = IsolationName.class,
      description =
          "The level of transactions that name none (default: read-committed, but repeatable-read for a database made before version 4 of the SQL rules).")
  private WireServer.@Nullable Isolation isolation;

  static final class IsolationName implements ITypeConverter<WireServer.Isolation> {
    @Override
    public WireServer.Isolation convert(String text) {
      return switch (text.toLowerCase(Locale.ROOT)) {
        case "read-committed" -> WireServer.Isolation.READ_COMMITTED;
        case "repeatable-read" -> WireServer.Isolation.REPEATABLE_READ;
        default ->
            throw new TypeConversionException(
                "'" + text + "' is neither read-committed nor repeatable-read");
      };
    }
  }

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlServeCommand() {}

  @Override
  public Integer call() throws IOException {
    if (port < 0 || port > 65_535) {
      throw new ParameterException(
          spec.commandLine(), "--listen is " + port + " but must be 0 to 65535");
    } else if (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS) {
      throw new ParameterException(
          spec.commandLine(),
          "--timeout is " + timeout + " but must be 1 to " + MAX_TIMEOUT_SECONDS);
    }
    return Serving.run(this::serve);
  }

  private void serve(Serving serving) throws IOException, InterruptedException {
    ClientDirectory folder = ClientFolders.open(directory);
    Path passwordFile =
        givenPassword != null ? givenPassword : folder.path().resolve("sql.password");
    Path passFile = folder.path().resolve("sql.pgpass");
    try (SqlClient client = SqlClient.open(folder.path())) {
      String password;
      if (givenPassword != null) {
        password = LocalSecret.given(givenPassword);
      } else {
        LocalSecret.requireWritable(folder.path(), "--password-file");
        password = LocalSecret.in(passwordFile);
        LocalSecret.write(passFile, "127.0.0.1:*:*:*:%s\nlocalhost:*:*:*:%1$s".formatted(password));
      }
      spec.commandLine()
          .getErr()
          .println("Waiting for the replicas; 'lockstep sql up' starts them.");
      spec.commandLine().getErr().flush();
      try (WireServer server =
          new WireServer(
              client,
              new WireServer.Options(
                  port,
                  password,
                  folder.cluster().limits().requestBytes(),
                  Duration.ofSeconds(timeout)),
              isolation)) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
            "The front listens on 127.0.0.1:%d. Its password is in %s. Try:%n",
            server.port(), passwordFile);
        out.printf(
            "  %spsql -h 127.0.0.1 -p %d%n",
            givenPassword != null ? "" : "PGPASSFILE=" + passFile + " ", server.port());
        out.flush();
        serving.await();
      }
    } catch (SQLException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    }
  }
}
