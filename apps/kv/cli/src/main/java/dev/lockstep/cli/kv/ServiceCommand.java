package dev.lockstep.cli.kv;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.RoutingClient;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.cluster.Connector;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.managers.DefaultQuota;
import dev.lockstep.cli.managers.QuotaOptions;
import dev.lockstep.cli.managers.StateQuotaCommand;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.cli.options.Synopses;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * A command that talks to a service: with a subcommand it calls one operation, without it opens a
 * {@link Shell} in which all subcommands can be given.
 */
@Command
abstract class ServiceCommand implements Callable<Integer> {
  private static final int PATIENCE_MAX = 3600;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder of the cluster, or of one of its clients.")
  private Path directory;

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "Print the result as one JSON object.")
  private boolean json;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      scope = ScopeType.INHERIT,
      description = "How long to wait for the replicas, for each call (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Spec private CommandSpec spec;

  private final Connector connector;

  ServiceCommand(Connector connector) {
    this.connector = connector;
  }

  /** The same command, but with another way to the service. */
  abstract ServiceCommand with(Connector other);

  abstract QuotaClient quotaClient(Invoker invoker);

  /** Opens the shell. */
  @Override
  public Integer call() throws IOException, InterruptedException {
    try (Connector.Connection connection = connect()) {
      Duration wholeShell = Duration.ofSeconds(timeoutSeconds);
      Connector shared =
          (folder, patience) -> {
            if (!patience.equals(wholeShell)) {
              throw new CommandFailure(
                  "--timeout is for the whole shell; give it when you open it");
            }
            return Connector.of(connection.invoker(), () -> {});
          };
      CommandLine commands = Main.withErrorsReported(new CommandLine(with(shared)));
      commands.setOut(out()).setErr(err());
      Synopses.describe(commands, "");
      Shell shell = new Shell(spec.name(), commands, directory.toString(), json, timeoutSeconds);
      if (Shell.isInteractive()) {
        Path folder =
            Files.isDirectory(directory.resolve("client"))
                ? directory.resolve("client")
                : directory;
        return shell.interact(folder.resolve("." + spec.name() + "-history"));
      }
      return shell.runAll(System.in);
    }
  }

  private Connector.Connection connect() throws IOException {
    if (timeoutSeconds < 1 || timeoutSeconds > PATIENCE_MAX) {
      throw bad("--timeout is " + timeoutSeconds + " but must be 1 to " + PATIENCE_MAX);
    }
    return connector.connect(directory, Duration.ofSeconds(timeoutSeconds));
  }

  /** Something that is done with a connection. */
  @FunctionalInterface
  interface Action {
    /**
     * @return the exit code
     */
    int run(Invoker invoker) throws IOException, InterruptedException;
  }

  /** Connects for one operation. */
  final int calling(Action action) throws IOException, InterruptedException {
    try (Connector.Connection connection = connect()) {
      int code = action.run(connection.invoker());
      out().flush();
      return code;
    }
  }

  final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  final boolean isJson() {
    return json;
  }

  final ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  /** Prints a result as JSON if that is wanted, else as the given text. */
  final void print(String text, Map<String, ?> fields) {
    if (json) {
      Json.print(out(), fields);
    } else {
      out().println(Shell.isInteractive() ? Text.harmless(text) : text);
    }
  }

  /** Loads a file, with a progress bar if somebody watches. */
  final <T> int load(RecordFile file, RecordFile.Checked<T> checked, BulkLoad.Target<T> target)
      throws IOException, InterruptedException {
    checked.remarks().forEach(err()::println);
    err().flush();
    BulkLoad.Result result = BulkLoad.run(file, checked, target, progressOrNull());
    print(
        String.format(
            Locale.ROOT,
            "Loaded %d %s in %.1f s (%.0f per second).",
            result.loaded(),
            result.loaded() == 1 ? "entry" : "entries",
            result.seconds(),
            result.perSecond()),
        Json.fields(
            "loaded",
            result.loaded(),
            "seconds",
            result.seconds(),
            "per_second",
            result.perSecond()));
    return 0;
  }

  private PrintWriter progressOrNull() {
    return !json && Shell.isInteractive() ? err() : null;
  }

  static int maxCommandBytes(Invoker invoker) {
    return invoker instanceof RoutingClient routing
        ? routing.maxCommandBytes()
        : ((ServiceProxy) invoker).maxOperationBytes();
  }

  /** Writes the records of a service. */
  @FunctionalInterface
  interface Exporter {
    void export(Invoker invoker, StateReading out) throws IOException;
  }

  final int export(ExportOptions options, RecordType<?> type, Exporter exporter)
      throws IOException, InterruptedException {
    return calling(invoker -> {
      long records;
      try (ExportFile file = new ExportFile(options, type, progressOrNull())) {
        StateReading first = new StateReading(file);
        exporter.export(invoker, first);
        if (!options.allowsChanges() && !first.isOneCall()) {
          StateReading second = new StateReading(null);
          exporter.export(invoker, second);
          first.requireSameAs(second);
        }
        records = file.commit();
        if (file.isEscaped()) {
          err()
              .println(
                  "Some cells look like formulas, so they and the header begin with an apostrophe. 'load' removes it, and --raw omits it.");
          err().flush();
        }
      }
      print(
          "Exported " + records + (records == 1 ? " entry" : " entries") + ".",
          Json.fields("exported", records, "file", options.file().toString()));
      return 0;
    });
  }

  /** Sets the quota if that is asked for, and prints what the group reports afterwards. */
  @Command(
      name = "quota",
      description = {
        "Print the size of the state and its quota, or set the quota.",
        "Writes that would take the state above the quota are refused; reads and"
            + " deletes still work."
      },
      mixinStandardHelpOptions = true)
  final int quota(@Mixin QuotaOptions options, @Mixin ApprovalOptions approval)
      throws IOException, InterruptedException {
    OptionalLong wanted;
    try {
      wanted = options.isChange() ? options.bytes() : OptionalLong.empty();
    } catch (IllegalArgumentException e) {
      throw bad(e.getMessage());
    }
    return calling(invoker -> {
      if (invoker instanceof RoutingClient) {
        throw new IOException("Each group has its own quota; give the folder of a group");
      } else if (options.isChange()
          && !approval.carryOut(
              directory,
              (ServiceProxy) invoker,
              StateQuotaCommand.of(quotaClient(invoker), wanted),
              out())) {
        return 0;
      }
      Optional<QuotaClient.Usage> usage = quotaClient(invoker).usage();
      Long size = usage.map(QuotaClient.Usage::stateBytes).orElse(null);
      OptionalLong set = usage.map(QuotaClient.Usage::quotaBytes).orElse(OptionalLong.empty());
      Long quota = set.isPresent() ? set.getAsLong() : null;
      print(
          "State: "
              + (size == null ? "unknown" : QuotaOptions.format(size))
              + ". Quota: "
              + (quota == null ? "none" : QuotaOptions.format(quota))
              + ".",
          Json.fields("state_bytes", size, "quota_bytes", quota));
      if (wanted.isPresent()) {
        DefaultQuota.warnIfAboveHeap(directory, wanted.getAsLong(), err());
      }
      return 0;
    });
  }
}
