package dev.lockstep.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Type;

/**
 * The call of a method.
 *
 * @param operands the receiver, unless the method is static, and the arguments
 */
@NullMarked
record Call(String owner, String name, String descriptor, boolean isStatic, List<Flow> operands) {
  Flow receiver() {
    return isStatic ? Flow.NONE : operands.get(0);
  }

  List<Flow> arguments() {
    return operands.subList(isStatic ? 0 : 1, operands.size());
  }

  Type[] parameters() {
    return Type.getArgumentTypes(descriptor);
  }

  Type returned() {
    return Type.getReturnType(descriptor);
  }

  boolean isConstructor() {
    return name.equals("<init>");
  }

  /** The same call of the implementation in another class, for some of the receivers. */
  Call in(String implementor, Set<Thing> receivers) {
    List<Flow> narrowed = new ArrayList<>(operands);
    if (!isStatic) {
      narrowed.set(0, receiver().withThings(receivers));
    }
    return new Call(implementor, name, descriptor, isStatic, narrowed);
  }

  /** As a message names it. */
  String shown() {
    return isConstructor()
        ? "new " + simpleName(owner) + "()"
        : simpleName(owner) + "." + name + "()";
  }

  static String simpleName(String type) {
    return type.substring(type.lastIndexOf('/') + 1).replace('$', '.');
  }
}
