package dev.lockstep.cli.options;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Help;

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
    for (CommandLine subcommand : service.getSubcommands().values()) {
      // Only when a help is asked for, because it takes longer than parsing the arguments.
      subcommand.setHelpFactory((spec, colors) -> {
        if (spec.equals(subcommand.getCommandSpec())) {
          spec.usageMessage().customSynopsis(synopsis(new Help(spec, colors), before));
        }
        return new Help(spec, colors);
      });
    }
  }

  private static String synopsis(Help help, String before) {
    String own = help.commandSpec().qualifiedName();
    return before
        + help.commandSpec().name()
        + (before.isEmpty() ? "" : " DIR")
        + help.detailedSynopsis(0, null, true).substring(own.length()).stripTrailing();
  }
}
