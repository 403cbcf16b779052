package dev.lockstep.cli.sql;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.options.LoopbackPort;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.web.LocalSecret;
import dev.lockstep.cli.web.Serving;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.wire.WireServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
      "Serve a group to psql and other PostgreSQL clients.",
      "It listens on 127.0.0.1 only, because it acts with the client's key."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
final class SqlServeCommand implements Callable<Integer> {
  private static final int MAX_TIMEOUT_SECONDS = 3600;
  private static final String PASSWORD = "sql.password";
  private static final String PASS_FILE = "sql.pgpass";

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
      names = ClientLogin.OPTION,
      paramLabel = "DIR",
      description =
          "The folder client-NAME of a further client. The user NAME with that folder's sql.password acts as that client. May be repeated.")
  private List<Path> clients = new ArrayList<>();

  @Option(
      names = "--isolation",
      paramLabel = "read-committed|repeatable-read|serializable",
      converter = IsolationName.class,
      description =
          "The level of transactions that name none (default: read-committed, but serializable for a database made before release 0.5).")
  private @Nullable Isolation isolation;

  static final class IsolationName implements ITypeConverter<Isolation> {
    @Override
    public Isolation convert(String text) {
      return switch (text.toLowerCase(Locale.ROOT)) {
        case "read-committed" -> Isolation.READ_COMMITTED;
        case "repeatable-read" -> Isolation.REPEATABLE_READ;
        case "serializable" -> Isolation.SERIALIZABLE;
        default ->
            throw new TypeConversionException(
                "'" + text + "' is not read-committed, repeatable-read or serializable");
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
    List<Path> folders = new ArrayList<>(List.of(ClientFolders.open(directory).path()));
    for (Path folder : clients) {
      folders.add(ClientFolders.open(folder).path());
    }
    List<ClientLogin> logins = ClientLogin.named(folders, this::password);
    List<WireServer.Login> opened = new ArrayList<>();
    try {
      for (ClientLogin login : logins) {
        int bytes = ClientDirectory.open(login.folder()).cluster().limits().requestBytes();
        opened.add(
            new WireServer.Login(
                login.name(), login.secret(), SqlClient.open(login.folder()), bytes));
      }
      spec.commandLine()
          .getErr()
          .println("Waiting for the replicas; 'lockstep sql up' starts them.");
      spec.commandLine().getErr().flush();
      try (WireServer server =
          new WireServer(
              opened, new WireServer.Options(port, Duration.ofSeconds(timeout), isolation))) {
        announce(server.port(), logins);
        serving.await();
      }
    } catch (SQLException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    } finally {
      opened.forEach(login -> login.client().close());
    }
  }

  private String password(Path folder, boolean isFirst) throws IOException {
    if (isFirst && givenPassword != null) {
      return LocalSecret.given(givenPassword);
    } else if (!isFirst && !Files.isWritable(folder)) {
      return LocalSecret.given(folder.resolve(PASSWORD));
    }
    LocalSecret.requireWritable(folder, "--password-file");
    String password = LocalSecret.in(folder.resolve(PASSWORD));
    LocalSecret.write(
        folder.resolve(PASS_FILE), "127.0.0.1:*:*:*:%s\nlocalhost:*:*:*:%1$s".formatted(password));
    return password;
  }

  private void announce(int listening, List<ClientLogin> logins) {
    Path own = logins.get(0).folder();
    PrintWriter out = spec.commandLine().getOut();
    for (ClientLogin login : logins.subList(1, logins.size())) {
      out.printf(
          "The password of the user '%s' is in %s.%n",
          login.name(), login.folder().resolve(PASSWORD));
    }
    out.printf(
        "The front listens on 127.0.0.1:%d. Its password is in %s. Try:%n",
        listening, givenPassword != null ? givenPassword : own.resolve(PASSWORD));
    out.printf(
        "  %spsql -h 127.0.0.1 -p %d%s%n",
        givenPassword != null ? "" : "PGPASSFILE=" + own.resolve(PASS_FILE) + " ",
        listening,
        logins.size() == 1 ? "" : " -U " + logins.get(0).name());
    out.flush();
  }
}
