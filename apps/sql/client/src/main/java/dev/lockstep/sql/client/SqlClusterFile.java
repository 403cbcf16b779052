package dev.lockstep.sql.client;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Section;
import dev.lockstep.config.YamlRecords;
import dev.lockstep.network.Endpoint;
import dev.lockstep.sql.message.SessionMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What {@code sql.yaml} beside {@code cluster.yaml} says: the engine with which the group was
 * founded, and where the founding replicas listen to sessions. Public, and the same for everybody.
 * A replica that has joined or moved listens {@link SessionMessage#PORT_OFFSET} ports above its
 * port for peers.
 *
 * @param postgresql the major version of the servers that replicas start; null if it names none
 */
public record SqlClusterFile(
    String engine,
    @JsonInclude(JsonInclude.Include.NON_NULL) Integer postgresql,
    List<Session> sessions) {
  /** Its name. */
  public static final String NAME = "sql.yaml";

  private static final Set<String> ENGINES = Set.of("h2", "postgres");

  /** Where a replica listens to sessions. */
  public record Session(int replica, String host, int port) {}

  /**
   * Reads and checks the file.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static SqlClusterFile read(Path file, ClusterConfig cluster) throws IOException {
    if (Files.notExists(file)) {
      throw new IOException(
          "there is no "
              + file
              + ": this is no cluster of databases; 'lockstep sql init' makes one");
    }
    Section top = Section.read(file);
    List<Session> sessions = new ArrayList<>();
    for (Section each : top.sections("sessions")) {
      sessions.add(new Session(each.integer("replica"), each.text("host"), each.port("port")));
      each.end();
    }
    SqlClusterFile read =
        new SqlClusterFile(
            top.text("engine"), top.has("postgresql") ? top.integer("postgresql") : null, sessions);
    top.end();
    read.check(file, cluster);
    return read;
  }

  private void check(Path file, ClusterConfig cluster) throws IOException {
    if (!ENGINES.contains(engine)) {
      throw new IOException(file + ": engine is " + engine + " but must be h2 or postgres");
    }
    List<Integer> named = sessions.stream().map(Session::replica).sorted().toList();
    List<Integer> members = cluster.members().stream().map(ClusterConfig.Member::id).toList();
    if (!named.equals(members.stream().sorted().toList())) {
      throw new IOException(
          file + ": sessions must name each replica of cluster.yaml once: " + members);
    }
  }

  /** Writes the file. */
  public void write(Path file) throws IOException {
    YamlRecords.write(file, "The databases of the replicas. Not secret.", this);
  }

  /** Where sessions connect. */
  public List<Endpoint> endpoints() {
    return sessions.stream()
        .map(session -> new Endpoint(session.replica, session.host, session.port))
        .toList();
  }

  /** The port of one replica. */
  public int port(int replica) {
    return sessions.stream()
        .filter(session -> session.replica == replica)
        .findFirst()
        .orElseThrow()
        .port;
  }

  /** The port of a founder, or of a replica that has joined. */
  public int port(ClusterConfig.Member member) {
    boolean named = sessions.stream().anyMatch(session -> session.replica == member.id());
    return named ? port(member.id()) : member.peerPort() + SessionMessage.PORT_OFFSET;
  }
}
