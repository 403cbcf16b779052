package dev.lockstep.cli.cluster;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.StoredValues;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.replica.BuildInfo;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the typed service's code that a replica started last. The next edition is compared with
 * it, also if that has overwritten the jar. It leaves out the libraries that Lockstep has itself.
 */
@NullMarked
final class KeptCode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KeptCode.class);
  private static final String FILE = "service-code.jar";

  private final Path kept;
  private final Path next;
  private boolean isUnchanged;

  private KeptCode(Path data) {
    kept = data.resolve(FILE);
    next = data.resolve(FILE + ".new");
  }

  /** Makes the service from the copy in a data folder, if there is one. */
  static Optional<Function<ServiceHost, Executable>> in(Path data) throws IOException {
    Path jar = data.resolve(FILE);
    return ServiceRecord.read(data)
        .filter(any -> Files.exists(jar))
        .map(named -> new ChosenService(new ServiceRecord(named.service(), jar.toString()), false))
        .map(code -> host -> create(code, host));
  }

  private static Executable create(ChosenService code, ServiceHost host) {
    ClassLoader ofNewCode = Thread.currentThread().getContextClassLoader();
    try {
      return code.create(host);
    } finally {
      Thread.currentThread().setContextClassLoader(ofNewCode);
    }
  }

  /** Copies the code that is about to start. A full disk must not prevent that start. */
  static KeptCode prepare(Path data, ChosenService chosen) throws IOException {
    KeptCode code = new KeptCode(data);
    try {
      if (chosen.isOwn()) {
        String label = labelOf(chosen);
        code.isUnchanged = code.isWholeCopyOf(label);
        if (!code.isUnchanged) {
          code.write(chosen.named(), label);
        }
      }
    } catch (IOException | ClassNotFoundException | URISyntaxException e) {
      LOG.warn(
          "the service's code cannot be kept for a comparison with its next edition: {}",
          e.toString());
      code.close();
    }
    return code;
  }

  /** All that decides what the copy holds. */
  private static String labelOf(ChosenService chosen) throws IOException {
    return chosen.fingerprint() + " " + BuildInfo.description();
  }

  /** Reading large libraries takes a tenth of the time for compressing them again. */
  private boolean isWholeCopyOf(String label) {
    try (ZipFile jar = new ZipFile(kept.toFile());
        ZipInputStream in =
            new ZipInputStream(new BufferedInputStream(Files.newInputStream(kept)))) {
      if (!label.equals(jar.getComment())) {
        return false;
      }
      int intact = 0;
      // Each step verifies the checksum of the entry before.
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        intact += jar.getEntry(entry.getName()) == null ? 0 : 1;
      }
      return intact == jar.size();
    } catch (IOException | IllegalArgumentException missingOrDamaged) {
      return false;
    }
  }

  private void write(ServiceRecord named, String label)
      throws IOException, ClassNotFoundException, URISyntaxException {
    try (URLClassLoader loader = ServiceClassLoader.of(named.classpath())) {
      if (StoredValues.class.isAssignableFrom(Class.forName(named.service(), false, loader))) {
        try (ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(next)))) {
          out.setComment(label);
          Set<String> written = new HashSet<>();
          for (Path place : placesOf(loader, named)) {
            copy(place, written, out);
          }
        }
      }
    }
  }

  /** The code has started. Without a new copy, the old one must not stay. */
  void commit() {
    if (isUnchanged) {
      return;
    }
    try {
      Files.deleteIfExists(kept);
      if (Files.exists(next)) {
        DurableMove.replace(next, kept);
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be replaced: {}", kept, e.toString());
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(next);
  }

  /** Those that the class path names, and the jars that their manifests add. */
  private static Set<Path> placesOf(URLClassLoader loader, ServiceRecord named)
      throws IOException, URISyntaxException {
    Set<Path> places = new LinkedHashSet<>(ChosenService.places(named.classpath()));
    for (URL each : Collections.list(loader.findResources("META-INF/MANIFEST.MF"))) {
      if (each.openConnection() instanceof JarURLConnection jar) {
        places.add(Path.of(jar.getJarFileURL().toURI()));
      }
    }
    return places;
  }

  private static void copy(Path place, Set<String> written, ZipOutputStream out)
      throws IOException {
    if (Files.isDirectory(place)) {
      try (Stream<Path> files = Files.walk(place)) {
        for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
          if (begin(place.relativize(file).toString(), written, out)) {
            Files.copy(file, out);
          }
        }
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
      return;
    }
    try (ZipFile jar = new ZipFile(place.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (!entry.isDirectory() && begin(entry.getName(), written, out)) {
          jar.getInputStream(entry).transferTo(out);
        }
      }
    } catch (ZipException notAJar) {
      // The loader skips it too.
    }
  }

  private static boolean begin(String name, Set<String> written, ZipOutputStream out)
      throws IOException {
    boolean isWanted =
        !name.startsWith("META-INF/")
            && ClassLoader.getSystemResource(name) == null
            && written.add(name);
    if (isWanted) {
      out.putNextEntry(new ZipEntry(name));
    }
    return isWanted;
  }
}
