package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.apps.gateway.Descriptions;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.input.CharsetConverter;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.SealedCalls;
import dev.lockstep.typed.ServiceDescription;
import dev.lockstep.typed.TypedCalls;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep call} command. */
@Command(
    name = "call",
    description = {
      "Call a method of a typed service, and print its result as JSON.",
      "Without a method, list the methods."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@NullMarked
final class CallCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder of a client or of a cluster.")
  private Path directory;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "METHOD",
      description = "The name of the method.")
  private @Nullable String method;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "JSON",
      description = "Its argument, or - to read that from standard input.")
  private String argument = "";

  @Option(
      names = "--from",
      paramLabel = "FILE",
      description =
          "Call the method once for each row of this CSV or JSON Lines file. The same command goes on after an interruption.")
  private @Nullable Path from;

  @Option(
      names = "--encoding",
      paramLabel = "CHARSET",
      converter = CharsetConverter.class,
      description = "The encoding of that file, unless it has a byte order mark (default: UTF-8).")
  private Charset encoding = UTF_8;

  @Option(
      names = "--idempotency-key",
      paramLabel = "KEY",
      description =
          "A repetition with the same key gets the first result. With --from it names the load, in place of the file's name.")
  private @Nullable String key;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "30",
      description = "How long to wait for the replicas (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Option(
      names = "--json",
      description = "List the methods as JSON, with the schemas of their arguments and results.")
  private boolean json;

  @Option(
      names = "--receipt",
      paramLabel = "FILE",
      description =
          "Write a receipt to this new file, also if the call is refused. The group needs a ledger.")
  private @Nullable Path receipt;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  CallCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (timeout < 1) {
      throw new ParameterException(spec.commandLine(), "--timeout must be at least 1");
    } else if (from != null && (method == null || !argument.isEmpty() || receipt != null)) {
      throw new ParameterException(
          spec.commandLine(), "--from needs a METHOD, and takes no JSON and no --receipt");
    } else if (key != null) {
      try {
        KeyedCommand.checkKey(key);
      } catch (IllegalArgumentException e) {
        throw new ParameterException(spec.commandLine(), "--idempotency-key: " + e.getMessage());
      }
    }
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(directory), Duration.ofSeconds(timeout))) {
      Optional<ServiceDescription> found = Descriptions.ask(proxy).get();
      String name = Objects.requireNonNullElse(method, "");
      Supplier<IOException> lacking =
          () -> new IOException(Descriptions.lacks(found, Text.printable(name)));
      ServiceDescription service = found.orElseThrow(lacking);
      if (method == null) {
        list(service);
      } else if (from != null) {
        load(proxy, service.find(name).orElseThrow(lacking), from);
      } else {
        invoke(proxy, service.find(name).orElseThrow(lacking));
      }
      spec.commandLine().getOut().flush();
      return 0;
    } catch (ExecutionException e) {
      throw new CommandFailure(String.valueOf(requireNonNull(e.getCause()).getMessage()));
    } catch (CommandThrewException e) {
      throw refusal(TypedCalls.threw());
    } catch (RefusedException e) {
      throw refusal(e);
    }
  }

  private static IOException refusal(RefusedException e) {
    return new IOException(e.code() + ": " + Text.printable(String.valueOf(e.getMessage())), e);
  }

  private void list(ServiceDescription service) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (!json) {
      service
          .operations()
          .forEach(each ->
              out.println(
                  each.name()
                      + (each.argument().isPresent() ? " JSON" : "")
                      + (each.isRead() ? " (read)" : "")));
      return;
    }
    ObjectNode root = JsonNodeFactory.instance.objectNode().put("version", service.version());
    for (ServiceDescription.Operation each : service.operations()) {
      ObjectNode node =
          root.withArrayProperty("methods")
              .addObject()
              .put("name", each.name())
              .put("read", each.isRead());
      each.argument().ifPresent(schema -> node.putRawValue("argument", new RawValue(schema)));
      each.result().ifPresent(schema -> node.putRawValue("result", new RawValue(schema)));
    }
    out.println(root);
  }

  private void invoke(ServiceProxy proxy, ServiceDescription.Operation operation)
      throws IOException {
    int most = proxy.maxOperationBytes();
    byte[] command =
        TypedCalls.command(
            operation.name(),
            argument.equals("-") ? System.in.readNBytes(most) : argument.getBytes(UTF_8));
    if (command.length > most) {
      throw new IOException(
          "the argument is too long: this group's commands have at most " + most + " bytes");
    }
    SealedCalls sealing = SealedCalls.of(operation);
    String given = key;
    byte[] meaning = given == null ? command : sealing.normalForm(command, given, proxy);
    byte[] sent = sealing.seal(command, proxy);
    Function<Invoker, byte[]> call =
        through -> {
          Invoker invoker =
              given == null ? through : through.withIdempotencyKey(given, any -> meaning);
          return operation.isRead() ? invoker.invokeUnordered(sent) : invoker.invokeOrdered(sent);
        };
    byte[] result =
        TypedCalls.result(
            receipt == null
                ? call.apply(proxy)
                : ReceiptFile.write(receipt, directory, proxy, call));
    if (result.length > 0) {
      spec.commandLine().getOut().println(new String(sealing.open(result, proxy), UTF_8));
    }
  }

  private void load(ServiceProxy proxy, ServiceDescription.Operation operation, Path file)
      throws InterruptedException {
    String name = operation.name();
    if (operation.isRead() || operation.argument().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--from needs a method that takes an argument and is no read");
    }
    new TypedLoad(
            proxy,
            name,
            new ArgumentFile(file, encoding, operation.argument().orElseThrow()),
            key,
            SealedCalls.of(operation),
            spec.commandLine().getOut(),
            spec.commandLine().getErr())
        .run();
  }
}
