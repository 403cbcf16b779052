package dev.lockstep.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.launch.JavaCommand;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.testkit.process.FreePorts;
import dev.lockstep.testkit.process.ReplicaProcess;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An unmodified kube-apiserver on a store of real processes that fail one after the other. */
@Tag("release")
@Timeout(1800)
class EtcdKubernetesTest {
  private static final int OBJECTS = 2000;

  private static final String SET_UP =
      """
      openssl genrsa -out accounts.key 2048
      echo 'secret,admin,1,system:masters' > tokens.csv
      kubectl config set-cluster c --server https://127.0.0.1:$API_PORT --insecure-skip-tls-verify
      kubectl config set-credentials u --token secret
      kubectl config set-context x --cluster c --user u --namespace default
      kubectl config use-context x
      for i in $(seq $OBJECTS); do
        echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"m'$i'","labels":{"set":"a"}}}'
      done > maps.json
      echo '{"data":{"state":"patched"}}' > patch.json
      head -c 675000 /dev/urandom | base64 -w 0 > large
      """;

  /** One request deletes 1,000 objects in turn, which can take minutes on a busy machine. */
  private static final String API_SERVER =
      """
      exec kube-apiserver --etcd-servers http://$ENDPOINT --cert-dir certificates \\
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port $API_PORT \\
        --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \\
        --token-auth-file tokens.csv --authorization-mode RBAC --etcd-compaction-interval 20s \\
        --service-account-issuer test --service-account-key-file accounts.key \\
        --service-account-signing-key-file accounts.key --request-timeout 10m
      """;

  private static final String CUSTOM_RESOURCE =
      """
      kubectl create configmap large --from-file large
      kubectl create -f - <<END
      {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
       "metadata": {"name": "widgets.example.com"},
       "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [{"name": "v1", "served": true, "storage": true,
         "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
      END
      kubectl wait --for condition=established --timeout 120s crd/widgets.example.com
      echo '{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"w"},"size":1}' | kubectl create -f -
      kubectl patch widget w --type merge -p '{"size":2}'
      """;

  @TempDir private Path folder;
  private EtcdShell shell;
  private RunningGroup group;
  private String store;
  private int base;

  @BeforeEach
  void begin() throws IOException {
    EtcdShell.assumeInstalled("kube-apiserver", "kubectl", "openssl", "etcdctl");
    base = FreePorts.findConsecutive(60);
    store = folder.resolve("g").toString();
    group = new RunningGroup(Path.of(store));
    shell =
        new EtcdShell(folder, base + 55)
            .with("API_PORT", base + 56)
            .with("OBJECTS", OBJECTS)
            .with("HOME", folder)
            .with("KUBECONFIG", folder.resolve("kubeconfig"));
  }

  @AfterEach
  void end() {
    if (shell != null) {
      shell.close();
      Commands.run("etcd", "down", store);
    }
  }

  private void startStore() {
    Commands.Output up =
        Commands.run("etcd", "up", store, "--listen=127.0.0.1:" + (base + 55), "--timeout=300");
    assertThat(up.code()).as(up.out() + up.err()).isZero();
  }

  private Process startEverything() throws Exception {
    startStore();
    Process server = shell.start("kube-apiserver", API_SERVER);
    shell.run("until kubectl get --raw /readyz; do kill -0 " + server.pid() + "; sleep 1; done");
    return server;
  }

  /** Runs kubectl on the objects of the standard input. One process alone is slow. */
  private static String inParallel(String command) {
    return "(rm -f part-*; split -l 100 - part-; ls part-* | xargs -P 10 -n 1 kubectl %s -f)"
        .formatted(command);
  }

  private long events(String type) throws IOException {
    return shell.log("watch").lines().filter(line -> line.startsWith(type)).count();
  }

  private void awaitEvents(String type, int count) throws Exception {
    for (long seen = events(type); seen < count; seen = events(type)) {
      long before = seen;
      Await.until("more than " + before + " " + type, () -> events(type) > before);
    }
  }

  @Test
  void theApiServerKeepsWorkingAndNothingAcknowledgedIsLost() throws Exception {
    assertThat(Commands.run("etcd", "init", store, "--base-port", "" + base).code()).isZero();
    shell.run(SET_UP);
    Process server = startEverything();
    shell.start("watch", "exec kubectl get configmaps -l set=a --watch --output-watch-events");

    Process create =
        shell.start("create", "cat maps.json | " + inParallel("create --validate=false"));
    awaitEvents("ADDED", 100);
    int leader = group.leaderSeenBy(0);
    group.kill(leader);
    assertThat(create.isAlive()).as("the leader dies during the writes").isTrue();
    shell.finish("create", create);
    System.out.println("created, without the leader");

    List<String> command =
        JavaCommand.of(
            List.of("-XX:TieredStopAtLevel=1"),
            System.getProperty("java.class.path"),
            ReplicaProcess.class);
    command.addAll(
        List.of(store + "/replica-" + leader, EtcdService.class.getName(), "false-replies"));
    Process liar = shell.start("liar", command);
    Await.until(
        "the lying replica is healthy",
        () -> {
          assertThat(liar.isAlive()).as(shell.log("liar")).isTrue();
          return Commands.run("status", store).code() == 0;
        });
    shell.run(CUSTOM_RESOURCE);
    shell.run("cat maps.json | " + inParallel("patch --patch-file patch.json"));
    assertThat(liar.isAlive()).as(shell.log("liar")).isTrue();
    liar.destroyForcibly().waitFor();
    System.out.println("patched, with a lying replica");

    Process delete =
        shell.start("delete", "head -1000 maps.json | " + inParallel("delete --wait=false"));
    group.run("view", "--timeout", "300", "replace", "" + leader);
    shell.finish("delete", delete);
    awaitEvents("DELETED", OBJECTS / 2);
    assertThat(List.of(events("ADDED"), events("MODIFIED"), events("DELETED")))
        .containsExactly(2000L, 2000L, 1000L);
    System.out.println("deleted, during a replacement");

    server.destroyForcibly().waitFor();
    List<ProcessHandle> all = new ArrayList<>();
    for (ProcessSpec process : new EtcdApplication().processes(Path.of(store))) {
      BackgroundProcesses.find(process).ifPresent(all::add);
    }
    assertThat(all).hasSize(5);
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(process -> process.onExit().join());
    startEverything();
    shell.run(
        """
        kubectl get configmaps -l set=a --chunk-size 70 \\
          -o jsonpath='{range .items[*]}{.metadata.name} {.data.state}{"\\n"}{end}' > listed
        diff listed <(seq -f 'm%g patched' 1001 2000)
        kubectl get configmap large -o jsonpath='{.data.large}' | cmp - large
        test $(kubectl get widget w -o jsonpath='{.size}') = 2
        kubectl delete widget w
        kubectl delete --raw '/api/v1/namespaces/default/configmaps?labelSelector=set%3Da' > /dev/null
        test -z "$(kubectl get configmaps -l set=a -o name)"
        """);
  }

  @Test
  void aRunningApiServerListsTheRightObjectsAfterEachRestore() throws Exception {
    assertThat(Commands.run("etcd", "init", store, "--replicas=1", "--base-port=" + base).code())
        .isZero();
    shell.run(SET_UP);
    Process server = startEverything();
    shell.run("head -3 maps.json | kubectl create --validate=false -f -");
    // The server panics if a restore takes away the key that its first compaction has made.
    shell.run("until etcdctl get compact_rev_key | grep .; do sleep 1; done");
    String backup = folder.resolve("b").toString();
    assertThat(Commands.run("backup", store + "/replica-0", backup).code()).isZero();
    for (int round = 4; round <= 5; round++) {
      shell.run("tail -60 maps.json | kubectl create --validate=false -f -");
      Commands.run("etcd", "down", store);
      shell.run("rm -r g/replica-0/data");
      Commands.Output restore = Commands.run("restore", backup, store, "--forget-later-decisions");
      assertThat(restore.code()).as(restore.err()).isZero();
      startStore();
      // Version 0 asks for the server's cache.
      shell
          .with("NEW", round)
          .run(
              """
              until sed -n ${NEW}p maps.json | kubectl apply --validate=false -f -; do sleep 1; done
              cached() {
                kubectl get --raw '/api/v1/namespaces/default/configmaps?resourceVersion=0' |
                  grep -o '"name":"m[0-9]*"' | cut -d'"' -f4 | xargs
              }
              for i in $(seq 90); do test "$(cached)" = "m1 m2 m3 m$NEW" && exit; sleep 1; done
              cached; false
              """);
    }
    assertThat(server.isAlive()).isTrue();
  }
}
