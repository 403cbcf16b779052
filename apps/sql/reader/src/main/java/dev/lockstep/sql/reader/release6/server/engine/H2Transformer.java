package dev.lockstep.sql.reader.release6.server.engine;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds calls of the {@link AllocationMeter} where H2 computes values: at each new array, string and
 * growing buffer. H2 has no memory limit of its own, and looks for a cancellation only every 128
 * rows. It also applies the {@link H2BufferHooks}. The calls change no result.
 */
@NullMarked
final class H2Transformer implements ClassFileTransformer {
  private static final Logger LOG = LoggerFactory.getLogger(H2Transformer.class);

  /** Read here, because a class that {@link #transform} loads would pass through it again. */
  private static final Set<String> BUFFERING = H2BufferHooks.CLASSES;

  private static final Pattern METERED =
      Pattern.compile("org/h2/(expression/.*|value/.*|util/json/.*|util/(String|IO|)Utils)");
  private static final String METER = Type.getInternalName(AllocationMeter.class);
  private static final String METERED_STREAM = Type.getInternalName(AllocationMeter.Buffer.class);
  private static final String STREAM = "java/io/ByteArrayOutputStream";
  private static final String BUILDER = "java/lang/StringBuilder";

  /** The methods of StringBuilder for which the meter has a static twin. */
  private static final Set<String> APPENDS =
      Set.of(
          "append(C)",
          "append(Ljava/lang/String;)",
          "append(Ljava/lang/CharSequence;II)",
          "appendCodePoint(I)");

  private H2Transformer() {}

  static void addTo(Instrumentation instrumentation) {
    instrumentation.addTransformer(new H2Transformer());
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String className,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] classFile) {
    if (!AllocationMeter.class.getClassLoader().equals(loader)
        || className == null
        || !(METERED.matcher(className).matches() || BUFFERING.contains(className))) {
      return null;
    }
    try {
      ClassReader reader = new ClassReader(classFile);
      ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
      reader.accept(
          BUFFERING.contains(className) ? new H2BufferHooks(writer, className) : metering(writer),
          0);
      return writer.toByteArray();
    } catch (RuntimeException e) {
      // The JVM would load the class unchanged without a word.
      LOG.warn("H2 can fill this heap, because the agent cannot change {}", className, e);
      return null;
    }
  }

  private static ClassVisitor metering(ClassVisitor next) {
    return new ClassVisitor(Opcodes.ASM9, next) {
      @Override
      public MethodVisitor visitMethod(
          int access, String name, String descriptor, String signature, String[] exceptions) {
        return new Metering(super.visitMethod(access, name, descriptor, signature, exceptions));
      }
    };
  }

  /** Adds no branch and no variable, so the stack map frames stay valid. */
  private static final class Metering extends MethodVisitor {
    Metering(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
      if (opcode == Opcodes.NEWARRAY) {
        beforeArray(
            switch (operand) {
              case Opcodes.T_BYTE -> Byte.BYTES;
              case Opcodes.T_CHAR -> Character.BYTES;
              default -> Long.BYTES;
            });
      }
      super.visitIntInsn(opcode, operand);
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      if (opcode == Opcodes.ANEWARRAY) {
        beforeArray(Long.BYTES);
      }
      boolean isNewStream = opcode == Opcodes.NEW && type.equals(STREAM);
      super.visitTypeInsn(opcode, isNewStream ? METERED_STREAM : type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      String method = name + descriptor.substring(0, descriptor.indexOf(')') + 1);
      if (owner.equals(BUILDER) && APPENDS.contains(method)) {
        callMeter(name, "(L" + BUILDER + ";" + descriptor.substring(1));
        return;
      }
      if (owner.equals("org/h2/util/StringUtils") && name.equals("cache")) {
        super.visitMethodInsn(opcode, H2BufferHooks.BUFFERS, name, descriptor, false);
        return;
      }
      if ((owner.equals(BUILDER) || owner.equals(STREAM)) && method.equals("<init>(I)")) {
        beforeArray(Character.BYTES);
      } else if (owner.equals("java/util/Arrays") && method.matches("copyOf\\(.*I\\)")) {
        beforeArray(method.equals("copyOf([BI)") ? Byte.BYTES : Long.BYTES);
      }
      boolean isNewStream = owner.equals(STREAM) && name.equals("<init>");
      super.visitMethodInsn(
          opcode, isNewStream ? METERED_STREAM : owner, name, descriptor, isInterface);
      if (owner.startsWith("java/")) {
        afterCall(descriptor);
      }
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
      afterCall(descriptor);
    }

    /** The length is on top of the stack. */
    private void beforeArray(int elementBytes) {
      super.visitInsn(Opcodes.DUP);
      super.visitIntInsn(Opcodes.BIPUSH, elementBytes);
      callMeter("beforeArray", "(II)V");
    }

    private void afterCall(String descriptor) {
      String result = Type.getReturnType(descriptor).getDescriptor();
      if (result.equals("Ljava/lang/String;") || result.equals("[B")) {
        super.visitInsn(Opcodes.DUP);
        callMeter("created", "(" + result + ")V");
      }
    }

    private void callMeter(String name, String descriptor) {
      super.visitMethodInsn(Opcodes.INVOKESTATIC, METER, name, descriptor, false);
    }
  }
}
