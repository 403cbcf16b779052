package dev.lockstep.replica.execution;

import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link ServiceGate} at a start. Code that is new to the group is refused for a
 * finding that reaches data. Code that the group runs already must be able to restart, so it gets
 * warnings. Only those are taken from {@link StoredFindings}: a refusal never depends on a file.
 */
@NullMarked
public final class CodeFindings {
  private static final Logger LOG = LoggerFactory.getLogger(CodeFindings.class);
  private static final int MOST_WARNINGS = 3;

  /** What a replica knows of its code's past. */
  public enum Past {
    /** The group has no data yet, or other code made it. */
    NEW,
    /** The replica has executed instances with this code. */
    RAN_HERE,
    /** The group has a history, of which this replica has no digests. */
    UNKNOWN
  }

  private final ReplicaSetup given;
  private volatile List<String> warnings = List.of();

  public CodeFindings(ReplicaSetup given) {
    this.given = given;
  }

  /** Why the code must not start, if it must not. */
  public Optional<String> refusal(Past past) {
    if (past == Past.RAN_HERE || given.acceptsFindings()) {
      return Optional.empty();
    }
    List<Finding> findings = ServiceGate.check(given.service());
    return ServiceGate.refusal(
        findings.stream().filter(each -> past == Past.NEW || each.isMissingCode()).toList());
  }

  /** Collects the warnings on a thread of its own, because a restart should not wait for them. */
  public void begin(Environment environment, Optional<Build> code) {
    if (!ServiceGate.isBuiltIn(given.innermost().getClass())) {
      TaskQueue thread = environment.queue("gate");
      thread.execute(() -> warn(code));
      thread.end();
    }
  }

  private List<String> analyze() {
    return ServiceGate.check(given.service()).stream().map(Finding::text).toList();
  }

  private List<String> recallOrAnalyze(Path directory, Build code) {
    try {
      StoredFindings stored = new StoredFindings(directory, code.hash());
      Optional<List<String>> recalled = stored.read();
      if (recalled.isPresent()) {
        return recalled.get();
      }
      stored.write(analyze());
    } catch (IOException | UncheckedIOException e) {
      LOG.info("replica {}: the next start checks the code again: {}", given.self(), e.toString());
    }
    return analyze(); // the gate remembers a class
  }

  private void warn(Optional<Build> code) {
    List<String> all =
        given.data().isPresent() && code.isPresent()
            ? recallOrAnalyze(given.data().get(), code.get())
            : analyze();
    all.forEach(text -> LOG.warn("replica {}: {}", given.self(), text));
    warnings =
        all.size() <= MOST_WARNINGS
            ? all
            : Stream.concat(
                    all.stream().limit(MOST_WARNINGS),
                    Stream.of("its log names " + (all.size() - MOST_WARNINGS) + " more places"))
                .toList();
  }

  /** Any thread. */
  public List<String> warnings() {
    return warnings;
  }
}
