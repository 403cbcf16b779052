package dev.lockstep.apps.contract.wasm;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import run.endive.wasm.Parser;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.Export;
import run.endive.wasm.types.ExternalType;
import run.endive.wasm.types.FunctionType;
import run.endive.wasm.types.MemoryLimits;
import run.endive.wasm.types.ValType;

/** A checked module. Each call gets a new instance, so nothing survives it but the storage. */
@NullMarked
public final class Program {
  /** The largest module of the newest {@link Rules}. */
  public static final int MAX_BYTES = 800 << 10;

  /** The longest result of a call. */
  public static final int MAX_RESULT_BYTES = 256 << 10;

  /** The memory of a contract, together with that of the contracts which wait for its answer. */
  public static final int MAX_PAGES = ModuleCheck.MAX_PAGES;

  private static final String REQUIRES = "requires_";

  private final CompiledModule compiled;
  private final Set<String> exports = new HashSet<>();

  /** The types of the exported functions that are not imported. */
  private final Map<String, FunctionType> entries = new HashMap<>();

  private final MemoryLimits memory;
  private final long parts;
  private final OptionalLong migrateVersion;

  private Program(WasmModule module, OptionalLong migrateVersion) {
    this.migrateVersion = migrateVersion;
    compiled = new CompiledModule(module);
    for (int i = 0; i < module.exportSection().exportCount(); i++) {
      Export export = module.exportSection().getExport(i);
      exports.add(export.name());
      int own = export.index() - module.importSection().importCount();
      if (export.exportType() == ExternalType.FUNCTION && own >= 0) {
        entries.putIfAbsent(
            export.name(), module.functionSection().getFunctionType(own, module.typeSection()));
      }
    }
    parts =
        (long) module.typeSection().typeCount()
            + module.globalSection().globalCount()
            + module.exportSection().exportCount()
            + module.elementSection().elementCount()
            + module.dataSection().dataSegmentCount();
    MemoryLimits declared = module.memorySection().orElseThrow().getMemory(0).limits();
    memory =
        new MemoryLimits(
            declared.initialPages(), Math.min(declared.maximumPages(), ModuleCheck.MAX_PAGES));
  }

  /** Checks and compiles a module, without running any of it. */
  public static Program of(byte[] code) throws InvalidModuleException {
    return of(code, Rules.FIRST);
  }

  /** The same with another limit. */
  public static Program of(byte[] code, LocalsLimit locals) throws InvalidModuleException {
    return of(code, Rules.SECOND, locals);
  }

  /** The same under other rules. */
  public static Program of(byte[] code, Rules rules) throws InvalidModuleException {
    return of(code, rules, rules.locals());
  }

  /** Compiles a module that any version of the service has stored. */
  public static Program ofStored(byte[] code) throws InvalidModuleException {
    return of(code, Rules.THIRD, LocalsLimit.STORED);
  }

  private static Program of(byte[] code, Rules rules, LocalsLimit locals)
      throws InvalidModuleException {
    if (code.length > rules.moduleBytes()) {
      throw new InvalidModuleException("it has more than " + rules.moduleBytes() + " bytes");
    }
    byte[] checked = ModuleCheck.checked(code, rules, locals);
    OptionalLong migrateVersion = ModuleCheck.migrateVersion(code);
    try {
      return LargeStack.run(() -> new Program(Parser.parse(checked), migrateVersion));
    } catch (RuntimeException e) {
      LargeStack.rethrowErrorIn(e);
      throw new InvalidModuleException("it is not valid WebAssembly", e);
    }
  }

  /** Whether the text is the identity of a client or the address of a contract. */
  public static boolean isAddress(String text) {
    return Host.ADDRESS.matcher(text).matches();
  }

  /** The version of its state's layout, if it declares one. */
  public OptionalLong migrateVersion() {
    return migrateVersion;
  }

  /** The capabilities that it declares as required, and that the host lacks wholly or in part. */
  public List<String> missingCapabilities() {
    return exports.stream()
        .filter(name -> name.startsWith(REQUIRES))
        .map(name -> name.substring(REQUIRES.length()))
        .filter(name -> !name.isEmpty() && !name.equals("iterator"))
        .sorted()
        .toList();
  }

  /** Whether it exports a function that takes so many regions and returns one. */
  public boolean hasEntry(String name, int regions) {
    FunctionType type = entries.get(name);
    return type != null
        && type.params().equals(Collections.nCopies(regions, ValType.I32))
        && type.returns().equals(List.of(ValType.I32));
  }

  /** What its parts cost at each entry point from version 3 on. Their number is not bounded. */
  public long partsGas() {
    return Gas.MODULE_PART * parts;
  }

  /** What it costs to load a module, whether or not a replica has it compiled. */
  public static long loadingGas(int codeBytes) {
    return codeBytes / Gas.BULK_BYTES;
  }

  /**
   * Calls an entry point with a region for each argument, and returns the content of its result.
   *
   * @throws Trap if the call does not return
   */
  public byte[] call(String entry, List<byte[]> arguments, Storage storage, Gas gas) {
    return call(entry, arguments, storage, gas, Querier.NONE, MAX_PAGES);
  }

  /** The same for a contract that may ask others, and may have so many pages of memory. */
  public byte[] call(
      String entry, List<byte[]> arguments, Storage storage, Gas gas, Querier querier, int pages) {
    return call(entry, arguments, storage, gas, querier, pages, Rules.SECOND);
  }

  /** The same under other rules. */
  public byte[] call(
      String entry,
      List<byte[]> arguments,
      Storage storage,
      Gas gas,
      Querier querier,
      int pages,
      Rules rules) {
    if (!exports.contains(entry)) {
      throw new Trap("it does not export " + entry);
    } else if (memory.initialPages() > pages) {
      throw new Trap("the contracts of a query need too much memory together");
    }
    try {
      return LargeStack.run(
          () -> run(entry, arguments, new Host(storage, querier, gas, rules), gas, pages, rules));
    } catch (Trap trap) {
      throw trap;
    } catch (RuntimeException e) {
      LargeStack.rethrowErrorIn(e);
      // Such as a division by zero. The JVM's texts are not part of the rules.
      throw Trap.ofInstruction();
    }
  }

  private byte[] run(
      String entry, List<byte[]> arguments, Host host, Gas gas, int pages, Rules rules) {
    gas.charge((long) memory.initialPages() * Gas.PAGE);
    Memory own = new Memory(memory.initialPages(), Math.min(memory.maximumPages(), pages));
    Machine machine = new Machine(compiled, own, host, gas, rules);
    Regions regions = new Regions(machine, gas);
    long[] pointers = arguments.stream().mapToLong(regions::allocate).toArray();
    return regions.read(machine.call(entry, pointers), MAX_RESULT_BYTES, "its result");
  }
}
