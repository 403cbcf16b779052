package dev.lockstep.cli.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.upgrade.ApplicationUpgrade;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.server.Migration;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What the commands do for a database of an earlier release. */
@NullMarked
final class SqlMigration {
  private static final String ASIDE = "data-before-migration";
  private static final String DONE =
      "The database is migrated, and each table has the rows that it had. Each replica keeps its earlier files in "
          + ASIDE
          + ".\nJDBC transactions that name no isolation level now run at SERIALIZABLE, where writers of one table conflict. Give each program the level that it needs.";

  private SqlMigration() {}

  /** Whether an earlier release has founded the group, whose database may be migrated by now. */
  static boolean isEarlier(ClusterConfig cluster) {
    return !cluster.parameters().containsKey(SqlInitCommand.RULES);
  }

  private static Path data(ReplicaDirectory replica) {
    return replica.settings().data().orElseThrow();
  }

  private static boolean isDoneIn(ReplicaDirectory replica) {
    return Migration.isDoneIn(data(replica).resolve("service"));
  }

  /** Copies the data folder of a stopped replica once, before this release writes to it. */
  static void keepAside(ReplicaDirectory replica) throws IOException {
    Path data = data(replica);
    Path aside = replica.path().resolve(ASIDE);
    if (!Files.isDirectory(data) || isDoneIn(replica) || Files.exists(aside)) {
      return;
    }
    Path partial = replica.path().resolve(ASIDE + ".partial");
    try (Stream<Path> files = Files.walk(data.toRealPath())) {
      for (Path file : files.toList()) {
        Path copy = partial.resolve(data.toRealPath().relativize(file).toString());
        if (Files.isRegularFile(file)) {
          Files.copy(
              file, copy, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
          try (FileChannel written = FileChannel.open(copy, StandardOpenOption.READ)) {
            written.force(true);
          }
        } else if (Files.isDirectory(file) && !Files.exists(copy)) {
          ClusterDirectory.createPrivate(copy);
        }
      }
    }
    DurableMove.replace(partial, aside);
  }

  /** Reads a map from the names of objects to a statement, or to a list of them. */
  static Map<String, List<String>> replacements(Path file) throws IOException {
    try {
      Map<String, List<String>> read =
          YAMLMapper.builder()
              .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
              .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .build()
              .readValue(Files.readString(file), new TypeReference<>() {});
      if (read != null
          && read.values().stream()
              .allMatch(each -> each != null && each.stream().allMatch(Objects::nonNull))) {
        return read;
      }
    } catch (JsonProcessingException e) {
      throw new IOException(malformed(file), e);
    }
    throw new IOException(malformed(file));
  }

  private static String malformed(Path file) {
    return file
        + " must name each object once, with a statement or a list of statements, as in: view public.dear: CREATE VIEW ...";
  }

  /** Migrates the database if it waits for that. The replicas of this folder run. */
  static void afterStart(
      ClusterDirectory directory, Map<String, List<String>> replacements, PrintWriter out)
      throws IOException {
    boolean isDone = !isEarlier(directory.cluster());
    for (Path replica : directory.replicas()) {
      isDone |= isDoneIn(ReplicaDirectory.openWithoutKeys(replica));
    }
    if (isDone) {
      return;
    }
    if (!Files.isDirectory(directory.firstClient())) {
      out.println(
          "The database is from an earlier release. To migrate it, run 'lockstep sql up' where the folder has the first client.");
    } else {
      out.println(
          "The database is from an earlier release. Migrating it; this can be interrupted and repeated.");
      out.flush();
      out.println(migrate(directory, replacements));
    }
    out.flush();
  }

  /** The migration as a step of {@code lockstep upgrade}. */
  static List<ApplicationUpgrade> remaining(ClusterDirectory directory) {
    if (!isEarlier(directory.cluster())) {
      return List.of();
    }
    try (SqlClient client = SqlClient.open(directory.path())) {
      if (!client.awaitsMigration()) {
        return List.of();
      }
    } catch (SQLException e) {
      // Replicas of an earlier release do not know the question.
      if (!"08P01".equals(e.getSQLState())) {
        throw new CommandFailure(String.valueOf(e.getMessage()));
      }
    }
    return List.of(
        new ApplicationUpgrade(
            "migrate the database", Optional.of(() -> migrate(directory, Map.of()))));
  }

  private static String migrate(
      ClusterDirectory directory, Map<String, List<String>> replacements) {
    try (SqlClient client = SqlClient.open(directory.path())) {
      client.migrate(replacements);
      return DONE;
    } catch (SQLException e) {
      throw new CommandFailure(
          "0A000".equals(e.getSQLState())
              ? "Nothing was migrated. Give the statements for these objects with 'lockstep sql up DIR --replacements FILE':\n"
                  + e.getMessage()
              : "The migration is not confirmed: "
                  + e.getMessage()
                  + ". Run 'lockstep sql up' again");
    }
  }
}
