package dev.lockstep.replica.execution;

import static dev.lockstep.gate.ServiceGate.isBuiltIn;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.storage.Checksums;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The fingerprint by which a replica tells a new version of a service from a restart. It leaves out
 * Lockstep's classes, paths and file times, so it survives an upgrade of Lockstep, a move and a
 * rebuild.
 */
@NullMarked
public final class ServiceCode {
  private static final Pattern IGNORED =
      Pattern.compile("META-INF/(MANIFEST\\.MF|maven/.*)|dev/lockstep/.*|.*/");

  /** What stands for a file's content. */
  private interface Sum<T> {
    T of(byte[] content);

    default T of(JarFile jar, JarEntry entry) throws IOException {
      try (InputStream in = jar.getInputStream(entry)) {
        return of(in.readAllBytes());
      }
    }
  }

  /** The service's class, and its files by name. */
  private record Code<T>(String name, SortedMap<String, T> files) {}

  private static final Sum<Digest> SHA_256 = Digest::hash;

  private static final Sum<Long> CHECKSUM =
      new Sum<>() {
        @Override
        public Long of(byte[] content) {
          CRC32 crc = new CRC32();
          crc.update(content);
          return crc.getValue();
        }

        @Override
        public Long of(JarFile jar, JarEntry entry) {
          return entry.getCrc();
        }
      };

  private ServiceCode() {}

  /** Of a service and its wrappers. */
  public static long of(Executable service) throws IOException {
    return of(service, true);
  }

  /** As release 0.5 made it, which left out the libraries that a jar's manifest names. */
  public static long withoutLibraries(Executable service) throws IOException {
    return of(service, false);
  }

  private static long of(Executable service, boolean withLibraries) throws IOException {
    Class<?> type = service.getClass();
    if (service instanceof ServiceWrapper wrapper && ownClassPath(type).length == 0) {
      return of(wrapper.inner(), withLibraries) + (isBuiltIn(type) ? 0 : of(type));
    }
    return of(type, withLibraries);
  }

  public static long of(Class<?> type) throws IOException {
    return of(type, true);
  }

  private static long of(Class<?> type, boolean withLibraries) throws IOException {
    Code<Long> code = codeOf(type, withLibraries, CHECKSUM);
    long sum = Checksums.add(Checksums.START, code.name.getBytes(UTF_8));
    for (Map.Entry<String, Long> file : code.files.entrySet()) {
      sum = Checksums.add(Checksums.add(sum, file.getKey().getBytes(UTF_8)), file.getValue());
    }
    return sum;
  }

  /**
   * A hash of the same files that nobody can make other code match. Empty for Lockstep's own
   * services, whose code is the release.
   */
  public static Optional<Build> build(Executable service) throws IOException {
    Class<?> type = service.getClass();
    Encoder out = new Encoder();
    if (service instanceof ServiceWrapper wrapper && ownClassPath(type).length == 0) {
      build(wrapper.inner()).ifPresent(inner -> out.flag(false).digest(inner.hash()));
    }
    Code<Digest> code = codeOf(type, true, SHA_256);
    if (!code.files.isEmpty()) {
      out.flag(true).text(code.name);
      code.files.forEach((name, hash) -> out.text(name).digest(hash));
    }
    return out.length() == 0 ? Optional.empty() : Optional.of(new Build(out.hash()));
  }

  private static <T> Code<T> codeOf(Class<?> type, boolean withLibraries, Sum<T> sum)
      throws IOException {
    SortedMap<String, T> files = new TreeMap<>();
    ClassLoader loader = type.getClassLoader();
    Set<String> seen = new HashSet<>();
    Deque<URL> places = new ArrayDeque<>(List.of(ownClassPath(type)));
    while (!places.isEmpty()) {
      URL place = places.remove();
      List<URL> libraries = seen.add(place.toString()) ? addPlace(place, files, sum) : List.of();
      for (int i = libraries.size() - 1; withLibraries && i >= 0; i--) {
        places.addFirst(libraries.get(i)); // in the order of the loader's search
      }
    }
    if (files.isEmpty() && loader != null && !isBuiltIn(type)) {
      addReachable(type, loader, files, sum);
      if (files.isEmpty()) {
        // A generated proxy, whose name may change at each start.
        return codeOf(type.getSuperclass(), true, sum);
      }
    }
    return new Code<>(type.getName(), files);
  }

  /** What {@code --classpath} named. Empty for a class that shares Lockstep's class path. */
  private static URL[] ownClassPath(Class<?> type) {
    return type.getClassLoader() instanceof URLClassLoader own
            && !own.equals(ServiceCode.class.getClassLoader())
        ? own.getURLs()
        : new URL[0];
  }

  public static String text(long fingerprint) {
    return HexFormat.of().toHexDigits(fingerprint);
  }

  /** Returns the libraries that a jar's manifest names. */
  private static <T> List<URL> addPlace(URL url, Map<String, T> files, Sum<T> sum)
      throws IOException {
    if (!url.getProtocol().equals("file")) {
      return List.of();
    }
    try {
      Path place = Path.of(new URI(url.toString().replace(" ", "%20")));
      if (Files.isDirectory(place)) {
        addFolder(place, files, sum);
      } else if (Files.isReadable(place)) {
        try (JarFile jar = new JarFile(place.toFile(), false)) {
          for (JarEntry entry : Collections.list(jar.entries())) {
            if (!IGNORED.matcher(entry.getName()).matches()) {
              files.putIfAbsent(entry.getName(), sum.of(jar, entry));
            }
          }
          return librariesOf(url, jar.getManifest());
        }
      }
    } catch (ZipException | URISyntaxException | IllegalArgumentException notAJar) {
      // A class path may name anything, and the service must still start.
    }
    return List.of();
  }

  @SuppressWarnings("deprecation") // The class loader resolves them so, and a URI is stricter.
  private static List<URL> librariesOf(URL jar, @Nullable Manifest manifest) {
    String named =
        manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    List<URL> libraries = new ArrayList<>();
    for (String each : named == null ? new String[0] : named.strip().split("\\s+")) {
      try {
        libraries.add(new URL(jar, each));
      } catch (MalformedURLException e) {
        // The loader skips it too.
      }
    }
    return libraries;
  }

  /** Only classes count, because a folder such as "." may hold logs and data too. */
  private static <T> void addFolder(Path folder, Map<String, T> files, Sum<T> sum)
      throws IOException {
    Files.walkFileTree(
        folder,
        EnumSet.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes any) throws IOException {
            String name = folder.relativize(file).toString().replace(File.separatorChar, '/');
            if (name.endsWith(".class")
                && !IGNORED.matcher(name).matches()
                && Files.isReadable(file)) {
              files.putIfAbsent(name, sum.of(Files.readAllBytes(file)));
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException unreadable) {
            return FileVisitResult.CONTINUE;
          }
        });
  }

  /**
   * An embedded service shares its class path with Lockstep and a whole program. So this takes the
   * classes that it names, directly or not, within the first two levels of its package.
   */
  private static <T> void addReachable(
      Class<?> type, ClassLoader loader, Map<String, T> files, Sum<T> sum) throws IOException {
    String first = type.getName().replace('.', '/');
    String root = first.replaceFirst("^((?:[^/]+/){1,2}).*", "$1");
    Pattern named = Pattern.compile(Pattern.quote(root) + "[\\w/$]+");
    Set<String> seen = new HashSet<>(List.of(first));
    Deque<String> open = new ArrayDeque<>(seen);
    while (!open.isEmpty()) {
      String name = open.remove() + ".class";
      try (InputStream in = loader.getResourceAsStream(name)) {
        if (in != null) {
          byte[] bytes = in.readAllBytes();
          files.put(name, sum.of(bytes));
          named
              .matcher(new String(bytes, ISO_8859_1))
              .results()
              .map(MatchResult::group)
              .filter(seen::add)
              .forEach(open::add);
        }
      }
    }
  }
}
