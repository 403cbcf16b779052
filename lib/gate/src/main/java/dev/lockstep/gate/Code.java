package dev.lockstep.gate;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/** A method whose bytecode is read. */
@NullMarked
final class Code {
  final ClassNode owner;
  final MethodNode method;

  /** Whether it is the author's, and not a library's. */
  final boolean isOwn;

  private @Nullable Branches branches;
  private @Nullable List<Loop> loops;

  Code(ClassNode owner, MethodNode method, boolean isOwn) {
    this.owner = owner;
    this.method = method;
    this.isOwn = isOwn;
  }

  boolean isJudged() {
    return Classes.isJudged(method.invisibleAnnotations)
        || Classes.isJudged(owner.invisibleAnnotations);
  }

  Branches branches() {
    if (branches == null) {
      branches = new Branches(method.instructions);
    }
    return branches;
  }

  /** The innermost loop around an instruction. */
  @Nullable Loop loopAround(AbstractInsnNode instruction) {
    if (loops == null) {
      loops = Loop.of(this);
    }
    int at = indexOf(instruction);
    return loops.stream().filter(each -> each.body.get(at)).findFirst().orElse(null);
  }

  /** The instructions that can follow this one, with its catch blocks. */
  List<Integer> successors(int index) {
    return Stream.concat(
            branches().successors(index).stream(),
            handlersOf(method.instructions.get(index)).stream()
                .map(each -> indexOf(each.handler))
                .filter(handler -> handler > index))
        .toList();
  }

  int indexOf(AbstractInsnNode instruction) {
    return method.instructions.indexOf(instruction);
  }

  /** The catch blocks around an instruction, without the finally blocks. */
  List<TryCatchBlockNode> handlersOf(AbstractInsnNode instruction) {
    int at = indexOf(instruction);
    return method.tryCatchBlocks.stream()
        .filter(each -> each.type != null && indexOf(each.start) <= at && at < indexOf(each.end))
        .toList();
  }

  Site siteOf(AbstractInsnNode instruction) {
    AbstractInsnNode at = instruction;
    while (at != null && !(at instanceof LineNumberNode)) {
      at = at.getPrevious();
    }
    return siteAt(at);
  }

  /** Its first line. */
  Site site() {
    AbstractInsnNode at = method.instructions.getFirst();
    while (at != null && !(at instanceof LineNumberNode)) {
      at = at.getNext();
    }
    return siteAt(at);
  }

  private Site siteAt(@Nullable AbstractInsnNode at) {
    String folder = owner.name.substring(0, owner.name.lastIndexOf('/') + 1);
    return new Site(
        owner.sourceFile == null ? owner.name + ".class" : folder + owner.sourceFile,
        at instanceof LineNumberNode number ? number.line : 0);
  }

  /** Whether it tests the field for null, as code does that makes a value at its first use. */
  boolean fillsLazily(String field) {
    for (AbstractInsnNode each : method.instructions) {
      if (each instanceof FieldInsnNode read
          && read.name.equals(field)
          && (read.getOpcode() == Opcodes.GETFIELD || read.getOpcode() == Opcodes.GETSTATIC)) {
        AbstractInsnNode next = after(read);
        while (next instanceof VarInsnNode) {
          next = after(next);
        }
        if (next.getOpcode() == Opcodes.IFNULL || next.getOpcode() == Opcodes.IFNONNULL) {
          return true;
        }
      }
    }
    return false;
  }

  /** The real instruction before one that does not begin the method. */
  static AbstractInsnNode before(AbstractInsnNode instruction) {
    AbstractInsnNode previous = instruction.getPrevious();
    while (previous.getOpcode() < 0 && previous.getPrevious() != null) {
      previous = previous.getPrevious();
    }
    return previous;
  }

  /** The next real instruction after one that does not end the method. */
  static AbstractInsnNode after(AbstractInsnNode instruction) {
    AbstractInsnNode next = instruction.getNext();
    while (next.getOpcode() < 0) {
      next = next.getNext();
    }
    return next;
  }
}
