package dev.lockstep.cli.options;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** The usage lines of commands that take their folder before the subcommand. */
@NullMarked
public final class Synopses {
  private Synopses() {}

  /**
   * Puts what comes before a subcommand into the usage of each, which picocli would leave out.
   *
   * @param before the words before the subcommand; empty in a shell
   */
  public static void describe(CommandLine service, String before) {
    service
        .getSubcommands()
        .values()
        .forEach(
            subcommand -> {
              String own = subcommand.getCommandSpec().qualifiedName();
              String synopsis = subcommand.getHelp().detailedSynopsis(0, null, true);
              subcommand
                  .getCommandSpec()
                  .usageMessage()
                  .customSynopsis(
                      before
                          + subcommand.getCommandName()
                          + synopsis.substring(own.length()).stripTrailing());
            });
  }
}
