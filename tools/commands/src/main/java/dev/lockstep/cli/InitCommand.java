package dev.lockstep.cli;

import dev.lockstep.cli.access.AccessText;
import dev.lockstep.cli.managers.QuotaOptions;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.DiskQuota;
import dev.lockstep.cli.options.UnsupportedOptions;
import dev.lockstep.cli.view.WeightsCommand;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.config.Units;
import dev.lockstep.launch.JavaOptions;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep init} command. */
@Command(
    name = "init",
    description = {
      "Create a cluster's configuration, keys and certificates in a new folder.",
      "The folder holds cluster.yaml, which is public, and a folder for each replica, for a first"
          + " client, and for the authority that certifies clients. A replica on a machine of its"
          + " own needs its folder there, and cluster.yaml beside it. Nothing that exists is"
          + " overwritten."
    },
    footer =
        "%nThe first port of a replica is for peers, the next for clients, and the next for the admin endpoint.",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public class InitCommand implements Callable<Integer>, UnsupportedOptions {
  /** A state quota is this part of the heap. */
  public static final int HEAP_PER_QUOTA = ReservedParameters.HEAP_PER_QUOTA;

  /** No replica runs in less. */
  public static final long LEAST_HEAP_BYTES = 64 << 20;

  private static final int DEFAULT_FAULTS = 1;
  private static final int MAX_REPLICAS = 64;

  /** Room for a member's address, keys and approval in a view change. */
  private static final int CHANGE_BYTES_PER_MEMBER = 512;

  /** A request must fit the default {@code budgets.peer-bytes} of each replica, 8 MiB. */
  private static final int MAX_REQUEST_BYTES = 7 << 20;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "Number of replicas (default: the fewest that tolerate the faults, and one more with --heavy).")
  private Integer replicas;

  @Option(
      names = "--faults",
      paramLabel = "F",
      description =
          "Number of replicas that may be faulty (default: as many as the replicas allow).")
  private Integer faults;

  @Option(
      names = "--crash-only",
      description = "Replicas may crash but never lie: 2F+1 of them are enough, not 3F+1.")
  private boolean crashOnly;

  @Option(names = "--heavy", paramLabel = "ID", split = ",", description = WeightsCommand.HEAVY)
  private List<Integer> heavy = new ArrayList<>();

  @Mixin private InitOptions options;

  @Option(
      names = "--window",
      paramLabel = "W",
      defaultValue = "8",
      description =
          "Consensus instances that may be open concurrently (default: ${DEFAULT-VALUE}).")
  private int window;

  @Option(
      names = "--parameter",
      paramLabel = "KEY=VALUE",
      description = "A parameter for the service, which cannot be changed later. May be repeated.")
  private List<String> parameters = new ArrayList<>();

  @Option(
      names = "--request-bytes",
      paramLabel = "SIZE",
      description = "The largest command, like 2MiB, up to 7MiB (default: 100000 bytes).")
  private String requestBytes;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description =
          "The heap of the smallest replica, like 4GiB, to which the first state quota is fitted. The new replica folders remember it. Without it, the quota is 16MiB, which 'up' raises. An application's own 'init' fits it to this command's heap.")
  private String heap;

  @Option(
      names = "--disk",
      paramLabel = "SIZE",
      description =
          "With --store disk: the disk space of the smallest replica, like 500GiB. The first state quota is an eighth of it, or less below 8GiB (default: the free space here, divided among the replicas).")
  private String disk;

  @Option(
      names = "--ledger",
      description = "Record every command and result in a ledger that gives verifiable receipts.")
  private boolean ledger;

  @Option(names = "--signed", description = "Clients sign every request.")
  private boolean signed;

  @Option(names = "--open", description = "Anybody may be a client. For experiments.")
  private boolean open;

  @Option(
      names = "--no-tls",
      description = "Turn off encryption and authentication. For experiments.")
  private boolean noTls;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "lockstep",
      description = "A name for the cluster (default: ${DEFAULT-VALUE}).")
  private String name;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;
  private final Map<String, String> fixed;

  /** Made by picocli. */
  InitCommand() {
    this(Map.of(), null);
  }

  /**
   * For the {@code init} of an application whose groups the core commands run.
   *
   * @param fixed parameters that its groups always have
   * @param requestBytes the default of that option, or null
   */
  protected InitCommand(Map<String, String> fixed, String requestBytes) {
    this.fixed = fixed;
    this.requestBytes = requestBytes;
  }

  @Override
  public Integer call() throws IOException {
    ClusterDirectory made = create();
    if (heap != null) {
      for (Path replica : made.replicas()) {
        JavaOptions.ofHeap(heapBytes().orElseThrow()).write(replica);
      }
    }
    afterCreate(made);
    if (json) {
      Json.print(spec.commandLine().getOut(), summary(made));
    } else {
      print(made);
    }
    return 0;
  }

  private ClusterDirectory create() throws IOException {
    options.refuseWithJoin("--replicas");

    if (canStoreOnDisk()) {
      options.allowStoreOnDisk();
    }
    int count = options.joins() ? 0 : count(mode());
    Map<String, String> quota = quota(options.joins() ? options.owners().size() : count);
    return options.create(
        name,
        count,
        (builder, keys) -> {
          configure(builder, quota);
          check(builder.build(), options.durability());
        });
  }

  /** A new set, to which an application adds what its {@link #check} refuses. */
  @Override
  public Set<String> unsupportedOptions() {
    Set<String> names = new HashSet<>(canStoreOnDisk() ? List.of() : List.of("--store", "--disk"));
    if (fixed.containsKey(GroupExtension.LEDGER)) {
      names.addAll(List.of("--crash-only", "--durability"));
    } else if (!fixed.isEmpty() && !Applications.extension(fixed).fitsInLedger()) {
      names.add("--ledger");
    }
    return names;
  }

  /** The version of the application's service in a new group. */
  protected int firstServiceVersion() {
    return 1;
  }

  /** How long all replicas of a new group wait for a leader; zero leaves it to each replica. */
  protected Duration firstRequestTimeout() {
    return Duration.ZERO;
  }

  /** Lets an application add its own files. */
  protected void afterCreate(ClusterDirectory made) throws IOException {}

  /** Lets an application refuse a cluster before it is written, by IllegalArgumentException. */
  protected void check(ClusterConfig cluster, Durability durability) {}

  /**
   * The parameters that bound the state of a group whose replicas have this heap, if it is known.
   */
  protected Map<String, String> firstQuota(OptionalLong heapBytes) {
    long quota =
        heapBytes.isPresent()
            ? heapBytes.getAsLong() / HEAP_PER_QUOTA
            : ReservedParameters.QUOTA_FOR_ANY_HEAP;
    return Map.of(ReservedParameters.QUOTA, "" + quota);
  }

  /** Whether {@code --store disk} is allowed. An application's {@code init} must say so itself. */
  protected boolean canStoreOnDisk() {
    return fixed.isEmpty();
  }

  /** The same for a group with its store on disk, where a state of this size has room. */
  protected Map<String, String> firstQuotaOnDisk(long stateBytes) {
    return Map.of(ReservedParameters.QUOTA, "" + stateBytes);
  }

  private Map<String, String> quota(int count) throws IOException {
    if (options.isStoreOnDisk() ? heap != null : disk != null) {
      throw bad("the quota is fitted to --disk with --store disk, and to --heap without it");
    } else if (!options.isStoreOnDisk()) {
      return firstQuota(heapBytes());
    }
    try {
      return firstQuotaOnDisk(DiskQuota.of(disk, options.directory(), count));
    } catch (IllegalArgumentException e) {
      throw bad(e.getMessage());
    }
  }

  /** Tells the user of the first quota, and how to change it. */
  protected String describeQuota(String size) {
    return "%s starts with a state quota of %s; 'lockstep quota DIR SIZE' changes it."
        .formatted(options.isStoreOnDisk() ? "The store is on disk, and" : "The service", size);
  }

  private OptionalLong heapBytes() {
    if (heap == null) {
      return OptionalLong.empty();
    }
    long bytes = Units.SIZE.parse(heap).orElse(0L);
    if (bytes < LEAST_HEAP_BYTES) {
      throw bad(
          "--heap is '" + Text.printable(heap) + "' but must be a size like 4GiB, at least 64MiB");
    }
    return OptionalLong.of(bytes);
  }

  private View.Mode mode() {
    return crashOnly ? View.Mode.CRASH : View.Mode.BYZANTINE;
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  private int count(View.Mode mode) {
    if (options.hostCount().isPresent()) {
      int hosts = options.hostCount().getAsInt();
      if (replicas != null && replicas != hosts) {
        throw bad("--replicas is " + replicas + " but --host-list names " + hosts + " machines");
      }
      return hosts;
    }
    int perFault = mode == View.Mode.BYZANTINE ? 3 : 2;
    if (faults != null && (faults < 0 || faults > MAX_REPLICAS)) {
      throw bad("--faults is " + faults + " but must be 0 to " + MAX_REPLICAS);
    }
    int count =
        replicas != null
            ? replicas
            : perFault * (faults == null ? DEFAULT_FAULTS : faults) + (heavy.isEmpty() ? 1 : 2);
    if (count < 1 || count > MAX_REPLICAS) {
      throw bad(
          replicas != null
              ? "--replicas is " + count + " but must be 1 to " + MAX_REPLICAS
              : "--faults is "
                  + faults
                  + " but that needs "
                  + count
                  + " replicas, and there are at most "
                  + MAX_REPLICAS);
    }
    return count;
  }

  private void configure(ClusterConfig.Builder builder, Map<String, String> quota) {
    builder.mode(mode()).window(window).limits(limits()).tls(!noTls);
    if (faults != null) {
      builder.faults(faults);
    }
    if (open) {
      builder.open();
    }
    if (!heavy.isEmpty()) {
      weigh(builder);
    }
    Map<String, String> named = new HashMap<>(fixed);
    if (ledger) {
      named.put(GroupExtension.LEDGER, "1");
    }
    for (String parameter : parameters) {
      String[] pair = parameter.split("=", 2);
      if (pair.length < 2) {
        throw bad("--parameter is '" + Text.printable(parameter) + "' but must be KEY=VALUE");
      }
      if (named.put(pair[0], pair[1]) != null) {
        throw bad("--parameter names " + pair[0] + " twice");
      }
    }
    if (named.containsKey(ReservedParameters.RULES)
        || named.containsKey(ReservedParameters.LATER_RULES)
        || named.containsKey(ReservedParameters.RULES_VERSION)) {
      throw bad("--parameter cannot name " + ReservedParameters.RULES);
    }
    if (named.containsKey(ReservedParameters.STORE)) {
      throw bad("--parameter cannot name " + ReservedParameters.STORE + "; use --store");
    }
    if (firstServiceVersion() > 1) {
      named.putIfAbsent(ReservedParameters.SERVICE_VERSION, "" + firstServiceVersion());
    }
    quota.forEach(named::putIfAbsent);
    if (named.containsKey(GroupExtension.LEDGER)
        && (crashOnly || options.durability() != Durability.DURABLE)) {
      throw bad("a ledger needs a Byzantine group with durability 'durable': no other one signs");
    }
    // Refuses parameters with which no replica would start.
    builder.accessRules(Applications.extension(named).foundingRules(named));
    named.forEach(builder::parameter);
  }

  private void weigh(ClusterConfig.Builder builder) {
    View equal = builder.build().view();
    builder.weights(Weights.of(equal.mode(), equal.faults(), equal.leaderOrder(), heavy));
  }

  private Limits limits() {
    LimitsBuilder limits = LimitsBuilder.defaults().requestTimeout(firstRequestTimeout());
    if (signed) {
      limits.authentication(View.RequestAuthentication.SIGNED);
    }
    if (requestBytes != null) {
      long bytes = Units.SIZE.parse(requestBytes).orElse(0L);
      if (bytes < 1 || bytes > MAX_REQUEST_BYTES) {
        throw bad(
            "--request-bytes is '"
                + Text.printable(requestBytes)
                + "' but must be a size like 500KiB, from 1 byte to 7MiB");
      }
      limits.requestBytes((int) bytes);
    }
    return limits.build();
  }

  private static Map<String, Object> summary(ClusterDirectory made) {
    ClusterConfig cluster = made.cluster();
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("name", cluster.name());
    summary.put("id", cluster.id());
    summary.put("mode", cluster.mode() == View.Mode.CRASH ? "crash" : "byzantine");
    summary.put("faults", cluster.faults());
    summary.put("window", cluster.window());
    summary.put("rules", cluster.view().rulesVersion());
    summary.put("cluster", made.clusterFile().toString());
    summary.put("client", made.firstClient().toString());
    List<Map<String, Object>> replicas = new ArrayList<>();
    for (ClusterConfig.Member member : cluster.members()) {
      Map<String, Object> replica = new LinkedHashMap<>();
      replica.put("id", member.id());
      replica.put("host", member.host());
      replica.put("peer_port", member.peerPort());
      replica.put("client_port", member.clientPort());
      replica.put("directory", made.replica(member.id()).toString());
      replicas.add(replica);
    }
    summary.put("replicas", replicas);
    return summary;
  }

  private void print(ClusterDirectory made) {
    ClusterConfig cluster = made.cluster();
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "Cluster %s: %d replicas, of which %d may %s.%n",
        cluster.name(),
        cluster.members().size(),
        cluster.faults(),
        cluster.mode() == View.Mode.CRASH ? "crash" : "crash, lie or be taken over");
    Map<String, String> rows = new LinkedHashMap<>();
    rows.put(made.clusterFile().toString(), "the cluster, public");
    for (ClusterConfig.Member member : cluster.members()) {
      rows.put(
          options.joins() ? "replica " + member.id() : made.replica(member.id()) + "/",
          member.host() + ", ports " + member.peerPort() + " and " + member.clientPort());
    }
    rows.put(made.firstClient() + "/", "a first client");
    if (Files.exists(made.path().resolve("authority"))) {
      rows.put(made.path().resolve("authority") + "/", "certifies clients; keep it safe");
    }
    if (!options.ownersManage()) {
      rows.put(made.path().resolve("manager") + "/", "changes the group; keep it safe");
    }
    int width = rows.keySet().stream().mapToInt(String::length).max().orElse(0);
    rows.forEach(
        (path, what) -> out.println("  " + path + " ".repeat(width - path.length() + 2) + what));
    if (options.ownersManage()) {
      out.printf("A change needs the approval of %d owners.%n", cluster.managers().needed());
      AccessText.organisations(cluster.access()).forEach(out::println);
    }
    if (!heavy.isEmpty() && !spec.commandLine().getParseResult().hasMatchedOption("--window")) {
      out.println(
          "Between distant sites, --window 32 gives lower latency under load. It cannot be changed later.");
    }
    ReservedParameters.quota(cluster.parameters())
        .ifPresent(bytes -> out.println(describeQuota(QuotaOptions.format(bytes))));
    int changeBytes = CHANGE_BYTES_PER_MEMBER * (cluster.members().size() + 1);
    if (cluster.limits().requestBytes() < changeBytes) {
      out.printf(
          "WARNING: --request-bytes may be too small for changes of the members, and cannot be raised later; use at least %d.%n",
          changeBytes);
    }
    if (cluster.faults() == 0) {
      out.printf(
          "WARNING: this group stalls when any of its replicas is down; use at least %d.%n",
          cluster.mode() == View.Mode.CRASH ? 3 : 4);
    }
    if (cluster.isOpen() || !cluster.tls()) {
      out.println(
          "WARNING: "
              + (cluster.isOpen() ? "anybody may be a client of this cluster. " : "")
              + (cluster.tls() ? "" : "Connections are neither authenticated nor encrypted. ")
              + "For experiments only.");
    }
    out.flush();
  }
}
