package dev.lockstep.apps.contract.wasm;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.ActiveDataSegment;
import run.endive.wasm.types.ActiveElement;
import run.endive.wasm.types.DataSegment;
import run.endive.wasm.types.Element;
import run.endive.wasm.types.Export;
import run.endive.wasm.types.ExternalType;
import run.endive.wasm.types.Instruction;

/** What all instances of a validated module share. No instruction can change its table. */
@NullMarked
final class CompiledModule {
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Segment(int offset, byte[] bytes) {}

  private final Function[] functions;
  private final @Nullable Function[] table;
  private final long[] globals;
  private final List<Segment> data = new ArrayList<>();
  private final Map<String, Function> exported = new HashMap<>();
  private final Optional<Function> start;

  /** A module with faulty exports or table entries can be stored, and traps when it is called. */
  private final boolean isInstantiable;

  CompiledModule(WasmModule module) {
    Signatures signatures = new Signatures(module);
    int imports = module.importSection().importCount();
    functions = new Function[imports + module.functionSection().functionCount()];
    for (int i = 0; i < functions.length; i++) {
      int type = signatures.ofFunction(i);
      functions[i] =
          i < imports
              ? new Function.Imported(
                  type,
                  signatures.type(type).params().size(),
                  module.importSection().getImport(i).name())
              : FunctionCompiler.compile(
                  signatures, i, module.codeSection().getFunctionBody(i - imports));
    }
    globals =
        Arrays.stream(module.globalSection().globals())
            .mapToLong(global -> constant(global.initInstructions()))
            .toArray();
    for (DataSegment segment : module.dataSection().dataSegments()) {
      int offset = (int) constant(((ActiveDataSegment) segment).offsetInstructions());
      data.add(new Segment(offset, segment.bytes()));
    }
    start = module.startSection().map(section -> functions[(int) section.startIndex()]);
    boolean hasTable = module.tableSection().tableCount() > 0;
    table = new Function[hasTable ? (int) module.tableSection().getTable(0).limits().min() : 0];
    isInstantiable = fillTable(module) && export(module);
  }

  private static long constant(List<Instruction> expression) {
    return expression.get(0).operand(0);
  }

  private boolean fillTable(WasmModule module) {
    for (Element element : module.elementSection().elements()) {
      int at = (int) constant(((ActiveElement) element).offset());
      int count = element.elementCount();
      if (at > table.length - count || (at < 0 && count > 0)) {
        return false;
      }
      for (List<Instruction> entry : element.initializers()) {
        table[at++] = functions[(int) constant(entry)];
      }
    }
    return true;
  }

  private boolean export(WasmModule module) {
    Set<String> names = new HashSet<>();
    for (int i = 0; i < module.exportSection().exportCount(); i++) {
      Export export = module.exportSection().getExport(i);
      boolean exists =
          switch (export.exportType()) {
            case GLOBAL -> export.index() < globals.length;
            case TABLE -> export.index() < module.tableSection().tableCount();
            case MEMORY -> export.index() < 1;
            default -> true;
          };
      if (!exists || !names.add(export.name())) {
        return false;
      } else if (export.exportType() == ExternalType.FUNCTION) {
        exported.put(export.name(), functions[export.index()]);
      }
    }
    return true;
  }

  /** Writes the data into a new memory, and returns the globals of a new instance. */
  long[] instantiate(Memory memory) {
    if (!isInstantiable) {
      throw Trap.ofInstruction();
    }
    data.forEach(segment -> memory.write(segment.offset, segment.bytes));
    return globals.clone();
  }

  Optional<Function> start() {
    return start;
  }

  Function function(int index) {
    return functions[index];
  }

  Function exported(String name) {
    return Objects.requireNonNull(exported.get(name));
  }

  Function inTable(int index, int type) {
    Function function = index < 0 || index >= table.length ? null : table[index];
    if (function == null || function.type() != type) {
      throw Trap.ofInstruction();
    }
    return function;
  }
}
