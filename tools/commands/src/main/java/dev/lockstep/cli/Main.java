package dev.lockstep.cli;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.cli.access.ApproveCommand;
import dev.lockstep.cli.access.GrantCommand;
import dev.lockstep.cli.access.OrganisationCommand;
import dev.lockstep.cli.access.ProposalsCommand;
import dev.lockstep.cli.access.WithdrawCommand;
import dev.lockstep.cli.backup.BackupCommand;
import dev.lockstep.cli.backup.LogCommand;
import dev.lockstep.cli.backup.RestoreCommand;
import dev.lockstep.cli.cluster.LeaderCommand;
import dev.lockstep.cli.cluster.OutOfMemoryExit;
import dev.lockstep.cli.cluster.RepairCommand;
import dev.lockstep.cli.cluster.ReplayCommand;
import dev.lockstep.cli.cluster.ReplicaCommand;
import dev.lockstep.cli.cluster.RollCommand;
import dev.lockstep.cli.cluster.UpCommand;
import dev.lockstep.cli.health.MayStopCommand;
import dev.lockstep.cli.keys.ClientAuthorityCommand;
import dev.lockstep.cli.keys.ClientCertCommand;
import dev.lockstep.cli.keys.ClientRevokeCommand;
import dev.lockstep.cli.keys.EraseCommand;
import dev.lockstep.cli.keys.KeyringCommand;
import dev.lockstep.cli.keys.ManagerKeygenCommand;
import dev.lockstep.cli.keys.PassphraseCommand;
import dev.lockstep.cli.keys.ReplicaKeygenCommand;
import dev.lockstep.cli.keys.ReplicaTlsKeyCommand;
import dev.lockstep.cli.keys.TrustCommand;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.options.Grammar;
import dev.lockstep.cli.options.HelpSection;
import dev.lockstep.cli.options.Synopses;
import dev.lockstep.cli.setup.CompletionCommand;
import dev.lockstep.cli.setup.NewCommand;
import dev.lockstep.cli.upgrade.UpgradeCommand;
import dev.lockstep.cli.view.ViewCommand;
import dev.lockstep.config.ConfigException;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.launch.GroupException;
import dev.lockstep.launch.JavaOptions;
import dev.lockstep.launch.LogRotation;
import dev.lockstep.services.ServiceException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code lockstep} command. */
@Command(
    name = "lockstep",
    description = "Byzantine fault-tolerant state machine replication.",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class,
    synopsisSubcommandLabel = "COMMAND")
public final class Main implements Runnable {
  /** The core commands. Applications add theirs. */
  private static final List<Class<?>> COMMANDS =
      List.of(
          NewCommand.class,
          InitCommand.class,
          ReplicaKeygenCommand.class,
          ReplicaTlsKeyCommand.class,
          ManagerKeygenCommand.class,
          PassphraseCommand.class,
          ClientCertCommand.class,
          ClientRevokeCommand.class,
          ClientAuthorityCommand.class,
          KeyringCommand.class,
          EraseCommand.class,
          GrantCommand.class,
          OrganisationCommand.class,
          ProposalsCommand.class,
          ApproveCommand.class,
          WithdrawCommand.class,
          UpCommand.class,
          StatusCommand.class,
          ViewCommand.class,
          LeaderCommand.class,
          TrustCommand.class,
          DownCommand.class,
          RollCommand.class,
          MayStopCommand.class,
          UpgradeCommand.class,
          RepairCommand.class,
          ReplayCommand.class,
          ReplicaCommand.class,
          LogCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          CompletionCommand.class);

  /** The exit code for a command that was understood but did not succeed. */
  public static final int FAILED = ExitCodes.FAILED;

  /** The exit code for input that the command cannot work with. */
  public static final int BAD_INPUT = ExitCodes.BAD_INPUT;

  /** The exit code for a defect in Lockstep itself. */
  public static final int INTERNAL_ERROR = 70;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  Main() {}

  /**
   * Runs the command and ends the Java virtual machine with its exit code. All output is UTF-8.
   *
   * @param args the command line
   */
  public static void main(String[] args) {
    System.setOut(new PrintStream(System.out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(System.err, true, StandardCharsets.UTF_8));
    // This JVM is the command's own. The console's HTTP client must follow replicas to new
    // addresses too.
    System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "2");
    LogRotation.start(warning -> System.err.println("lockstep: " + warning));
    rememberJavaOptions();
    if (args.length > 0 && args[0].equals("replica")) {
      OutOfMemoryExit.install();
    }
    // Left alone, picocli encodes the text itself, in the charset of the locale.
    CommandLine command =
        commandLine(args)
            .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    System.exit(areText(args, command) ? command.execute(args) : BAD_INPUT);
  }

  /** Done by the started process, so that options with which Java does not start are not kept. */
  private static void rememberJavaOptions() {
    String named = System.getenv(JavaOptions.FOLDER_VARIABLE);
    if (named == null) {
      return;
    }
    Path folder = Path.of(named);
    JavaOptions options = JavaOptions.parse(System.getenv().getOrDefault(JavaOptions.VARIABLE, ""));
    try {
      // A second process of a replica is about to be refused.
      if (!options.equals(JavaOptions.read(folder))
          && !(Files.exists(folder.resolve("replica.yaml")) && LocalReplicas.isInUse(folder))) {
        options.write(folder);
      }
    } catch (ConfigException ignored) {
      // The command reports it.
    } catch (IOException e) {
      System.err.println(
          "lockstep: " + sentence("The Java options are not remembered: " + describe(e)));
    }
  }

  /**
   * Java decodes arguments in the charset of the locale, and replaces what is none of its
   * characters: in the C locale every letter with an accent. Then two keys would be one.
   */
  static boolean areText(String[] args, CommandLine command) {
    for (String arg : args) {
      if (arg.indexOf('\uFFFD') >= 0) {
        report(
            command,
            "The argument '"
                + Text.printable(arg)
                + "' is not valid text in the locale's charset, "
                + System.getProperty("sun.jnu.encoding")
                + "; set LC_ALL=C.UTF-8, or give it in a file or through a pipe, as UTF-8.");
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the command line with the handling of errors, and with all subcommands that these
   * arguments can mean. Where the first is the name of one, that is the only one: to read the
   * annotations of all takes longer than most of them run.
   */
  public static CommandLine commandLine(String... args) {
    CommandLine main = new CommandLine(new Main());
    subcommands(args.length == 0 ? "" : args[0]).forEach(main::addSubcommand);
    if (Stream.of(args).anyMatch(argument -> argument.startsWith("@"))) {
      main.setExpandAtFiles(
          Applications.all().stream()
              .filter(application -> application.names().contains(args[0]))
              .allMatch(Application::expandsArgumentFiles));
    }
    withErrorsReported(main);
    HelpSection.install(main);
    Grammar.install(main.getCommandSpec());
    main.getSubcommands()
        .forEach((name, command) -> {
          if (!command.getCommandSpec().positionalParameters().isEmpty()) {
            Synopses.describe(command, "lockstep " + name + " ");
          }
        });
    return main;
  }

  private static List<Class<?>> subcommands(String name) {
    for (Class<?> command : COMMANDS) {
      // The completion script is about all other commands.
      if (command != CompletionCommand.class && name.equals(nameOf(command))) {
        return List.of(command);
      }
    }
    for (Application application : Applications.all()) {
      if (application.names().contains(name)) {
        return List.of(application.command(name));
      }
    }
    Map<String, Class<?>> byName = new TreeMap<>(HelpSection.ORDER);
    COMMANDS.forEach(command -> byName.put(nameOf(command), command));
    for (Application application : Applications.all()) {
      application.names().forEach(each -> byName.put(each, application.command(each)));
    }
    return List.copyOf(byName.values());
  }

  /** What the command of a class is called: {@code client-cert} is ClientCertCommand. */
  static String nameOf(Class<?> command) {
    return command
        .getSimpleName()
        .replaceFirst("Command$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", "-")
        .toLowerCase(Locale.ROOT);
  }

  /** Makes one sentence out of every error. */
  public static CommandLine withErrorsReported(CommandLine command) {
    return command
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(Main::reportBadInput)
        .setExecutionExceptionHandler(Main::reportFailure);
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  private static int reportBadInput(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    List<String> similar =
        e instanceof UnmatchedArgumentException unmatched ? unmatched.getSuggestions() : List.of();
    report(
        command,
        sentence(e.getMessage())
            + (similar.isEmpty() ? "" : " Did you mean " + String.join(" or ", similar) + "?")
            + " See '"
            + name
            + " --help'.");
    return BAD_INPUT;
  }

  private static int reportFailure(
      Exception e, CommandLine command, CommandLine.ParseResult parsed) {
    Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
    if (cause instanceof IOException io) {
      report(command, sentence(describe(io)));
      return BAD_INPUT;
    }
    if (e instanceof InvocationTimeoutException) {
      report(command, e.getMessage() + ". See 'lockstep status'.");
      return FAILED;
    }
    if (e instanceof CommandFailure
        || e instanceof GroupException
        || e instanceof VerificationException
        || e instanceof InvocationException
        || e instanceof ServiceException) {
      report(command, sentence(e.getMessage()));
      return FAILED;
    }
    report(command, sentence("Internal error: " + e));
    if (System.getenv("LOCKSTEP_DEBUG") != null) {
      e.printStackTrace(command.getErr());
    }
    return INTERNAL_ERROR;
  }

  private static String describe(IOException e) {
    if (e instanceof NoSuchFileException missing) {
      return "No such file: " + missing.getFile();
    }
    if (e instanceof FileAlreadyExistsException existing) {
      return "File already exists: " + existing.getFile();
    }
    if (e instanceof AccessDeniedException denied) {
      return "Permission denied: " + denied.getFile();
    }
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }

  private static void report(CommandLine command, String line) {
    command.getErr().println("lockstep: " + line);
    command.getErr().flush();
  }

  /** Makes one line that ends in a full stop out of any message. */
  private static String sentence(String message) {
    String line = message == null ? "Bad input" : message.strip().replaceAll("\\s*\\R\\s*", " ");
    return line.endsWith(".") || line.endsWith("?") || line.endsWith("!") ? line : line + ".";
  }

  /** The version and the commit. */
  public static final class Version implements IVersionProvider {

    /** Made by picocli. */
    Version() {}

    @Override
    public String[] getVersion() {
      return new BuildVersion().getVersion();
    }
  }
}
