package dev.lockstep.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs in the namespaces of {@link HelmChartTest}, with a control plane on the client's host. */
final class ChartTrial {
  private static final String CONTROL_PLANE =
      """
      ln -s "$ROOT/deploy" deploy
      openssl genrsa -out accounts.key 2048
      echo 'secret,admin,1,system:masters' > tokens.csv
      kubectl config set-cluster c --server https://10.0.0.1:6443 --insecure-skip-tls-verify
      kubectl config set-credentials u --token secret
      kubectl config set-context x --cluster c --user u --namespace default
      kubectl config use-context x
      etcd > etcd.log 2>&1 &
      kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --advertise-address 10.0.0.1 \\
        --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv --authorization-mode RBAC \\
        --service-account-issuer test --service-account-key-file accounts.key \\
        --service-account-signing-key-file accounts.key > api.log 2>&1 &
      until kubectl get --raw /readyz; do sleep 2; done
      kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \\
        --controllers statefulset,deployment,replicaset,job,disruption,serviceaccount,garbagecollector > controllers.log 2>&1 &
      kubectl proxy > proxy.log 2>&1 &
      kubectl label namespace default pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted
      until kubectl get serviceaccount default; do sleep 1; done
      """;

  /** The definitions of the Prometheus Operator are not at hand, so these accept any content. */
  private static final String DEFINITION =
      """
      kubectl create -f - <<END
      {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "%1$ss.monitoring.coreos.com"},
       "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"plural": "%1$ss", "kind": "%2$s"},
        "versions": [{"name": "v1", "served": true, "storage": true,
         "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
      END
      kubectl wait --for condition=established crd/%1$ss.monitoring.coreos.com
      """;

  private static final String GATEWAY_FILES =
      """
      mkdir gateway
      openssl req -x509 -newkey rsa:2048 -nodes -keyout gateway/tls.key -out gateway/tls.crt \\
        -subj /CN=gateway -addext subjectAltName=DNS:lockstep-gateway.default.svc
      cp gateway/tls.crt gateway/ca.crt
      openssl rand -hex 24 > gateway/token
      """;

  private static final String CALL =
      """
      curl -sS --fail-with-body --cacert gateway/ca.crt --cert gateway/tls.crt --key gateway/tls.key \\
        --connect-to ::%s: -H "Authorization: Bearer $(cat gateway/token)" %s https://lockstep-gateway.default.svc:%s
      """;

  private final Hosts hosts;
  private final ProcessKubelet kubelet;
  private final String service;
  private final ManualPage page;

  private ChartTrial(Path folder, String service) throws Exception {
    hosts = new Hosts(folder, ProcessKubelet.HOSTS);
    kubelet = new ProcessKubelet(hosts);
    this.service = service;
    page = ManualPage.read("operate/kubernetes.md");
    // The pods' user must reach its volumes.
    shell("chmod 755 .");
    shell(CONTROL_PLANE);
  }

  public static void main(String[] arguments) {
    try {
      ChartTrial trial = new ChartTrial(Path.of(arguments[0]), arguments[1]);
      if (arguments[1].equals("rollout")) {
        trial.admit();
        trial.rollOut();
      } else {
        trial.live();
      }
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /**
   * {@code kubectl exec} needs a real kubelet, so it becomes a call of the script that ours has
   * left.
   */
  private String shell(String script) throws Exception {
    Installations.script(
        hosts.file("step"),
        """
        set -eo pipefail
        cd '%s'
        export ROOT='%s' HOME=$PWD KUBECONFIG=$PWD/kubeconfig PATH=$PWD/image-1/opt/lockstep/bin:$PATH JAVA_HOME='%s'
        unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
        kubectl() {
          [ "$1" = exec ] || { command kubectl "$@"; return; }
          [ "$2" != -i ] || shift
          if [ "$3" = -c ]; then "exec/$2.$4" "${@:6}"; else "exec/${2#deploy/}.admin" "${@:4}"; fi
        }
        admin() { kubectl exec deploy/lockstep-admin -- "$@"; }
        %s
        """
            .formatted(
                hosts.file(""), Installations.ROOT, System.getProperty("java.home"), script));
    return Hosts.run(
        Hosts.CLIENT,
        "cd '"
            + hosts.file("")
            + "'; mv step step-$$; ./step-$$ > step.log 2>&1 </dev/null || { cat step.log; exit 1; }; cat step.log");
  }

  private void admit() throws Exception {
    shell(
        DEFINITION.formatted("podmonitor", "PodMonitor")
            + DEFINITION.formatted("prometheusrule", "PrometheusRule"));
    for (String values :
        List.of(
            "service=kv",
            "service=etcd,restore.backup=b,restore.generation=0",
            "service=a.B,classpath=/a.jar")) {
      String chart =
          "deploy/helm/lockstep --set gateway.replicas=2,backup.claim=b,alerts.enabled=true,"
              + values;
      shell("helm lint --strict " + chart);
      // The level warns of a workload whose pods it would refuse.
      shell(
          "helm template other "
              + chart
              + " | kubectl apply --dry-run=server --warnings-as-errors -f -");
    }
    System.out.println("helm lint and the restricted level accept the chart");
  }

  /** The manifest of release 0.5 is the control. */
  private void rollOut() throws Exception {
    shell("git -C \"$ROOT\" show 509a1a35:deploy/kubernetes/lockstep.yaml | kubectl apply -f -");
    assertThat(replacedByRollout()).containsExactly("lockstep-3");
    shell("kubectl apply -k deploy/kubernetes");
    assertThat(replacedByRollout()).isEmpty();
    System.out.println(
        "with two pods not ready, a rollout deletes pod 3 under the earlier manifest, and none under this");
  }

  private List<String> replacedByRollout() throws Exception {
    String list =
        "kubectl get pods -l app.kubernetes.io/name=lockstep -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.uid}{\"\\n\"}{end}'";
    Await.until("four pods", () -> shell(list).lines().count() == 4);
    List<String> before = shell(list).lines().toList();
    shell(
        """
        for i in 0 1 2 3; do
          kubectl patch pod lockstep-$i --subresource status --type merge -p '{"status": {"phase": "Running", "conditions":
            [{"type": "Ready", "status": "'$([ $i -lt 2 ] && echo False || echo True)'", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}'
        done
        kubectl rollout restart statefulset/lockstep
        kubectl wait --for=jsonpath='{.status.observedGeneration}'=$(kubectl get sts lockstep -o jsonpath='{.metadata.generation}') sts/lockstep
        sleep 10
        """);
    String after = shell(list);
    return before.stream()
        .filter(pod -> !after.contains(pod))
        .map(pod -> pod.split(" ")[0])
        .toList();
  }

  /** As the Dockerfile builds it, with a service's jar. */
  private void image(int number, String credit) throws Exception {
    Path root = hosts.file("image-" + number);
    Installations.lockstep(root.resolve("opt/lockstep"), Installations.JAR);
    String scripts =
        Files.readString(Installations.ROOT.resolve("deploy/container/Dockerfile"))
            .replaceFirst("(?s).*\nCOPY bin (.*?) /opt/lockstep/bin/\n.*", "$1");
    shell("cp %s '%s/opt/lockstep/bin'".formatted(scripts, root));
    Installations.bank(root.resolve("opt/service/bank.jar"), credit);
    shell("chmod -R a+rX '" + root + "'");
  }

  private void values(int image) throws IOException {
    Files.writeString(
        hosts.file("values.yaml"),
        """
        image: image-%d
        service: %s
        classpath: "%s"
        javaOptions: -Xmx1200m
        gateway: {replicas: 1}
        backup: {claim: backups}
        """
            .formatted(image, service, service.contains(".") ? "/opt/service/bank.jar" : ""));
  }

  private String commands(String chapter) {
    return Pattern.compile("(?ms)^```sh\n(.*?)^```$")
        .matcher(page.chapter(chapter).text())
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.joining())
        .replace("--pause 40s", "--pause 1s")
        .replace("lockstep init", service.equals("etcd") ? "lockstep etcd init" : "lockstep init");
  }

  /** The gateway's pods share one address, so an old one can answer the probe of its successor. */
  private String call(String options, String portAndPath) throws Exception {
    shell("kubectl rollout status deploy/lockstep-gateway");
    kubelet.synchronize();
    Await.until("the gateway", () -> listens(Integer.parseInt(portAndPath.split("/")[0])));
    return shell(CALL.formatted(hosts.address(ProcessKubelet.GATEWAY_HOST), options, portAndPath));
  }

  private boolean listens(int port) {
    try (Socket socket = new Socket(hosts.address(ProcessKubelet.GATEWAY_HOST), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private void write(String digits) throws Exception {
    switch (service) {
      case "kv" -> call("-X PUT -d " + digits, "8443/v1/kv/a");
      case "etcd" ->
          call("-d '{\"key\": \"YQ==\", \"value\": \"" + digits + "\"}'", "2379/v3/kv/put");
      default -> call("-d " + digits, "8443/v1/commands");
    }
  }

  private String read() throws Exception {
    return switch (service) {
      case "kv" -> call("", "8443/v1/kv/a");
      case "etcd" ->
          call("-d '{\"key\": \"YQ==\"}'", "2379/v3/kv/range")
              .replaceFirst("(?s).*\"value\": ?\"(\\w+)\".*", "$1");
      default -> call("-d ''", "8443/v1/queries");
    };
  }

  private void live() throws Exception {
    image(1, "amount");
    values(1);
    shell(GATEWAY_FILES);
    kubelet.start();
    assertThat(shell(commands("Install"))).contains("4 of 4 replicas healthy");
    write("1111");
    if (service.equals("kv")) {
      Await.until(
          "a scheduled backup", () -> Files.exists(hosts.file("claims/backups/replica-0/latest")));
    }
    shell(commands("Back up"));
    System.out.println("installed, written through the gateway, and backed up");
    if (service.contains(".")) {
      rollImages();
    }
    write("2222");
    assertThat(read()).isNotEqualTo("1111");
    shell(commands("Restore"));
    assertThat(read()).isEqualTo("1111");
    shell(
        "kubectl rollout status deploy/lockstep-admin; until admin lockstep status .; do sleep 1; done");
    System.out.println("restored");
    write("3333");
    shell("helm rollback lockstep; sleep 20");
    assertThat(read()).isNotEqualTo("1111");
    System.out.println("a rollback to the restore's revision neither stops nor restores the group");
  }

  private void rollImages() throws Exception {
    String pods =
        "kubectl get pods -l app.kubernetes.io/name=lockstep -o jsonpath='{.items[*].spec.containers[0].image}'";
    image(2, "amount - 1");
    values(2);
    assertThat(shell("set +e; (set -e\n" + commands("Roll out an image") + "); true"))
        .contains("nothing was changed");
    assertThat(shell(pods)).isEqualTo("image-1 image-1 image-1 image-1");
    shell("helm rollback lockstep");
    image(3, "Math.min(amount, 9999)");
    values(3);
    assertThat(shell(commands("Roll out an image"))).contains("complete");
    assertThat(shell(pods)).isEqualTo("image-3 image-3 image-3 image-3");
    System.out.println("a bad image is refused, and a good one is rolled out by evictions");
  }
}
