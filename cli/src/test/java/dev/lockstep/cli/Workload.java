package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeQuery;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.map.BftMapList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How a generated sequence founds, writes and reads one application. A write is a number. */
enum Workload {
  KV("init", " --service kv", "kv @g quota %dMiB"),
  LEDGER("init --ledger", " --service kv", "ledger quota @g %dMiB"),
  MAP("init", " --service map", "map @g quota %dMiB") {
    @Override
    void write(TestGroup group, int number) {
      withProxy(group, proxy -> new BftMapList(proxy).put("" + number, List.of()));
    }

    @Override
    Set<Integer> stored(TestGroup group, int below) {
      return withProxy(group, proxy -> numbers(new BftMapList(proxy).keySet().stream()));
    }
  },
  /** Transaction N consumes state N. */
  NOTARY("notary init", "", "notary limits @g --states %d000") {
    @Override
    void write(TestGroup group, int number) {
      group.ok(
          "notary commit @g --timeout 60 --receipt @spend-"
              + number
              + NotaryYearsTest.spend(number, number));
    }

    @Override
    Set<Integer> stored(TestGroup group, int below) {
      return withProxy(
          group,
          proxy -> {
            NotaryClient notary = new NotaryClient(new LedgerClient(proxy));
            return IntStream.range(0, below)
                .filter(state ->
                    notary.consumed(StateRef.parse("%064x:%d".formatted(0, state))).isPresent())
                .boxed()
                .collect(Collectors.toSet());
          });
    }
  },
  ETCD("etcd init", "", "etcd quota @g 6%d000KiB --force") {
    @Override
    void write(TestGroup group, int number) {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("" + number));
      withProxy(
          group,
          proxy ->
              StoreClient.await(new StoreClient(proxy).write(Command.newBuilder().setPut(put))));
    }

    @Override
    Set<Integer> stored(TestGroup group, int below) {
      RangeRequest.Builder digits =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("0"))
              .setRangeEnd(ByteString.copyFromUtf8(":"));
      Command.Builder range =
          Command.newBuilder().setRange(RangeQuery.newBuilder().setRequest(digits));
      return withProxy(
          group,
          proxy ->
              numbers(
                  StoreClient.await(new StoreClient(proxy).read(range))
                      .getRange()
                      .getResponse()
                      .getKvsList()
                      .stream()
                      .map(each -> each.getKey().toStringUtf8())));
    }
  },
  /** The group is the only one of the store {@code s}. */
  SHARDS("shards init-group", "", "kv @g quota %dMiB") {
    @Override
    String folder() {
      return "@s";
    }

    @Override
    void prepare(TestGroup group) {
      group.ok("shards init @s --group g=@g");
    }
  },
  /** It has no managers' command of its own. */
  SQL("sql init", "", "view @g revoke c1-%d") {
    @Override
    void prepare(TestGroup group) {
      shell(group, "create table t (n int)");
    }

    @Override
    void write(TestGroup group, int number) {
      shell(group, "insert into t values (" + number + ")");
    }

    @Override
    Set<Integer> stored(TestGroup group, int below) {
      return numbers(
          Pattern.compile("<(\\d+)>")
              .matcher(shell(group, "select '<' || n || '>' as n from t"))
              .results()
              .map(found -> found.group(1)));
    }

    /** The driver keeps a client for each path. A new path gives what a new program would get. */
    private String shell(TestGroup group, String statement) {
      Path link = group.path("link-" + UUID.randomUUID());
      try {
        Files.createSymbolicLink(link, group.path("g"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Commands.Output done = Commands.run("sql", "shell", link.toString(), "-e", statement);
      assertThat(done.code()).as(done.err()).isZero();
      return done.out();
    }
  };

  private final String init;
  private final String service;
  private final String managersCommand;

  Workload(String init, String service, String managersCommand) {
    this.init = init;
    this.service = service;
    this.managersCommand = managersCommand;
  }

  String init() {
    return init;
  }

  /** The option of {@code up}, if it needs one. */
  String service() {
    return service;
  }

  /** The command that runs a replica in the foreground. */
  String replica() {
    return this == SQL ? "sql replica" : "replica" + service;
  }

  /** Whether its replica can only be stopped with its process. */
  boolean needsOwnJvm() {
    return this == SQL;
  }

  /** Whether its commands need the manager's key and the replicas in one folder. */
  boolean needsOneFolder() {
    return this == SQL || this == SHARDS;
  }

  boolean hasLedger() {
    return this == LEDGER || this == NOTARY;
  }

  /** A command that needs the managers, and that differs for each number. */
  String managersCommand(int number) {
    return managersCommand.formatted(number);
  }

  /** The folder that {@code kv} takes. */
  String folder() {
    return "@g";
  }

  /** Called once, when the group runs. */
  void prepare(TestGroup group) {}

  /** Returns when the write is acknowledged. */
  void write(TestGroup group, int number) {
    group.ok("kv %s --timeout 60 put %d v".formatted(folder(), number));
  }

  /** The writes that the group has; all numbers are below the given one. */
  Set<Integer> stored(TestGroup group, int below) {
    return numbers(
        group
            .ok("kv " + folder() + " --timeout 60 range --limit 1000")
            .lines()
            .map(line -> line.split("\t")[0]));
  }

  private static Set<Integer> numbers(Stream<String> texts) {
    return texts.map(Integer::valueOf).collect(Collectors.toSet());
  }

  static <T> T withProxy(TestGroup group, Function<ServiceProxy, T> calls) {
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofSeconds(60))) {
      return calls.apply(proxy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
