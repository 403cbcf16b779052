package dev.lockstep.cli.lab;

import dev.lockstep.cli.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the module that runs other systems, which is no part of Lockstep: nobody needs its
 * libraries but who compares.
 */
final class PeersBuild {
  private static final String MODULE = "lab/peers";

  private PeersBuild() {}

  /** Its class path; builds it first if it has changed since the last time, or never was built. */
  static String classPath(PrintWriter err) throws IOException {
    Path root = root();
    Path built = root.resolve(MODULE).resolve("target/peers.classpath");
    if (isStale(root, built)) {
      build(root, err);
    }
    return root.resolve(MODULE).resolve("target/classes")
        + java.io.File.pathSeparator
        + Files.readString(built).strip();
  }

  /** The source tree: above the jar, or where the command was called. */
  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    Path jar = Path.of(System.getProperty("java.class.path").split(java.io.File.pathSeparator)[0]);
    for (Path start : List.of(jar.toAbsolutePath(), here)) {
      for (Path folder = start; folder != null; folder = folder.getParent()) {
        if (Files.exists(folder.resolve(MODULE).resolve("pom.xml"))) {
          return folder;
        }
      }
    }
    throw new CommandFailure(
        "Other systems can only be run from Lockstep's source tree; compare with the bare message"
            + " pattern alone: --peers floor");
  }

  private static boolean isStale(Path root, Path built) throws IOException {
    if (!Files.exists(built)) {
      return true;
    }
    FileTime time = Files.getLastModifiedTime(built);
    for (String watched :
        List.of(MODULE + "/src", MODULE + "/pom.xml", "lab/benchmarks/src/main")) {
      try (Stream<Path> files = Files.walk(root.resolve(watched))) {
        for (Path file : files.toList()) {
          if (Files.getLastModifiedTime(file).compareTo(time) > 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static void build(Path root, PrintWriter err) throws IOException {
    err.println(
        "Building the adapters for the other systems; Maven fetches their"
            + " libraries the first time (about a minute)…");
    err.flush();
    Path log = Files.createDirectories(root.resolve("target")).resolve("peers-build.log");
    Process maven;
    try {
      maven =
          new ProcessBuilder(
                  "mvn",
                  "-B",
                  "-Dstyle.color=never",
                  "-Dmaven.test.skip=true",
                  "-Ppeers",
                  "-pl",
                  MODULE,
                  "-am",
                  "package")
              .directory(root.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException e) {
      throw new CommandFailure(
          "Maven, which fetches and builds the other systems, cannot be started. Without them:"
              + " --peers floor");
    }
    try {
      if (maven.waitFor() != 0) {
        String why =
            Files.readAllLines(log).stream()
                .filter(line -> line.startsWith("[ERROR]"))
                .findFirst()
                .map(line -> line.substring("[ERROR]".length()).strip())
                .orElse("it gave no reason");
        throw new CommandFailure(
            "Maven could not fetch or build the other systems: "
                + (why.length() > 300 ? why.substring(0, 300) + "…" : why)
                + " (the whole log is in "
                + log
                + "). Without them: --peers floor");
      }
    } catch (InterruptedException e) {
      maven.destroy();
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while Maven builds", e);
    }
  }
}
