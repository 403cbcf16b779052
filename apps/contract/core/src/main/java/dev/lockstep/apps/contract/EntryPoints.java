package dev.lockstep.apps.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.apps.contract.wasm.Gas;
import dev.lockstep.apps.contract.wasm.Program;
import dev.lockstep.apps.contract.wasm.Querier;
import dev.lockstep.apps.contract.wasm.Rules;
import dev.lockstep.apps.contract.wasm.Storage;
import dev.lockstep.apps.contract.wasm.Trap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the entry points of one call or query from version 2 on, and answers their queries. */
@NullMarked
final class EntryPoints {
  private static final int MAX_QUERY_DEPTH = 10;

  /** About as many deleted keys as a store holds before it drops them. */
  private static final int MAX_PASSED_KEYS = 50_000;

  private static final int GAS_PER_PASSED_KEY = 2;

  private final Registry registry;
  private final MessageContext context;
  private final String chain;
  private final long storageQuota;
  private final Set<String> scanned = new HashSet<>();
  private int instantiated;
  private int deleted;

  EntryPoints(Registry registry, MessageContext context, String chain, long storageQuota) {
    this.registry = registry;
    this.context = context;
    this.chain = chain;
    this.storageQuota = storageQuota;
  }

  Rules rules() {
    return Rules.of(context.serviceVersion());
  }

  String newAddress(CodeInfo code) {
    return ContractCall.address(
        ContractCall.origin(context, chain, code.hash()).i32(instantiated++));
  }

  /** Runs a step whose writes are dropped if it fails. */
  <T> T layer(Supplier<T> step) {
    int before = deleted;
    try {
      return registry.store().atomically(() -> Failure.trapping(step));
    } catch (Failure e) {
      deleted = before;
      throw e;
    }
  }

  Program load(CodeInfo code, Gas gas) {
    gas.charge(Program.loadingGas(code.bytes()));
    Program program = registry.programs().get(code.hash());
    if (rules().followsWasmd()) {
      gas.charge(program.partsGas());
    }
    return program;
  }

  /**
   * Calls an entry point that may write, and returns its response. The arguments follow the
   * environment.
   */
  String call(ContractInfo contract, String entry, List<byte[]> arguments, Gas gas) {
    ContractStorage storage =
        new ContractStorage(registry.store(), contract.address(), true, () -> deleted++);
    int before = deleted;
    String response =
        accepted(
            Answers.read(
                run(contract, entry, arguments, storage, gas, 0, Program.MAX_PAGES), false, true));
    byte[] deletions = Keys.deletions(contract.address());
    if (deleted > before && registry.number(deletions) < MAX_PASSED_KEYS) {
      registry.add(deletions, (long) deleted - before);
    }
    grow(contract, storage.growth());
    return response;
  }

  void grow(ContractInfo contract, long bytes) {
    if (bytes != 0 && registry.grow(contract, bytes) > storageQuota && bytes > 0) {
      throw new Failure(
          Result.Kind.FULL, "its storage would exceed its quota of " + storageQuota + " bytes");
    }
  }

  private static String accepted(Result result) {
    if (!result.isOk()) {
      throw new Failure(result.kind(), result.text());
    }
    return result.text();
  }

  /** A client's query. */
  Result query(String address, byte[] message, Gas gas) {
    try {
      return Failure.trapping(() ->
          Answers.read(ask(registry.contract(address), message, gas, 0, Program.MAX_PAGES), true));
    } catch (Failure e) {
      return e.result();
    }
  }

  private byte[] ask(ContractInfo contract, byte[] message, Gas gas, int depth, int pages) {
    if (depth > MAX_QUERY_DEPTH) {
      throw new Trap("its queries are nested more than " + MAX_QUERY_DEPTH + " deep");
    }
    return run(
        contract,
        "query",
        List.of(message),
        new ContractStorage(registry.store(), contract.address(), false),
        gas,
        depth,
        pages);
  }

  private byte[] run(
      ContractInfo contract,
      String entry,
      List<byte[]> arguments,
      Storage storage,
      Gas gas,
      int depth,
      int pages) {
    gas.charge(Gas.ENTRY);
    Program program = load(contract.code(), gas);
    List<byte[]> all = new ArrayList<>(arguments);
    all.add(0, ContractCall.environment(context, chain, contract.address()));
    if (!program.hasEntry(entry, all.size())) {
      throw new Trap("it does not export " + entry);
    }
    Querier querier =
        (request, held) ->
            Fields.bytes(
                ChainQuery.answer(
                    request.get(),
                    registry,
                    gas,
                    (asked, message) -> {
                      byte[] answer = ask(asked, message, gas, depth + 1, pages - held);
                      accepted(Answers.read(answer, true));
                      return Fields.binary(Fields.parse(new String(answer, UTF_8)), "ok");
                    }));
    return program.call(
        entry, all, metered(storage, contract.address(), gas), gas, querier, pages, rules());
  }

  /**
   * A call passes a contract's deleted keys once. Their true number differs between replicas, so it
   * pays for the most that there can be.
   */
  private Storage metered(Storage storage, String address, Gas gas) {
    return new Storage() {
      @Override
      public byte @Nullable [] get(byte[] key) {
        return storage.get(key);
      }

      @Override
      public void set(byte[] key, byte @Nullable [] value) {
        storage.set(key, value);
      }

      @Override
      public Map.@Nullable Entry<byte[], byte[]> first(
          byte @Nullable [] from, byte @Nullable [] to, boolean ascending) {
        if (!scanned.contains(address)) {
          gas.charge(
              GAS_PER_PASSED_KEY
                  * Math.min(MAX_PASSED_KEYS, registry.number(Keys.deletions(address))));
          scanned.add(address);
        }
        return storage.first(from, to, ascending);
      }
    };
  }
}
