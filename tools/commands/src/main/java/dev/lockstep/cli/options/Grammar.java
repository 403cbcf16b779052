package dev.lockstep.cli.options;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Gives all commands the form {@code COMMAND [VERB] DIR ...}. */
@NullMarked
public final class Grammar {

  private Grammar() {}

  /** Applies to a command and all below it. */
  public static void install(CommandSpec command) {
    command.preprocessor((remaining, spec, argument, info) -> {
      List<String> words = new ArrayList<>(remaining);
      Collections.reverse(words);
      moveFolderFirst(command, words);

      Collections.reverse(words);
      remaining.clear();
      remaining.addAll(words);
      return false;
    });
    hideUnsupported(command);
    command.subcommands().values().forEach(each -> install(each.getCommandSpec()));
  }

  private static void hideUnsupported(CommandSpec command) {
    if (command.userObject() instanceof UnsupportedOptions own) {
      for (String name : own.unsupportedOptions()) {
        OptionSpec option = command.findOption(name);
        command.remove(option);
        command.addOption(option.toBuilder().hidden(true).build());
      }
    }
  }

  /** Commands such as {@code kv} hold the folder for their verbs, so picocli must see it first. */
  private static void moveFolderFirst(CommandSpec command, List<String> words) {
    int verbAt = skipOptions(words, 0, command, command);
    CommandLine verb = verbAt < words.size() ? command.subcommands().get(words.get(verbAt)) : null;
    if (verb == null || command.positionalParameters().isEmpty()) {
      return;
    }
    int folderAt = skipOptions(words, verbAt + 1, verb.getCommandSpec(), command);
    if (folderAt < words.size()) {
      words.add(verbAt, words.remove(folderAt));
    } else if (!Collections.disjoint(words, List.of("-h", "--help"))) {
      words.add(verbAt, "DIR");
    }
  }

  private static int skipOptions(
      List<String> words, int from, CommandSpec command, CommandSpec parent) {
    int at = from;
    while (at < words.size() && words.get(at).startsWith("-")) {
      OptionSpec option =
          command.optionsMap().getOrDefault(words.get(at), parent.optionsMap().get(words.get(at)));
      at += 1 + (option == null ? 0 : option.arity().min());
    }
    return at;
  }
}
