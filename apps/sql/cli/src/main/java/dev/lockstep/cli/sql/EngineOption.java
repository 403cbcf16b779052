package dev.lockstep.cli.sql;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --engine}, which has one value left. */
@NullMarked
final class EngineOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--engine",
      paramLabel = "postgres",
      description = "The database engine. PostgreSQL is the only one.")
  void require(String engine) {
    if (!engine.equalsIgnoreCase(SqlInitCommand.ENGINE)) {
      throw new ParameterException(
          spec.commandLine(),
          "--engine is '" + engine + "', but PostgreSQL is the only engine; leave the option out");
    }
  }
}
