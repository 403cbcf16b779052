import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import java.nio.file.Path;

/** Founds the group g with the builder's defaults, at the port that is its argument. */
public final class InCode {
  public static void main(String[] args) throws Exception {
    int port = Integer.parseInt(args[0]);
    ClusterKeys keys = ClusterKeys.generate(4);
    ClusterConfig.Builder cluster = ClusterConfig.builder("in-code").checkpointPeriod(10);
    for (int id = 0; id < 4; id++) {
      cluster.replica(keys.replicas().get(id), "127.0.0.1", port + 10 * id, port + 10 * id + 1);
    }
    ClusterDirectory.create(Path.of("g"), cluster.build(), keys, Durability.DURABLE);
  }
}
