package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.testkit.TestHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** One service without a group. Its time advances by a second with each command. */
final class DirectContracts {
  static final UUID DEPLOYER = new UUID(0xab, 1);
  static final Path EXAMPLES = Path.of("..", "examples");

  final TestHost host;
  final ContractService service;
  long microsPerCommand = 1_000_000;
  private int version = 1;
  private long instance;
  private long micros = 1_800_000_000_000_000L;

  DirectContracts(Map<String, String> parameters) {
    host = new TestHost(parameters);
    service = new ContractService(host);
    service.setApprovals((statement, approval) -> approval.length > 0);
    as(DEPLOYER).setDeployers(Deployers.NONE.next(List.of(DEPLOYER)), new byte[1]);
  }

  /** Version 3 gets the gas of a new group, which a switch would not give it. */
  void upgradeTo(int next) {
    if (version == 1 && next > 1) {
      service.onUpgrade(2);
    }
    version = Math.max(version, next);
  }

  static byte[] module(String name) {
    try {
      return Files.readAllBytes(EXAMPLES.resolve(name + ".wasm"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stores and instantiates an example, and returns the address. */
  String deploy(String name, String message) {
    ContractClient client = as(DEPLOYER);
    Result made =
        client.instantiate(client.store(module(name)).name(), message, ContractClient.MAX_GAS);
    if (!made.isOk()) {
      throw new AssertionError(made);
    }
    return made.name();
  }

  /** The keys and values of a contract. */
  List<String> storage(String address) {
    List<String> entries = new ArrayList<>();
    int prefix = Keys.storage(address).length;
    host.store()
        .scan(
            Keys.storage(address),
            Keys.after(Keys.storage(address)),
            (key, value) ->
                entries.add(
                    new String(key, UTF_8).substring(prefix) + "=" + new String(value, UTF_8)));
    return entries;
  }

  private MessageContext context(UUID client, int position) {
    return new MessageContext(
        new MessageContext.BatchContext(instance, 0, 0, micros, 0, version),
        client,
        1,
        instance,
        position);
  }

  ContractClient as(UUID client) {
    return new ContractClient(invoker(client));
  }

  Invoker invoker(UUID client) {
    return new Invoker() {
      @Override
      public CompletableFuture<byte[]> invokeOrderedAsync(byte[] command) {
        return CompletableFuture.completedFuture(invokeOrdered(command));
      }

      @Override
      public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] query) {
        return CompletableFuture.completedFuture(invokeUnordered(query));
      }

      @Override
      public byte[] invokeOrdered(byte[] command) {
        instance++;
        micros += microsPerCommand;
        return service.executeOrdered(command, context(client, 0));
      }

      @Override
      public byte[] invokeUnordered(byte[] query) {
        return service.executeUnordered(query, context(client, -1));
      }
    };
  }
}
