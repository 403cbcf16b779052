package dev.lockstep.cli;

import dev.lockstep.cli.web.GroupPage;
import dev.lockstep.cli.web.ServedGroup;
import dev.lockstep.http.Route;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Adds a subcommand to {@code lockstep}. Implementations are found with {@link
 * java.util.ServiceLoader}: name the class in {@code
 * META-INF/services/dev.lockstep.cli.Application}.
 */
@NullMarked
public interface Application {

  /** The name of the subcommand, such as {@code sql}. Must not load the command's classes. */
  String name();

  /** The picocli class of the subcommand. Called only when the subcommand is needed. */
  Class<?> command();

  /** The names of all its subcommands. Override it and {@link #command(String)} to add several. */
  default List<String> names() {
    return List.of(name());
  }

  /** The picocli class of one of {@link #names}. */
  default Class<?> command(String name) {
    return command();
  }

  /** Called by {@code down} for each replica that has ended, also if it had crashed before. */
  default void afterDown(Path replicaFolder) throws IOException {}

  /**
   * The background processes of a cluster folder that belong on this machine, for {@link
   * BackgroundProcesses}.
   */
  default List<ProcessSpec> processes(Path clusterFolder) throws IOException {
    return List.of();
  }

  /**
   * For an application whose groups the core commands run: what it adds to them, if the group's
   * parameters ask for it.
   *
   * @throws IllegalArgumentException with one sentence if its parameters are wrong
   */
  default Optional<GroupExtension> extension(Map<String, String> parameters) {
    return Optional.empty();
  }

  /**
   * As {@link #extension}, for an application that marks its groups with a file and not with a
   * parameter.
   *
   * @param folder of a cluster, a replica or a client
   */
  default Optional<GroupExtension> extensionIn(Path folder) throws IOException {
    return Optional.empty();
  }

  /**
   * The client through which a core command such as {@code kv} calls a folder that stands for
   * several groups; empty for any other folder.
   */
  default Optional<RoutingClient> connect(Path folder, Duration timeout) throws IOException {
    return Optional.empty();
  }

  /**
   * The routes that {@code lockstep gateway} serves for this group; none if it is not this
   * application's.
   */
  default List<Route> routes(ServedGroup group) {
    return List.of();
  }

  /**
   * Whether an argument like {@code @FILE} stands for the words in that file. A usage error would
   * print them.
   */
  default boolean expandsArgumentFiles() {
    return true;
  }

  /** Starts a web page that shows a group on a free port, if this application has one. */
  default Optional<GroupPage> page(Path clusterFolder) throws IOException {
    return Optional.empty();
  }
}
