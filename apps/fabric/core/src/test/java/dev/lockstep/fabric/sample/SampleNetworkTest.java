package dev.lockstep.fabric.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.Durability;
import dev.lockstep.fabric.broadcast.BroadcastRules;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.MspFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SampleNetworkTest {
  @TempDir Path temp;

  @Test
  void anOrderingServiceIsMadeOfItWithoutWarnings() throws Exception {
    SampleNetwork network = SampleNetwork.write(temp.resolve("n"), 7, List.of(10, 500));
    FabricInit init =
        new FabricInit(
            network.orderers(),
            List.of(SampleNetwork.ORDERERS),
            network.genesis(),
            Collections.nCopies(7, "127.0.0.1"),
            7050,
            true,
            List.of(),
            Durability.DURABLE);
    assertThat(init.write(temp.resolve("service"))).isEmpty();
    FabricFolder folder = FabricFolder.open(temp.resolve("service"));
    assertThat(folder.channels()).containsExactly("blocks-of-10", "blocks-of-500");
    folder.keepFrontends(1);
    assertThat(folder.listeners()).hasSize(1);
  }

  @Test
  void itsClientMayWrite() throws Exception {
    SampleNetwork network = SampleNetwork.write(temp.resolve("n"), 4, List.of(10));
    ChannelConfig config =
        ChannelConfig.ofBlock(Block.parseFrom(Files.readAllBytes(network.genesis().get(0))));
    assertThat(config.batch().maxMessages()).isEqualTo(10);
    Envelopes make =
        new Envelopes(
            MspFolder.signer(network.client(), SampleNetwork.CLIENTS), SampleNetwork.channel(10));
    assertThat(
            BroadcastRules.judge(make.message(1, 40), id -> config, Instant.now(), true)
                .isAccepted())
        .isTrue();
  }
}
