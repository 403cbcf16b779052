package dev.lockstep.cli.options;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;

/** The usage lines of commands that hold the folder for their subcommands. */
@NullMarked
public final class Synopses {
  private Synopses() {}

  /**
   * Puts the folder into the usage of each subcommand, which picocli would leave out.
   *
   * @param before the words before the subcommand; empty in a shell
   */
  public static void describe(CommandLine service, String before) {
    if (!before.isEmpty() && !service.getSubcommands().isEmpty()) {
      service.getCommandSpec().usageMessage().customSynopsis(before + "COMMAND DIR [OPTIONS]");
    }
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
                          + (before.isEmpty() ? "" : " DIR")
                          + synopsis.substring(own.length()).stripTrailing());
            });
  }
}
