package dev.lockstep.cli.cluster;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.Text;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.services.Services;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that say what is replicated, and what applies when they are left out. */
public final class ServiceOptions {
  static final String ACCEPT_FINDINGS = "--accept-findings";

  static final String FIRST_CLASSPATH = "--first-classpath";
  private static final String FOR_NEW_GROUPS = "map";

  @Option(
      names = "--service",
      paramLabel = "NAME|CLASS",
      description =
          "The service: map, kv, counter, echo, or the name of a class (default: the"
              + " one recorded with the data; map in a new group on one machine).")
  private String service;

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description = "The class path of that class (default: the one recorded with the data).")
  private String classpath;

  @Option(
      names = "--change-service",
      description =
          "Run --service although the data belongs to another one, for instance after its class was"
              + " renamed. It must read the old checkpoints and commands, or the data is lost.")
  private boolean change;

  @Option(
      names = ACCEPT_FINDINGS,
      description =
          "Run new code although the check of its bytecode finds that replicas could get different"
              + " data. Prefer to mark harmless places with @Deterministic.")
  private boolean acceptsFindings;

  /** Made by picocli. */
  ServiceOptions() {}

  /**
   * The service for a replica: the one that it has run, else that of the replicas beside it.
   *
   * @throws IOException with one sentence if the options name another one, or none is known
   */
  ChosenService choose(LocalReplica replica) throws IOException {
    Optional<String> fixed = Applications.extension(replica.directory().cluster()).service();
    if (fixed.isPresent()) {
      if (service != null && !service.equals(fixed.get())) {
        throw new IOException("this group runs " + fixed.get() + "; leave --service out");
      }
      return chosen(fixed.get(), "");
    }
    Optional<ServiceRecord> own = replica.service();
    if (own.isPresent()) {
      return choose(List.of(own.get()), "the data of replica " + replica.id() + " belongs to");
    }
    List<LocalReplica> others = LocalReplicas.beside(replica);
    Optional<ChosenService> chosen = chooseLike(others);
    if (chosen.isPresent()) {
      return chosen.get();
    }
    Optional<ServiceRecord> last = ServiceRecord.read(replica.folder());
    if (last.isPresent() && !last.get().service().equals(FOR_NEW_GROUPS)) {
      throw new IOException(
          "%s has run the service %s, but its data has no record of the group's service; mount its volume, or give --service if the data is lost"
              .formatted(replica.folder(), Text.printable(last.get().service())));
    }
    boolean isNewGroup =
        replica.isNew() && replica.directory().cluster().domains().restored().isEmpty();
    for (LocalReplica other : others) {
      isNewGroup &= other.isNew();
    }
    if (!isNewGroup) {
      throw new IOException(
          replica.folder()
              + " has no record of the group's service, and a wrong one would damage the"
              + " data; give --service once, and it is recorded");
    }
    if (mayHaveOtherMachines(replica)) {
      throw new IOException(
          replica.folder()
              + " is new, and the group has other machines, which may run any service; give their --service once, such as --service map, and it is recorded");
    }
    return chosen(FOR_NEW_GROUPS, "");
  }

  /** The service for a backup with this record. */
  ChosenService chooseFor(ServiceRecord recorded) throws IOException {
    return choose(List.of(recorded), "the backup belongs to");
  }

  /** Whether the options name code. */
  boolean isGiven() {
    return service != null || classpath != null;
  }

  /**
   * A folder that was copied to each machine as a whole has unused copies of the other replicas.
   */
  private static boolean mayHaveOtherMachines(LocalReplica replica) throws IOException {
    ClusterConfig cluster = replica.directory().cluster();
    return LocalReplicas.beside(replica).size() + 1 < cluster.view().size()
        || cluster.members().stream().map(ClusterConfig.Member::host).distinct().count() > 1;
  }

  /** For a group with {@link NodeProcesses}, whose service is not the operator's choice. */
  static void refuseAll(CommandSpec command) {
    for (String option :
        List.of(
            "--service",
            "--classpath",
            FIRST_CLASSPATH,
            "--change-service",
            "--accept-changed-results",
            ACCEPT_FINDINGS)) {
      if (command.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(
            command.commandLine(),
            "This group runs its application's own service; leave " + option + " out");
      }
    }
  }

  /**
   * The service for a replica that has no data yet.
   *
   * @return empty if neither the options nor the other replicas name one
   * @throws IOException with one sentence if they name different ones
   */
  public Optional<ChosenService> chooseLike(List<LocalReplica> others) throws IOException {
    List<ServiceRecord> known = new ArrayList<>();
    for (LocalReplica other : others) {
      other.service().ifPresent(known::add);
    }
    if (known.isEmpty()) {
      return Optional.ofNullable(service).map(name -> chosen(shortName(name), ""));
    }
    return Optional.of(choose(known, "the group runs"));
  }

  private ChosenService choose(List<ServiceRecord> known, String subject) throws IOException {
    List<String> names = known.stream().map(each -> shortName(each.service())).distinct().toList();
    String all = Text.printable(String.join(" and ", names));
    if (service == null && names.size() > 1) {
      throw new IOException(subject + " " + all + "; choose one with --service");
    }
    String name = service == null ? names.get(0) : shortName(service);
    if (!names.contains(name) && !change) {
      throw new IOException(
          "%s the service %s, not %s; leave --service out, or add --change-service if %s can take over that data"
              .formatted(subject, all, name, name));
    }
    String recorded =
        known.stream()
            .filter(each -> each.service().equals(name) && !each.classpath().isEmpty())
            .map(ServiceRecord::classpath)
            .findFirst()
            .orElse("");
    return chosen(name, recorded);
  }

  private ChosenService chosen(String name, String recordedClasspath) {
    String places = classpath == null ? recordedClasspath : ChosenService.absolute(classpath);
    return new ChosenService(
        new ServiceRecord(name, ChosenService.isBuiltIn(name) ? "" : places),
        change,
        acceptsFindings);
  }

  /** A built-in service has one name, also when it is given by its class. */
  private static String shortName(String service) {
    return ChosenService.isBuiltIn(service)
        ? service
        : Services.names().stream()
            .filter(name -> ChosenService.className(name).equals(service))
            .findFirst()
            .orElse(service);
  }
}
