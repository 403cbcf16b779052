package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.reader.Release6Reader;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/** The folders that {@code releases/make-fixtures.sh} wrote with the jar of each release. */
final class ReleaseFolders {
  private static final Path ROOT = Path.of("src/test/resources/releases");
  private static final Pattern RELEASE = Pattern.compile("(?m)^\\| commit \\| (.*) \\|$");
  private static final Pattern PORT =
      Pattern.compile("(?m)(port: |127\\.0\\.0\\.1:)(?:25[67]|67)(\\d\\d)\\b");

  static final String FABRIC =
      Path.of("../apps/fabric/core/src/test/resources/fabric").toAbsolutePath().toString();

  /** The folder of the groups that went through several releases, with every switch. */
  static final String HISTORIES = "histories";

  /** A start of a history for which every replica executes its log from the first entry. */
  static final String WHOLE_LOG = "whole log";

  private static final String AS_STORED = "as stored";

  private ReleaseFolders() {}

  /** The commits of release 0.3 and later, the newest first, as the manual lists them. */
  static List<String> releases() throws IOException {
    String row =
        RELEASE
            .matcher(Files.readString(Path.of("../docs/upgrading.md")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    List<String> commits = new ArrayList<>(Stream.of(row.split(" \\| ")).skip(2).toList());
    Collections.reverse(commits);
    return commits;
  }

  static List<String> names(String release) throws IOException {
    try (Stream<Path> zips = Files.list(ROOT.resolve(release))) {
      return zips.map(zip -> zip.getFileName().toString().replace(".zip", "")).sorted().toList();
    }
  }

  /**
   * The ways to start a history: {@link #WHOLE_LOG}, and with replica 3 left behind at the end of
   * each earlier release. A group of one starts as it was stored instead.
   */
  static List<String> starts(String history) throws IOException {
    try (ZipFile zip = new ZipFile(ROOT.resolve(HISTORIES + "/" + history + ".zip").toFile())) {
      List<String> behind =
          zip.stream()
              .map(ZipEntry::getName)
              .filter(name -> name.matches("behind/[^/]+/"))
              .toList();
      return Stream.concat(
              Stream.of(WHOLE_LOG), behind.isEmpty() ? Stream.of(AS_STORED) : behind.stream())
          .toList();
    }
  }

  /** Unpacks a history for one of its {@link #starts}. */
  static void unpackHistory(TestGroup group, String history, String start) throws IOException {
    unpack(group, HISTORIES, history);
    if (start.equals(WHOLE_LOG)) {
      try (Stream<Path> files = Files.walk(group.path("g"))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".ckpt")).toList()) {
          Files.delete(file);
        }
      }
    } else if (!start.equals(AS_STORED)) {
      group.delete("g/replica-3/data");
      Files.move(group.path(start), group.path("g/replica-3/data"));
    }
  }

  /** Changes only the ports, and client certificates that are not valid by this machine's clock. */
  static void unpack(TestGroup group, String release, String name) throws IOException {
    List<Path> clients = new ArrayList<>();
    try (InputStream resource = Files.newInputStream(ROOT.resolve(release + "/" + name + ".zip"));
        ZipInputStream zip = new ZipInputStream(resource)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = group.path(entry.getName());
        if (entry.isDirectory()) {
          ClusterDirectory.createPrivate(file);
          continue;
        }
        Files.copy(zip, file);
        if (entry.getName().endsWith(".pem")
            && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        // A backup has checksums of its files.
        if (entry.getName().endsWith(".yaml") && !entry.getName().startsWith("backup/")) {
          Files.writeString(
              file,
              PORT.matcher(
                      Files.readString(file)
                          .replace("FABRIC_TEST_DATA", FABRIC)
                          .replace("FIXTURE_FOLDER", group.path("").toString()))
                  .replaceAll(port ->
                      port.group(1) + (group.basePort() + Integer.parseInt(port.group(2)))));
        }
        if (file.endsWith("client.yaml")) {
          clients.add(file.getParent());
        }
      }
    }
    for (Path client : clients) {
      ClientCertificate old = ClientCertificate.load(client);
      Date now = new Date();
      if (now.before(old.certificate().getNotBefore())
          || now.after(old.certificate().getNotAfter())) {
        ClientAuthority.load(client.resolveSibling("authority"))
            .certify(
                ClusterDirectory.open(client.getParent()).cluster().clusterDigest(),
                client.getFileName().toString().replace("client-", ""),
                old.certificate().getPublicKey(),
                ClientAuthority.LONG)
            .replace(client);
      }
    }
  }

  /** Starts a replica of an unpacked database in this JVM, as {@code sql replica} would. */
  static SqlReplica startSqlReplica(Path folder) throws Exception {
    ReplicaDirectory replica = ReplicaDirectory.open(folder);
    Path file = folder.resolveSibling("sql.yaml");
    SqlClusterFile sql = SqlClusterFile.read(file, replica.cluster());
    boolean wasH2 = Files.readString(file).contains("h2");
    String locale =
        replica.cluster().parameters().getOrDefault("lockstep.sql-locale", wasH2 ? "C.UTF-8" : "C");
    PostgresEngine engine = PostgresServer.start(folder.resolve("database"), 0, locale).engine();
    return SqlReplica.builder(replica, engine)
        .migrating(wasH2 ? Release6Reader.ofH2() : Release6Reader.of(engine))
        .sessionPort(sql.port(replica.settings().id()))
        .start();
  }

  /** Migrates the database of a group whose replicas run. */
  static void migrate(Path group) throws SQLException {
    try (SqlClient client = SqlClient.open(group)) {
      assertThat(client.awaitsMigration()).isTrue();
      client.migrate(Map.of());
    }
  }
}
