package dev.lockstep.cli.contract;

import dev.lockstep.apps.contract.CodeInfo;
import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractInfo;
import dev.lockstep.apps.contract.ContractParameters;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.ReportOption;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show contracts and code. */
@Command(mixinStandardHelpOptions = true)
@NullMarked
abstract class ShowCommand extends ApplicationArgument implements Callable<Integer> {
  @Mixin ReportOption report;

  abstract int show(ContractClient client) throws IOException;

  @Override
  public Integer call() throws IOException {
    try (ServiceProxy proxy = connect(open(ContractParameters.MARK, ContractCommand.INIT))) {
      ContractClient client = new ContractClient(proxy);
      Contracts.limitsOf(client);
      return show(client);
    }
  }

  private static Map<String, ?> fields(ContractInfo contract) {
    return Json.fields(
        "address",
        contract.address(),
        "label",
        contract.label(),
        "code_id",
        contract.code().id(),
        "code_hash",
        contract.code().hash(),
        "creator",
        contract.creator(),
        "admin",
        contract.admin(),
        "storage_bytes",
        contract.storageBytes());
  }

  @Command(name = "list", description = "List all contracts.")
  static final class ListAll extends ShowCommand {
    @Override
    int show(ContractClient client) {
      List<ContractInfo> all = client.contracts();
      all.forEach(each ->
          report.say(
              "%s  code %d  %s", each.address(), each.code().id(), Text.printable(each.label())));
      return report.result("contracts", all.stream().map(ShowCommand::fields).toList());
    }
  }

  @Command(name = "info", description = "Show a contract's code, creator, admin and size.")
  static final class Info extends ShowCommand {
    @Parameters(index = "1", paramLabel = "ADDRESS", description = "The address of the contract.")
    private String address;

    @Override
    int show(ContractClient client) {
      Map<String, ?> fields =
          fields(
              client
                  .contract(address)
                  .orElseThrow(() -> new CommandFailure("there is no contract with this address")));
      fields.forEach((name, value) ->
          report.say(
              "%s: %s",
              name, name.equals("label") ? Text.printable(String.valueOf(value)) : value));
      return report.result("contract", fields);
    }
  }

  @Command(name = "code", description = "List the stored modules with their numbers, or fetch one.")
  static final class Code extends ShowCommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "CODE",
        description = "Only the module with this hash or number.")
    private @Nullable String name;

    @Option(
        names = "--out",
        paramLabel = "FILE",
        description = "Write that module to this new file.")
    private @Nullable Path file;

    @Override
    int show(ContractClient client) throws IOException {
      if (file != null && name == null) {
        throw new IOException("--out needs a CODE");
      }
      List<CodeInfo> found =
          client.codes().stream()
              .filter(each ->
                  name == null || name.equalsIgnoreCase(each.hash()) || name.equals("" + each.id()))
              .toList();
      if (name != null && found.isEmpty()) {
        throw new CommandFailure("no stored code has this hash or number");
      } else if (file != null) {
        Files.write(file, client.module(found.get(0).hash()), StandardOpenOption.CREATE_NEW);
      }
      found.forEach(each -> report.say("%d  %s  %d bytes", each.id(), each.hash(), each.bytes()));
      return report.result("code", found);
    }
  }
}
