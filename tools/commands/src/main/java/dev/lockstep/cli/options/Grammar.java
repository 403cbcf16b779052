package dev.lockstep.cli.options;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Gives all commands the form {@code COMMAND [VERB] DIR ...}, and keeps the spellings of earlier
 * releases working.
 */
@NullMarked
public final class Grammar {
  /** Each old name of an option, with its present one. */
  public static final Map<String, String> RENAMED =
      Map.ofEntries(
          Map.entry("--cacert", "--ca-file"),
          Map.entry("--cert", "--tls-cert"),
          Map.entry("--client-cert", "--tls-cert"),
          Map.entry("--client-key", "--tls-key"),
          Map.entry("--client-root", "--client-ca"),
          Map.entry("--key", "--tls-key"),
          Map.entry("--plot", "--svg"),
          Map.entry("--port", "--listen"),
          Map.entry("--reply", "--reply-bytes"),
          Map.entry("--request", "--request-bytes"),
          Map.entry("--tolerate", "--faults"),
          Map.entry("--user-msp-id", "--msp-id"),
          Map.entry("--warmup", "--warm-up"));

  private Grammar() {}

  /** Applies to a command and all below it. */
  public static void install(CommandSpec command) {
    command.preprocessor(
        (remaining, spec, argument, info) -> {
          List<String> words = new ArrayList<>(remaining);
          Collections.reverse(words);
          moveFolderFirst(command, words);
          renameOptions(command, words);
          Collections.reverse(words);
          remaining.clear();
          remaining.addAll(words);
          return false;
        });
    if (command.userObject() instanceof UnsupportedOptions own) {
      for (String name : own.unsupportedOptions()) {
        OptionSpec option = command.findOption(name);
        command.remove(option);
        command.addOption(option.toBuilder().hidden(true).build());
      }
    }
    command.subcommands().values().forEach(each -> install(each.getCommandSpec()));
  }

  private static void renameOptions(CommandSpec command, List<String> words) {
    for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
      String name = words.get(i).split("=", 2)[0];
      String present = RENAMED.get(name);
      if (present != null
          && command.optionsMap().containsKey(present)
          && !command.optionsMap().containsKey(name)) {
        words.set(i, present + words.get(i).substring(name.length()));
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
