package dev.lockstep.cli.contract;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that store code or call a contract. */
@Command(mixinStandardHelpOptions = true)
@NullMarked
abstract class CallCommand extends ApplicationArgument implements Callable<Integer> {
  private static final String ADDRESS = "The address that 'contract instantiate' printed.";
  private static final String MESSAGE = "The message for the contract.";
  private static final long THROTTLED_MILLIS = 500;
  private static final int THROTTLED_TRIES = 10;

  @Option(
      names = "--json",
      description = "Print the result as one JSON object, also if the call fails.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Checks the arguments, and returns the call. */
  abstract Function<ContractClient, Result> prepare() throws IOException;

  @Nullable Path receiptFile() {
    return null;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Function<ContractClient, Result> call = prepare();
    ClientDirectory client = open(ContractParameters.MARK, ContractCommand.INIT);
    Path file = receiptFile();
    try (ServiceProxy proxy = connect(client)) {
      if (file == null) {
        return print(patiently(call, new ContractClient(proxy)));
      }
      Receipts receipts =
          Applications.extension(client.cluster())
              .receipts(proxy)
              .orElseThrow(
                  () -> new IOException("--receipt needs a group that was made with --ledger"));
      try (PendingFile receipt = new PendingFile(file, false)) {
        Result result = patiently(call, new ContractClient(receipts));
        try {
          receipt.writer().write(receipts.lastReceipt());
        } catch (InvocationException e) {
          print(result);
          throw new CommandFailure(
              "the call was executed, so do not repeat it, but its receipt is missing: "
                  + e.getMessage());
        }
        receipt.commit();
        return print(result);
      }
    }
  }

  private static Result patiently(Function<ContractClient, Result> call, ContractClient client)
      throws InterruptedException {
    Result result = call.apply(client);
    for (int tries = 1;
        result.kind() == Result.Kind.THROTTLED && tries < THROTTLED_TRIES;
        tries++) {
      Thread.sleep(THROTTLED_MILLIS);
      result = call.apply(client);
    }
    return result;
  }

  private int print(Result result) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonNode answer = result.isOk() ? Calls.json(result.text()).orElse(null) : null;
      Json.print(
          out,
          Json.fields(
              "result", result.kind().name().toLowerCase(Locale.ROOT),
              "name", result.name().isEmpty() ? null : result.name(),
              "answer", answer,
              "text", result.text(),
              "gas", result.gas()));
    } else if (result.isOk()) {
      out.println(result.name().isEmpty() ? Text.harmless(result.text()) : result.name());
      out.flush();
    }
    if (!result.isOk()) {
      String hint =
          result.kind() == Result.Kind.FORBIDDEN
              ? " See 'lockstep contract deployers --help'."
              : "";
      throw new CommandFailure(Text.harmless(Calls.explain(result)) + hint);
    }
    return 0;
  }

  /** The option of a call of an entry point. */
  static final class GasOption {
    @Option(
        names = "--gas",
        paramLabel = "N",
        description = "The most gas to use (default and limit: ${DEFAULT-VALUE}).")
    private long gas = ContractClient.MAX_GAS;

    void check(String text) throws IOException {
      if (gas < 1 || gas > ContractClient.MAX_GAS) {
        throw new IOException("--gas is " + gas + " but must be 1 to " + ContractClient.MAX_GAS);
      } else if (Calls.json(text).isEmpty()) {
        throw new IOException("the message is not JSON; in a shell, put it in single quotes");
      }
    }
  }

  /** A call that is ordered. */
  abstract static class Ordered extends CallCommand {
    @Option(
        names = "--receipt",
        paramLabel = "FILE",
        description = "Write the ledger's receipt to this new file, also if the contract fails.")
    private @Nullable Path receipt;

    @Override
    @Nullable Path receiptFile() {
      return receipt;
    }
  }

  @Command(
      name = "store",
      description = "Store a module, and print its SHA-256. Only deployers may.")
  static final class Store extends Ordered {
    @Parameters(index = "1", paramLabel = "FILE", description = "The module, in the binary format.")
    private Path file;

    @Override
    Function<ContractClient, Result> prepare() throws IOException {
      if (Files.isDirectory(file)) {
        throw new IOException(file + " is a folder, not a module");
      }
      byte[] module;
      try (InputStream in = Files.newInputStream(file)) {
        module = in.readNBytes(Program.MAX_BYTES + 1);
      }
      String flaw = Calls.flaw(module).orElse(null);
      if (flaw != null) {
        throw new IOException(file + " cannot be a contract: " + flaw);
      }
      return client -> client.store(module);
    }
  }

  @Command(
      name = "instantiate",
      description = "Make a contract of stored code, and print its address.")
  static final class Instantiate extends Ordered {
    @Parameters(
        index = "1",
        paramLabel = "HASH",
        description = "The hash that 'contract store' printed.")
    private String hash;

    @Parameters(index = "2", paramLabel = "JSON", description = MESSAGE)
    private String message;

    @Mixin private GasOption limit;

    @Override
    Function<ContractClient, Result> prepare() throws IOException {
      limit.check(message);
      return client -> client.instantiate(hash.toLowerCase(Locale.ROOT), message, limit.gas);
    }
  }

  @Command(
      name = "execute",
      description = "Call a contract, and print its response. A call that fails changes nothing.")
  static final class Execute extends Ordered {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = ADDRESS)
    private String address;

    @Parameters(index = "2", paramLabel = "JSON", description = MESSAGE)
    private String message;

    @Mixin private GasOption limit;

    @Override
    Function<ContractClient, Result> prepare() throws IOException {
      limit.check(message);
      return client -> client.execute(address, message, limit.gas);
    }
  }

  @Command(name = "query", description = "Ask a contract, and print its answer.")
  static final class Query extends CallCommand {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = ADDRESS)
    private String address;

    @Parameters(index = "2", paramLabel = "JSON", description = MESSAGE)
    private String message;

    @Mixin private GasOption limit;

    @Override
    Function<ContractClient, Result> prepare() throws IOException {
      limit.check(message);
      return client -> client.query(address, message, limit.gas);
    }
  }
}
