package dev.lockstep.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica that keeps nothing on disk cannot know whether it has voted already. */
@Timeout(60)
class ForgetfulStartTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(4);

  private static final ClusterConfig CLUSTER =
      ClusterConfig.builder("forgetful").local(KEYS).tls(false).build();

  private static ServiceReplica.Builder replica() {
    return ServiceReplica.builder(
        CLUSTER, ReplicaSettings.embedded(0), KEYS.replicas().get(0), new DeadlyService());
  }

  @Test
  void itLearnsFromTheOthersBeforeItVotes() throws Exception {
    try (ServiceReplica restarted = replica().start()) {
      assertThat(restarted.status().state()).isEqualTo(ReplicaStatus.State.LEARNING);
    }
  }

  @Test
  void unlessItsHostSaysThatItNeverRan() throws Exception {
    try (ServiceReplica made = replica().firstStart().start()) {
      assertThat(made.status().state()).isEqualTo(ReplicaStatus.State.RUNNING);
    }
  }
}
