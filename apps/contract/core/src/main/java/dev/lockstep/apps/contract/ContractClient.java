package dev.lockstep.apps.contract;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import dev.lockstep.services.command.Status;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Calls a {@link ContractService}. Messages are JSON. A method throws {@link ServiceException} for
 * an argument beyond its limit. Safe for any number of threads.
 */
@NullMarked
public final class ContractClient {
  /** The gas that every group allows for a call. */
  public static final long MAX_GAS = Gas.MAX;

  /**
   * In place of the gas, from version 2 of the service on: as much as the {@link #limits} allow.
   */
  public static final long GROUP_LIMIT = 0;

  private final Invoker invoker;
  private final Remote remote;

  public ContractClient(Invoker invoker) {
    this.invoker = invoker;
    remote = new Remote(invoker, Operation.FORMAT);
  }

  /** Stores a module. The result's name is its SHA-256. */
  public Result store(byte[] module) {
    requireAtMost(module, Program.MAX_BYTES, "A module");
    return remote.call(
        new Remote.Call<>(
            command(Operation.STORE).bytes(module).toByteArray(), true, Result::read));
  }

  /** Makes a contract of stored code. The result's name is its address. */
  public Result instantiate(String hash, String message, long gas) {
    return call(Operation.INSTANTIATE, hash, message, gas);
  }

  public Result execute(String address, String message, long gas) {
    return call(Operation.EXECUTE, address, message, gas);
  }

  /** Asks a contract, which cannot write meanwhile. */
  public Result query(String address, String message, long gas) {
    return call(Operation.QUERY, address, message, gas);
  }

  /**
   * The limits; empty while the group runs version 1 of the service, which has none of the methods
   * from here to {@link #isKnown}.
   */
  public Optional<ContractLimits> limits() {
    try {
      return Optional.of(read(command(Operation.GET_LIMITS), ContractLimits::read));
    } catch (ServiceException e) {
      if (e.status() != Status.UNKNOWN_OPERATION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns false if the approval is not valid, or the serial is not the next. */
  public boolean setLimits(ContractLimits next, byte[] approval) {
    return remote.call(
        new Remote.Call<>(next.command().bytes(approval).toByteArray(), true, ByteReader::flag));
  }

  /** Has the group execute a message. The result has the events of all contracts that took part. */
  public Result send(ContractMessage message, long gas) {
    requireAtMost(message.json().array(), ContractService.MAX_MESSAGE_BYTES, "A message");
    requireAtMost(
        message.label().getBytes(StandardCharsets.UTF_8),
        ContractMessage.MAX_LABEL_BYTES,
        "A label");
    return remote.call(
        new Remote.Call<>(
            message.writeTo(command(Operation.SEND)).i64(gas).toByteArray(), true, Result::read));
  }

  /** As {@link #query}, but the result has the gas, rounded up to thousands. */
  public Result queryWithGas(String address, String message, long gas) {
    return call(Operation.ASK, address, message, gas);
  }

  /** All contracts, by address. */
  public List<ContractInfo> contracts() {
    return pages(
        read ->
            command(Operation.CONTRACTS)
                .text(read.isEmpty() ? "" : read.get(read.size() - 1).address() + "0"),
        ContractInfo::read);
  }

  /** The contract with this address. */
  public Optional<ContractInfo> contract(String address) {
    return page(command(Operation.CONTRACTS).text(address), ContractInfo::read).stream()
        .findFirst()
        .filter(first -> first.address().equals(address));
  }

  /** All stored modules, by number. */
  public List<CodeInfo> codes() {
    return pages(read -> command(Operation.CODES).i64(read.size() + 1L), CodeInfo::read);
  }

  /** The module with this hash, or no bytes. */
  public byte[] module(String hash) {
    return read(command(Operation.MODULE).text(hash), in -> in.bytes(Program.MAX_BYTES));
  }

  /** Whether the address is that of a contract, or of a client that has made a call. */
  public boolean isKnown(String address) {
    return read(command(Operation.IS_KNOWN).text(address), ByteReader::flag);
  }

  private <T> List<T> pages(Function<List<T>, ByteWriter> next, Remote.Results<T> element) {
    List<T> all = new ArrayList<>();
    for (boolean more = true; more; ) {
      more = all.addAll(page(next.apply(all), element));
    }
    return all;
  }

  private <T> List<T> page(ByteWriter query, Remote.Results<T> element) {
    return read(
        query,
        in -> {
          List<T> page = new ArrayList<>();
          while (in.flag()) {
            page.add(element.read(in));
          }
          return page;
        });
  }

  private <T> T read(ByteWriter query, Remote.Results<T> results) {
    return remote.call(new Remote.Call<>(query.toByteArray(), false, results));
  }

  public Deployers deployers() {
    return remote.call(
        new Remote.Call<>(command(Operation.GET_DEPLOYERS).toByteArray(), false, Deployers::read));
  }

  /**
   * Returns false if the approval is not valid, or the list is not the {@link Deployers#next}.
   *
   * @throws ServiceException in a group with an access policy, which {@code lockstep grant} changes
   */
  public boolean setDeployers(Deployers next, byte[] approval) {
    return remote.call(
        new Remote.Call<>(next.command().bytes(approval).toByteArray(), true, ByteReader::flag));
  }

  /** The quota of the whole state. */
  public QuotaClient quota() {
    return new QuotaClient(invoker, Operation.FORMAT);
  }

  private Result call(Operation operation, String name, String message, long gas) {
    byte[] json = message.getBytes(StandardCharsets.UTF_8);
    requireAtMost(json, ContractService.MAX_MESSAGE_BYTES, "A message");
    requireAtMost(
        name.getBytes(StandardCharsets.UTF_8),
        ContractService.MAX_NAME_BYTES,
        "A hash or an address");
    byte[] command = command(operation).text(name).bytes(json).i64(gas).toByteArray();
    return remote.call(new Remote.Call<>(command, operation.isOrdered(), Result::read));
  }

  private static ByteWriter command(Operation operation) {
    return Remote.command(Operation.FORMAT, operation);
  }

  private static void requireAtMost(byte[] bytes, int most, String what) {
    if (bytes.length > most) {
      throw new ServiceException(
          Status.TOO_LARGE, what + " has at most " + most + " bytes, not " + bytes.length + ".");
    }
  }
}
