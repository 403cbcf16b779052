package dev.lockstep.cli.backup;

import dev.lockstep.cli.options.StoreKind;
import dev.lockstep.cli.view.ViewSetManagersCommand;
import dev.lockstep.protocol.bytes.Digest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin that says how the group changes in a restore. */
@NullMarked
final class RestoreOptions {
  @Option(
      names = "--replace",
      paramLabel = "ID[=HOST]",
      split = ",",
      mapFallbackValue = "",
      description =
          "Replicas that are lost with their keys. Each gets a successor with a new id and new keys,"
              + " for HOST (default: the same host). Its folder is made in DIR, and so is a new manager key if the owners manage the group.")
  Map<Integer, String> lost = new LinkedHashMap<>();

  @Option(
      names = "--successor",
      paramLabel = "ID=FILE",
      split = ",",
      description =
          "The same for a successor whose owner has made its keys: FILE is its public.yaml.")
  Map<Integer, Path> successors = new LinkedHashMap<>();

  @Option(
      names = "--managers",
      paramLabel = "FILE|KEY",
      split = ",",
      description =
          "New managers, as for 'view set-managers': when keys are lost, or the group has none.")
  List<String> managers = new ArrayList<>();

  @Option(names = "--needed", paramLabel = "N", description = ViewSetManagersCommand.NEEDED)
  @Nullable Integer needed;

  @Option(
      names = "--revoke",
      paramLabel = "CLIENT",
      split = ",",
      description = "Also revoke these clients, as 'view revoke' does.")
  List<String> revoked = new ArrayList<>();

  @Option(
      names = "--store",
      paramLabel = "heap|disk",
      description =
          "Where the service keeps its state from now on (default: as before). A backup of a store on disk cannot move to the heap.")
  @Nullable StoreKind store;

  /** Made by picocli. */
  RestoreOptions() {}

  /** The replicas that get a successor in either way. */
  List<Integer> leaving() {
    return Stream.concat(lost.keySet().stream(), successors.keySet().stream()).toList();
  }

  /** Equal for the same command line. */
  Digest digest() {
    return Digest.hash(
        Arrays.asList(lost, successors, managers, needed, revoked, store)
            .toString()
            .getBytes(StandardCharsets.UTF_8));
  }

  boolean changeAnything() {
    return !leaving().isEmpty()
        || !managers.isEmpty()
        || needed != null
        || !revoked.isEmpty()
        || store != null;
  }
}
