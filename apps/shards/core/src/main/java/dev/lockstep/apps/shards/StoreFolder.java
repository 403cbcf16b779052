package dev.lockstep.apps.shards;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.DurableFile;
import dev.lockstep.config.Section;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The folder that stands for a store. Its one file lists the groups, and holds no state: ownership
 * is recorded only in the groups.
 *
 * @param groups by name, the folder of each group's cluster or of one of its clients
 */
@NullMarked
public record StoreFolder(Path path, Map<String, Path> groups) {
  /** The file in the folder. */
  public static final String FILE = "shards.yaml";

  /** The client that 'lockstep shards init' creates in each cluster folder, to move ranges. */
  public static final String MOVER = "shards";

  private static final Pattern MISNAMED = Pattern.compile("(?i)shards\\.ya?ml(\\.txt)?");

  /** Copies the map, in its order. */
  public StoreFolder {
    groups = Collections.unmodifiableMap(new LinkedHashMap<>(groups));
  }

  /** Whether the folder has the file. */
  public static boolean exists(Path folder) {
    return Files.exists(folder.resolve(FILE));
  }

  /** For a folder without the file: throws if it has one like {@code shards.yml} instead. */
  public static void refuseMisnamedFile(Path folder) throws IOException {
    if (!Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        if (MISNAMED.matcher(String.valueOf(file.getFileName())).matches()) {
          throw new IOException(file + " must be named " + FILE);
        }
      }
    }
  }

  /**
   * Reads the file.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static StoreFolder open(Path folder) throws IOException {
    if (!exists(folder)) {
      refuseMisnamedFile(folder);
      throw new IOException(
          folder
              + " is not a store's folder: it has no "
              + FILE
              + "; 'lockstep shards init' creates one");
    }
    Path file = folder.toRealPath().resolve(FILE);
    Section top = Section.read(file);
    Section listed = top.section("groups");
    Map<String, Path> groups = new LinkedHashMap<>();
    try {
      for (String name : listed.keys()) {
        Group.checkName(name);
        groups.put(name, listed.path(name));
      }
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    top.end();
    if (groups.isEmpty()) {
      throw new IOException(file + " lists no groups");
    }
    return new StoreFolder(folder, groups);
  }

  /** Creates the folder if it is missing, and writes the file with paths relative to it. */
  public void write() throws IOException {
    Path base = Files.createDirectories(path).toRealPath();
    StringBuilder text =
        new StringBuilder(
            "# The groups of a sharded store: cluster or client folders.\nversion: 1\ngroups:\n");
    for (Map.Entry<String, Path> group : groups.entrySet()) {
      Path folder = group.getValue().toAbsolutePath().normalize();
      folder = Files.exists(folder) ? folder.toRealPath() : folder;
      boolean sameRoot = Objects.equals(folder.getRoot(), base.getRoot());
      // A JSON string is a YAML string, whatever characters a path has.
      TextNode quoted = TextNode.valueOf((sameRoot ? base.relativize(folder) : folder).toString());
      text.append("  \"").append(group.getKey()).append("\": ").append(quoted).append('\n');
    }
    DurableFile.write(base.resolve(FILE), text.toString());
  }

  /** Connects as the listed clients, or as the first client of each cluster. */
  public Groups connect(Duration timeout) throws IOException {
    return connect(timeout, false);
  }

  /** Connects as the listed clients, or as the client {@value #MOVER} of each cluster. */
  public Groups connectAsMover(Duration timeout) throws IOException {
    return connect(timeout, true);
  }

  private Groups connect(Duration timeout, boolean asMover) throws IOException {
    Map<String, ClientDirectory> clients = new LinkedHashMap<>();
    for (Map.Entry<String, Path> group : groups.entrySet()) {
      clients.put(group.getKey(), client(group.getValue(), asMover));
    }
    List<Group> connected = new ArrayList<>();
    clients.forEach((name, client) -> {
      ClientSettings settings =
          new ClientSettings(
              client.settings().timing().withCallTimeout(TimeUnit.MICROSECONDS.convert(timeout)),
              client.settings().queuedCalls());
      connected.add(
          new Group(
              name, client.cluster(), ServiceProxy.builder(client).settings(settings).build()));
    });
    return new Groups(connected);
  }

  private static ClientDirectory client(Path folder, boolean asMover) throws IOException {
    Path own = folder;
    if (!Files.isRegularFile(folder.resolve("client.yaml"))) {
      ClusterDirectory cluster = ClusterDirectory.open(folder);
      own =
          asMover && Files.exists(cluster.client(MOVER))
              ? cluster.client(MOVER)
              : cluster.firstClient();
    }
    ClientDirectory client = ClientDirectory.open(own);
    requireShard(folder, client.cluster());
    return client;
  }

  /** Throws unless the group's replicas run a {@link Shard}. */
  public static void requireShard(Path folder, ClusterConfig cluster) throws IOException {
    if (!cluster.parameters().containsKey(Group.PARAMETER)) {
      throw new IOException(
          folder + " belongs to a group that was not made by 'lockstep shards init-group'");
    }
  }
}
