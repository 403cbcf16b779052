package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConfigUpdates;
import org.junit.jupiter.api.Test;

class ChannelWarningsTest {
  @Test
  void envelopesLargerThanARequest() throws Exception {
    assertThat(ChannelWarnings.of(Cases.config("plain"), 64 << 20)).isEmpty();
    assertThat(ChannelWarnings.of(Cases.config("plain"), 1 << 20))
        .singleElement()
        .asString()
        .contains("limits.request-bytes");
  }

  @Test
  void aConfigurationThatPeersRefuse() throws Exception {
    ChannelConfig config =
        ConfigUpdates.propose(Cases.config("acls"), Cases.update("acls"), RulesVersion.V1).next();
    assertThat(ChannelWarnings.of(config, 64 << 20)).singleElement().asString().contains("ACLs");
  }
}
