package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.PidFile;
import dev.lockstep.protocol.client.ClientConfig.Timing;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Groups of real processes that change while clients use them. */
@Timeout(value = 500, unit = TimeUnit.SECONDS)
@Tag("integration")
class ViewCommandTest {
  @TempDir private Path folder;
  private final List<ServiceProxy> proxies = new ArrayList<>();

  private String cluster() {
    return folder.resolve("cluster").toString();
  }

  private static String does(String... arguments) {
    Commands.Output done = Commands.run(arguments);
    assertThat(done.err()).isEmpty();
    assertThat(done.code()).as(done.out()).isZero();
    return done.out();
  }

  private ServiceProxy client(String name) throws Exception {
    return client(name, 60);
  }

  private ServiceProxy client(String name, int patienceSeconds) throws Exception {
    ClientDirectory client = ClusterDirectory.open(folder.resolve("cluster")).issueClient(name);
    Timing timing =
        client.settings().timing().withCallTimeout(TimeUnit.SECONDS.toMicros(patienceSeconds));
    ServiceProxy proxy =
        ServiceProxy.builder(client.cluster(), client.credentials())
            .views(client.views())
            .settings(new ClientSettings(timing, client.settings().queuedCalls()))
            .build();
    proxies.add(proxy);
    return proxy;
  }

  @BeforeEach
  void start() throws Exception {
    int base = TestGroup.freePorts();
    does("init", cluster(), "--base-port", "" + base, "--durability", "memory");
    does("up", cluster(), "--timeout", "150");
  }

  @AfterEach
  void end() {
    proxies.forEach(ServiceProxy::close);
    Commands.run("down", cluster());
  }

  private void endsByItself(int replica) throws Exception {
    Path left = folder.resolve("cluster/replica-" + replica + "/replica.pid");
    Optional<ProcessHandle> process = new PidFile(left).process();
    if (process.isPresent()) {
      process.get().onExit().get(60, TimeUnit.SECONDS);
    }
  }

  /** What a client that was not there meanwhile and one that only watched see is the same. */
  @Test
  @Tag("slow")
  void allReplicasAreReplacedUnderLoad() throws Exception {
    ServiceProxy asleep = client("asleep");
    MapWorkload load =
        new MapWorkload("view", List.of(client("a"), client("b"), client("c"), client("d")));
    try (load) {
      load.start(100, 50_000);
      assertThat(does("view", cluster(), "--timeout", "120", "replace", "0", "1", "2", "3"))
          .contains("replicas [4, 5, 6, 7], 1 may be faulty");
      for (int left = 0; left < 4; left++) {
        endsByItself(left);
      }
      load.stop();
    }
    assertThat(load.withoutResult()).isZero();
    assertThat(load.verdict(asleep)).isEmpty();
    assertThat(load.loss(client("late"))).isEmpty();
    assertThat(does("status", cluster())).contains("4 of 4 replicas healthy");
    assertThat(does("view", cluster(), "history")).contains("view 8", "[4, 5, 6, 7]");
    for (int joined = 4; joined < 8; joined++) {
      killed(joined);
    }
    does("up", cluster(), "--timeout", "150", "--service", "map");
    assertThat(load.loss(client("after"))).isEmpty();
    assertThat(Commands.run("down", cluster()).out())
        .contains("replica 7: ended")
        .doesNotContain("replica 0");
  }

  /** Seven replicas go on without two of them; then four are enough again, three of them others. */
  @Test
  @Tag("slow")
  void oneFaultBecomesTwoAndOneAgainUnderLoad() throws Exception {
    MapWorkload load =
        new MapWorkload("faults", List.of(client("a"), client("b"), client("c"), client("d")));
    try (load) {
      long began = System.nanoTime();
      load.start(100, 50_000);
      for (int joiner = 4; joiner < 7; joiner++) {
        does("view", cluster(), "--timeout", "120", "add", "--service", "map");
      }
      assertThat(does("view", cluster(), "set-faults", "2"))
          .contains("replicas [0, 1, 2, 3, 4, 5, 6], 2 may be faulty");
      long tolerant = System.nanoTime();

      for (int dead : new int[] {0, 5}) {
        killed(dead);
      }
      Await.more("operations", 500, load.completions()::count);
      does("up", cluster(), "--timeout", "150", "--service", "map");
      long back = System.nanoTime();

      does("view", cluster(), "set-faults", "1");
      assertThat(does("view", cluster(), "remove", "0", "1", "2"))
          .contains("replicas [3, 4, 5, 6], 1 may be faulty");
      for (int left = 0; left < 3; left++) {
        endsByItself(left);
      }
      long ended = System.nanoTime();
      load.stop();
      System.out.printf(
          "[measured] longest gap: %d ms to 7 replicas, %d ms with two killed, %d ms back to 4; %d"
              + " operations%n",
          load.completions().longestGapMillis(began, tolerant),
          load.completions().longestGapMillis(tolerant, back),
          load.completions().longestGapMillis(back, ended),
          load.completions().count());
    }
    assertThat(load.withoutResult()).isZero();
    assertThat(load.verdict(client("late"))).isEmpty();
    assertThat(does("status", cluster())).contains("4 of 4 replicas healthy");
  }

  private void killed(int id) throws Exception {
    ProcessHandle process = replica(id).process().orElseThrow();
    process.destroyForcibly();
    process.onExit().get(60, TimeUnit.SECONDS);
  }

  private LocalReplica replica(int id) throws Exception {
    return new LocalReplica(ReplicaDirectory.open(folder.resolve("cluster/replica-" + id)));
  }

  /** In one group, because starting its processes takes longer than all of this. */
  @Test
  void aRunningGroupIsChanged() throws Exception {
    whatCannotBeIsRefusedInWords();
    anotherReplicaLeads();
    aClientIsRevokedEverywhereAtOnce();
    everybodyHasAnotherPatience();
  }

  private void everybodyHasAnotherPatience() {
    assertThat(Commands.run("view", cluster(), "set-limits", "--clock-bound", "soon").err())
        .contains("--clock-bound is 'soon' but must be a number with the unit");
    assertThat(does("view", cluster(), "set-limits", "--request-timeout", "300ms"))
        .contains("View 4 ");
    assertThat(does("view", cluster(), "show"))
        .contains("clock-bound 500 ms, request-timeout 300 ms");
  }

  private void anotherReplicaLeads() throws Exception {
    assertThat(does("leader", cluster(), "move", "2")).startsWith("Replica 2 leads from instance ");
    assertThat(replica(1).ask().statusOrNull().path("leader").asInt()).isEqualTo(2);
    assertThat(does("leader", cluster(), "move", "--json")).contains("\"leader\" : 3");
    assertThat(replica(1).ask().statusOrNull().path("leader").asInt()).isEqualTo(3);
    assertThat(replica(1).ask().statusOrNull().path("regency").asLong()).isZero();
    assertThat(Commands.run("leader", cluster(), "move", "7").err())
        .startsWith(
            "lockstep: the group refused the change: replica 7 is no member, so it cannot lead");
  }

  /** The others are told by the view alone; so is a client that was away. */
  @Test
  @Tag("slow")
  void aReplicaMoves() throws Exception {
    ServiceProxy asleep = client("asleep");
    int port = TestGroup.freePorts();
    does("down", cluster(), "--replica", "0");
    assertThat(does("view", cluster(), "set-address", "0", "--base-port", "" + port))
        .contains("View 1 ");
    does("up", cluster(), "--timeout", "150");
    does("down", cluster(), "--replica", "1"); // so that replica 0 is needed
    new BftMapList(client("late")).put("greetings", List.of("hello"));
    assertThat(new BftMapList(asleep).get("greetings")).containsExactly("hello");
    assertThat(does("view", cluster(), "show")).contains("0    127.0.0.1:" + (port + 1));
  }

  private void aClientIsRevokedEverywhereAtOnce() throws Exception {
    BftMapList thief = new BftMapList(client("thief", 3));
    BftMapList honest = new BftMapList(client("honest"));
    thief.put("greetings", List.of("hello"));
    assertThat(does("view", cluster(), "revoke", "thief")).contains("View 3 ");
    assertThatThrownBy(() -> thief.put("greetings", List.of("spoilt")))
        .isInstanceOf(InvocationException.class);
    assertThat(honest.get("greetings")).containsExactly("hello");
    assertThat(Commands.run("view", cluster(), "revoke", "nobody").err())
        .contains("'nobody' is not a client identity");
  }

  private void whatCannotBeIsRefusedInWords() {
    Commands.Output refused = Commands.run("view", cluster(), "remove", "3");
    assertThat(refused.code()).isEqualTo(Main.FAILED);
    assertThat(refused.err())
        .startsWith("lockstep: the group refused the change: ")
        .hasLineCount(1);
    assertThat(Commands.run("view", cluster(), "remove", "9").err()).contains("no replica 9");
    assertThat(Commands.run("view", cluster(), "add", "--service", "kv").err())
        .contains("the group runs the service map, not kv");
    assertThat(does("view", cluster(), "show")).contains("4 replicas, of which 1 may be faulty");
  }
}
