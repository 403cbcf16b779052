package dev.lockstep.network;

import dev.lockstep.protocol.view.SiteMatrix;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The distances that {@code lockstep up --wan} emulates, kept in a file in the cluster's folder.
 * The end of a connection that dials delays both directions.
 *
 * <p>A process takes part if {@link #FOLDER} names that folder; a client also needs {@link #SITE}.
 * The system properties {@code lockstep.wan} and {@code lockstep.site} override those variables.
 */
@NullMarked
public final class EmulatedWan {
  /** The name of the file. */
  public static final String FILE = "wan.properties";

  /** The environment variable that names the cluster's folder. */
  public static final String FOLDER = "LOCKSTEP_WAN";

  /** The environment variable that names the site of a process's clients. */
  public static final String SITE = "LOCKSTEP_SITE";

  private static final Logger LOG = LoggerFactory.getLogger(EmulatedWan.class);

  private final SiteMatrix matrix;
  private final List<Integer> replicaSites;

  /**
   * Places replicas.
   *
   * @param replicaSites positions in the matrix, by replica id; higher ids start over
   */
  public EmulatedWan(SiteMatrix matrix, List<Integer> replicaSites) {
    this.matrix = matrix;
    this.replicaSites = List.copyOf(replicaSites);
    if (replicaSites.isEmpty()
        || replicaSites.stream().anyMatch(site -> site < 0 || site >= matrix.sites().size())) {
      throw new IllegalArgumentException("the matrix has no sites " + replicaSites);
    }
  }

  /** The name of the replica's site. */
  public String siteOf(int replica) {
    return matrix.sites().get(position(replica));
  }

  private int position(int replica) {
    return replicaSites.get(replica % replicaSites.size());
  }

  /** Writes the file into the cluster's folder. */
  public void write(Path folder) throws IOException {
    int size = matrix.sites().size();
    Properties file = new Properties();
    file.setProperty("sites", Integer.toString(size));
    file.setProperty(
        "replicas", replicaSites.stream().map(String::valueOf).collect(Collectors.joining(",")));
    for (int site = 0; site < size; site++) {
      int from = site;
      file.setProperty("name." + site, matrix.sites().get(site));
      file.setProperty(
          "round-trip-micros." + site,
          IntStream.range(0, size)
              .mapToObj(to -> Long.toString(2 * matrix.oneWayMicros(from, to)))
              .collect(Collectors.joining(",")));
    }
    try (OutputStream out = Files.newOutputStream(folder.resolve(FILE))) {
      file.store(out, "Written by 'lockstep up --wan', and deleted by 'lockstep down'.");
    }
  }

  /** Reads the file in the cluster's folder, if there is one. */
  public static @Nullable EmulatedWan readOrNull(Path folder) throws IOException {
    if (!Files.exists(folder.resolve(FILE))) {
      return null;
    }
    try (InputStream in = Files.newInputStream(folder.resolve(FILE))) {
      Properties file = new Properties();
      file.load(in);
      int size = Integer.parseInt(file.getProperty("sites", ""));
      long[][] roundTrips =
          IntStream.range(0, size)
              .mapToObj(site -> numbers(file, "round-trip-micros." + site))
              .toArray(long[][]::new);
      return new EmulatedWan(
          new SiteMatrix(
              IntStream.range(0, size).mapToObj(i -> file.getProperty("name." + i, "")).toList(),
              roundTrips),
          Arrays.stream(numbers(file, "replicas")).mapToObj(site -> (int) site).toList());
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException(folder.resolve(FILE) + " is damaged; 'lockstep down' deletes it", e);
    }
  }

  private static long[] numbers(Properties file, String key) {
    return Arrays.stream(file.getProperty(key, "").split(",", -1))
        .mapToLong(Long::parseLong)
        .toArray();
  }

  /** The one-way delays in microseconds from a replica of this process, by the other's id. */
  static IntToLongFunction delaysOfReplica(int self) {
    EmulatedWan wan = ofProcessOrNull();
    if (wan == null) {
      return replica -> 0;
    }
    LOG.warn("replica {}: emulates the distances of the site {}", self, wan.siteOf(self));
    return wan.delaysFrom(wan.position(self));
  }

  /** The one-way delays in microseconds from a client of this process, by replica id. */
  static IntToLongFunction delaysOfClient() {
    String site = setting(SITE);
    if (site.isEmpty()) {
      return replica -> 0;
    }
    EmulatedWan wan = ofProcessOrNull();
    if (wan == null) {
      LOG.warn("{} has no effect without {}", SITE, FOLDER);
      return replica -> 0;
    }
    int position = wan.matrix.sites().indexOf(Normalizer.normalize(site, Normalizer.Form.NFC));
    if (position < 0) {
      throw badSetting(SITE + " is '" + site + "' but must be one of " + wan.matrix);
    }
    return wan.delaysFrom(position);
  }

  private IntToLongFunction delaysFrom(int site) {
    return replica -> matrix.oneWayMicros(site, position(replica));
  }

  private static @Nullable EmulatedWan ofProcessOrNull() {
    String folder = setting(FOLDER);
    if (folder.isEmpty()) {
      return null;
    }
    try {
      EmulatedWan wan = readOrNull(Path.of(folder));
      if (wan == null) {
        throw badSetting(FOLDER + " is '" + folder + "', which was not started with 'up --wan'");
      }
      return wan;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private static UncheckedIOException badSetting(String sentence) {
    return new UncheckedIOException(sentence, new IOException(sentence));
  }

  private static String setting(String variable) {
    return System.getProperty(
        variable.toLowerCase(Locale.ROOT).replace('_', '.'),
        System.getenv().getOrDefault(variable, ""));
  }
}
