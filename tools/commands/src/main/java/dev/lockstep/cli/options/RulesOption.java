package dev.lockstep.cli.options;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The picocli mixin with which a script names the oldest rules that it needs. */
@NullMarked
public final class RulesOption {
  @Option(names = "--rules", hidden = true)
  private int version = RulesVersion.NEWEST;

  /** Made by picocli. */
  RulesOption() {}

  /** Throws unless a new group can be what the option asks for. */
  public void check() throws IOException {
    try {
      ClusterConfig.builder("any").rulesVersion(version);
    } catch (IllegalArgumentException e) {
      throw new IOException("--rules: " + e.getMessage(), e);
    }
  }
}
