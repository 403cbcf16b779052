package dev.lockstep.cli.access;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Names;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep grant} command. */
@Command(
    name = "grant",
    description = {
      "Give rights to a role or a client, or take them away.",
      "A client has the rights of all rules for its roles, for itself and for everybody. 'lockstep view show' lists them. A change needs the managers' approval."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class GrantCommand implements Callable<Integer> {
  /** Either would silently give rights on other keys than those that were meant. */
  private static final Pattern MISSPELT =
      Pattern.compile("(?!\\{organisation})\\{(?i:org)\\w*}|\\\\x(?!\\p{XDigit}{2})");

  @Mixin private ClusterArgument folder;

  @Parameters(
      index = "1",
      paramLabel = "WHO",
      description = "role:NAME, a client's name or its identity like c12ab-34cd, or 'everybody'.")
  private String who;

  @Parameters(
      index = "2",
      paramLabel = "RIGHTS",
      description =
          "Such as read,write; 'all'; or 'none', which removes the rules for WHO with this prefix.")
  private String rights;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "",
      description =
          "The keys of the rule (default: all). {organisation} stands for the caller's, and \\xNN for a byte.")
  private String prefix;

  @Option(
      names = "--except",
      paramLabel = "PREFIX",
      description = "A longer prefix, under which this rule gives nothing. May be repeated.")
  private List<String> except = List.of();

  @Option(
      names = "--only",
      description = "Replace the rights of that rule, instead of adding to them.")
  private boolean replaces;

  @Mixin private AccessEditor editor;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  GrantCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterDirectory directory = folder.open();
    String subject = AccessEditor.subject(directory, who);
    Bytes keys = keys(prefix);
    List<String> given =
        Stream.of(rights.toLowerCase(Locale.ROOT).split(",", -1))
            .map(String::strip)
            .map(each -> each.equals("all") ? Names.ALL : each)
            .toList();
    if (given.contains("none") && (given.size() > 1 || !except.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "'none' cannot be combined with rights or --except");
    }
    PrintWriter out = spec.commandLine().getOut();
    editor
        .change(directory, access -> edit(access, subject, keys, given))
        .ifPresent(now -> AccessText.rules(now).forEach(out::println));
    out.flush();
    return 0;
  }

  private Bytes keys(String text) {
    if (MISSPELT.matcher(text).find()) {
      throw new ParameterException(
          spec.commandLine(),
          "'%s' is no valid prefix: write %s for the caller's, and \\xNN for a byte"
              .formatted(Text.printable(text), AccessRule.ORGANISATION));
    }
    return AccessRule.unescaped(text);
  }

  private Access edit(Access access, String subject, Bytes keys, List<String> given) {
    if (!given.contains("none")) {
      AccessRule rule =
          new AccessRule(subject, given, keys, except.stream().map(this::keys).toList());
      return replaces ? AccessEditor.withOnly(access, rule) : AccessEditor.with(access, rule);
    }
    Access rest = AccessEditor.without(access, subject, keys, any -> true);
    if (rest.equals(access)) {
      throw new CommandFailure(
          "there is no rule for "
              + Text.printable(subject)
              + " with exactly this prefix; see 'lockstep view show'");
    }
    return rest;
  }
}
