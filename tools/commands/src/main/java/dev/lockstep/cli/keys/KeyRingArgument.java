package dev.lockstep.cli.keys;

import dev.lockstep.config.Authorities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.KeyRing;
import dev.lockstep.config.Organisations;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The picocli mixin that finds an organisation's key ring. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@NullMarked
final class KeyRingArgument {
  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The organisation's folder, with cluster.yaml and the key ring.")
  private Path directory;

  @Option(
      names = "--organisation",
      paramLabel = "NAME",
      description = "Whose key ring it is, if DIR does not tell.")
  private @Nullable String named;

  /** Made by picocli. */
  KeyRingArgument() {}

  ClusterDirectory cluster() throws IOException {
    return ClusterDirectory.open(directory);
  }

  KeyRing ring() throws IOException {
    return KeyRing.of(directory, organisation().name());
  }

  KeyRing existingRing() throws IOException {
    KeyRing ring = ring();
    if (!ring.exists()) {
      throw new IOException("there is no key ring " + ring.folder() + " that this user can read");
    }
    return ring;
  }

  /** The one that is named, or the only one whose ring or authority is here. */
  Organisation organisation() throws IOException {
    ClusterDirectory cluster = cluster();
    if (!Organisations.areIn(cluster.view())) {
      throw new IOException("this group has no organisations, and so no sealed values");
    }
    List<Organisation> all = cluster.view().access().orElseThrow().organisations();
    Set<Organisation> found = new HashSet<>();
    all.stream()
        .filter(each ->
            named == null ? KeyRing.of(directory, each.name()).exists() : each.name().equals(named))
        .forEach(found::add);
    if (named == null) {
      for (Path authority : Authorities.folders(directory)) {
        Organisations.of(cluster.view(), Authorities.certificate(authority)).ifPresent(found::add);
      }
    }
    if (found.size() != 1) {
      throw new IOException(
          "give --organisation with one of "
              + all.stream().map(Organisation::name).collect(Collectors.joining(", ")));
    }
    return found.iterator().next();
  }
}
