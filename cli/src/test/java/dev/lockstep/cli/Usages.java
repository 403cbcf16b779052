package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.UUID;

/** The applications whose own commands the conformance test knows. */
final class Usages {
  private Usages() {}

  static List<Usage> known() {
    return List.of(
        new Keys("kv", "init"),
        new Ledger(),
        new Tables(),
        new Notary(),
        new Etcd(),
        new Shards(),
        new Contract(),
        new Secret(),
        new Sql(),
        new FabricUsage());
  }

  private static class Keys extends Usage.Counted {
    Keys(String name, String init) {
      super(name, init);
    }

    @Override
    String options() {
      return " --service kv";
    }

    @Override
    void write(String client, int number) {
      group.ok("kv put @%s %d v --timeout 60".formatted(client, number));
    }

    @Override
    boolean limit(boolean isTight, int writes) throws IOException {
      return limit("kv quota", isTight);
    }

    @Override
    Object state(int writes) {
      return Workload.KV.stored(group, writes).size();
    }
  }

  private static final class Ledger extends Keys {
    Ledger() {
      super("ledger", "init --ledger");
    }

    @Override
    void prepare() {
      group.ok("trust @g @trust.yaml");
    }

    @Override
    boolean limit(boolean isTight, int writes) throws IOException {
      long used = group.json("ledger quota @g").required("state_bytes").asLong();
      group.ok("ledger quota @g " + (isTight ? (used + 160) + "B" : "1GiB"));
      return true;
    }

    @Override
    void keepCopy() {
      group.ok("ledger mirror @g @mirror --commands");
    }

    @Override
    boolean resume() {
      group.ok("ledger audit @mirror --trust @trust.yaml --service kv");
      return false;
    }
  }

  private static final class Tables extends Usage.Counted {
    Tables() {
      super("map", "init");
    }

    @Override
    String options() {
      return " --service map";
    }

    @Override
    void write(String client, int number) {
      group.ok("map put @%s %d v --timeout 60".formatted(client, number));
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      return limit("map quota", isTight);
    }

    @Override
    Object state(int writes) {
      return Workload.MAP.stored(group, writes).size();
    }
  }

  private static final class Notary extends Usage.Counted {
    Notary() {
      super("notary", "notary init");
    }

    @Override
    void write(String client, int number) {
      group.ok(
          "notary commit @" + client + " --timeout 60" + NotaryYearsTest.spend(number, number));
    }

    @Override
    void prepare() {
      group.ok("trust @g @trust.yaml");
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      group.ok("notary limits @g --states " + (isTight ? writes : 100_000));
      return true;
    }

    @Override
    Object state(int writes) {
      return Workload.NOTARY.stored(group, writes + 1).size();
    }

    @Override
    String resumption() {
      return "notary resume";
    }

    @Override
    void keepCopy() {
      group.ok("ledger mirror @g @mirror --commands");
    }

    @Override
    boolean resume() {
      group.ok(resumption() + " @g --mirror @mirror --trust @trust.yaml");
      return true;
    }
  }

  private static final class Etcd extends Usage.Counted {
    Etcd() {
      super("etcd", "etcd init");
    }

    @Override
    void write(String client, int number) throws IOException {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("" + number));
      try (ServiceProxy proxy = connect(client)) {
        StoreClient.await(new StoreClient(proxy).write(Command.newBuilder().setPut(put)));
      }
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      return limit("etcd quota", isTight);
    }

    @Override
    Object state(int writes) {
      return Workload.ETCD.stored(group, writes).size();
    }
  }

  private static final class Shards extends Usage.Counted {
    Shards() {
      super("shards", "shards init-group");
    }

    @Override
    void prepare() {
      Workload.SHARDS.prepare(group);
    }

    @Override
    void outlive(int owner) {
      super.outlive(owner);
      group.ok("client-cert @g shards --renew --organisation owner-" + owner);
    }

    @Override
    void write(String client, int number) throws IOException {
      Files.writeString(
          Files.createDirectories(group.path("store")).resolve("shards.yaml"),
          "groups:\n  g: ../" + client + "\n");
      group.ok("kv put @store " + number + " v --timeout 60");
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      return limit("kv quota", isTight);
    }

    @Override
    Object state(int writes) {
      return Workload.SHARDS.stored(group, writes).size();
    }

    @Override
    String resumption() {
      return "shards reconcile";
    }

    @Override
    boolean resume() {
      group.ok(resumption() + " @s --apply");
      return false;
    }
  }

  private static final class Contract extends Usage.Counted {
    private String code;
    private String token;

    Contract() {
      super("contract", "contract init");
    }

    @Override
    void prepare() {
      group.ok("contract deployers @g --add client");
      code = group.ok("contract store @g ../apps/contract/examples/token.wasm").strip();
      token = instantiate();
    }

    private String instantiate() {
      return group.ok("contract instantiate @g " + code + " {\"supply\":100000}").strip();
    }

    @Override
    void use(String client, int number) {
      instantiate();
      write(client, number);
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      return limit("contract quota", isTight);
    }

    @Override
    void write(String client, int number) {
      group.ok(
          "contract execute @%s %s {\"transfer\":{\"to\":\"c12ab-34cd\",\"amount\":1}}"
              .formatted(client, token));
    }

    @Override
    Object state(int writes) {
      return Integer.valueOf(
          group
              .ok("contract query @g " + token + " {\"balance\":{\"address\":\"c12ab-34cd\"}}")
              .replaceAll("\\D", ""));
    }
  }

  private static final class Secret extends Usage.Counted {
    Secret() {
      super("secret", "secret init");
    }

    @Override
    void prepare() {
      group.ok("grant @g client create");
    }

    @Override
    void write(String client, int number) {
      group.ok("secret put @%s s%d @g/client/client.yaml".formatted(client, number));
    }

    @Override
    Object state(int writes) throws IOException {
      String copy = "value-" + UUID.randomUUID();
      group.ok("secret get @g s0 --out @" + copy);
      assertThat(group.path(copy)).hasSameBinaryContentAs(group.path("g/client/client.yaml"));
      return group.json("secret list @g").findValues("name").size();
    }

    @Override
    void use(String client, int number) throws IOException {
      state(number);
      write(client, number);
    }

    @Override
    boolean limit(boolean isTight, int writes) {
      return limit("secret quota", isTight);
    }

    @Override
    void replace(int founder) throws Exception {
      super.replace(founder);
      group.ok("secret reshare @g");
    }

    @Override
    String resumption() {
      return "secret resume";
    }

    @Override
    boolean resume() {
      group.ok(resumption() + " @g");
      return false;
    }
  }

  private static final class Sql extends Usage.Counted {
    Sql() {
      super("sql", "sql init");
    }

    @Override
    void prepare() {
      group.ok("grant @g client define");
      Workload.SQL.prepare(group);
    }

    /** A change of the master aborts open transactions, which programs repeat. */
    @Override
    void write(String client, int number) {
      Commands.Output done;
      int attempts = 0;
      do {
        done =
            Commands.run(
                "sql",
                "shell",
                group.path(client).toString(),
                "-e",
                "insert into t values (" + number + ")");
      } while (done.err().contains("40001") && ++attempts < 5);
      assertThat(done.code()).as(done.err()).isZero();
    }

    @Override
    Object state(int writes) {
      return Workload.SQL.stored(group, writes).size();
    }
  }
}
