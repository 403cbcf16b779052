package dev.lockstep.sql.server.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The programs of one major version of PostgreSQL on this machine.
 *
 * @param bin the folder with {@code initdb} and {@code pg_ctl}
 */
@NullMarked
public record PostgresInstallation(int major, Path bin) {
  /** The first version in which others than superusers may switch foreign keys off. */
  private static final int OLDEST = 15;

  /** A later version may have definitions that the rules overlook. */
  private static final int NEWEST = 18;

  /** The supported versions, for messages. */
  public static final String SUPPORTED = OLDEST + " to " + NEWEST;

  /** Where Debian and Ubuntu put each version. */
  private static final Path ROOT = Path.of("/usr/lib/postgresql");

  private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ([0-9]{1,4})");

  /** Whether a group can run on this major version. */
  public static boolean isSupported(int major) {
    return major >= OLDEST && major <= NEWEST;
  }

  /** Those of supported versions, the oldest first. */
  public static List<PostgresInstallation> all() {
    return in(
        Stream.concat(
            IntStream.rangeClosed(OLDEST, NEWEST).mapToObj(major -> ROOT.resolve(major + "/bin")),
            Stream.of(System.getenv().getOrDefault("PATH", "").split(":")).map(Path::of)));
  }

  static List<PostgresInstallation> in(Stream<Path> folders) {
    return folders
        .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
        .map(PostgresInstallation::behindLinks)
        .map(bin -> new PostgresInstallation(majorIn(bin), bin))
        .filter(each -> isSupported(each.major))
        .sorted(Comparator.comparingInt(PostgresInstallation::major))
        .toList();
  }

  /** A folder on the PATH may have links to only some of the programs. */
  private static Path behindLinks(Path bin) {
    try {
      Path initdb = bin.resolve("initdb").toRealPath();
      return initdb.endsWith("initdb") ? Objects.requireNonNull(initdb.getParent()) : bin;
    } catch (IOException e) {
      return bin;
    }
  }

  /** 0 if its {@code pg_ctl} does not say. */
  private static int majorIn(Path bin) {
    try {
      Process process = new ProcessBuilder(bin.resolve("pg_ctl").toString(), "--version").start();
      Matcher said =
          VERSION.matcher(
              new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
      return said.find() ? Integer.parseInt(said.group(1)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /**
   * That of a group.
   *
   * @param major null for the oldest, which installing a newer version does not change
   */
  public static Optional<PostgresInstallation> find(@Nullable Integer major) {
    return all().stream().filter(each -> major == null || each.major == major).findFirst();
  }

  /** That of a new group. */
  public static Optional<PostgresInstallation> newest() {
    return all().reversed().stream().findFirst();
  }

  /** That of a group, or a sentence that says how to install it. */
  public static PostgresInstallation require(@Nullable Integer major) throws IOException {
    return find(major).orElseThrow(() -> new IOException(missing(major)));
  }

  /** Says how to install it. */
  public static String missing(@Nullable Integer major) {
    return "PostgreSQL %s is not installed here: neither %s nor the PATH has its initdb and pg_ctl; install it (on Debian: apt-get install postgresql%s), or give addresses of databases"
        .formatted(major == null ? SUPPORTED : major, ROOT, major == null ? "" : "-" + major);
  }
}
