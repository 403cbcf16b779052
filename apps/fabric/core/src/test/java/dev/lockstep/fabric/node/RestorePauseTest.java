package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ServiceHealth;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestorePauseTest extends ProposingNodes {
  RestorePauseTest() throws Exception {}

  private void restore(byte[] backup) throws Exception {
    restores.add(new Restore(instance, null));
    service = service(true);
    service.restore(new ByteArrayInputStream(backup));
    instance += Duration.ofMinutes(1).toNanos() / 1000; // so that a waiting batch is overdue
  }

  private static Proposal resumeAt(Block config) {
    return new Proposal.ResumeChannel(Proposal.AddChannel.takeOver(config, config.getHeader()));
  }

  @Test
  void theChainContinuesAfterTheBlocksThatTheBackupLacks() throws Exception {
    found();
    message();
    byte[] backup = snapshot();
    makeConsenters(List.of(3, 2, 1, 0));
    OrderedBlock last = blocks.get(1);
    Proposal resume = resumeAt(Blocks.assemble(last.header(), last.data(), 2, List.of()));
    restore(backup);
    assertThat(message().status()).isEqualTo(Status.SERVICE_UNAVAILABLE);
    assertThat(propose(0, new Proposal.RemoveChannel("one")).text()).contains("paused");
    assertThat(propose(resumeAt(genesis), 3)).containsOnly(Kind.PENDING);
    assertThat(propose(resume, 0, 1)).containsOnly(Kind.PENDING);
    restart();
    ServiceHealth.Group group = new ServiceHealth.Group(FOUNDERS, FOUNDERS, "");
    assertThat(service.conditions(group))
        .singleElement()
        .asString()
        .contains("DEGRADED", "fabric resume");
    assertThat(propose(resume, 2, 3)).containsOnly(Kind.DONE);
    assertThat(service.conditions(group)).isEmpty();
    restart();
    makeConsenters(FOUNDERS);
    assertThat(blocks).extracting(OrderedBlock::number).containsExactly(1L, 2L, 3L);
    assertThat(blocks.get(2).header().getPreviousHash())
        .isEqualTo(BlockHeaders.hash(last.header()));
    restore(snapshot());
    assertThat(propose(0, resume).text()).contains("lacks block 3");
  }

  @Test
  void messagesThatWaitedInTheBackupGetTheirBlock() throws Exception {
    found();
    message();
    restore(snapshot());
    propose(resumeAt(genesis), 0, 1);
    assertThat(blocks).isEmpty();
    propose(resumeAt(genesis), 2);
    assertThat(blocks).hasSize(1);
  }

  @Test
  void withoutARestoreTheRepliesAreThoseOfTheLastRelease() throws Exception {
    found();
    assertThat(execute(Commands.paused(rules))).isEmpty();
    assertThat(propose(0, resumeAt(genesis)).text())
        .isEqualTo("The kind of proposal 7 is unknown.");
  }

  @Test
  void approvalsFromBeforeARestoreDoNotCount() throws Exception {
    found();
    restore(snapshot());
    propose(resumeAt(genesis), 0, 1);
    restore(snapshot());
    execute(Commands.tick());
    assertThat(propose(resumeAt(genesis), 2)).containsOnly(Kind.PENDING);
  }

  @Test
  void aForgottenChannelContinuesOnlyAtTheEndOfItsKeptChain(@TempDir Path folder) throws Exception {
    Block next = Samples.block("blocks/bft10/0001.pb");
    try (Ledger kept = Ledger.open("bft10", folder, Samples.genesis("bft10").toByteArray())) {
      kept.append(new StoredBlock(1, next.toByteArray(), false));
    }
    KeptChains.requireEnd(List.of(folder), next.getHeader());
    for (Block other : List.of(Samples.genesis("bft10"), Samples.block("blocks/bft10/0002.pb"))) {
      assertThatThrownBy(() -> KeptChains.requireEnd(List.of(folder), other.getHeader()))
          .hasMessageContaining("(height 2)");
    }
  }
}
