package dev.lockstep.sql.reader.release6.server.engine;

import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Adds the calls of {@link H2Buffers} to a class of H2. It adds no branch and no variable, so the
 * stack map frames stay valid. Check the names when H2's version changes.
 */
@NullMarked
final class H2BufferHooks extends ClassVisitor {
  private static final String RESULT = "org/h2/result/LocalResult";
  private static final String RESULT_BYTES = "lockstepBytes";
  private static final String RESULT_LIMIT = "maxMemoryRows";
  private static final String MAP = "org/h2/mvstore/MVMap";
  private static final String DATA_TYPE = "org/h2/mvstore/type/DataType";
  private static final String LIST = "java/util/ArrayList";
  static final String BUFFERS = Type.getInternalName(H2Buffers.class);
  private static final String BLOCK = Type.getInternalName(H2Buffers.IndexBlock.class);

  static final Set<String> CLASSES =
      Set.of(
          RESULT,
          MAP,
          MAP + "$DecisionMaker",
          "org/h2/mvstore/db/MVPlainTempResult",
          "org/h2/mvstore/db/MVSecondaryIndex",
          "org/h2/mvstore/db/MVTable",
          "org/h2/mvstore/tx/TransactionStore");

  private final boolean isResult;

  H2BufferHooks(ClassVisitor next, String className) {
    super(Opcodes.ASM9, next);
    isResult = className.equals(RESULT);
  }

  @Override
  public void visitEnd() {
    if (isResult) {
      super.visitField(Opcodes.ACC_PRIVATE, RESULT_BYTES, "J", null, null).visitEnd();
    }
    super.visitEnd();
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
    return switch (name) {
      case "addRow", "addRowForTable" ->
          isResult ? new ResultHook(next, descriptor) : new MapHook(next);
      case "rebuildIndexBlockMerge" -> new IndexHook(next);
      case "decide" -> new SplitHook(next);
      default -> new MapHook(next);
    };
  }

  private static final class ResultHook extends MethodVisitor {
    private final String counting;

    ResultHook(MethodVisitor next, String descriptor) {
      super(Opcodes.ASM9, next);
      counting = Type.getMethodDescriptor(Type.LONG_TYPE, Type.getArgumentTypes(descriptor));
    }

    /** Begins with {@code limit = rowsInMemory(limit, bytes += countedBytes(row))}. */
    @Override
    public void visitCode() {
      super.visitCode();
      loadForUpdate(RESULT_LIMIT, "I");
      loadForUpdate(RESULT_BYTES, "J");
      visitVarInsn(Opcodes.ALOAD, 1);
      visitMethodInsn(Opcodes.INVOKESTATIC, BUFFERS, "countedBytes", counting, false);
      visitInsn(Opcodes.LADD);
      visitInsn(Opcodes.DUP2_X1);
      visitFieldInsn(Opcodes.PUTFIELD, RESULT, RESULT_BYTES, "J");
      visitMethodInsn(Opcodes.INVOKESTATIC, BUFFERS, "rowsInMemory", "(IJ)I", false);
      visitFieldInsn(Opcodes.PUTFIELD, RESULT, RESULT_LIMIT, "I");
    }

    private void loadForUpdate(String field, String descriptor) {
      visitVarInsn(Opcodes.ALOAD, 0);
      visitInsn(Opcodes.DUP);
      visitFieldInsn(Opcodes.GETFIELD, RESULT, field, descriptor);
    }
  }

  /** The block is the only list that the method makes or asks for its size. */
  private static final class IndexHook extends MethodVisitor {
    IndexHook(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      super.visitTypeInsn(opcode, opcode == Opcodes.NEW && type.equals(LIST) ? BLOCK : type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals(LIST) && name.equals("size")) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, BLOCK, "fill", "(L" + LIST + ";)I", false);
      } else {
        boolean isNewBlock = owner.equals(LIST) && name.equals("<init>");
        super.visitMethodInsn(opcode, isNewBlock ? BLOCK : owner, name, descriptor, isInterface);
      }
    }
  }

  /**
   * After {@code selectValue}, the method stores a copy of the page and loads the key's index. This
   * adds {@code index = indexForPut(page, index)} there.
   */
  private static final class SplitHook extends MethodVisitor {
    private boolean awaitsIndex;
    private int lastStored;

    SplitHook(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      awaitsIndex |= name.equals("selectValue");
      super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
      if (opcode == Opcodes.ASTORE) {
        lastStored = variable;
      } else if (opcode == Opcodes.ILOAD && awaitsIndex) {
        awaitsIndex = false;
        super.visitVarInsn(Opcodes.ALOAD, lastStored);
        super.visitVarInsn(Opcodes.ILOAD, variable);
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC, BUFFERS, "indexForPut", "(Lorg/h2/mvstore/Page;I)I", false);
        super.visitVarInsn(Opcodes.ISTORE, variable);
      }
      super.visitVarInsn(opcode, variable);
    }
  }

  private static final class MapHook extends MethodVisitor {
    MapHook(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.equals(MAP) && name.equals("append")) {
        String withMap = "(L" + MAP + ";" + descriptor.substring(1);
        super.visitMethodInsn(Opcodes.INVOKESTATIC, BUFFERS, name, withMap, false);
      } else if (owner.equals(DATA_TYPE) && name.equals("isMemoryEstimationAllowed")) {
        super.visitVarInsn(Opcodes.ALOAD, 0); // only the map's constructor asks
        String withMap = "(L" + DATA_TYPE + ";L" + MAP + ";)Z";
        super.visitMethodInsn(Opcodes.INVOKESTATIC, BUFFERS, "mayEstimate", withMap, false);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
