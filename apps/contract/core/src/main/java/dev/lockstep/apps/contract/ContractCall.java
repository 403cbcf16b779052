package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Trap;
import dev.lockstep.services.command.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * One call of an entry point under version 1 of the service. It writes to the store, and its caller
 * undoes that unless the result is OK.
 *
 * @param chain what contracts get as their {@code chain_id}
 */
@NullMarked
record ContractCall(
    SortedStore store,
    Programs programs,
    String chain,
    long storageQuota,
    MessageContext context,
    Gas gas) {
  private static final int ADDRESS_DIGITS = 32;

  /** With the time in it, a restored group does not give an address to a second contract. */
  static ByteWriter origin(MessageContext context, String chain, String hash) {
    return new ByteWriter()
        .text(chain)
        .text(hash)
        .client(context.client())
        .i64(context.instance())
        .i32(context.position())
        .i64(context.timestampMicros());
  }

  static String address(ByteWriter origin) {
    return "k" + Programs.hash(origin.toByteArray()).substring(0, ADDRESS_DIGITS);
  }

  Result instantiate(String hash, byte[] message) {
    String address = address(origin(context, chain, hash));
    Result result = run(Operation.INSTANTIATE, address, hash, 0, message);
    return result.isOk() ? new Result(result.kind(), address, result.text(), 0) : result;
  }

  Result call(Operation entry, String address, byte[] message) {
    byte[] contract = store.get(Keys.contract(address));
    if (contract == null) {
      return Result.failure(Result.Kind.UNKNOWN, "there is no contract with this address");
    }
    String hash = new String(contract, Long.BYTES, contract.length - Long.BYTES, UTF_8);
    return run(entry, address, hash, ByteBuffer.wrap(contract).getLong(), message);
  }

  private Result run(
      Operation entry, String address, String hash, long storedBytes, byte[] message) {
    int codeBytes = programs.size(hash);
    if (codeBytes < 0) {
      return Result.failure(Result.Kind.UNKNOWN, "no stored code has this hash");
    }
    boolean isQuery = entry == Operation.QUERY;
    ContractStorage storage = new ContractStorage(store, address, !isQuery);
    Result result;
    try {
      gas.charge(Gas.ENTRY + Program.loadingGas(codeBytes));
      List<byte[]> arguments =
          isQuery
              ? List.of(environment(address), message)
              : List.of(environment(address), sender(), message);
      byte[] answer =
          programs.get(hash).call(entry.name().toLowerCase(Locale.ROOT), arguments, storage, gas);
      result = Answers.read(answer, isQuery);
    } catch (Trap trap) {
      return Result.failure(
          trap.isOutOfGas() ? Result.Kind.OUT_OF_GAS : Result.Kind.TRAPPED,
          String.valueOf(trap.getMessage()));
    }
    if (result.isOk() && (storage.growth() != 0 || entry == Operation.INSTANTIATE)) {
      long bytes = storedBytes + storage.growth();
      if (storage.growth() > 0 && bytes > storageQuota) {
        return Result.failure(
            Result.Kind.FULL, "its storage would exceed its quota of " + storageQuota + " bytes");
      }
      store.put(
          Keys.contract(address),
          Keys.join(ByteBuffer.allocate(Long.BYTES).putLong(bytes).array(), hash.getBytes(UTF_8)));
    }
    return result;
  }

  private byte[] environment(String address) {
    return environment(context, chain, address);
  }

  static byte[] environment(MessageContext context, String chain, String address) {
    String transaction = context.isOrdered() ? "{\"index\":" + context.position() + "}" : "null";
    return ("{\"block\":{\"height\":"
            + context.instance()
            + ",\"time\":\""
            + context.timestampMicros() * 1000
            + "\",\"chain_id\":\""
            + chain
            + "\"},\"transaction\":"
            + transaction
            + ",\"contract\":{\"address\":\""
            + address
            + "\"}}")
        .getBytes(UTF_8);
  }

  private byte[] sender() {
    return info(new ClientIdentity(context.client()).toString());
  }

  static byte[] info(String sender) {
    return ("{\"sender\":\"" + sender + "\",\"funds\":[]}").getBytes(UTF_8);
  }
}
