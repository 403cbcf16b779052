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
import java.util.function.UnaryOperator;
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
              .orElseThrow(
                  () ->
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

  /**
   * Sets the rights of one subject under one prefix.
   *
   * @param rights none remove its rule
   */
  public static Access withRights(
      Access access, String subject, Bytes prefix, List<String> rights) {
    List<AccessRule> rules = new ArrayList<>();
    boolean isPlaced = rights.isEmpty();
    for (AccessRule rule : access.rules()) {
      if (!rule.subject().equals(subject) || !rule.prefix().equals(prefix)) {
        rules.add(rule);
      } else if (!isPlaced) {
        rules.add(new AccessRule(subject, rights, prefix));
        isPlaced = true;
      }
    }
    if (!isPlaced) {
      rules.add(new AccessRule(subject, rights, prefix));
    }
    return access.withRules(rules);
  }

  /** The rights that the rules for exactly this subject and prefix give. */
  public static List<String> rightsOf(Access access, String subject, Bytes prefix) {
    return access.rules().stream()
        .filter(rule -> rule.subject().equals(subject) && rule.prefix().equals(prefix))
        .flatMap(rule -> rule.rights().stream())
        .toList();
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
