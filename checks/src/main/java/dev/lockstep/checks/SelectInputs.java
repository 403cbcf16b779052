package dev.lockstep.checks;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Writes the lists of files that the checks read, and validates {@code exempt-files.txt}.
 *
 * <p>An entry of that file is a path below a module's {@code src} folder, so a file stays exempt
 * when it moves to another module. When it moves to another package, its entry is changed.
 */
@NullMarked
public final class SelectInputs {
  private static final String EXEMPT_COMMIT = "1e4b0723";

  /** A copy of released code, which executes stored logs and must not change. */
  private static final String RELEASED_CODE = "main/java/dev/lockstep/sql/reader/release6/";

  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
  private static final Pattern PROFILES = Pattern.compile("(?s)<profiles>.*</profiles>");

  private SelectInputs() {}

  /** The arguments are the root of the repository and the output folder. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path root = Path.of(args[0]);
    Path output = Path.of(args[1]);
    Set<String> exempt = new TreeSet<>(Files.readAllLines(root.resolve("checks/exempt-files.txt")));
    Set<String> missing = new TreeSet<>(exempt);
    List<Path> built = modules(root, false);
    List<String> newSources = new ArrayList<>();
    List<String> newMainSources = new ArrayList<>();
    for (Path module : modules(root, true)) {
      for (Path file : sources(module)) {
        String entry = slashed(module.resolve("src").relativize(file));
        missing.remove(entry);
        if (!exempt.contains(entry) && !entry.startsWith(RELEASED_CODE)) {
          newSources.add(slashed(root.relativize(file)));
          // The dependencies of modules that only a profile builds are not on the class path.
          if (entry.startsWith("main/") && built.contains(module)) {
            newMainSources.add('"' + slashed(file) + '"');
          }
        }
      }
    }
    for (Path example : examples(root)) {
      sources(example).forEach(file -> newSources.add(slashed(root.relativize(file))));
    }
    failIfAny(missing, "These files no longer exist. Remove them from checks/exempt-files.txt:");
    failIfAny(
        addedSinceExemptCommit(root, exempt),
        "These files are newer than "
            + EXEMPT_COMMIT
            + ". Remove them from checks/exempt-files.txt:");
    Files.write(output.resolve("new-sources.txt"), newSources);
    Files.write(output.resolve("new-main-sources.txt"), newMainSources);
    Files.write(
        output.resolve("class-files.txt"),
        built.stream()
            .map(module ->
                slashed(root.relativize(module.resolve("target/classes"))) + "/**/*.class")
            .toList());
  }

  private static List<Path> modules(Path folder, boolean withProfiles) throws IOException {
    String pom = Files.readString(folder.resolve("pom.xml"));
    String searched = withProfiles ? pom : PROFILES.matcher(pom).replaceAll("");
    List<Path> modules = new ArrayList<>(List.of(folder));
    for (String name : MODULE.matcher(searched).results().map(match -> match.group(1)).toList()) {
      modules.addAll(modules(folder.resolve(name).normalize(), withProfiles));
    }
    return modules;
  }

  /** They are no modules, so their dependencies are not on the class path either. */
  private static List<Path> examples(Path root) throws IOException {
    try (Stream<Path> entries = Files.list(root.resolve("examples"))) {
      return entries.sorted().toList();
    }
  }

  private static List<Path> sources(Path module) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path folder : List.of(module.resolve("src/main/java"), module.resolve("src/test/java"))) {
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(sources::add);
        }
      }
    }
    return sources;
  }

  /** Finds nothing without git or its history, as in an archive or a shallow clone. */
  private static Set<String> addedSinceExemptCommit(Path root, Set<String> exempt)
      throws IOException, InterruptedException {
    Process git;
    try {
      git =
          new ProcessBuilder("git", "ls-tree", "-r", "--name-only", EXEMPT_COMMIT)
              .directory(root.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException gitNotInstalled) {
      return Set.of();
    }
    String listing = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      return Set.of();
    }
    List<String> old = listing.lines().map(path -> path.replaceFirst("^.*?/src/", "")).toList();
    Set<String> added = new TreeSet<>(exempt);
    old.forEach(added::remove);
    for (String gone : old.stream().filter(entry -> !exempt.contains(entry)).toList()) {
      added.stream()
          .filter(entry -> Path.of(entry).endsWith(Path.of(gone).getFileName()))
          .findFirst()
          .ifPresent(added::remove);
    }
    return added;
  }

  private static void failIfAny(Set<String> entries, String message) {
    if (!entries.isEmpty()) {
      System.err.println(message);
      entries.forEach(entry -> System.err.println("  " + entry));
      System.exit(1);
    }
  }

  private static String slashed(Path path) {
    return path.toString().replace(File.separatorChar, '/');
  }
}
