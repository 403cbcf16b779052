package dev.lockstep.cli.sql;

import dev.lockstep.cli.InitOptions;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.managers.QuotaOptions;
import dev.lockstep.cli.options.DiskQuota;
import dev.lockstep.cli.options.UnsupportedOptions;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.config.Units;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.server.DatabaseFile;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql init} command. */
@Command(
    name = "init",
    description = {
      "Make a new replicated database: keys, certificates and configuration, in a new folder.",
      "Each replica has a PostgreSQL of its own, which it runs from a local installation or"
          + " reaches at an address. A database that is given must be empty, and then"
          + " belongs to its replica."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlInitCommand implements Callable<Integer>, UnsupportedOptions {
  private static final int REPLICAS_MAX = 64;

  private static final int TRANSACTION_BYTES_MIN = 1 << 20;

  /** Half of the largest message between replicas. */
  private static final int TRANSACTION_BYTES_MAX = 32 << 20;

  private static final int BATCH_BYTES = 8 << 20;

  /** The parameter with the locale. Groups without it have C. */
  static final String LOCALE = "lockstep.sql-locale";

  /**
   * The parameter with the version of the SQL rules at the founding. Groups without it need a
   * migration.
   */
  static final String RULES = "lockstep.sql-rules";

  static final String ENGINE = "postgres";

  @Mixin private EngineOption engine;

  @Option(
      names = "--database",
      paramLabel = "URL",
      description =
          "Address of the database of the next replica, like"
              + " jdbc:postgresql://host/lockstep?user=NAME&password=TEXT; once for each replica."
              + " Without it each replica makes its own.")
  private List<String> databases = List.of();

  @Option(
      names = "--faults",
      paramLabel = "F",
      defaultValue = "1",
      description =
          "Number of replicas that may be faulty in any way; there are 3F+1 (default:"
              + " ${DEFAULT-VALUE}).")
  private int faults;

  @Option(
      names = "--transaction-size",
      paramLabel = "SIZE",
      defaultValue = "4MiB",
      description =
          "Limit on the statements and values of one transaction, 1MiB to 32MiB (default:"
              + " ${DEFAULT-VALUE}). It cannot be changed later.")
  private String transactionSize;

  @Option(
      names = "--heavy",
      paramLabel = "ID",
      split = ",",
      description = "Add a spare replica, and give these 2F replicas WHEAT's larger weight.")
  private List<Integer> heavy = List.of();

  @Option(
      names = "--locale",
      paramLabel = "NAME",
      description =
          "How the PostgreSQL servers that replicas make sort text and change its case, like en_US.UTF-8 or C (default: C.UTF-8, which sorts by code point). It cannot be changed later.")
  private String locale;

  @Option(
      names = "--postgresql",
      paramLabel = "VERSION",
      description =
          "The major version of the PostgreSQL servers that replicas make, "
              + PostgresInstallation.SUPPORTED
              + " (default: the newest that is installed here).")
  private Integer postgresql;

  @Option(
      names = "--disk",
      paramLabel = "SIZE",
      description =
          "The disk space of the smallest replica, like 500GiB. The first quota is a twelfth of it, or less below 8GiB (default: the free space here, divided among the replicas).")
  private String disk;

  @Mixin private InitOptions options;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlInitCommand() {}

  @Override
  public Integer call() throws IOException {
    if (faults < 0 || 3 * faults + 1 > REPLICAS_MAX) {
      throw bad("--faults is " + faults + " but must be 0 to " + (REPLICAS_MAX - 1) / 3);
    }
    int count = 3 * faults + (heavy.isEmpty() ? 1 : 2);
    options.refuseWithJoin("--database");
    int hosts = options.hostCount().orElse(count);
    if (hosts != count) {
      throw bad(
          "--host-list names %d machines, but %d replicas are needed to tolerate %d"
              .formatted(hosts, count, faults));
    }
    if (!databases.isEmpty() && (databases.size() != count)) {
      throw bad("--database is given once for each of the " + count + " replicas");
    }
    boolean makesServers = databases.isEmpty();
    if (locale != null && !(locale.matches("C|\\w+\\.(UTF-8|utf8)"))) {
      throw bad("--locale is C or a name like en_US.UTF-8");
    }
    if (postgresql != null && !(makesServers && PostgresInstallation.isSupported(postgresql))) {
      throw bad(
          "--postgresql is "
              + PostgresInstallation.SUPPORTED
              + ", and does not go with --database");
    } else if (postgresql == null && makesServers) {
      postgresql = PostgresInstallation.newest().map(PostgresInstallation::major).orElse(null);
    }
    String chosen = locale != null ? locale : makesServers ? "C.UTF-8" : "C";
    Limits limits = limits();
    long quota = quota(count);
    options.requireStoreOnDisk();
    ClusterDirectory made =
        options.create(
            "sql",
            count,
            (builder, keys) -> {
              if (!chosen.equals("C")) {
                builder.parameter(LOCALE, chosen);
              }
              builder.parameter(RULES, "6");
              weigh(builder.faults(faults).limits(limits).quota(quota));
            });
    SqlClusterFile sql = file(made.cluster());
    for (int id = 0; id < databases.size(); id++) {
      new DatabaseFile(databases.get(id)).write(made.replica(id));
    }
    sql.write(made.path().resolve(SqlClusterFile.NAME));
    print(made, sql);
    if (makesServers && PostgresInstallation.find(postgresql).isEmpty()) {
      spec.commandLine().getErr().println(PostgresInstallation.missing(postgresql));
    }
    return 0;
  }

  private ParameterException bad(String sentence) {
    return new ParameterException(spec.commandLine(), sentence);
  }

  /** PostgreSQL needs half as much again as the store. */
  private long quota(int replicas) throws IOException {
    try {
      return DiskQuota.of(disk, options.directory(), replicas) * 2 / 3 >> 20 << 20;
    } catch (IllegalArgumentException e) {
      throw bad(e.getMessage());
    }
  }

  private void weigh(ClusterConfig.Builder builder) {
    if (!heavy.isEmpty()) {
      builder.weights(
          Weights.of(View.Mode.BYZANTINE, faults, builder.build().view().leaderOrder(), heavy));
    }
  }

  private Limits limits() {
    long bytes = Units.SIZE.parse(transactionSize).orElse(0L);
    if (bytes < TRANSACTION_BYTES_MIN || bytes > TRANSACTION_BYTES_MAX) {
      throw bad(
          "--transaction-size is '"
              + transactionSize
              + "' but must be 1MiB to 32MiB, such as 16MiB");
    }
    Limits defaults = Limits.defaults(View.RequestAuthentication.VOUCHED);
    return new Limits(
        defaults.batchRequests(),
        (int) Math.max(BATCH_BYTES, bytes),
        (int) bytes,
        defaults.sessionWindow(),
        defaults.clientInFlight(),
        defaults.sessionsPerClient(),
        defaults.sessions(),
        defaults.replyCacheBytes(),
        defaults.sessionTimeoutMicros(),
        defaults.openBoundMicros(),
        defaults.clockBoundMicros(),
        defaults.authentication());
  }

  private SqlClusterFile file(ClusterConfig cluster) {
    return new SqlClusterFile(
        ENGINE,
        postgresql,
        cluster.members().stream()
            .map(member ->
                new SqlClusterFile.Session(
                    member.id(), member.host(), member.peerPort() + SessionMessage.PORT_OFFSET))
            .toList());
  }

  private void print(ClusterDirectory made, SqlClusterFile sql) {
    PrintWriter out = spec.commandLine().getOut();
    int count = made.cluster().members().size();
    if (json) {
      Map<String, Object> summary = new LinkedHashMap<>();
      summary.put("engine", sql.engine());
      summary.put("replicas", count);
      summary.put("faults", faults);
      summary.put("client", made.firstClient().toString());
      summary.put("url", "jdbc:lockstep:" + made.path());
      Json.print(out, summary);
      return;
    }
    out.printf(
        "A database on %d %s with PostgreSQL, of which %d may crash, lie or be taken over.%n",
        count, count == 1 ? "replica" : "replicas", faults);

    out.printf("  lockstep sql up %s       starts the replicas%n", made.path());
    out.printf("  lockstep sql shell %s    a prompt%n", made.path());
    out.printf(
        "  jdbc:lockstep:%s         for programs%n", made.path().toAbsolutePath().normalize());
    out.printf(
        "Its quota is %s; 'lockstep quota %s SIZE' changes it.%n",
        QuotaOptions.format(ReservedParameters.quota(made.cluster().parameters()).orElseThrow()),
        made.path());
    if (options.ownersManage()) {
      out.printf(
          "A change of the group needs the approval of %d owners.%n",
          made.cluster().managers().needed());
    } else {
      out.printf(
          "The key in %s/ changes the group; keep it safe.%n", made.path().resolve("manager"));
    }
    out.flush();
  }

  @Override
  public Set<String> unsupportedOptions() {
    return Set.of("--store");
  }
}
