package dev.lockstep.cli;

import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A load generator that {@link RollingUpgradeTest} runs on the jar of an earlier release, so it
 * uses only what that release has. It answers each line of its input with one line.
 */
public final class ReleasedClient {
  /** Asks for the number of completed operations. */
  static final String COUNT = "count";

  /** Stops the load and asks for the verdict. */
  static final String VERDICT = "verdict";

  /** The verdict if every call had a result, no write is lost, and the history is linearizable. */
  static final String OK = "ok";

  /** Precedes each answer, to tell it from log lines. */
  static final String ANSWER = "answer: ";

  private ReleasedClient() {}

  /** Takes the cluster's folder as its only argument. */
  public static void main(String[] args) throws IOException, InterruptedException {
    List<ServiceProxy> proxies = connect(ClusterDirectory.open(Path.of(args[0])), "released", 2);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (MapWorkload load =
        new MapWorkload("released", proxies.stream().map(ReleasedClient::paced).toList()).start()) {
      String line = in.readLine();
      for (; COUNT.equals(line); line = in.readLine()) {
        System.out.println(ANSWER + load.completions().count());
      }
      if (VERDICT.equals(line)) {
        load.stop();
        long failed = load.withoutResult();
        System.out.println(
            ANSWER + load.verdict(proxies.get(0)).orElse(failed == 0 ? OK : failed + " failed"));
      }
    } finally {
      proxies.forEach(ServiceProxy::close);
    }
  }

  /** The workload of earlier releases has no rate. */
  private static Invoker paced(Invoker proxy) {
    return (Invoker)
        Proxy.newProxyInstance(
            Invoker.class.getClassLoader(),
            new Class<?>[] {Invoker.class},
            (self, method, arguments) -> {
              Thread.sleep(5);
              return method.invoke(proxy, arguments);
            });
  }

  /** Issues so many client identities and connects each. */
  static List<ServiceProxy> connect(ClusterDirectory cluster, String name, int count)
      throws IOException {
    List<ServiceProxy> proxies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ClientDirectory client = cluster.issueClient(name + i);
      proxies.add(
          ServiceProxy.builder(client.cluster(), client.credentials())
              .views(client.views())
              .build());
    }
    return proxies;
  }
}
