package dev.lockstep.cli.options;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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
  /**
   * The old and the present name of an option, and a pattern for the commands that had the old one.
   */
  public record Renamed(String old, String present, String commands) {}

  /** Help shows only the present names. */
  public static final List<Renamed> RENAMED =
      List.of(
          new Renamed("--cacert", "--ca-file", "etcd (bench|import)"),
          new Renamed("--cert", "--tls-cert", "etcd (bench|import|gateway|up)"),
          new Renamed("--key", "--tls-key", "etcd (bench|import|gateway|up)"),
          new Renamed("--client-cert", "--tls-cert", "fabric takeover"),
          new Renamed("--client-key", "--tls-key", "fabric takeover"),
          new Renamed("--client-root", "--client-ca", "fabric (init|keygen)"),
          new Renamed("--plot", "--svg", "(fabric|shards) bench"),
          new Renamed("--port", "--listen", "console|sql serve"),
          new Renamed("--reply", "--reply-bytes", "bench"),
          new Renamed("--request", "--request-bytes", "bench"),
          new Renamed("--tolerate", "--faults", "sim"),
          new Renamed("--user-msp-id", "--msp-id", "fabric bench"),
          new Renamed("--warmup", "--warm-up", "bench|compare|etcd bench"));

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
    hideUnsupported(command, true);
    command.subcommands().values().forEach(each -> install(each.getCommandSpec()));
  }

  /** For the completion script, which keeps all options that earlier releases completed. */
  public static void revealOldOptions(CommandSpec command) {
    renamedIn(command)
        .forEach(
            (old, present) ->
                command.addOption(command.findOption(present).toBuilder().names(old).build()));
    hideUnsupported(command, false);
    new HashSet<>(command.subcommands().values())
        .forEach(each -> revealOldOptions(each.getCommandSpec()));
  }

  private static void hideUnsupported(CommandSpec command, boolean hidden) {
    if (command.userObject() instanceof UnsupportedOptions own) {
      for (String name : own.unsupportedOptions()) {
        OptionSpec option = command.findOption(name);
        command.remove(option);
        command.addOption(option.toBuilder().hidden(hidden).build());
      }
    }
  }

  private static Map<String, String> renamedIn(CommandSpec command) {
    return RENAMED.stream()
        .filter(each -> command.qualifiedName().matches("lockstep (" + each.commands() + ")"))
        .collect(Collectors.toMap(Renamed::old, Renamed::present));
  }

  private static void renameOptions(CommandSpec command, List<String> words) {
    Map<String, String> renamed = renamedIn(command);
    for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
      String name = words.get(i).split("=", 2)[0];
      words.set(i, renamed.getOrDefault(name, name) + words.get(i).substring(name.length()));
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
