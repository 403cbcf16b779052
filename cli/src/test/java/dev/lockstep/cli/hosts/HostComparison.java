package dev.lockstep.cli.hosts;

import java.nio.file.Path;

/** Measures the pauses of Lockstep and etcd under faults, for docs/operate/health.md. */
final class HostComparison {
  private HostComparison() {}

  public static void main(String[] args) throws Exception {
    for (String plan : System.getProperty("plans", "singles,rollout").split(",")) {
      for (String system : System.getProperty("systems", "byzantine,crash,etcd").split(",")) {
        Namespaces.measure(Path.of(args[0]), system, plan);
      }
    }
  }
}
