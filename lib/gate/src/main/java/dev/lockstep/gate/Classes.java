package dev.lockstep.gate;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.Deterministic;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/** The classes that a service's loader reaches. None of them is initialized. */
@NullMarked
final class Classes {
  static final String OBJECT = "java/lang/Object";

  private static final String JUDGED = Type.getDescriptor(Deterministic.class);
  private static final Pattern JDK = Pattern.compile("(javax?|jdk|sun|com/sun|org/(w3c|xml))/.*");
  private static final Pattern LOCKSTEP_API = Pattern.compile("dev/lockstep/(api|typed)/.*");

  /**
   * Libraries that count as functions of their arguments. They use reflection, caches or native
   * code, so their bytecode would tell little.
   */
  private static final Pattern DESCRIBED =
      Pattern.compile(
          "(com/fasterxml|tools/jackson|com/google/(gson|protobuf)|org/bouncycastle|com/amazon/corretto)/.*"
              + "|com/google/common/base/Suppliers.*");

  private static final Pattern LOGGING =
      Pattern.compile(
          "(org/slf4j|java/util/logging|org/apache/(logging|log4j|commons/logging)|ch/qos/logback"
              + "|io/(micrometer|prometheus|opentelemetry)|com/google/common/flogger)/.*"
              + "|java/lang/System\\$Logger");

  private final ClassLoader loader;
  private final String ownPackages;
  private final Map<String, Optional<ClassNode>> nodes = new HashMap<>();
  private final Map<String, Optional<Class<?>>> ofJdk = new HashMap<>();
  private final Map<String, Set<String>> supertypes = new HashMap<>();
  private final Map<String, Boolean> read = new HashMap<>();
  private final Map<MethodNode, Code> codes = new HashMap<>();

  /** The author's own classes share the first two levels of the service's package. */
  Classes(ClassLoader loader, String service) {
    this.loader = loader;
    ownPackages = service.replaceFirst("^((?:[^/]+/){0,2}).*", "$1");
  }

  static boolean isJudged(@Nullable List<AnnotationNode> annotations) {
    return annotations != null && annotations.stream().anyMatch(each -> each.desc.equals(JUDGED));
  }

  static boolean isLogging(String type) {
    return LOGGING.matcher(type).matches();
  }

  /** The base classes of a bundled service are read like the rest of it. */
  boolean isLockstep(String type) {
    return type.startsWith("dev/lockstep/")
        && (!ownPackages.equals("dev/lockstep/") || LOCKSTEP_API.matcher(type).matches());
  }

  boolean isJdk(String type) {
    return type.charAt(0) == '[' || jdkClass(type) != null;
  }

  boolean isOwn(String type) {
    return ownPackages.isEmpty() ? !type.contains("/") : type.startsWith(ownPackages);
  }

  /** Whether its bytecode is interpreted. */
  boolean isRead(String type) {
    return read.computeIfAbsent(
        type,
        any ->
            !isJdk(type)
                && !isLockstep(type)
                && !isLogging(type)
                && !DESCRIBED.matcher(type).matches()
                && node(type) != null
                && supertypes(type).stream()
                    .noneMatch(each -> each.startsWith("com/google/protobuf/")));
  }

  @Nullable Class<?> jdkClass(String type) {
    return ofJdk.computeIfAbsent(type, Classes::loadFromJdk).orElse(null);
  }

  private static Optional<Class<?>> loadFromJdk(String type) {
    try {
      return JDK.matcher(type).matches()
          ? Optional.of(
              Class.forName(type.replace('/', '.'), false, ClassLoader.getPlatformClassLoader()))
          : Optional.empty();
    } catch (ClassNotFoundException elsewhere) {
      return Optional.empty();
    }
  }

  /** Null for a class of the JDK, and for one that is missing. */
  @Nullable ClassNode node(String type) {
    return isJdk(type) ? null : nodes.computeIfAbsent(type, this::parse).orElse(null);
  }

  private Optional<ClassNode> parse(String type) {
    try (InputStream in = loader.getResourceAsStream(type + ".class")) {
      if (in == null) {
        return Optional.empty();
      }
      ClassNode node = new ClassNode();
      new ClassReader(in).accept(node, ClassReader.SKIP_FRAMES);
      return Optional.of(node);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The type itself, then its superclasses, then all its interfaces. */
  Set<String> supertypes(String type) {
    Set<String> known = supertypes.get(type);
    if (known != null) {
      return known;
    }
    Set<String> all = new LinkedHashSet<>();
    List<String> interfaces = new ArrayList<>();
    for (String at = type; at != null && all.add(at); ) {
      ClassNode node = node(at);
      Class<?> loaded = at.charAt(0) == '[' ? null : jdkClass(at);
      if (loaded != null) {
        Stream.of(loaded.getInterfaces()).map(Type::getInternalName).forEach(interfaces::add);
        at = loaded.getSuperclass() == null ? OBJECT : Type.getInternalName(loaded.getSuperclass());
      } else {
        interfaces.addAll(node == null ? List.of() : node.interfaces);
        at = node == null ? OBJECT : node.superName;
      }
    }
    supertypes.put(type, all);
    interfaces.forEach(each -> all.addAll(supertypes(each)));
    return all;
  }

  boolean isSubtype(String type, String of) {
    return supertypes(type).contains(of);
  }

  /** The type or one of its supertypes, if the loader cannot find it. */
  Optional<String> missingOf(String type) {
    return supertypes(type).stream().filter(each -> !isJdk(each) && node(each) == null).findFirst();
  }

  /** Why the JVM does not load or verify a class that is there, as a remark in parentheses. */
  Optional<String> refusalOf(String type) {
    try {
      if (!isJdk(type)) {
        // Reflection links the class, and runs none of its code.
        requireNonNull(Class.forName(type.replace('/', '.'), false, loader).getFields());
      }
      return Optional.empty();
    } catch (ClassNotFoundException | LinkageError e) {
      return Optional.of(" (" + e.toString().lines().findFirst().orElseThrow() + ")");
    }
  }

  /** False for a class that the JDK keeps to itself. */
  boolean isExported(String type) {
    Class<?> loaded = jdkClass(type);
    return loaded == null
        || loaded.getModule().isExported(loaded.getPackageName(), loader.getUnnamedModule());
  }

  boolean isConcrete(String type) {
    ClassNode node = node(type);
    return node != null && (node.access & Opcodes.ACC_ABSTRACT) == 0;
  }

  boolean declares(String type, String name, String descriptor) {
    Class<?> loaded = type.charAt(0) == '[' ? null : jdkClass(type);
    return loaded == null
        ? declared(type, name, descriptor) != null
        : Stream.of(loaded.getDeclaredMethods()).anyMatch(each -> each.getName().equals(name));
  }

  private @Nullable MethodNode declared(String type, String name, String descriptor) {
    ClassNode node = node(type);
    for (MethodNode each : node == null ? List.<MethodNode>of() : node.methods) {
      if (each.name.equals(name) && each.desc.equals(descriptor)) {
        return each;
      }
    }
    return null;
  }

  /** The class whose method runs for an object of this type. */
  String implementor(String type, String name, String descriptor) {
    if (name.equals("<init>") || !isRead(type)) {
      return type;
    }
    String described = null;
    for (String each : supertypes(type)) {
      if (isRead(each) && code(each, name, descriptor) != null) {
        return each;
      } else if (described == null && !isRead(each) && declares(each, name, descriptor)) {
        described = each;
      }
    }
    return described == null ? type : described;
  }

  /** Null unless the class is read and has a body for that method. */
  @Nullable Code code(String type, String name, String descriptor) {
    MethodNode method = isRead(type) ? declared(type, name, descriptor) : null;
    return method == null || method.instructions.size() == 0
        ? null
        : codes.computeIfAbsent(
            method, any -> new Code(requireNonNull(node(type)), method, isOwn(type)));
  }

  /** The type, and the subtypes that it names if it is sealed or an enum. */
  List<String> withSubtypes(String type) {
    List<String> all = new ArrayList<>(List.of(type));
    ClassNode node = isRead(type) ? node(type) : null;
    if (node != null) {
      Stream.concat(
              Stream.ofNullable(node.permittedSubclasses).flatMap(List::stream),
              node.innerClasses.stream()
                  .filter(each -> (node.access & Opcodes.ACC_ENUM) != 0 && each.innerName == null)
                  .map(each -> each.name))
          .distinct()
          .filter(each -> !each.equals(type) && isSubtype(each, type))
          .forEach(each -> all.addAll(withSubtypes(each)));
    }
    return all;
  }

  /** The class that declares a field which code names through this one. */
  String ownerOfField(String type, String name) {
    return supertypes(type).stream()
        .filter(each -> field(each, name) != null)
        .findFirst()
        .orElse(type);
  }

  @Nullable FieldNode field(String type, String name) {
    ClassNode node = node(type);
    return node == null
        ? null
        : node.fields.stream().filter(each -> each.name.equals(name)).findFirst().orElse(null);
  }

  /** The name and descriptor of a functional interface's method, or null for any other type. */
  @Nullable Method functionOf(String type) {
    Class<?> loaded = type.charAt(0) == '[' ? null : jdkClass(type);
    ClassNode node = node(type);
    List<Method> open = new ArrayList<>();
    if (loaded != null && loaded.isAnnotationPresent(FunctionalInterface.class)) {
      Stream.of(loaded.getMethods())
          .filter(each -> Modifier.isAbstract(each.getModifiers()))
          .forEach(each -> open.add(new Method(each.getName(), Type.getMethodDescriptor(each))));
    } else if (node != null && (node.access & Opcodes.ACC_INTERFACE) != 0) {
      node.methods.stream()
          .filter(each -> (each.access & Opcodes.ACC_ABSTRACT) != 0)
          .forEach(each -> open.add(new Method(each.name, each.desc)));
    }
    open.removeIf(each -> each.name().equals("equals"));
    return open.size() == 1 ? open.get(0) : null;
  }

  /** A method of an interface. */
  record Method(String name, String descriptor) {}
}
