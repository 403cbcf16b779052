package dev.lockstep.cli.options;

import dev.lockstep.config.ReleaseMark;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin that says under which version of the rules a new group or replica starts. */
@NullMarked
public final class RulesOption {
  @Option(
      names = "--rules",
      paramLabel = "1|2|3|4",
      description =
          "The version of the group's rules. Replicas of release 0.5 need 3, those of 0.4 need 2, and earlier ones 1 (default: 4 where possible).")
  private @Nullable Integer version;

  /** Made by picocli. */
  RulesOption() {}

  /** The version for a group with the replicas of these public files. */
  public int version(List<Path> publicFiles) throws IOException {
    if (version != null && (version < RulesVersion.FIRST || version > RulesVersion.NEWEST)) {
      throw new IOException("--rules is " + version + " but must be 1, 2, 3 or 4");
    }
    int newest = RulesVersion.NEWEST;
    for (Path file : publicFiles) {
      newest = Math.min(newest, Math.max(RulesVersion.FIRST, ReleaseMark.version(file)));
      if (version != null && version > newest) {
        throw new IOException(
            file
                + " was made by or for an older release; found the group with --rules "
                + newest
                + ", and switch later");
      }
    }
    return version == null ? newest : version;
  }
}
