package dev.lockstep.apps.contract.wasm;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import run.endive.runtime.ByteArrayMemory;
import run.endive.runtime.HostFunction;
import run.endive.runtime.ImportValues;
import run.endive.runtime.Instance;
import run.endive.wasm.Parser;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.AnnotatedInstruction;
import run.endive.wasm.types.FunctionImport;
import run.endive.wasm.types.MemoryLimits;

/** A {@link Program} on the {@link ReferenceMachine}. Its host has only {@code query_chain}. */
@NullMarked
final class ReferenceProgram {
  static final String UNKNOWN_IMPORT = "the reference does not have this import";

  private final WasmModule module;
  private final int[] blockDepths;

  ReferenceProgram(byte[] code) {
    module = Parser.parse(code);
    blockDepths =
        Arrays.stream(module.codeSection().functionBodies())
            .map(body -> body.instructions().stream().mapToInt(AnnotatedInstruction::depth))
            .mapToInt(depths -> depths.max().orElse(0))
            .toArray();
  }

  /** Calls {@code execute} with three empty messages. */
  byte[] execute(Gas gas, Querier querier, int pages, Rules rules) {
    try {
      return LargeStack.run(() -> run(gas, querier, pages, rules));
    } catch (RuntimeException e) {
      LargeStack.rethrowErrorIn(e);
      throw e instanceof Trap trap ? trap : Trap.ofInstruction();
    }
  }

  private byte[] run(Gas gas, Querier querier, int pages, Rules rules) {
    MemoryLimits declared = module.memorySection().orElseThrow().getMemory(0).limits();
    gas.charge((long) declared.initialPages() * Gas.PAGE);
    ImportValues.Builder imports = ImportValues.builder();
    for (FunctionImport each :
        module.importSection().stream().map(FunctionImport.class::cast).toList()) {
      imports.addFunction(
          new HostFunction(
              Host.MODULE,
              each.name(),
              module.typeSection().getType(each.typeIndex()),
              (instance, arguments) -> {
                if (!each.name().equals("query_chain")) {
                  throw new Trap(UNKNOWN_IMPORT);
                }
                int stack = ((ReferenceMachine) instance.getMachine()).stackPages();
                querier.ask(
                    () -> new byte[0],
                    instance.memory().pages() + (rules.followsWasmd() ? stack : 0));
                return new long[] {allocate(instance)};
              }));
    }
    Instance instance =
        Instance.builder(module)
            .withStart(false)
            .withImportValues(imports.build())
            .withMemoryLimits(
                new MemoryLimits(declared.initialPages(), Math.min(declared.maximumPages(), pages)))
            .withMemoryFactory(ByteArrayMemory::new)
            .withMachineFactory(made -> new ReferenceMachine(made, gas, rules, blockDepths))
            .withUnsafeExecutionListener((next, stack) -> ReferenceMachine.meter(gas, next, stack))
            .build();
    long[] regions = {allocate(instance), allocate(instance), allocate(instance)};
    List<Integer> result = region(instance, (int) instance.export("execute").apply(regions)[0]);
    if (result.get(1) > Program.MAX_RESULT_BYTES) {
      throw new Trap(
          "its result has %d bytes, and at most %d are allowed"
              .formatted(result.get(1), Program.MAX_RESULT_BYTES));
    }
    gas.charge(result.get(1));
    return instance.memory().readBytes(result.get(0), result.get(1));
  }

  private static long allocate(Instance instance) {
    int address = (int) instance.export("allocate").apply(0)[0];
    region(instance, address);
    instance.memory().writeI32(address + 8, 0);
    return address;
  }

  /** Its offset and its length. */
  private static List<Integer> region(Instance instance, int address) {
    long size = (long) instance.memory().pages() * Memory.PAGE_BYTES;
    if (address > 0 && address <= size - 12) {
      long offset = instance.memory().readU32(address);
      long capacity = instance.memory().readU32(address + 4);
      long length = instance.memory().readU32(address + 8);
      if (length <= capacity && offset + capacity <= size) {
        return List.of((int) offset, (int) length);
      }
    }
    throw new Trap("it passed a region outside its memory");
  }
}
