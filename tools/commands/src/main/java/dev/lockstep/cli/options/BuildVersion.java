package dev.lockstep.cli.options;

import dev.lockstep.replica.BuildInfo;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IVersionProvider;

/** What {@code --version} prints: the version and the commit. */
@NullMarked
public final class BuildVersion implements IVersionProvider {
  /** Called by picocli. */
  public BuildVersion() {}

  @Override
  public String[] getVersion() {
    return new String[] {"lockstep " + BuildInfo.description()};
  }
}
