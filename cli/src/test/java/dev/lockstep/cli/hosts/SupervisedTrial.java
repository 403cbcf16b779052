package dev.lockstep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs in the namespaces of {@link SupervisedHostsTest}. Each host has its own {@code /var/lib}.
 * Small scripts stand in for {@code ssh}, {@code sudo} and systemd, and run the unit's command.
 */
final class SupervisedTrial {
  private static final String ON_MACHINE =
      "sudo lockstep roll /var/lib/lockstep --classpath /var/lib/lockstep/bank-2.jar --restart 'systemctl restart lockstep@$REPLICA'";
  private static final String ON_ALL =
      "lockstep roll prod --restart 'ssh $HOST sudo systemctl restart lockstep@$REPLICA'";
  private static final String STATUS = "lockstep status prod";
  private static final String UPGRADE = "lockstep upgrade prod";
  private static final String RESTORE =
      "sudo lockstep restore /var/lib/lockstep-backups/b /var/lib/lockstep --set-aside --forget-later-decisions";

  private static final String SUPERVISOR =
      """
      cd /var/lib
      while true; do
        if [ -e wanted ]; then
          . ./defaults
          NOTIFY_SOCKET=/var/lib/ready %s &
          echo $! > pid
          wait $!
          rm -f pid ready
        fi
        sleep 0.3
      done
      """;

  private static final String SYSTEMCTL =
      """
      cd /var/lib
      rm -f wanted
      [ ! -e pid ] || kill "$(< pid)"
      while [ -e pid ]; do sleep 0.1; done
      [ "$1" != stop ] || exit 0
      touch wanted
      until [ -e ready ]; do sleep 0.1; done
      """;

  private final Hosts hosts;
  private final String manual;
  private final AtomicLong acknowledged = new AtomicLong();
  private volatile boolean isLoaded = true;

  private SupervisedTrial(Path folder) throws Exception {
    hosts = new Hosts(folder, 4);
    manual =
        Stream.of(
                "operate/operating.md",
                "operate/deployment.md",
                "operate/backup.md",
                "upgrading.md")
            .map(page -> read("docs/" + page))
            .collect(Collectors.joining());
  }

  private static String read(String file) {
    try {
      return Files.readString(Installations.ROOT.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void main(String[] arguments) {
    try {
      SupervisedTrial trial = new SupervisedTrial(Path.of(arguments[0]));
      trial.install(Path.of(arguments[2]));
      trial.live();
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /** The command of a unit, for a shell. */
  private static String commandOf(String unit, int host) {
    return read("deploy/systemd/" + unit)
        .replaceFirst("(?s).*\nExecStart=/opt/lockstep/(.*?)\n.*", "/var/lib/installed/$1")
        .replace("%i", "" + host);
  }

  private void install(Path released) throws Exception {
    Installations.lockstep(hosts.file("old"), released);
    Installations.lockstep(hosts.file("new"), Installations.JAR);
    Installations.bank(hosts.file("jars/bank-1.jar"), "amount");
    Installations.bank(hosts.file("jars/bad.jar"), "amount - 1");
    Installations.bank(hosts.file("jars/bank-2.jar"), "Math.min(amount, 1000)");
    Installations.script(hosts.file("bin/sudo"), "exec \"$@\"");
    Installations.script(hosts.file("bin/systemctl"), SYSTEMCTL);
    Installations.script(
        hosts.file("bin/systemd-notify"), "[ \"$1\" != --ready ] || touch \"$NOTIFY_SOCKET\"");
    Installations.script(
        hosts.file("bin/ssh"),
        "PATH=/var/lib/installed/bin:$PATH exec nsenter -n -m -t \"$(< '%s'/$1.pid)\" sh -ec \"${*:2}\""
            .formatted(hosts.file("")));
    shell("old/bin/lockstep init prod --host-list host-0.test,host-1.test,host-2.test,host-3.test");
    for (int host = 0; host < 4; host++) {
      Installations.script(
          hosts.file("supervisor-" + host),
          SUPERVISOR.formatted(commandOf("lockstep@.service", host)));
      shell(
          """
          mkdir -p m%1$d/lockstep m%1$d/lockstep-backups
          cp prod/cluster.yaml jars/bank-1.jar m%1$d/lockstep
          mv prod/replica-%1$d m%1$d/lockstep
          ln -s "$PWD/old" m%1$d/installed
          echo 'LOCKSTEP_OPTIONS="--service com.example.BankService --classpath /var/lib/lockstep/bank-1.jar"' > m%1$d/defaults
          touch m%1$d/wanted
          """
              .formatted(host));
      String boot =
          "mount --bind m%d /var/lib; echo $$ > %s.pid; exec ./supervisor-%1$d"
              .formatted(host, Hosts.name(host));
      hosts.start(host, List.of("unshare", "--mount", "sh", "-ec", prelude() + boot));
    }
  }

  private String prelude() {
    return "cd '%s'; export PATH=\"$PWD/bin:$PWD/new/bin:$PATH\" JAVA_HOME='%s' LOCKSTEP_JAVA_OPTS='-Xmx400m %s'; "
        .formatted(hosts.file(""), System.getProperty("java.home"), Installations.JAVA_OPTIONS);
  }

  private String shell(String script) throws Exception {
    return Hosts.run(Hosts.CLIENT, prelude() + script);
  }

  private static String on(int host, String command) {
    return "ssh " + Hosts.name(host) + " '" + command.replace("'", "'\\''") + "'";
  }

  private String documented(String command) {
    assertThat(manual.contains(command)).as("the manual has: %s", command).isTrue();
    return command;
  }

  private String refused(String script) throws Exception {
    return shell("if " + script + "; then exit 1; fi");
  }

  private String processes() throws Exception {
    return shell("cat m?/pid");
  }

  private void awaitHealth() {
    Await.until(
        "all are healthy",
        () -> shell(documented(STATUS) + " || true").contains("4 of 4 replicas healthy"));
  }

  private ServiceProxy connect() throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(hosts.file("prod/client"))).build();
  }

  private Void deposit() throws Exception {
    try (ServiceProxy bank = connect()) {
      while (isLoaded) {
        assertThat(new String(bank.invokeOrdered(new byte[] {'1'}), UTF_8))
            .isEqualTo("" + (acknowledged.get() + 1));
        acknowledged.incrementAndGet();
        Thread.sleep(50);
      }
    }
    return null;
  }

  private void step(String done) {
    Await.more("writes", 10, acknowledged::get);
    System.out.println(done + ", after " + acknowledged + " writes");
  }

  private void live() throws Exception {
    awaitHealth();
    FutureTask<Void> load = new FutureTask<>(this::deposit);
    new Thread(load).start();
    assertThat(shell(STATUS))
        .containsPattern(
            "Lockstep 0.6.0-SNAPSHOT( \\(commit \\w+\\))? runs on replicas 0, 1, 2, 3");
    step("status shows release 0.6");
    upgrade();
    deploy();
    keepTheQuorum();

    long before = acknowledged.get();
    shell(on(2, "LOCKSTEP_KEEP_BACKUPS=7; " + commandOf("lockstep-backup@.service", 2)));
    long after = acknowledged.get() + 1;
    step("backed up");
    isLoaded = false;
    load.get();
    restore();
    try (ServiceProxy bank = connect()) {
      assertThat(Long.parseLong(new String(bank.invokeOrdered(new byte[0]), UTF_8)))
          .isBetween(before, after);
    }
    System.out.println("restored; no call of " + acknowledged + " had failed");
  }

  private void upgrade() throws Exception {
    assertThat(refused(documented(UPGRADE) + " --yes"))
        .contains("replicas [0, 1, 2, 3] do not run");
    for (int host = 0; host < 4; host++) {
      shell(
          "ln -sfn \"$PWD/new\" m%1$d/installed; echo LOCKSTEP_OPTIONS= > m%1$d/defaults"
              .formatted(host));
    }
    shell(on(2, "lockstep backup /var/lib/lockstep/replica-2 /var/lib/lockstep-backups/before"));
    shell(documented(ON_ALL));
    assertThat(refused(UPGRADE)).contains("cannot be undone");
    assertThat(shell(UPGRADE + " --yes")).contains("complete");
    assertThat(shell(UPGRADE))
        .contains("rules version " + RulesVersion.NEWEST)
        .doesNotContain("0.6.0");
    step("upgraded");
  }

  private void deploy() throws Exception {
    String before = processes();
    shell("for m in m?; do cp jars/bad.jar jars/bank-2.jar $m/lockstep; done");
    assertThat(refused(on(0, ON_MACHINE.replace("bank-2", "bad")))).contains("nothing was changed");
    assertThat(processes()).isEqualTo(before);
    step("a bad jar is refused");
    for (int host = 0; host < 4; host++) {
      shell(on(host, documented(ON_MACHINE)));
    }
    assertThat(shell("cat m?/lockstep/replica-?/data/service.yaml"))
        .contains("bank-2")
        .doesNotContain("bank-1");
    awaitHealth();
    assertThat(shell(STATUS)).containsPattern("Service code .* runs on replicas \\[0, 1, 2, 3]");
    step("a good jar runs");
  }

  private void keepTheQuorum() throws Exception {
    shell(on(3, "systemctl stop lockstep@3"));
    String before = processes();
    assertThat(refused(STATUS)).contains("3 of 4 replicas healthy", "Members to spare: 0");
    assertThat(refused(ON_ALL)).contains("is not restarted", "[3]");
    assertThat(refused(on(0, ON_MACHINE))).contains("is not restarted", "[3]");
    assertThat(refused(on(1, documented("lockstep may-stop /var/lib/lockstep"))))
        .contains("must not stop");
    assertThat(processes()).isEqualTo(before);
    shell(on(3, "systemctl start lockstep@3"));
    shell(on(1, documented("lockstep may-stop /var/lib/lockstep --wait 10m")));
    step("with one replica down, no second one was stopped");
  }

  private void restore() throws Exception {
    for (int host = 0; host < 4; host++) {
      shell(on(host, "systemctl stop lockstep@" + host));
      shell("cp -rH m2/lockstep-backups/replica-2/latest m" + host + "/lockstep-backups/b");
    }
    String join = shell(on(0, documented(RESTORE))).replaceFirst("(?s).*( --join \\w+).*", "$1");
    for (int host = 1; host < 4; host++) {
      shell("cp m0/lockstep/cluster.yaml m" + host + "/lockstep; " + on(host, RESTORE + join));
    }
    shell("cp m0/lockstep/cluster.yaml m0/lockstep/views prod");
    for (int host = 0; host < 4; host++) {
      // The first ones return without a quorum.
      shell(on(host, "systemctl start lockstep@" + host));
    }
    awaitHealth();
  }
}
