package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Trace F93. While C installs a state, it asks for neither pieces nor decisions. The others take
 * several checkpoints meanwhile, and its source must still have the decisions after that state.
 */
@Tag("integration")
class SlowInstallTest {
  private static final int C = 2;

  private long installMicros = 5 * SECOND;
  private SimCluster cluster;
  private ScriptedClient alice;

  @Test
  void oneTransferIsEnough() {
    returnUnderLoad(SimCluster.withReplicas(4));
    assertLevelAfterOneTransfer();
  }

  @Test
  void oneTransferIsEnoughInCrashMode() {
    returnUnderLoad(SimCluster.withReplicas(3).crashMode());
    assertLevelAfterOneTransfer();
  }

  @Test
  void aLiarThatHoldsOldCheckpointsDoesNotPreventIt() {
    returnUnderLoad(SimCluster.withReplicas(4).behaves(3, Adversaries.create("transfer-flood")));
    assertThat(cluster.replica(C).lastDelivered()).isEqualTo(Scenario.last(cluster));
    cluster.finish();
  }

  @Test
  void itNeverCatchesUpIfTheSourceDropsTheLog() {
    returnUnderLoad(
        SimCluster.withReplicas(4)
            .variant(Broken.mutant("log-dropped-during-install"))
            .unchecked());
    assertThat(cluster.replica(C).count(Event.TRANSFER_INSTALLED)).isGreaterThan(2);
    assertThat(cluster.replica(C).lastDelivered()).isLessThan(Scenario.last(cluster));
  }

  /** Trace F94. */
  @Test
  void aPauseOfTheOnlySourceCostsNoSecondTransfer() {
    silenceSourceAfterInstall(SimCluster.withReplicas(4), SECOND);
    assertLevelAfterOneTransfer();
  }

  @Test
  void neitherDoesItOnceTheStateIsVerified() {
    silenceSourceAfterInstall(SimCluster.withReplicas(3).crashMode(), SECOND);
    assertLevelAfterOneTransfer();
  }

  @Test
  void itCostsOneWithoutGrace() {
    silenceSourceAfterInstall(
        SimCluster.withReplicas(4).variant(Broken.mutant("no-grace-after-transfer")).unchecked(),
        SECOND);
    assertThat(cluster.replica(C).count(Event.TRANSFER_INSTALLED)).isEqualTo(2);
  }

  @Test
  void aSourceThatStaysSilentIsReplaced() {
    silenceSourceAfterInstall(SimCluster.withReplicas(4), 15 * SECOND);
    assertThat(cluster.replica(C).count(Event.TRANSFER_INSTALLED)).isEqualTo(2);
    assertThat(cluster.replica(C).lastDelivered()).isEqualTo(Scenario.last(cluster));
    cluster.finish();
  }

  /** C itself holds back deliveries while it hashes its state. */
  @Test
  void aSlowHashDoesNotCountAgainstTheSource() {
    int source = chooseSource(SimCluster.withReplicas(4));
    stallDiskAfterInstall(5 * SECOND);
    serveFor(9 * SECOND / 2);
    MessageRule silence = cluster.drop(said -> said.isFrom(source) && said.isTo(C));
    serveFor(SECOND / 4);
    silence.stop();
    serveFor(10 * SECOND);
    assertLevelAfterOneTransfer();
  }

  @Test
  void aSlowHashLeavesTimeForTheBacklog() {
    installMicros = SECOND;
    int source = chooseSource(SimCluster.withReplicas(4));
    stallDiskAfterInstall(8 * SECOND);
    serveFor(SECOND / 10);
    MessageRule backlog =
        cluster.drop(said ->
            said.isTo(C)
                && !said.is(Message.Status.class)
                && !said.is(Message.Fetched.class)
                && !said.is(Message.Offers.class));
    MessageRule questions =
        cluster.drop(said -> said.isTo(source) && said.is(Message.FetchDecisions.class));
    serveFor(9 * SECOND);
    assertThat(cluster.replica(C).count(Event.TRANSFER_DONE)).isEqualTo(1);
    backlog.stop();
    questions.stop();
    serveFor(3 * SECOND);
    assertThat(cluster.replica(C).count(Event.TRANSFER_BEGUN)).isEqualTo(1);
    assertLevelAfterOneTransfer();
  }

  private void silenceSourceAfterInstall(SimClusterBuilder builder, long micros) {
    int source = chooseSource(builder);
    MessageRule silence =
        cluster.drop(said -> said.isFrom(source) && said.isTo(C) && hasInstalled());
    serveUntilInstalled();
    serveFor(micros);
    silence.stop();
    serveFor(10 * SECOND);
  }

  private void stallDiskAfterInstall(long micros) {
    MessageRule decisions =
        cluster.hold(said -> said.isFrom(C) && said.is(Message.FetchDecisions.class));
    serveUntilInstalled();
    cluster.replica(C).stallDisk(micros);
    decisions.release();
  }

  private int chooseSource(SimClusterBuilder builder) {
    fallBehind(builder);
    MessageRule questions =
        cluster.hold(said ->
            said.isFrom(C)
                && said.message() instanceof Message.FetchPiece fetch
                && fetch.instance() <= Scenario.last(cluster));
    cluster.runUntil(() -> !questions.taken().isEmpty(), SECOND);
    int source = questions.taken().get(0).to();
    questions.release();
    return source;
  }

  private void serveUntilInstalled() {
    while (!hasInstalled()) {
      assertThat(cluster.now()).isLessThan(20 * SECOND);
      serveFor(1);
    }
  }

  private boolean hasInstalled() {
    return cluster.replica(C).count(Event.TRANSFER_INSTALLED) > 0;
  }

  private void returnUnderLoad(SimClusterBuilder builder) {
    fallBehind(builder);
    serveFor(20 * SECOND);
  }

  private void fallBehind(SimClusterBuilder builder) {
    Budgets usual = Budgets.defaults();
    Budgets noCache =
        new Budgets(usual.peerRequests(), usual.peerBytes(), 1, usual.transferBytes());
    cluster = builder.checkpoints(20, 64).budgets(noCache).install((int) installMicros).start();
    alice = Scenario.client(cluster, "alice");
    MessageRule cut = cluster.isolate(C);
    serveFor(3 * SECOND);
    cut.stop();
  }

  private void serveFor(long micros) {
    long end = cluster.now() + micros;
    for (int i = 0; cluster.now() < end; i++) {
      Call call = alice.submit(KvOperation.add(i % 40, 1));
      cluster.runUntil(call::hasResult, 10 * SECOND);
      cluster.runFor(SECOND / 40);
    }
  }

  private void assertLevelAfterOneTransfer() {
    assertThat(cluster.replica(C).count(Event.TRANSFER_INSTALLED)).isEqualTo(1);
    assertThat(cluster.replica(C).count(Event.TRANSFER_DONE)).isEqualTo(1);
    assertThat(cluster.replica(C).lastDelivered()).isEqualTo(Scenario.last(cluster));
    cluster.finish();
  }
}
