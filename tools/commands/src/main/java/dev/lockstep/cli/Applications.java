package dev.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.NullMarked;

/** The {@link Application}s on the class path. */
@NullMarked
final class Applications {
  private static final List<Application> ALL =
      ServiceLoader.load(Application.class, Application.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .sorted(Comparator.comparing(Application::name))
          .toList();

  private Applications() {}

  /** Sorted by name. */
  static List<Application> all() {
    return ALL;
  }

  /** Lets the application that owns a folder, if any, refuse a core command. */
  static void checkUse(Application.CoreCommand command, Path folder) throws IOException {
    for (Application application : ALL) {
      if (application.owns(folder)) {
        application.checkUse(command, folder);
      }
    }
  }
}
