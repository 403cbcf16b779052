package dev.lockstep.cli.cluster;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.replica.HistoryReplay;
import dev.lockstep.replica.ServiceClass;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.Services;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The service that one replica is to run, as {@link ServiceOptions} chose it.
 *
 * @param isChange whether the operator allowed it to differ from the recorded one
 * @param acceptsFindings whether the operator allowed it to fail the check of its bytecode
 */
@NullMarked
public record ChosenService(ServiceRecord named, boolean isChange, boolean acceptsFindings) {
  public ChosenService(ServiceRecord named, boolean isChange) {
    this(named, isChange, false);
  }

  /** The entries of a class path. */
  static List<Path> places(String classpath) {
    return Pattern.compile(Pattern.quote(File.pathSeparator))
        .splitAsStream(classpath)
        .filter(place -> !place.isEmpty())
        .map(Path::of)
        .toList();
  }

  /** A class path as it is recorded. */
  static String absolute(String classpath) {
    return places(classpath).stream()
        .map(Path::toAbsolutePath)
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** The class of a service, as a replica names it in its status. */
  static String className(String service) {
    return isBuiltIn(service) ? Services.create(service).getClass().getName() : service;
  }

  static boolean isBuiltIn(String service) {
    return Services.names().contains(service);
  }

  /** The {@code lockstep} command that runs the replica with this service. */
  public ReplicaProcesses.Command command(ReplicaDirectory replica) {
    List<String> arguments =
        new ArrayList<>(
            List.of("replica", replica.path().toString(), "--service", named.service()));
    if (!isBuiltIn(named.service())) {
      arguments.addAll(List.of("--classpath", named.classpath()));
    }
    if (isChange) {
      arguments.add("--change-service");
    }
    if (acceptsFindings) {
      arguments.add(ServiceOptions.ACCEPT_FINDINGS);
    }
    return new ReplicaProcesses.Command(arguments, className(named.service()));
  }

  /**
   * Checks that the class is there and is a service, without running any of its code.
   *
   * @throws IOException with one sentence if it is not
   */
  public void requireLoadable() throws IOException {
    if (!isBuiltIn(named.service())) {
      try (URLClassLoader loader = loader()) {
        load(loader);
      } catch (IllegalArgumentException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  /** Whether it is the user's code, and not one of Lockstep's services. */
  boolean isOwn() {
    return !className(named.service()).startsWith("dev.lockstep.");
  }

  /** Checks the bytecode before a first start, as each replica will, and prints the warnings. */
  void requireDeterministic(PrintWriter out) throws IOException {
    if (!isOwn()) {
      return;
    }
    try (URLClassLoader loader = loader()) {
      List<Finding> findings = ServiceGate.check(Class.forName(named.service(), false, loader));
      Optional<String> refusal = ServiceGate.refusal(findings);
      if (refusal.isPresent() && !acceptsFindings) {
        throw new CommandFailure("nothing was started: " + refusal.get());
      }
      findings.forEach(each -> out.println("WARNING: " + each.text() + "."));
      out.flush();
    } catch (ClassNotFoundException e) {
      throw new IOException("there is no class " + named.service(), e);
    }
  }

  /**
   * A replica of a new instance of the service.
   *
   * @throws IllegalArgumentException with one sentence if there is no such service, or if this
   *     replica must not run it
   */
  ServiceReplica.Builder replica(ReplicaDirectory directory) throws IOException {
    GroupExtension extension = Applications.extension(directory.cluster().parameters());
    extension.checkReplica(directory);
    return builder(
        directory, host -> (Executable & Recoverable) extension.wrap(host, create(host)));
  }

  /** See {@link HistoryReplay#isFrom}. Runs none of the service's code. */
  Optional<Boolean> hasMade(HistoryReplay history) throws IOException {
    try (URLClassLoader loader = loader()) {
      return history.isFrom(Class.forName(className(named.service()), false, loader));
    } catch (ClassNotFoundException e) {
      throw new IOException("there is no class " + named.service(), e);
    }
  }

  /** As a replica that runs this code reports it. Runs none of the service's code. */
  String fingerprint() throws IOException {
    try (URLClassLoader loader = loader()) {
      return HistoryReplay.fingerprint(Class.forName(className(named.service()), false, loader));
    } catch (ClassNotFoundException e) {
      throw new IOException("there is no class " + named.service(), e);
    }
  }

  public Executable create(ServiceHost host) {
    return isBuiltIn(named.service())
        ? Services.create(named.service(), host)
        : loadAnew().create(host);
  }

  /** The command retires the folder itself, to report a failure. */
  private static <S extends Executable & Recoverable> ServiceReplica.Builder builder(
      ReplicaDirectory directory, Function<ServiceHost, S> factory) {
    return ServiceReplica.hosting(
            directory.cluster(), directory.settings(), directory.credentials(), factory)
        .keepingViews(directory.views());
  }

  /** Each instance gets its own loader, which stays open: it may load classes at any time. */
  private ServiceClass loadAnew() {
    ClassLoader loader = loader();
    // The replica's threads inherit it: libraries of the service look for their parts there.
    Thread.currentThread().setContextClassLoader(loader);
    return load(loader);
  }

  private ServiceClass load(ClassLoader loader) {
    String service = named.service();
    try {
      return ServiceClass.of(Class.forName(service, false, loader));
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          "there is no service or class '"
              + service
              + "'; services are "
              + String.join(", ", Services.names())
              + (named.classpath().isEmpty()
                  ? ", and your own class needs --classpath"
                  : ", and --classpath has no such class"),
          e);
    } catch (LinkageError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalArgumentException(
          "class " + service + " cannot be instantiated: " + cause, e);
    }
  }

  private URLClassLoader loader() {
    return ServiceClassLoader.of(named.classpath());
  }
}
