package dev.lockstep.cli.access;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupSessions;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.OwnerConnection;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The picocli mixin of every command that changes the organisations or the access rules. */
@NullMarked
public final class AccessEditor {
  @Option(
      names = "--propose",
      paramLabel = "FILE",
      arity = "0..1",
      fallbackValue = "",
      description = OwnerConnection.PROPOSE_HELP)
  private @Nullable Path proposal;

  @Mixin private StepTimeout timeout;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Made by picocli. */
  public AccessEditor() {}

  /**
   * Has the group make the change, or proposes it.
   *
   * @param edit may throw {@link IllegalArgumentException} with one sentence
   * @return what is in force afterwards; empty after a proposal
   */
  public Optional<Access> change(ClusterDirectory directory, UnaryOperator<Access> edit)
      throws IOException, InterruptedException {
    return change(directory, edit, proposal, timeout.seconds(), spec.commandLine().getOut());
  }

  /** The same for a command with options of its own. */
  public static Optional<Access> change(
      ClusterDirectory directory,
      UnaryOperator<Access> edit,
      @Nullable Path proposal,
      int timeoutSeconds,
      PrintWriter out)
      throws IOException, InterruptedException {
    try (GroupSession group = GroupSessions.open(directory, out, timeoutSeconds)) {
      Access before =
          group
              .manager()
              .view()
              .access()
              .orElseThrow(() ->
                  new CommandFailure(
                      "the group has no access policy yet; run 'lockstep upgrade DIR' first"));
      try {
        if (edit.apply(before).equals(before)) {
          group.say("The group has that already.");
          return Optional.of(before);
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(e.getMessage(), e);
      }
      if (proposal != null) {
        group.proposeTo(proposal);
      }
      group.change(now -> now.withAccess(edit.apply(now.access().orElseThrow())));
      return proposal == null ? group.manager().view().access() : Optional.empty();
    }
  }

  /** Adds the rights to those of the rule with the same subject and keys, if there is one. */
  public static Access with(Access access, AccessRule added) {
    List<AccessRule> rules = new ArrayList<>(access.rules());
    for (int i = 0; i < rules.size(); i++) {
      AccessRule rule = rules.get(i);
      if (isFor(rule, added.subject(), added.prefix()) && rule.except().equals(added.except())) {
        List<String> rights =
            Stream.concat(rule.rights().stream(), added.rights().stream()).toList();
        rules.set(i, new AccessRule(rule.subject(), rights, rule.prefix(), rule.except()));
        return access.withRules(rules);
      }
    }
    return access.and(List.of(added));
  }

  /** The rule replaces all that have its subject and prefix. */
  public static Access withOnly(Access access, AccessRule rule) {
    List<AccessRule> rules = new ArrayList<>(access.rules());
    rules.removeIf(each -> !each.equals(rule) && isFor(each, rule.subject(), rule.prefix()));
    return access.withRules(rules).and(List.of(rule));
  }

  /** Takes rights from all rules for exactly this subject and prefix. */
  public static Access without(
      Access access, String subject, Bytes prefix, Predicate<String> taken) {
    List<AccessRule> rules = new ArrayList<>();
    for (AccessRule rule : access.rules()) {
      List<String> rest = rule.rights().stream().filter(taken.negate()).toList();
      if (!isFor(rule, subject, prefix)) {
        rules.add(rule);
      } else if (!rest.isEmpty()) {
        rules.add(new AccessRule(subject, rest, prefix, rule.except()));
      }
    }
    return access.withRules(rules);
  }

  private static boolean isFor(AccessRule rule, String subject, Bytes prefix) {
    return rule.subject().equals(subject) && rule.prefix().equals(prefix);
  }

  /**
   * The subject of a rule: {@code everybody}, {@code role:NAME}, or a client's name or identity.
   */
  public static String subject(ClusterDirectory directory, String named) throws IOException {
    if (named.equals(AccessRule.EVERYBODY) || named.equals("everyone")) {
      return AccessRule.EVERYBODY;
    } else if (named.startsWith("role:")) {
      return AccessRule.role(named.substring("role:".length()));
    }
    ClientId client = directory.clientId(named);
    return AccessRule.client(client.high(), client.low());
  }
}
