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
import org.jspecify.annotations.NullMarked;

/**
 * Calls a {@link ContractService}. Messages are JSON. A method throws {@link ServiceException} for
 * an argument beyond its limit. Safe for any number of threads.
 */
@NullMarked
public final class ContractClient {
  /** The most gas of a call. */
  public static final long MAX_GAS = Gas.MAX;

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

  public Deployers deployers() {
    return remote.call(
        new Remote.Call<>(command(Operation.GET_DEPLOYERS).toByteArray(), false, Deployers::read));
  }

  /** Returns false if the approval is not valid, or the list is not the {@link Deployers#next}. */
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
    return remote.call(new Remote.Call<>(command, operation != Operation.QUERY, Result::read));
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
