package dev.lockstep.cli.access;

import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** One right on the keys under a prefix, for an application's command that lists who has it. */
@NullMarked
public record RightHolders(String right, Bytes prefix) {
  private static final String CLIENT = "client ";

  /** The right on all keys. */
  public RightHolders(String right) {
    this(right, Bytes.EMPTY);
  }

  /** The subject of a client's rules. */
  public static String subject(UUID client) {
    return AccessRule.client(client.getMostSignificantBits(), client.getLeastSignificantBits());
  }

  /** The subjects of names as {@code lockstep grant} takes them, and of {@code all}. */
  public static List<String> subjects(Path folder, List<String> names) throws IOException {
    List<String> subjects = new ArrayList<>();
    for (String name : names) {
      subjects.add(
          name.equals("all")
              ? AccessRule.EVERYBODY
              : AccessEditor.subject(ClusterDirectory.open(folder), name));
    }
    return subjects;
  }

  /** A client's identity, {@code role NAME} or {@code everybody}. */
  public static String shown(String subject) {
    return subject.startsWith(CLIENT) ? subject.substring(CLIENT.length()) : subject;
  }

  /** The rule that gives the right to a subject. */
  public AccessRule rule(String subject) {
    return new AccessRule(subject, List.of(right), prefix);
  }

  /** The subjects of those rules that give the right on all of the keys. */
  public List<String> among(List<AccessRule> rules) {
    return rules.stream()
        .filter(rule -> rule.gives(right) && rule.covers(prefix))
        .map(AccessRule::subject)
        .distinct()
        .toList();
  }

  /** The identities among these subjects. */
  public static List<String> clients(List<String> subjects) {
    return subjects.stream()
        .filter(each -> each.startsWith(CLIENT))
        .map(RightHolders::shown)
        .toList();
  }

  /** The subjects whose rules for exactly this prefix name the right. */
  public List<String> listedIn(Access access) {
    return access.rules().stream()
        .filter(rule -> rule.prefix().equals(prefix) && rule.rights().contains(right))
        .map(AccessRule::subject)
        .distinct()
        .toList();
  }

  /**
   * Takes the right from some subjects, and gives it to others. Their other rights stay.
   *
   * @throws IllegalArgumentException with one sentence if a removed one is not {@linkplain
   *     #listedIn listed}
   */
  public Access change(Access access, List<String> added, List<String> removed) {
    Access next = access;
    for (String subject : removed) {
      if (!listedIn(access).contains(subject)) {
        throw new IllegalArgumentException(
            "there is no rule for " + rule(subject) + "; see 'lockstep view show'");
      }
      next = AccessEditor.without(next, subject, prefix, right::equals);
    }
    for (String subject : added) {
      next = AccessEditor.with(next, rule(subject));
    }
    return next;
  }

  /**
   * {@link AccessEditor#change} for the command of an application.
   *
   * @return the rules in force afterwards; empty after a proposal
   */
  public static Optional<List<AccessRule>> carryOut(
      ApplicationArgument group,
      ApprovalOptions approval,
      PrintWriter out,
      UnaryOperator<Access> edit)
      throws IOException {
    try {
      return AccessEditor.change(
              ClusterDirectory.open(group.directory()),
              edit,
              approval.proposal(),
              (int) group.timeout().toSeconds(),
              out)
          .map(Access::rules);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the change was interrupted; see 'lockstep view show'", e);
    }
  }
}
