package dev.lockstep.checks;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.DeprecatedAttribute;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the jar that japicmp compares with: the public types of the API packages that the manual
 * or the examples name, and every type that their signatures expose. It has only the members that
 * are named too, without their code. The same classes and pages always give the same bytes.
 *
 * <p>The entry {@code left-out.txt} lists the other public types that are named, so that {@code
 * DocumentedApiTest} can tell an unprotected type from one that is newer than the release.
 */
@NullMarked
public final class WriteApiBaseline {
  private static final Pattern OWN_TYPE = Pattern.compile("L(dev/lockstep/[^;<]+)");
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private WriteApiBaseline() {}

  /**
   * The arguments are a jar of all classes, the list of API packages, the jar to write, and the
   * project's root.
   */
  public static void main(String[] args) throws IOException {
    Map<String, ClassFile> classes = read(Path.of(args[0]));
    List<String> packages = Files.readAllLines(Path.of(args[1]));
    Manual manual = Manual.of(Path.of(args[3]));
    Deque<String> pending = new ArrayDeque<>();
    for (ClassFile type : classes.values()) {
      if (isTaught(type, classes, manual) && isListed(type.getName(), packages)) {
        pending.add(type.getName());
      }
    }
    Map<String, ClassFile> api = new TreeMap<>();
    while (!pending.isEmpty()) {
      ClassFile type = classes.get(pending.remove());
      if (type != null && api.put(type.getName(), type) == null) {
        strip(type, manual);
        pending.addAll(exposedBy(type));
      }
    }
    List<String> leftOut =
        classes.values().stream()
            .filter(type -> isTaught(type, classes, manual))
            .map(ClassFile::getName)
            .filter(name -> !api.containsKey(name))
            .toList();
    write(api, leftOut, Path.of(args[2]));
  }

  /** The words of the pages and examples that teach the API. */
  private record Manual(String text, Set<String> words) {
    private static final String PAGES =
        "README\\.md|HACKING\\.md|docs/(?!internals/|protocol|upgrading).*\\.md|examples/(?!.*/target/).*\\.(java|md)|tools/commands/src/main/resources/.*\\.template";

    static Manual of(Path root) throws IOException {
      StringBuilder text = new StringBuilder();
      try (Stream<Path> files = Files.walk(root)) {
        for (Path page :
            files.filter(each -> root.relativize(each).toString().matches(PAGES)).toList()) {
          text.append(Files.readString(page)).append('\n');
        }
      }
      return new Manual(text.toString(), Set.copyOf(List.of(text.toString().split("\\W+"))));
    }

    boolean teaches(ClassFile type, MethodInfo method) {
      return method.isConstructor()
          ? text.contains("new " + simpleName(type)) || text.contains("extends " + simpleName(type))
          : words.contains(method.getName());
    }
  }

  private static String simpleName(ClassFile type) {
    return type.getName().replaceAll(".*[.$]", "");
  }

  private static boolean isTaught(ClassFile type, Map<String, ClassFile> classes, Manual manual) {
    return isPublic(type, classes)
        && type.getAttribute(DeprecatedAttribute.tag) == null
        && manual.words.contains(simpleName(type));
  }

  /** A line that begins with "!" names a type that is public only for another module. */
  private static boolean isListed(String type, List<String> lines) {
    return lines.stream().anyMatch(line -> isIn(line, type))
        && lines.stream().noneMatch(line -> isIn(line, "!" + type));
  }

  private static boolean isIn(String packageOrType, String type) {
    return (type.replace('$', '.') + ".").startsWith(packageOrType + ".");
  }

  private static Map<String, ClassFile> read(Path jar) throws IOException {
    Map<String, ClassFile> classes = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().filter(e -> e.getName().endsWith(".class")).toList()) {
        ClassFile type = new ClassFile(new DataInputStream(zip.getInputStream(entry)));
        classes.put(type.getName(), type);
      }
    }
    return classes;
  }

  /** A nested type is public only if the types that enclose it are. */
  private static boolean isPublic(@Nullable ClassFile type, Map<String, ClassFile> classes) {
    if (type == null || !AccessFlag.isPublic(type.getAccessFlags())) {
      return false;
    }
    int nested = type.getName().lastIndexOf('$');
    return nested < 0 || isPublic(classes.get(type.getName().substring(0, nested)), classes);
  }

  private static void strip(ClassFile type, Manual manual) {
    type.getFields()
        .removeIf(
            field -> !manual.words.contains(field.getName()) && !isHidden(field.getAccessFlags()));
    // An abstract method stays, because a program that implements the type must have it.
    type.getMethods()
        .removeIf(method ->
            !isHidden(method.getAccessFlags())
                && !Modifier.isAbstract(method.getAccessFlags())
                && (method.getAttribute(DeprecatedAttribute.tag) != null
                    || !manual.teaches(type, method)));
    type.getFields()
        .removeIf(f -> isHidden(f.getAccessFlags()) && !f.getName().equals("serialVersionUID"));
    // japicmp takes a class without any constructor for one that can be extended.
    boolean isOpen = !Modifier.isFinal(type.getAccessFlags());
    type.getMethods()
        .removeIf(method ->
            isHidden(method.getAccessFlags())
                && !(isOpen
                    && method.isConstructor()
                    && AccessFlag.isPrivate(method.getAccessFlags())));
    type.getMethods().forEach(MethodInfo::removeCodeAttribute);
    // Javassist cannot renumber the constants of these when it compacts the constant pool.
    List.of("BootstrapMethods", "Record", "PermittedSubclasses").forEach(type::removeAttribute);
    type.compact();
  }

  private static boolean isHidden(int flags) {
    return !AccessFlag.isPublic(flags) && !AccessFlag.isProtected(flags);
  }

  private static List<String> exposedBy(ClassFile type) {
    List<String> names = new ArrayList<>(List.of(type.getInterfaces()));
    names.add(type.getSuperclass());
    StringBuilder signatures =
        new StringBuilder(generic(type.getAttribute(SignatureAttribute.tag)));
    for (FieldInfo field : type.getFields()) {
      signatures.append(field.getDescriptor());
      signatures.append(generic(field.getAttribute(SignatureAttribute.tag)));
    }
    for (MethodInfo method : type.getMethods()) {
      signatures.append(method.getDescriptor());
      signatures.append(generic(method.getAttribute(SignatureAttribute.tag)));
      ExceptionsAttribute thrown = method.getExceptionsAttribute();
      if (thrown != null) {
        names.addAll(List.of(thrown.getExceptions()));
      }
    }
    OWN_TYPE.matcher(signatures).results().forEach(m -> names.add(m.group(1).replace('/', '.')));
    return names;
  }

  private static String generic(@Nullable AttributeInfo attribute) {
    return attribute instanceof SignatureAttribute signature ? signature.getSignature() : "";
  }

  private static void write(Map<String, ClassFile> api, List<String> leftOut, Path jar)
      throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (ClassFile type : api.values()) {
        zip.putNextEntry(entry(type.getName().replace('.', '/') + ".class"));
        type.write(new DataOutputStream(zip));
      }
      zip.putNextEntry(entry("left-out.txt"));
      zip.write(String.join("\n", leftOut).getBytes(StandardCharsets.UTF_8));
    }
  }

  private static ZipEntry entry(String name) {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(ENTRY_TIME);
    return entry;
  }
}
