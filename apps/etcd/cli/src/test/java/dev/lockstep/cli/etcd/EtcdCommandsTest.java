package dev.lockstep.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.launch.JavaCommand;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code lockstep etcd}, and the core commands on a store. */
@Timeout(600)
class EtcdCommandsTest {
  private TestGroup group;
  private EtcdShell shell;
  private int port;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
    port = group.basePort() + 190;
    shell = new EtcdShell(folder, port);
  }

  @AfterEach
  void end() {
    shell.close();
    group.close();
  }

  private void init(String options) {
    group.ok("etcd init @g --base-port " + group.basePort() + " " + options);
  }

  private void up() {
    assertThat(group.ok("etcd up @g --listen 127.0.0.1:" + port))
        .contains("gateway: ready at http://127.0.0.1:" + port);
  }

  @Test
  @Tag("integration")
  void mistakesGetOneLineBeforeAnythingStarts() throws IOException {
    assertThat(group.refused("etcd init @g --parameter etcd.quota=lots")).contains("512MiB");
    assertThat(group.refused("etcd init @g --parameter etcd.qouta=1GiB")).contains("etcd.qouta");
    assertThat(group.refused("etcd init @g --ledger")).contains("ledger");
    init("--replicas 1");
    String up = "etcd up @g --listen 127.0.0.1:" + port;
    assertThat(group.refused("etcd up @g --listen 0.0.0.0:" + port))
        .contains("a certificate and its key");
    assertThat(group.refused("etcd up @g --listen localhost")).contains("--listen");
    assertThat(group.refused(up + " --tls-cert @c")).contains("together");
    assertThat(group.refused(up + " --tls-cert @c --tls-key @k --client-ca @a"))
        .contains("No such file");
    Files.writeString(group.path("c"), "hello");
    assertThat(group.refused(up + " --tls-cert @c --tls-key @c --client-ca @c")).contains("no PEM");
    assertThat(group.refused(up + " --client @g/client")).contains("both be the user 'client'");
    assertThat(group.refused(up + " --client @none")).contains("none");
    assertThat(group.refused(up + " --password-file @none")).contains("No such file");
    assertThat(group.refused("etcd grant @g client reed")).contains("'reed'");
    assertThat(group.refused("etcd grant @g nobody read")).contains("nobody");
    assertThat(group.refused("etcd quota @g 0")).contains("SIZE");
    assertThat(group.refused("etcd retention @g soon")).contains("like 30m");
    assertThat(group.refused("etcd import @g 127.0.0.1:" + port + " --password p"))
        .contains("--user");
    assertThat(group.refused("kv @g get a")).contains("lockstep etcd");
    assertThat(group.path("g/replica-0/replica.log")).doesNotExist();
    group.ok("init @plain --replicas 1 --base-port " + group.basePort());
    assertThat(group.refused("etcd status @plain")).contains("lockstep etcd init");
    assertThat(group.refused(up + " --client @plain")).contains("another group");
  }

  @Test
  @Tag("integration")
  void theRulesOfAnEarlierStoreBecomeThoseOfItsAccessPolicy() {
    init("--replicas 1 --founded-under 2");
    group.ok("up @g");
    assertThat(group.refused("etcd grant @g everyone none")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.ok("etcd status @g")).contains("everybody: compact, read, write");
    group.ok("etcd grant @g everyone none");
    assertThat(group.ok("etcd grant @g c1-2 read,compact --prefix /shop/"))
        .contains("client c1-2: read under '/shop/'", "client c1-2: compact")
        .doesNotContain("everybody");
  }

  @Test
  @Tag("slow")
  void grantsAndTheQuotaTakeEffect() throws Exception {
    EtcdShell.assumeInstalled("etcdctl");
    init("--replicas 1");
    up();
    assertThat(group.ok("etcd grant @g everyone read,write")).contains("WARNING");
    assertThat(group.ok("etcd grant @g everyone none")).doesNotContain("WARNING", "everybody");
    assertThat(group.refused("etcd grant @g client none")).contains("no rule");
    group.ok("etcd grant @g client read,write --prefix /shop/");
    group.ok("etcd grant @g role:admin none");
    assertThat(shell.run("etcdctl put /shop/a 1; ! etcdctl put /bank/a 1"))
        .contains("etcdserver: permission denied");
    assertThat(group.refused("etcd quota @g 1TiB")).contains("-Xmx", "--force");
    assertThat(group.ok("etcd quota @g 1TiB --force")).contains("WARNING");
    assertThat(group.ok("etcd up @g --listen 127.0.0.1:" + port)).contains("WARNING", "-Xmx");
    group.ok("etcd quota @g 1KiB");
    assertThat(shell.run("! etcdctl put /shop/a " + "v".repeat(1000)))
        .contains("database space exceeded");
    assertThat(group.json("etcd status @g").findValuesAsText("prefix")).contains("/shop/");
    assertThat(group.ok("etcd status @g/client")).contains("Revision 2", "quota of 1 KiB");
    assertThat(group.ok("etcd down @g")).contains("gateway: ended", "replica 0: ended");
  }

  @Test
  @Tag("slow")
  void aStoreSurvivesARollAReplacementAndARestore() throws Exception {
    EtcdShell.assumeInstalled("etcdctl");
    init("");
    up();
    shell.start("watch", "exec etcdctl watch k --rev 1");
    shell.run("etcdctl put k first; etcdctl lease grant 600");
    group.ok("roll @g");
    shell.run("etcdctl put k second");
    group.ok("view @g replace 0");
    shell.run("etcdctl put k third");
    Await.until("the events", () -> shell.log("watch").contains("third"));
    assertThat(shell.log("watch")).isEqualTo("PUT\nk\nfirst\nPUT\nk\nsecond\nPUT\nk\nthird\n");
    group.ok("etcd down @g");
    group.ok("backup @g/replica-4 @b --no-require-recent");
    up();
    shell.run("etcdctl put k forgotten");
    group.ok("etcd down @g");
    for (int id = 1; id <= 4; id++) {
      Files.move(group.path("g/replica-" + id + "/data"), group.path("old-" + id));
    }
    // The lease ticks, so the replica may have stopped with a vote for an open instance.
    assertThat(group.ok("restore @b @g --accept-unvouched --trust @b --forget-later-decisions"))
        .contains("revision jumps ahead");
    up();
    assertThat(shell.run("etcdctl get k; etcdctl lease list; ! etcdctl get k --rev 5"))
        .startsWith("k\nthird\nfound 1 leases")
        .contains("has been compacted");
  }

  @Test
  @Tag("slow")
  void aStoreUnderTheFirstRulesGetsRetentionAfterTheSwitch() throws Exception {
    EtcdShell.assumeInstalled("etcdctl");
    init("--founded-under 1 --parameter etcd.quota=4MiB");
    up();
    shell.run(
        "head -c 1000000 /dev/zero > value; for i in 1 2 3 4; do etcdctl put k < value; done");
    assertThat(shell.run("etcdctl put k < value || etcdctl alarm list")).contains("NOSPACE");
    assertThat(group.refused("etcd retention @g 1h")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.ok("etcd retention @g 1h")).contains("kept for 1 h");
    shell.run(
        "for i in $(seq 42); do etcdctl put k < value; done; test -z \"$(etcdctl alarm list)\"");
    group.ok("etcd down @g");
    up();
    shell.run("etcdctl put k < value");
    assertThat(group.json("etcd status @g").path("revision").asInt()).isEqualTo(48);
    group.ok("status @g");
  }

  @Test
  @Tag("slow")
  void theManualsRecipeImportsASnapshotFile() throws Exception {
    EtcdShell.assumeInstalled("etcd", "etcdctl");
    init("--replicas 1");
    up();
    shell.startEtcd(port + 2);
    shell.run(
        "export ETCDCTL_ENDPOINTS=127.0.0.1:"
            + (port + 2)
            + "; etcdctl put k saved; etcdctl snapshot save backup.db");
    String page = ManualPage.read("applications/etcd.md").text();
    int start = page.indexOf("etcdctl snapshot restore");
    List<String> command =
        JavaCommand.of(List.of(), System.getProperty("java.class.path"), Main.class);
    shell.run(
        "unset ETCDCTL_ENDPOINTS\n"
            + page.substring(start, page.indexOf("```", start))
                .replace(
                    "./lockstep etcd import e",
                    "'" + String.join("' '", command) + "' etcd import g")
                .replace("12379", "" + (port + 4))
                .replace("12380", "" + (port + 5)));
    assertThat(shell.run("etcdctl get k")).isEqualTo("k\nsaved\n");
  }

  @Test
  @Tag("slow")
  void anImportKeepsRevisionsAndLeases() throws Exception {
    EtcdShell.assumeInstalled("etcd", "etcdctl");
    init("--replicas 1 --parameter etcd.quota=2MiB");
    up();
    String source = "127.0.0.1:" + (port + 2);
    assertThat(group.refused("etcd import @g " + source)).contains(source, "refused");
    shell.with("SOURCE", source).startEtcd(port + 2);
    shell.run(
        """
        export ETCDCTL_ENDPOINTS=$SOURCE
        for i in $(seq 30); do { echo; seq -f "put k$i/%g v" 100; echo; echo; } | etcdctl txn; done
        for i in 1 2 3; do head -c 1400000 /dev/urandom | etcdctl put large$i; done
        etcdctl put session up --lease $(etcdctl lease grant 600 | cut -d ' ' -f 2)
        etcdctl put k1/1 again; etcdctl del k2/ --prefix
        """);
    assertThat(group.refused("etcd import @g " + source)).contains("quota");
    assertThat(group.ok("etcd status @g")).contains("serves nothing");
    group.ok("etcd quota @g 64MiB");
    shell.run(
        "export ETCDCTL_ENDPOINTS=$SOURCE; etcdctl user add root:se:cret; etcdctl user grant-role root root; etcdctl auth enable");
    String again = "etcd import @g " + source;
    assertThat(group.refused(again)).contains("--user");
    assertThat(group.refused(again + " --user root:wrong")).contains("authentication failed");
    assertThat(group.ok(again + " --user root:se:cret"))
        .contains("Imported 2904 keys and 1 leases");
    shell.run("ETCDCTL_ENDPOINTS=$SOURCE etcdctl --user root:se:cret auth disable");
    assertThat(group.refused(again + " --user root --password any")).contains("written to");
    shell.run(
        """
        dump() { etcdctl get '' --prefix -w json | sed 's/.*"kvs"//'; etcdctl lease list; }
        dump > copy; ETCDCTL_ENDPOINTS=$SOURCE dump > original
        test $(wc -c < copy) -gt 5000000
        cmp copy original
        """);
  }

  private void addShop() {
    group.ok("client-cert @g shop");
    group.ok("etcd grant @g shop read,write --prefix /shop/");
    group.ok("etcd grant @g client read,write");
    group.ok("etcd grant @g everyone none");
  }

  @Test
  @Tag("slow")
  void anotherUnixUserNeedsALoginAndGetsItsRights() throws Exception {
    EtcdShell.assumeInstalled("etcdctl", "curl", "setpriv");
    assumeTrue(System.getProperty("user.name").equals("root"), "it needs root");
    init("--replicas 1");
    up();
    String prelude =
        """
        other() { setpriv --reuid 65534 --regid 65534 --clear-groups "$@"; }
        refused() { if "${@:2}" > out 2>&1 || ! grep -q "$1" out; then cat out; exit 1; fi; }
        """;
    shell.run(
        prelude
            + """
            etcdctl --user root:any put /bank/a 1
            refused 'user name is empty' other etcdctl get /bank/a
            refused 'authentication failed' other etcdctl --user root:any get /bank/a
            other etcdctl --user client:$(cat g/client/etcd.password) get /bank/a | grep -x 1
            """);
    addShop();
    group.ok("etcd down @g");
    group.ok("etcd up @g --client @g/client-shop --listen 127.0.0.1:" + port);
    shell.run(
        prelude
            + """
            password=$(cat g/client-shop/etcd.password)
            shop() { other etcdctl --user shop:$password "$@"; }
            setpriv --reuid 65534 etcdctl --user shop:$password watch /shop/ --prefix --rev 1 > watch.out &
            trap "kill $!" EXIT
            lease=$(shop lease grant 60 | cut -d ' ' -f 2)
            shop put /shop/a vase --lease $lease
            shop lease keep-alive --once $lease
            shop lock /shop/lock true
            until grep -q vase watch.out; do sleep 0.1; done
            refused 'permission denied' shop get /bank/a
            refused 'authentication failed' etcdctl --user shop:wrong get /bank/a
            etcdctl get /bank/a | grep -x 1
            post() { other curl -sS --fail-with-body --noproxy '*' http://$ENDPOINT/v3/"$@"; }
            token=$(post auth/authenticate -d '{"name":"shop","password":"'$password'"}' | sed -E 's/.*"token":"(\\w+)".*/\\1/')
            post kv/range -d '{"key":"L3Nob3AvYQ=="}' -H "Authorization: $token" | grep dmFzZQ==
            refused 'user name is empty' post watch -d '{"create_request":{"key":"L3Nob3AvYQ=="}}'
            """);
  }

  @Test
  @Tag("slow")
  void aGatewayWithTlsAdmitsOnlyCertifiedClients() throws Exception {
    EtcdShell.assumeInstalled("etcdctl", "openssl", "curl");
    init("--replicas 1");
    shell.run(
        """
        openssl ecparam -name prime256v1 -genkey -out ca.key
        openssl req -x509 -key ca.key -subj /CN=ca -out ca.crt
        issue() { openssl req -x509 -key $1.key -subj /CN=$1 -out $1.crt -addext subjectAltName=IP:127.0.0.1 "${@:2}"; }
        openssl genrsa -traditional -out server.key 2048; issue server -CA ca.crt -CAkey ca.key
        openssl ecparam -name prime256v1 -genkey -out app.key; issue app -CA ca.crt -CAkey ca.key
        openssl genrsa -out stranger.key 2048; issue stranger
        """);
    String up =
        "etcd up @g --listen 127.0.0.1:" + port + " --client-ca @ca.crt --tls-cert @server.crt";
    assertThat(group.refused(up + " --tls-key @stranger.key")).contains("is not the key");
    assertThat(group.ok(up + " --tls-key @server.key")).contains("https://");
    shell.run(
        """
        export ETCDCTL_CACERT=ca.crt ETCDCTL_ENDPOINTS=https://$ENDPOINT
        etcdctl --cert app.crt --key app.key put a 1
        ask() { curl -sSf --noproxy '*' --cacert ca.crt -d '{"key":"YQ=="}' https://$ENDPOINT/v3/kv/range "$@"; }
        ask --cert app.crt --key app.key | grep '"value":"MQ=="'
        ask --cert app.crt --key app.key --no-alpn | grep '"value":"MQ=="'
        if ask || ask --cert stranger.crt --key stranger.key; then exit 1; fi
        if curl -sS --noproxy '*' http://$ENDPOINT/version; then exit 1; fi
        export ETCDCTL_COMMAND_TIMEOUT=2s ETCDCTL_DIAL_TIMEOUT=2s
        if etcdctl get a || etcdctl --cert stranger.crt --key stranger.key get a; then exit 1; fi
        """);
    String bench = "etcd bench 127.0.0.1:" + port + " --warm-up 0 --rounds 1 --seconds 1";
    assertThat(group.ok(bench + " --ca-file @ca.crt --tls-cert @app.crt --tls-key @app.key"))
        .contains("| put, one client (ms) |");
    assertThat(group.json("etcd status @g").path("keys").asInt()).isEqualTo(1);
    assertThat(group.refused(bench + " --fill much")).contains("--fill");
    assertThat(
            group.ok(
                bench + " --fill 200KiB --ca-file @ca.crt --tls-cert @app.crt --tls-key @app.key"))
        .contains("| puts of 1 KiB on the filled keys")
        .doesNotContain("one client");
    assertThat(group.json("etcd status @g").path("keys").asInt()).isEqualTo(201);

    addShop();
    group.ok("etcd down @g");
    group.ok(up + " --tls-key @server.key --client @g/client-shop");
    String https = "export ETCDCTL_CACERT=ca.crt ETCDCTL_ENDPOINTS=https://$ENDPOINT\n";
    String output =
        shell.run(
            https
                + """
                openssl req -x509 -key app.key -subj /O=acme/CN=shop -out shop.crt -CA ca.crt -CAkey ca.key
                etcdctl --cert shop.crt --key app.key put /shop/a 1
                etcdctl --cert shop.crt --key app.key get a || true
                etcdctl --cert app.crt --key app.key get a || true
                """);
    assertThat(output).containsSubsequence("OK", "permission denied", "user name is empty");
    group.ok("etcd down @g");
    group.ok(up.replace("--client-ca @ca.crt", "--tls-key @server.key"));
    assertThat(
            shell.run(
                https
                    + "etcdctl get a || etcdctl --user client:$(cat g/client/etcd.password) get a"))
        .contains("user name is empty", "a\n1\n");
  }

  @Test
  void aRestoredStoreJumpsWithoutAWriteAndShutsOlderReplicasOut() throws Exception {
    init("--replicas 1");
    group.ok("up @g");
    group.ok("etcd quota @g 1MiB");
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    group.delete("g/replica-0/data");
    group.ok("restore @b @g --forget-later-decisions --accept-unvouched");
    up();
    assertThat(group.json("etcd status @g").path("revision").asLong())
        .isBetween(1L << 40, 100_000_000_000_000L);
    assertThat(group.path("g/replica-0/replica.yaml"))
        .content()
        .containsOnlyOnce("version:")
        .contains("version: " + RulesVersion.NEWEST);
  }
}
