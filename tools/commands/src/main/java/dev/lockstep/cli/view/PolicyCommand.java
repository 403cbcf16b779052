package dev.lockstep.cli.view;

import dev.lockstep.cli.options.LeaseOption;
import dev.lockstep.config.Units;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Policy;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view set-policy} command. */
@Command(
    name = "set-policy",
    description = {
      "Change the options for wide-area networks. Options that are not given stay unchanged."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
public final class PolicyCommand implements Callable<Integer> {
  public static final String REPLIES =
      "The replies that complete a write: quorum, early (f+1) or tentative (before the decision)";

  @Option(names = "--replies", paramLabel = "RULE", description = REPLIES + ".")
  private Policy.@Nullable Replies replies;

  @Option(
      names = "--depose-slow-leader",
      negatable = true,
      description =
          "Replace a leader under which most clients wait longer than the distances explain.")
  private @Nullable Boolean deposesSlowLeader;

  @Option(
      names = "--term",
      paramLabel = "DURATION",
      description = "Replace each leader after this time, like 10s; 0s for never.")
  private @Nullable String term;

  @Option(
      names = "--tuning",
      negatable = true,
      description =
          "Let 'view tune' move the weights and the leader without a manager's key. Implies --depose-slow-leader and excludes a term. In crash mode, any client can invent the measurements.")
  private @Nullable Boolean tuning;

  @Mixin private LeaseOption lease;

  @ParentCommand private ViewCommand parent;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  PolicyCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (spec.commandLine().getParseResult().matchedOptions().stream()
        .allMatch(OptionSpec::inherited)) {
      throw new ParameterException(spec.commandLine(), "give at least one option");
    }
    try (GroupSession group = parent.open()) {
      long micros = lease.micros(spec, group.manager().view());
      group.change(now ->
          (lease.isGiven() ? LeasePolicy.with(now, micros) : now)
              .withPolicy(changed(now.limits().policy())));
      return 0;
    }
  }

  private Policy changed(Policy old) {
    long termMicros =
        term == null
            ? old.termMicros()
            : Units.DURATION
                .parse(term)
                .orElseThrow(() ->
                    new ParameterException(
                        spec.commandLine(),
                        "--term is '" + term + "' but must be " + Units.DURATION.rule()));
    try {
      Policy changed =
          (Boolean.FALSE.equals(tuning) ? old.withTuning(false) : old)
              .withReplies(Objects.requireNonNullElse(replies, old.replies()))
              .withLeaders(
                  Objects.requireNonNullElse(deposesSlowLeader, old.deposesSlowLeader()),
                  termMicros);
      // The last step refuses --tuning with --no-depose-slow-leader.
      Policy tuned = Boolean.TRUE.equals(tuning) ? changed.withTuning(true) : changed;
      return tuned.withLeaders(
          Objects.requireNonNullElse(deposesSlowLeader, tuned.deposesSlowLeader()), termMicros);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
  }
}
