package dev.lockstep.cli.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Loads what {@code --classpath} names. Lockstep's classes and libraries come first, except for a
 * Jackson or a Guava that the path brings.
 */
@NullMarked
public final class ServiceClassLoader extends URLClassLoader {
  /**
   * The packages of each library, by a class that shows that the path has it, and not only its
   * annotations.
   */
  private static final Map<String, List<String>> LIBRARIES =
      Map.of(
          "com/fasterxml/jackson/databind/ObjectMapper.class",
              List.of("com.fasterxml.jackson.", "org.yaml.snakeyaml."),
          "com/google/common/collect/ImmutableList.class",
              List.of("com.google.common.", "com.google.thirdparty."));

  static {
    registerAsParallelCapable();
  }

  private final List<String> ownPackages;

  private ServiceClassLoader(URL[] urls) {
    super(urls, ServiceClassLoader.class.getClassLoader());
    ownPackages =
        LIBRARIES.entrySet().stream()
            .filter(each -> findResource(each.getKey()) != null)
            .flatMap(each -> each.getValue().stream())
            .toList();
  }

  /** Throws {@link IllegalArgumentException} with one sentence if an entry does not exist. */
  public static ServiceClassLoader of(String classpath) {
    List<URL> urls = new ArrayList<>();
    for (Path place : ChosenService.places(classpath)) {
      if (!Files.exists(place)) {
        throw new IllegalArgumentException(
            "the service's class path names "
                + place
                + ", which does not exist on this machine; give the right path with --classpath");
      }
      try {
        urls.add(place.toUri().toURL());
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException(
            "--classpath names " + place + ", which is not a valid path", e);
      }
    }

    return new ServiceClassLoader(urls.toArray(URL[]::new));
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (ownPackages.stream().noneMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      String file = name.replace('.', '/') + ".class";
      if (loaded != null) {
        return loaded;
      }
      return findResource(file) != null ? findClass(name) : copyOfBundled(name, file);
    }
  }

  /** The bytes of a class come from where the class does. */
  @Override
  public @Nullable URL getResource(String name) {
    String dotted = name.replace('/', '.');
    URL own = ownPackages.stream().anyMatch(dotted::startsWith) ? findResource(name) : null;
    return own == null ? super.getResource(name) : own;
  }

  /**
   * A bundled module that the path lacks, such as Jackson's YAML, must link against the path's own
   * classes.
   */
  private Class<?> copyOfBundled(String name, String file) throws ClassNotFoundException {
    try (InputStream in = getParent().getResourceAsStream(file)) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] bytes = in.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
