package dev.lockstep.replica.health;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.api.StoredValues;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.replica.execution.CodeFindings;
import dev.lockstep.replica.execution.CommandWatch;
import dev.lockstep.replica.execution.EffectCheck;
import dev.lockstep.replica.execution.EffectDigests;
import dev.lockstep.replica.execution.MigrationProgress;
import dev.lockstep.replica.execution.ServiceCode;
import dev.lockstep.replica.execution.ServiceExecutor;
import dev.lockstep.replica.execution.ServiceFailures;
import dev.lockstep.replica.execution.ServiceVersions;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.execution.ValueCheck;
import dev.lockstep.replica.execution.VersionInForce;
import dev.lockstep.replica.log.DiskLog;
import dev.lockstep.replica.log.VoteLog;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.CommandMarker;
import dev.lockstep.storage.EffectDigest;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.TaskQueue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the checks on a service's execution to its executor, its metrics and its warnings. */
@NullMarked
public final class ServiceWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceWatch.class);

  /** Empty without a disk, where nothing is executed again. */
  private final Optional<EffectCheck> check;

  private final Environment environment;
  private final CommandWatch commands;
  private final ServiceExecutor executor;
  private final ServiceVersions versions;
  private final DivergenceWatch divergence;
  private final CodeFindings findings;
  private final Optional<Build> build;
  private final @Nullable StoredState stored;
  private final @Nullable StoredValues values;

  private volatile long lastExecuted;
  private volatile boolean ended;

  /** Before the executor starts. */
  public ServiceWatch(
      ReplicaSetup given,
      Environment environment,
      VoteLog log,
      @Nullable StoredState stored,
      ServiceExecutor executor,
      Consumer<String> onFatal)
      throws IOException {
    this.executor = executor;
    this.environment = environment;
    this.stored = stored;
    values = ValueCheck.of(given.service());
    findings = new CodeFindings(given);
    build = ServiceCode.build(given.service());
    versions = new ServiceVersions(given.service(), build, onFatal);
    divergence = new DivergenceWatch(given.self(), given.data(), given.service());
    check =
        log instanceof DiskLog disk
            ? Optional.of(
                new EffectCheck(
                    given.self(),
                    disk.effects(),
                    given.service(),
                    given.firstView().mode(),
                    given.acceptedCode(),
                    divergence.instance(),
                    onFatal))
            : Optional.empty();

    CommandMarker marker = openMarker(given);
    commands = new CommandWatch(given.self(), marker, given.stuckAfter(), executor::executing);
    if (stored != null) {
      commands.follow(
          new MigrationProgress(
              stored.store(), line -> LOG.info("replica {}: {}", given.self(), line)));
    }
    EffectDigests digests = new EffectDigests(given.service(), stored, this::onFinal);
    check.ifPresent(each -> digests.withStates(each::onState));
    executor.observe(digests, marker);
    executor.thrown().setService(given.service()); // the executor may have only a decorator
  }

  private static CommandMarker openMarker(ReplicaSetup settings) throws IOException {
    if (settings.data().isEmpty()) {
      return CommandMarker.inMemory();
    }
    CommandMarker.read(settings.data().get())
        .ifPresent(command ->
            LOG.warn(
                "replica {}: its last process ended during {}",
                settings.self(),
                command.describeWithStack()));
    return CommandMarker.create(settings.data().get());
  }

  /** The timer must not be the protocol loop, on which a quick service can get stuck. */
  public void begin(TaskQueue timer) {
    timer.repeat(() -> commands.look(environment.nanoTime()), CommandWatch.LOOK_MILLIS);
  }

  /**
   * Takes up what the start has found, before the log is replayed.
   *
   * @throws IOException if the code lacks a version that the group needs
   */
  public void startFrom(
      ReplicaSetup given, StartState found, long lastDecision, Replica core, TaskQueue loop)
      throws IOException {
    executor.startIn(versions, ServiceVersions.viewOf(found.checkpoint(), given.firstView()));
    boolean isFounding = lastDecision == 0 && isFounding(given, found);
    Optional<String> refusal =
        versions
            .refusal(given, found, inForce().get(), lastDecision)
            .or(() -> isFounding ? given.foundingRefusal() : Optional.empty())
            .or(() -> findings.refusal(past(isFounding)));
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
    findings.begin(environment, build);

    divergence.begin(core, found.checkpoint() == null ? 0 : found.checkpoint().instance(), loop);
  }

  private static boolean isFounding(ReplicaSetup given, StartState found) {
    return found.kind() != StartState.Kind.LOST
        && found.checkpoint() == null
        && found.records().stream().noneMatch(each -> each instanceof Record.Decided)
        && given.domains().restored().isEmpty()
        && given.firstView().contains(given.self());
  }

  private CodeFindings.Past past(boolean isFounding) {
    return check
        .flatMap(EffectCheck::past)
        .orElse(isFounding ? CodeFindings.Past.NEW : CodeFindings.Past.UNKNOWN);
  }

  /**
   * The code has reproduced the log.
   *
   * @throws IOException if it is new, and reads a stored value otherwise
   */
  public void onReplayed(ReplicaSetup given) throws IOException {
    EffectCheck ofNewCode = check.filter(EffectCheck::isNewCode).orElse(null);
    if (ofNewCode == null) {
      return;
    }
    if (stored != null && values != null && !ofNewCode.acceptsChanges()) {
      Optional<String> fault =
          new ValueCheck(values, given.earlierValues(), inForce().get().inForce())
              .run(stored.store());
      if (fault.isPresent()) {
        throw new IOException(fault.get() + ". " + ofNewCode.howToAccept());
      }
    }
    divergence.onNewCode();
  }

  /** See {@link EffectCheck#isNewCode}. */
  public boolean isNewCode() {
    return check.filter(EffectCheck::isNewCode).isPresent();
  }

  public VersionInForce inForce() {
    return executor.inForce;
  }

  /** What the gate has found in the service's code. Any thread. */
  List<String> findings() {
    return findings.warnings();
  }

  /** See {@link ServiceFailures#timerWarning}. Any thread. */
  Optional<String> timerWarning() {
    return executor.failures.timerWarning(environment.wallMicros());
  }

  /** How long the present command or read has run. Any thread. */
  double commandSeconds() {
    return commands.seconds();
  }

  boolean isMigrating() {
    return commands.isMigrating();
  }

  public ServiceVersions versions() {
    return versions;
  }

  public DivergenceWatch divergence() {
    return divergence;
  }

  /** Adds its fields of {@code /status}. Any thread. */
  public void addTo(ObjectNode json) {
    json.putObject("code")
        .put("fingerprint", check.map(EffectCheck::code).orElse(null))
        .put("build", versions.build().map(Build::toString).orElse(null))
        .put("oldestVersion", versions.range().oldest())
        .put("version", versions.range().newest())
        .put("versionInForce", inForce().get().inForce());
    divergence.addTo(json);
  }

  /** Records nothing more: a command that is still running may fail because its store is closed. */
  public void end() {
    ended = true;
  }

  private void onFinal(EffectDigest digest) {
    if (ended) {
      return;
    }
    check.ifPresent(each -> each.check(digest));
    divergence.onFinal(digest);
    lastExecuted = digest.instance();
  }

  public void bindTo(MeterRegistry registry) {
    Gauge.builder("lockstep.command.running.seconds", commands::seconds)
        .description("How long the service has been executing its present command or read")
        .register(registry);
    Gauge.builder("lockstep.service.stuck", () -> commands.stuck().isPresent() ? 1 : 0)
        .description("1 while that is longer than service.stuck-after")
        .register(registry);
    Gauge.builder("lockstep.diverged.instance", divergence::instance)
        .description("The first instance whose effects differ from those of f+1 members, or 0")
        .register(registry);
    Gauge.builder("lockstep.last.executed", () -> lastExecuted)
        .description("The last instance that the service has executed since the start")
        .register(registry);
    Gauge.builder(
            "lockstep.replay.differences", () -> check.map(EffectCheck::differences).orElse(0L))
        .description("Replayed instances that gave other effects under unchanged code")
        .register(registry);
  }

  /** Any thread. */
  List<String> warnings() {
    return Stream.concat(
            check.flatMap(EffectCheck::warning).stream(), divergence.warning().stream())
        .toList();
  }
}
