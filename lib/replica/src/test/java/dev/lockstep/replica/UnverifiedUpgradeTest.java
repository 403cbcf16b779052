package dev.lockstep.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.VersionedService;
import dev.lockstep.replica.execution.EffectCheck;
import dev.lockstep.replica.execution.ServiceVersions;
import dev.lockstep.replica.execution.VersionInForce;
import dev.lockstep.storage.CommandMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A faulty replica chooses an unverified state, and must not be able to stop another one with it.
 */
class UnverifiedUpgradeTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void onlyAVerifiedStateStopsTheReplica(int version) {
    List<String> stops = new ArrayList<>();
    ServiceVersions versions = new ServiceVersions(new Failing(), Optional.empty(), stops::add);
    MessageContext.BatchContext batch = new MessageContext.BatchContext(9, 0, 0, 0, 0, version);
    ServiceVersions.Undo undo = null; // the rules of this batch undo nothing
    versions.enter(new VersionInForce(), batch, false, CommandMarker.inMemory(), undo);
    assertThat(stops).isEmpty();
    assertThatThrownBy(
            () -> versions.enter(new VersionInForce(), batch, true, CommandMarker.inMemory(), undo))
        .isInstanceOf(EffectCheck.Stopped.class);
    assertThat(stops).hasSize(1);
  }

  private static final class Failing implements SingleExecutable, VersionedService {
    @Override
    public int version() {
      return 2;
    }

    @Override
    public void onUpgrade(int version) {
      throw new IllegalStateException("a forged value");
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }
  }
}
