package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.lockstep.api.SortedStore;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** The numbered code and the contracts in the store, from version 2 on. */
@NullMarked
record Registry(SortedStore store, Programs programs) {
  /** The least that a module counts for, because even a small one may declare many locals. */
  private static final int LEAST_CODE_BYTES = 16 << 10;

  private static final int PAGE = 256;

  long number(byte[] key) {
    byte[] value = store.get(key);
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /** Returns the sum. */
  long add(byte[] key, long more) {
    long sum = number(key) + more;
    store.put(key, ByteBuffer.allocate(Long.BYTES).putLong(sum).array());
    return sum;
  }

  /** Numbers the modules of version 1, in the order of their hashes. */
  void numberAll() {
    List<String> hashes = new ArrayList<>();
    store.scan(Keys.moduleSize(""), Keys.moduleSize("g"), (key, value) -> hashes.add(nameIn(key)));
    hashes.forEach(this::register);
  }

  private static String nameIn(byte[] key) {
    return new String(key, 1, key.length - 1, UTF_8);
  }

  /** Gives a stored module the next number, and returns what all modules count for. */
  long register(String hash) {
    long id = add(Keys.CODE_COUNT, 1);
    store.put(Keys.codeHash(id), hash.getBytes(UTF_8));
    add(Keys.codeId(hash), id);
    return add(Keys.CODE_BYTES, Math.max(LEAST_CODE_BYTES, programs.size(hash)));
  }

  /** By its hash or its number. */
  CodeInfo code(String name) {
    byte[] numbered =
        name.matches("[0-9]{1,18}") ? store.get(Keys.codeHash(Long.parseLong(name))) : null;
    String hash = numbered == null ? name : new String(numbered, UTF_8);
    int bytes = programs.size(hash);
    if (bytes < 0) {
      throw new Failure(Result.Kind.UNKNOWN, "no stored code has this hash or number");
    }
    return new CodeInfo(number(Keys.codeId(hash)), hash, bytes);
  }

  boolean isContract(String address) {
    return Program.isAddress(address) && store.length(Keys.contract(address)) >= 0;
  }

  ContractInfo contract(String address) {
    if (!isContract(address)) {
      throw new Failure(Result.Kind.UNKNOWN, "there is no contract with this address");
    }
    byte[] stored = requireNonNull(store.get(Keys.contract(address)));
    CodeInfo code = code(new String(stored, Long.BYTES, stored.length - Long.BYTES, UTF_8));
    long bytes = ByteBuffer.wrap(stored).getLong();
    byte[] details = store.get(Keys.details(address));
    try {
      return details == null
          ? new ContractInfo(address, code, bytes, "", "", "", address)
          : ContractInfo.withDetails(address, code, bytes, new ByteReader(details));
    } catch (RefusedException e) {
      throw new IllegalStateException("the record of a contract is forged", e);
    }
  }

  ContractInfo put(ContractInfo contract) {
    store.put(
        Keys.details(contract.address()), contract.writeDetails(new ByteWriter()).toByteArray());
    putSize(contract, contract.storageBytes());
    return contract;
  }

  private void putSize(ContractInfo contract, long bytes) {
    store.put(
        Keys.contract(contract.address()),
        Keys.join(
            ByteBuffer.allocate(Long.BYTES).putLong(bytes).array(),
            contract.code().hash().getBytes(UTF_8)));
  }

  /**
   * Counts a change of a contract's storage, and returns what its root holds with all its
   * offspring.
   */
  long grow(ContractInfo contract, long growth) {
    putSize(contract, number(Keys.contract(contract.address())) + growth);
    byte[] offspring = Keys.offspring(contract.root());
    return number(Keys.contract(contract.root()))
        + (contract.root().equals(contract.address()) ? number(offspring) : add(offspring, growth));
  }

  void writeContracts(String from, ByteWriter reply) {
    List<String> page = new ArrayList<>();
    store.scan(
        Keys.contract(from),
        Keys.contract("l"),
        (key, value) -> page.add(nameIn(key)) && page.size() < PAGE);
    page.forEach(address -> contract(address).writeTo(reply.flag(true)));
    reply.flag(false);
  }

  void writeCodes(long from, ByteWriter reply) {
    LongStream.rangeClosed(Math.max(1, from), number(Keys.CODE_COUNT))
        .limit(PAGE)
        .forEach(id -> code(Long.toString(id)).writeTo(reply.flag(true)));
    reply.flag(false);
  }
}
