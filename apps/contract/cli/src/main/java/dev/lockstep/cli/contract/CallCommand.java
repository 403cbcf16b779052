package dev.lockstep.cli.contract;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractLimits;
import dev.lockstep.apps.contract.ContractMessage;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.apps.contract.Result;
import dev.lockstep.apps.contract.wasm.InvalidModuleException;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.cli.options.ClientNames;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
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
  private static final int THROTTLED_TRIES = 20;
  private static final int CHECKED_ADDRESSES = 100;
  private static final Pattern QUOTED_ADDRESS =
      Pattern.compile("\"(c[0-9a-f]{1,16}-[0-9a-f]{1,16}|k[0-9a-f]{32})\"");
  private static final String CODE =
      "The hash that 'contract store' printed, or the number that 'contract code' shows.";

  @Option(
      names = "--json",
      description = "Print the result as one JSON object, also if the call fails.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Checks the arguments, and returns the call. */
  abstract Function<Contracts, Result> prepare() throws IOException;

  @Nullable Path receiptFile() {
    return null;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Function<Contracts, Result> call = prepare();
    ClientDirectory client = open(ContractParameters.MARK, ContractCommand.INIT);
    Path file = receiptFile();
    try (ServiceProxy proxy = connect(client)) {
      ContractClient plain = new ContractClient(proxy);
      boolean isUpgraded = plain.limits().isPresent();
      List<String> unknown =
          isUpgraded && this instanceof Ordered ? unknownAddresses(plain, proxy) : List.of();
      if (file == null) {
        return print(patiently(call, new Contracts(plain, isUpgraded)), unknown);
      }
      Receipts receipts =
          Applications.extension(client.cluster())
              .receipts(proxy)
              .orElseThrow(
                  () -> new IOException("--receipt needs a group that was made with --ledger"));
      try (PendingFile receipt = new PendingFile(file, false)) {
        Result result = patiently(call, new Contracts(new ContractClient(receipts), isUpgraded));
        try {
          receipt.writer().write(receipts.lastReceipt());
        } catch (InvocationException e) {
          print(result, unknown);
          throw new CommandFailure(
              "the call was executed, so do not repeat it, but its receipt is missing: "
                  + e.getMessage());
        }
        receipt.commit();
        return print(result, unknown);
      }
    }
  }

  /** An address has no checksum, so one with a wrong or missing digit is valid too. */
  private List<String> unknownAddresses(ContractClient client, ServiceProxy proxy) {
    return QUOTED_ADDRESS
        .matcher(String.join(" ", spec.commandLine().getParseResult().originalArgs()))
        .results()
        .map(found -> found.group(1))
        .distinct()
        .limit(CHECKED_ADDRESSES)
        .filter(
            address -> !address.equals(ClientNames.show(proxy.id())) && !client.isKnown(address))
        .toList();
  }

  /** A contract's address stays as it is, and a client's name becomes its identity. */
  final String addressOf(String name) throws IOException {
    return name.isEmpty() || Program.isAddress(name)
        ? name
        : ClientNames.show(ClientNames.identity(directory(), name));
  }

  private static Result patiently(Function<Contracts, Result> call, Contracts client)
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

  private int print(Result result, List<String> unknown) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      JsonNode answer = result.isOk() ? Calls.json(result.text()).orElse(null) : null;
      Json.print(
          out,
          Json.fields(
              "result",
              result.kind().name().toLowerCase(Locale.ROOT),
              "name",
              result.name().isEmpty() ? null : result.name(),
              "answer",
              answer,
              "text",
              result.text(),
              "gas",
              result.gas(),
              "events",
              Calls.json(result.events()).orElse(null),
              "data",
              result.data().isEmpty() ? null : result.data()));
    } else if (result.isOk()) {
      out.println(result.name().isEmpty() ? Text.harmless(result.text()) : result.name());
      out.flush();
    }
    if (!result.isOk()) {
      String hint =
          result.kind() == Result.Kind.FORBIDDEN && this instanceof Store
              ? " See 'lockstep contract deployers --help'."
              : "";
      throw new CommandFailure(Text.harmless(Calls.explain(result)) + hint);
    }
    unknown.forEach(
        address -> warn("the group has never seen " + address + "; check that address"));
    return 0;
  }

  final void warn(String text) {
    spec.commandLine().getErr().printf("WARNING: %s.%n", text).flush();
  }

  /** The option of a call of an entry point. */
  static final class GasOption {
    @Option(
        names = "--gas",
        paramLabel = "N",
        description = "The most gas to use (default and limit: see 'contract limits').")
    private @Nullable Long given;

    long gas() {
      return given == null ? ContractClient.GROUP_LIMIT : given;
    }

    void check(String text) throws IOException {
      if (given != null && (given < 1 || given > ContractLimits.MAX_GAS)) {
        throw new IOException("--gas is " + given + " but must be 1 to the group's limit");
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
    Function<Contracts, Result> prepare() throws IOException {
      if (Files.isDirectory(file)) {
        throw new IOException(file + " is a folder, not a module");
      }
      byte[] module;
      try (InputStream in = Files.newInputStream(file)) {
        module = in.readNBytes(Program.MAX_BYTES + 1);
      }
      List<String> missing;
      try {
        missing = Calls.check(module).missingCapabilities();
      } catch (InvalidModuleException e) {
        throw new IOException(file + " cannot be a contract: " + Calls.flaw(e), e);
      }
      if (!missing.isEmpty()) {
        warn(
            "the module requires "
                + Text.printable(String.join(", ", missing))
                + ", which this host lacks; a message or query that needs such a capability fails");
      }
      return group -> group.client().store(module);
    }
  }

  @Command(
      name = "instantiate",
      description = "Make a contract of stored code, and print its address.")
  static final class Instantiate extends Ordered {
    @Parameters(index = "1", paramLabel = "CODE", description = CODE)
    private String hash;

    @Option(
        names = "--admin",
        paramLabel = "CLIENT|ADDRESS",
        description = "Who may migrate it (default: nobody, ever).")
    private String admin = "";

    @Option(names = "--label", paramLabel = "TEXT", description = "A name for people.")
    private String label = "";

    @Parameters(index = "2", paramLabel = "JSON", description = MESSAGE)
    private String message;

    @Mixin private GasOption limit;

    @Override
    Function<Contracts, Result> prepare() throws IOException {
      limit.check(message);
      ContractMessage sent =
          ContractMessage.instantiate(
              hash.toLowerCase(Locale.ROOT), message, addressOf(admin), label);
      return group -> group.send(sent, limit.gas());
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
    Function<Contracts, Result> prepare() throws IOException {
      limit.check(message);
      return group -> group.send(ContractMessage.execute(address, message), limit.gas());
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
    Function<Contracts, Result> prepare() throws IOException {
      limit.check(message);
      return group -> group.query(address, message, limit.gas());
    }
  }

  @Command(
      name = "migrate",
      description = "Give a contract other code, and call that code's migrate. Only its admin may.")
  static final class Migrate extends Ordered {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = ADDRESS)
    private String address;

    @Parameters(index = "2", paramLabel = "CODE", description = CODE)
    private String code;

    @Parameters(index = "3", paramLabel = "JSON", description = MESSAGE)
    private String message;

    @Mixin private GasOption limit;

    @Override
    Function<Contracts, Result> prepare() throws IOException {
      limit.check(message);
      return group ->
          group.send(
              ContractMessage.migrate(address, code.toLowerCase(Locale.ROOT), message),
              limit.gas());
    }
  }

  @Command(
      name = "update-admin",
      description = "Pass the right to migrate a contract on. Only its admin may.")
  static final class UpdateAdmin extends Ordered {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = ADDRESS)
    private String address;

    @Parameters(
        index = "2",
        paramLabel = "ADMIN",
        description = "A client's name or identity, or a contract's address.")
    private String admin;

    @Override
    Function<Contracts, Result> prepare() throws IOException {
      if (admin.isEmpty()) {
        throw new IOException("ADMIN is empty; 'lockstep contract clear-admin' removes the admin");
      }
      ContractMessage sent = ContractMessage.setAdmin(address, addressOf(admin));
      return group -> group.send(sent, ContractClient.GROUP_LIMIT);
    }
  }

  @Command(
      name = "clear-admin",
      description = "Fix a contract's code for good. Only its admin may.")
  static final class ClearAdmin extends Ordered {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = ADDRESS)
    private String address;

    @Override
    Function<Contracts, Result> prepare() {
      return group -> group.send(ContractMessage.setAdmin(address, ""), ContractClient.GROUP_LIMIT);
    }
  }
}
