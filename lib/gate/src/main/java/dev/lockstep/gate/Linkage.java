package dev.lockstep.gate;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Finds what this JVM would refuse to link when an instruction first runs (JVMS 5.4). Such code was
 * compiled for another Java, or against other versions of its libraries.
 */
@NullMarked
final class Linkage {
  private static final Set<String> HANDLERS =
      Set.of(
          "java/lang/Throwable",
          "java/lang/Error",
          "java/lang/LinkageError",
          "java/lang/NoClassDefFoundError",
          "java/lang/IncompatibleClassChangeError",
          "java/lang/NoSuchFieldError",
          "java/lang/NoSuchMethodError");

  /** The native methods of these classes take any descriptor. */
  private static final Set<String> POLYMORPHIC =
      Set.of("java/lang/invoke/MethodHandle", "java/lang/invoke/VarHandle");

  /** A field or a method, with its access flags. */
  private record Member(String owner, int access) {
    boolean is(int flag) {
      return (access & flag) != 0;
    }
  }

  private final Analysis analysis;
  private final Classes classes;
  private final Map<String, Map<String, Member>> members = new HashMap<>();
  private final Map<String, Optional<String>> refusals = new HashMap<>();

  Linkage(Analysis analysis) {
    this.analysis = analysis;
    classes = analysis.classes;
  }

  /** Checks all that the step's instruction names. */
  void check(Step step) {
    AbstractInsnNode at = step.instruction();
    int opcode = at.getOpcode();
    if (at instanceof MethodInsnNode call) {
      checkMember(step, call.owner, call.name, call.desc, opcode == Opcodes.INVOKESTATIC, call.itf);
    } else if (at instanceof FieldInsnNode field) {
      checkMember(step, field.owner, field.name, field.desc, opcode <= Opcodes.PUTSTATIC, false);
    } else if (at instanceof TypeInsnNode type) {
      if (checkClass(step, Type.getObjectType(type.desc))
          && opcode == Opcodes.NEW
          && (accessOf(type.desc) & Opcodes.ACC_ABSTRACT) != 0) {
        report(step, Hazard.UNLINKED, "the abstract class " + Call.simpleName(type.desc));
      }
    } else if (at instanceof MultiANewArrayInsnNode arrays) {
      checkClass(step, Type.getType(arrays.desc));
    } else if (at instanceof LdcInsnNode constant) {
      checkConstant(step, constant.cst);
    } else if (at instanceof InvokeDynamicInsnNode dynamic) {
      checkConstant(step, dynamic.bsm);
      checkConstant(step, Type.getMethodType(dynamic.desc));
      List.of(dynamic.bsmArgs).forEach(each -> checkConstant(step, each));
    }
  }

  /** Checks that an object of exactly this class has a body for a method that the step calls. */
  void checkImplemented(Step step, String type, Call call) {
    String key = call.name() + call.descriptor();
    List<Member> found =
        classes.supertypes(type).stream()
            .map(each -> membersOf(each).get(key))
            .filter(Objects::nonNull)
            .toList();
    if (!found.isEmpty() && found.stream().allMatch(each -> each.is(Opcodes.ACC_ABSTRACT))) {
      report(
          step, Hazard.UNLINKED, "the method " + Call.simpleName(type) + "." + call.name() + "()");
    }
  }

  private void checkConstant(Step step, Object constant) {
    if (constant instanceof Handle handle) {
      int tag = handle.getTag();
      boolean isStatic =
          tag == Opcodes.H_INVOKESTATIC || tag == Opcodes.H_GETSTATIC || tag == Opcodes.H_PUTSTATIC;
      checkMember(
          step,
          handle.getOwner(),
          handle.getName(),
          handle.getDesc(),
          isStatic,
          handle.isInterface());
    } else if (constant instanceof Type type && type.getSort() == Type.METHOD) {
      List.of(type.getArgumentTypes()).forEach(each -> checkLoads(step, each));
      checkLoads(step, type.getReturnType());
    } else if (constant instanceof Type type) {
      checkClass(step, type);
    }
  }

  private static @Nullable String classOf(Type type) {
    Type element = type.getSort() == Type.ARRAY ? type.getElementType() : type;
    return element.getSort() == Type.OBJECT ? element.getInternalName() : null;
  }

  /** Returns whether the class can be loaded. */
  private boolean checkLoads(Step step, Type type) {
    String name = classOf(type);
    if (name == null) {
      return true;
    }
    Optional<String> missing = classes.missingOf(name);
    if (missing.isPresent()) {
      Hazard hazard = missing.get().startsWith("java/") ? Hazard.UNLINKED : Hazard.MISSING;
      report(step, hazard, "the class " + missing.get().replace('/', '.'));
      return false;
    }
    Optional<String> refusal = refusals.computeIfAbsent(name, classes::refusalOf);
    refusal.ifPresent(
        why -> report(step, Hazard.UNLINKED, "the class " + name.replace('/', '.') + why));
    return refusal.isEmpty();
  }

  /** Returns whether the step's class may use this one. */
  private boolean checkClass(Step step, Type type) {
    String name = classOf(type);
    if (!checkLoads(step, type)) {
      return false;
    }
    boolean isVisible =
        name == null
            || isSamePackage(step.code().owner.name, name)
            || ((accessOf(name) & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0
                && classes.isExported(name));
    if (name != null && !isVisible) {
      report(step, Hazard.UNLINKED, "the hidden class " + name.replace('/', '.'));
    }
    return isVisible;
  }

  private void checkMember(
      Step step,
      String owner,
      String name,
      String descriptor,
      boolean isStatic,
      boolean isOfInterface) {
    if (!checkClass(step, Type.getObjectType(owner))
        || owner.charAt(0) == '['
        || POLYMORPHIC.contains(owner)) {
      return;
    }
    boolean isMethod = descriptor.charAt(0) == '(';
    Member member =
        (name.equals("<init>") ? Set.of(owner) : classes.supertypes(owner))
            .stream()
                .map(each -> membersOf(each).get(name + descriptor))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    if (member == null
        || member.is(Opcodes.ACC_STATIC) != isStatic
        || (isMethod && isOfInterface != ((accessOf(owner) & Opcodes.ACC_INTERFACE) != 0))
        || !mayUse(step.code().owner, member)) {
      report(
          step,
          Hazard.UNLINKED,
          isMethod
              ? "the method " + new Call(owner, name, descriptor, isStatic, List.of()).shown()
              : "the field " + Call.simpleName(owner) + "." + name);
    }
  }

  private boolean mayUse(ClassNode user, Member member) {
    if (member.is(Opcodes.ACC_PRIVATE)) {
      ClassNode owner = classes.node(member.owner);
      return owner != null && nestOf(owner).equals(nestOf(user));
    }
    return member.is(Opcodes.ACC_PUBLIC)
        || isSamePackage(user.name, member.owner)
        || (member.is(Opcodes.ACC_PROTECTED) && classes.isSubtype(user.name, member.owner));
  }

  private static String nestOf(ClassNode node) {
    return node.nestHostClass == null ? node.name : node.nestHostClass;
  }

  private static boolean isSamePackage(String one, String other) {
    return one.substring(0, one.lastIndexOf('/') + 1)
        .equals(other.substring(0, other.lastIndexOf('/') + 1));
  }

  private int accessOf(String type) {
    Class<?> loaded = classes.jdkClass(type);
    ClassNode node = classes.node(type);
    return loaded != null ? loaded.getModifiers() : node == null ? 0 : node.access;
  }

  /** The members that a class declares, by name and descriptor. */
  private Map<String, Member> membersOf(String type) {
    return members.computeIfAbsent(type, this::readMembers);
  }

  private Map<String, Member> readMembers(String type) {
    Map<String, Member> all = new HashMap<>();
    Class<?> loaded = classes.jdkClass(type);
    ClassNode node = classes.node(type);
    if (loaded != null) {
      for (Method each : loaded.getDeclaredMethods()) {
        all.put(
            each.getName() + Type.getMethodDescriptor(each), new Member(type, each.getModifiers()));
      }
      for (Constructor<?> each : loaded.getDeclaredConstructors()) {
        all.put(
            "<init>" + Type.getConstructorDescriptor(each), new Member(type, each.getModifiers()));
      }
      for (Field each : loaded.getDeclaredFields()) {
        all.put(
            each.getName() + Type.getDescriptor(each.getType()),
            new Member(type, each.getModifiers()));
      }
    } else if (node != null) {
      node.methods.forEach(each -> all.put(each.name + each.desc, new Member(type, each.access)));
      node.fields.forEach(each -> all.put(each.name + each.desc, new Member(type, each.access)));
    }
    return all;
  }

  /**
   * A judgement of determinism does not make the author's code link. In a library it accepts an
   * optional dependency.
   */
  private void report(Step step, Hazard hazard, String what) {
    if ((step.code().isOwn || !step.context().isJudged())
        && step.code().handlersOf(step.instruction()).stream()
            .noneMatch(each -> HANDLERS.contains(each.type))) {
      analysis.reaching.add(step.source(hazard, what));
    }
  }
}
