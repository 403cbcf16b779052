package dev.lockstep.gate;

import dev.lockstep.api.Executable;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Type;

/** Fails a project's build for any {@linkplain ServiceGate finding} in one of its services. */
@NullMarked
public final class BuildGate {
  /** Has no stack trace, because the fault is in the places that its message names. */
  private static final class Refused extends RuntimeException {
    Refused(String message) {
      super(message, null, false, false);
    }
  }

  private BuildGate() {}

  /** Takes the folder of the project's classes, which must be on the class path too. */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    if (arguments.length != 1) {
      throw new Refused("give the folder of the compiled classes");
    }
    check(Path.of(arguments[0]), Thread.currentThread().getContextClassLoader());
  }

  static void check(Path folder, ClassLoader loader) throws IOException, ClassNotFoundException {
    List<String> types;
    try (Stream<Path> files = Files.walk(folder)) {
      types =
          files
              .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/'))
              .filter(name -> name.endsWith(".class"))
              .map(name -> name.substring(0, name.length() - ".class".length()))
              .sorted()
              .toList();
    }
    Classes classes = new Classes(loader, "");
    List<Finding> findings = new ArrayList<>();
    for (String type : types) {
      if (classes.isSubtype(type, Type.getInternalName(Executable.class))) {
        Class<?> service = Class.forName(type.replace('/', '.'), false, loader);
        if (!Modifier.isAbstract(service.getModifiers())) {
          findings.addAll(ServiceGate.check(service));
        }
      }
    }
    Optional<String> refusal = ServiceGate.describe(findings);
    if (refusal.isPresent()) {
      throw new Refused(refusal.get());
    }
  }
}
