package dev.lockstep.sql.reader.release6.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

class H2BufferHooksTest {
  /** A hook that does not match a new version of H2 would otherwise do nothing, unnoticed. */
  @ParameterizedTest
  @CsvSource({
    "result/LocalResult, addRow, rowsInMemory",
    "result/LocalResult, addRowForTable, rowsInMemory",
    "mvstore/MVMap, <init>, mayEstimate",
    "mvstore/MVMap$DecisionMaker, decide, indexForPut",
    "mvstore/db/MVPlainTempResult, addRow, append",
    "mvstore/db/MVSecondaryIndex, addRowsToBuffer, append",
    "mvstore/db/MVTable, rebuildIndexBlockMerge, <init>",
    "mvstore/db/MVTable, rebuildIndexBlockMerge, fill",
    "mvstore/tx/TransactionStore, addUndoLogRecord, append"
  })
  void eachHookFindsItsPlace(String type, String method, String hook) throws IOException {
    String className = "org/h2/" + type;
    assertThat(H2BufferHooks.CLASSES).contains(className);
    assertThat(hooksIn(className, method)).contains(hook);
  }

  private static Set<String> hooksIn(String className, String method) throws IOException {
    Set<String> hooks = new HashSet<>();
    MethodVisitor calls =
        new MethodVisitor(Opcodes.ASM9) {
          @Override
          public void visitMethodInsn(
              int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (owner.startsWith(H2BufferHooks.BUFFERS)) {
              hooks.add(name);
            }
          }
        };
    ClassVisitor methods =
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return name.equals(method) ? calls : null;
          }

          @Override
          public FieldVisitor visitField(
              int access, String name, String descriptor, String signature, Object value) {
            return new FieldVisitor(Opcodes.ASM9) {};
          }
        };
    new ClassReader(className).accept(new H2BufferHooks(methods, className), 0);
    return hooks;
  }
}
