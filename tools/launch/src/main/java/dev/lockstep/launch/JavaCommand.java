package dev.lockstep.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Builds command lines for the Java that runs this process. Callers append their arguments. */
@NullMarked
public final class JavaCommand {
  private JavaCommand() {}

  /** A modifiable command line that runs a main class. */
  public static List<String> of(List<String> jvmOptions, String classPath, Class<?> main) {
    return command(jvmOptions, "-cp", classPath, main.getName());
  }

  static List<String> ofJar(List<String> jvmOptions, Path jar) {
    return command(jvmOptions, "-jar", jar.toAbsolutePath().toString());
  }

  private static List<String> command(List<String> jvmOptions, String... program) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
    command.addAll(List.of(program));
    return command;
  }
}
