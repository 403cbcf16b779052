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
      paramLabel = "1|2",
      description =
          "The version of the rules. Replicas of earlier releases need 1 (default: 2 where possible).")
  private @Nullable Integer version;

  /** Made by picocli. */
  RulesOption() {}

  /** The version for a group with the replicas of these public files. */
  public int version(List<Path> publicFiles) throws IOException {
    if (version != null && version != RulesVersion.FIRST && version != RulesVersion.SECOND) {
      throw new IOException("--rules is " + version + " but must be 1 or 2");
    }
    for (Path file : publicFiles) {
      if (!ReleaseMark.isIn(file)) {
        if (version != null && version == RulesVersion.SECOND) {
          throw new IOException(
              file
                  + " was made by or for an older release; found the group with --rules 1, and switch later");
        }
        return RulesVersion.FIRST;
      }
    }
    return version == null ? RulesVersion.SECOND : version;
  }
}
