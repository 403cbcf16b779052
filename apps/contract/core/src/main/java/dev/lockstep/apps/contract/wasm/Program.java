package dev.lockstep.apps.contract.wasm;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import run.endive.runtime.ByteArrayMemory;
import run.endive.runtime.HostFunction;
import run.endive.runtime.ImportValues;
import run.endive.runtime.Instance;
import run.endive.wasm.Parser;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.AnnotatedInstruction;
import run.endive.wasm.types.Export;
import run.endive.wasm.types.ExternalType;
import run.endive.wasm.types.FunctionImport;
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

  private final WasmModule module;
  private final int[] blockDepths;
  private final Set<String> exports;
  private final MemoryLimits memory;

  private final OptionalLong migrateVersion;

  private Program(WasmModule module, OptionalLong migrateVersion) {
    this.migrateVersion = migrateVersion;
    this.module = module;
    blockDepths =
        Arrays.stream(module.codeSection().functionBodies())
            .mapToInt(
                body ->
                    body.instructions().stream()
                        .mapToInt(AnnotatedInstruction::depth)
                        .max()
                        .orElse(0))
            .toArray();
    exports =
        IntStream.range(0, module.exportSection().exportCount())
            .mapToObj(index -> module.exportSection().getExport(index).name())
            .collect(Collectors.toSet());
    MemoryLimits declared = module.memorySection().orElseThrow().getMemory(0).limits();
    memory =
        new MemoryLimits(
            declared.initialPages(), Math.min(declared.maximumPages(), ModuleCheck.MAX_PAGES));
  }

  /** Checks and parses a module, without running any of it. */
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

  /** Parses a module that any version of the service has stored. */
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
    for (int i = 0; i < module.exportSection().exportCount(); i++) {
      Export export = module.exportSection().getExport(i);
      int own = export.index() - module.importSection().importCount();
      if (export.name().equals(name) && export.exportType() == ExternalType.FUNCTION && own >= 0) {
        FunctionType type = module.functionSection().getFunctionType(own, module.typeSection());
        return type.params().equals(Collections.nCopies(regions, ValType.I32))
            && type.returns().equals(List.of(ValType.I32));
      }
    }
    return false;
  }

  /** What its parts cost at each entry point from version 3 on. Their number is not bounded. */
  public long partsGas() {
    return (long) Gas.MODULE_PART
        * (module.typeSection().typeCount()
            + module.globalSection().globalCount()
            + module.exportSection().exportCount()
            + module.elementSection().elementCount()
            + module.dataSection().dataSegmentCount());
  }

  /** What it costs to load a module, whether or not a replica has it parsed. */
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
      // The interpreter's texts are not part of the rules.
      throw new Trap("it executed an instruction that traps");
    }
  }

  private byte[] run(
      String entry, List<byte[]> arguments, Host host, Gas gas, int pages, Rules rules) {
    gas.charge((long) memory.initialPages() * Gas.PAGE);
    Instance instance =
        Instance.builder(module)
            .withStart(false) // WASI's _start; a start section does run, and is metered
            .withImportValues(imports(host))
            .withMemoryLimits(
                new MemoryLimits(memory.initialPages(), Math.min(memory.maximumPages(), pages)))
            .withMemoryFactory(ByteArrayMemory::new)
            .withMachineFactory(made -> new MeteredMachine(made, gas, rules, blockDepths))
            .withUnsafeExecutionListener((next, stack) -> MeteredMachine.meter(gas, next, stack))
            .build();
    Regions regions = new Regions(instance, gas);
    long[] pointers = arguments.stream().mapToLong(regions::allocate).toArray();
    return regions.read(instance.export(entry).apply(pointers)[0], MAX_RESULT_BYTES, "its result");
  }

  private ImportValues imports(Host host) {
    ImportValues.Builder values = ImportValues.builder();
    module.importSection().stream()
        .map(FunctionImport.class::cast)
        .collect(
            Collectors.toMap(FunctionImport::name, FunctionImport::typeIndex, (one, same) -> one))
        .forEach(
            (name, type) ->
                values.addFunction(function(host, name, module.typeSection().getType(type))));
    return values.build();
  }

  private static HostFunction function(Host host, String name, FunctionType type) {
    return new HostFunction(
        Host.MODULE,
        name,
        type,
        (instance, arguments) -> {
          long result = host.call(name, instance, arguments);
          return type.returns().isEmpty() ? new long[0] : new long[] {result};
        });
  }
}
