package dev.lockstep.cli;

import dev.lockstep.cli.options.RulesOption;
import dev.lockstep.cli.options.StoreKind;
import dev.lockstep.config.Authorities;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.Owner;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Names;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.storage.rolling.DiskIndexes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The picocli mixin of {@code init} commands. It writes a cluster with new replicas, or with {@code
 * --join} a cluster of replicas whose owners made their own keys.
 */
@NullMarked
public final class InitOptions extends PlacementOptions {
  private static final String FOUNDER = "founder";
  private static final int DEFAULT_BASE_PORT = 7000;

  @Option(
      names = "--join",
      paramLabel = "FILE",
      split = ",",
      description =
          "Form the cluster from the public.yaml files that 'lockstep"
              + " replica-keygen' wrote, possibly on other machines.")
  private @Nullable List<Path> join;

  @Mixin private RulesOption rules;

  /** Who may change the group. */
  private enum Managers {
    SINGLE,
    MEMBERS
  }

  @Option(
      names = "--managers",
      paramLabel = "single|members",
      defaultValue = "single",
      description =
          "Who may change the group. single: one new key; members: all but F of the owners of the"
              + " replicas in --join (default: ${DEFAULT-VALUE}). Required if those name several organisations.")
  private Managers managers = Managers.SINGLE;

  @Option(
      names = "--admin",
      paramLabel = "ORGANISATION",
      split = ",",
      description =
          "With --managers members: an organisation that may give the role admin, which has all rights (default: none).")
  private List<String> admins = new ArrayList<>();

  @Option(
      names = "--store",
      paramLabel = "heap|disk",
      defaultValue = "heap",
      description =
          "Where the service keeps its state. disk needs a service that uses the sorted store, as kv does (default: ${DEFAULT-VALUE}).")
  private StoreKind store = StoreKind.HEAP;

  private boolean allowsDisk;

  /** Called by picocli. */
  public InitOptions() {
    super(DEFAULT_BASE_PORT);
  }

  /** Says that the command's service can keep its state on disk. Otherwise that is refused. */
  public void allowStoreOnDisk() {
    allowsDisk = true;
  }

  /** Says that it always does, so that there is no choice. */
  public void requireStoreOnDisk() {
    if (spec.commandLine().getParseResult().hasMatchedOption("--store")) {
      throw bad("'" + spec.qualifiedName() + "' always stores on disk; leave out --store");
    }
    allowsDisk = true;
    store = StoreKind.DISK;
  }

  /** Whether {@code --store disk} is given. */
  public boolean isStoreOnDisk() {
    return store == StoreKind.DISK;
  }

  /** Whether the replicas exist already, so that their folders are not written. */
  public boolean joins() {
    return join != null;
  }

  /** Whether the owners of the replicas are the managers, and not one new key. */
  public boolean ownersManage() {
    return managers == Managers.MEMBERS;
  }

  /** The owners of the replicas in {@code --join}; empty without that option. */
  List<Owner> owners() throws IOException {
    List<Owner> owners = new ArrayList<>();
    for (Path file : join == null ? List.<Path>of() : join) {
      owners.addAll(Owner.read(file));
    }
    return owners;
  }

  /** Refuses options of the command that only apply to new replicas, if {@code --join} is given. */
  public void refuseWithJoin(String... options) {
    for (String option : options) {
      if (joins() && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw bad(option + " cannot be combined with --join: the replicas already exist");
      }
    }
  }

  /**
   * Writes the cluster's folder.
   *
   * @param replicas how many to make; ignored with {@code --join}
   * @param settings sets everything but the members and the managers; an {@link
   *     IllegalArgumentException} is reported as bad input
   */
  public ClusterDirectory create(
      String name, int replicas, BiConsumer<ClusterConfig.Builder, ClusterKeys> settings)
      throws IOException {
    if (isStoreOnDisk()) {
      if (!allowsDisk) {
        throw bad(
            "'" + spec.qualifiedName() + "' does not support --store disk; leave that option out");
      }
      DiskIndexes.find().requireUsable(directory());
    }
    List<Owner> owners = owners();
    if (ownersManage() && owners.size() < 2) {
      throw bad("--managers members needs --join with the files of at least 2 replicas");
    }
    if (!spec.commandLine().getParseResult().hasMatchedOption("--managers")
        && owners.stream().filter(Owner::hasChosenName).map(Owner::name).distinct().count() > 1) {
      throw bad(
          "the files name several organisations; add '--managers members' to let them decide"
              + " together, or '--managers single' to give all power to one new key");
    }
    if (!admins.isEmpty() && !ownersManage()) {
      throw bad("--admin needs --managers members; a single owner may give every role");
    }
    List<X509Certificate> here = new ArrayList<>();
    for (Path folder :
        Files.isDirectory(directory()) ? Authorities.folders(directory()) : List.<Path>of()) {
      here.add(Authorities.certificate(folder));
    }
    return write(
        name,
        replicas,
        settings.andThen((builder, keys) -> {
          if (isStoreOnDisk()) {
            builder.parameter(ReservedParameters.STORE, ReservedParameters.DISK);
          }
          if (ownersManage()) {
            builder.managers(Owner.asManagers(owners, builder.build().faults()));
            addOrganisations(builder, owners, here, keys);
          }
        }));
  }

  /** A founder who is none of the owners gets an organisation too, for the first client. */
  private void addOrganisations(
      ClusterConfig.Builder builder,
      List<Owner> owners,
      List<X509Certificate> here,
      ClusterKeys keys) {
    Map<String, List<Owner>> byName =
        owners.stream()
            .collect(Collectors.groupingBy(Owner::name, TreeMap::new, Collectors.toList()));
    byName.forEach((name, own) ->
        builder.organisation(
            name,
            own.stream().map(Owner::authority).filter(Objects::nonNull).toList(),
            own.stream().map(each -> each.replica().id()).toList(),
            rolesOf(name)));
    owners.forEach(builder::sealingKeyOf);
    Set<String> names = new TreeSet<>(byName.keySet());
    if (owners.stream().map(Owner::authority).noneMatch(here::contains)) {
      builder.organisation(
          FOUNDER, List.of(keys.authority().certificate()), List.of(), rolesOf(FOUNDER));
      names.add(FOUNDER);
    }
    if (!names.containsAll(admins)) {
      throw bad("--admin must name some of the organisations " + String.join(", ", names));
    }
  }

  private List<String> rolesOf(String organisation) {
    return admins.contains(organisation) ? List.of(Names.ALL) : Access.SHARED_ROLES;
  }

  private ClusterDirectory write(
      String name, int replicas, BiConsumer<ClusterConfig.Builder, ClusterKeys> settings)
      throws IOException {
    if (join == null) {
      List<String> hosts = hosts(replicas);
      ClusterKeys keys = ClusterKeys.generate(replicas);
      ClusterConfig cluster =
          build(name, builder -> settings.accept(builder.hosts(keys, hosts, basePort()), keys));
      return ClusterDirectory.create(directory(), cluster, keys, durability(), ReplicaLog::create);
    }
    refuseWithJoin("--host-list", "--base-port", "--durability");
    List<ClusterConfig.Member> members = ClusterDirectory.members(join);
    for (ClusterConfig.Member member : members) {
      try {
        Hosts.parse(member.host());
      } catch (IllegalArgumentException e) {
        throw bad("replica " + member.id() + ": " + e.getMessage());
      }
    }
    warnOf(members.stream().map(ClusterConfig.Member::host).toList());
    // These keys have no replicas. They bring the authority and the manager.
    ClusterKeys keys = ClusterKeys.generate(0);
    ClusterConfig cluster =
        build(name, builder -> settings.accept(builder.members(members).local(keys), keys));
    return ClusterDirectory.join(directory(), cluster, keys);
  }

  private ClusterConfig build(String name, Consumer<ClusterConfig.Builder> settings)
      throws IOException {
    rules.check();
    try {
      ClusterConfig.Builder builder =
          ClusterConfig.builder(name).quota(0); // each command fits its own

      settings.accept(builder);
      return builder.build();
    } catch (IllegalArgumentException e) {
      throw bad(String.valueOf(e.getMessage()));
    }
  }
}
