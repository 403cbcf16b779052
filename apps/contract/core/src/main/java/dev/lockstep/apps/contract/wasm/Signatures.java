package dev.lockstep.apps.contract.wasm;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.FunctionImport;
import run.endive.wasm.types.FunctionType;

/** The types of a module. Of equal ones, the index of the first stands for all. */
@NullMarked
final class Signatures {
  private final WasmModule module;
  private final int[] canonical;

  Signatures(WasmModule module) {
    this.module = module;
    // A map stays quick when a module makes the hashes of texts collide, because it can sort them.
    Map<String, Integer> first = new HashMap<>();
    canonical =
        IntStream.range(0, module.typeSection().typeCount())
            .map(index -> first.computeIfAbsent(type(index).toString(), text -> index))
            .toArray();
  }

  FunctionType type(int index) {
    return module.typeSection().getType(index);
  }

  int canonical(int index) {
    return canonical[index];
  }

  /** The canonical type of a function, which may be imported. */
  int ofFunction(int function) {
    int own = function - module.importSection().importCount();
    return canonical(
        own < 0
            ? ((FunctionImport) module.importSection().getImport(function)).typeIndex()
            : module.functionSection().getFunctionType(own));
  }
}
