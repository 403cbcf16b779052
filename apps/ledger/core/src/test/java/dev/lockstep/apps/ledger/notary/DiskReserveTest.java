package dev.lockstep.apps.ledger.notary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testkit.TestHost;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  @Test
  void readsAndManagersMayUseIt() {
    NotaryService notary = new NotaryService(new TestHost(Map.of()));
    StateRef state = new StateRef(new TxId(Digest.ZERO), 0);
    assertThat(
            List.of(
                state.encodeTo(NotaryWire.Request.CONSUMER.start()).toByteArray(),
                NotaryWire.Request.STATUS.start().toByteArray(),
                new NotaryChange.Resume(1, Digest.ZERO, "nothing").statement()))
        .allMatch(notary::mayUseReserve);
    LaterCommits.Commit commit =
        new LaterCommits.Commit(Digest.ZERO, Digest.ZERO, 0, List.of(state));
    assertThat(
            List.of(
                new byte[0],
                new Transaction(state.transaction(), List.of(), List.of(), TimeWindow.ALWAYS)
                    .command(),
                new LaterCommits.Part(Digest.ZERO, List.of(commit)).command()))
        .noneMatch(notary::mayUseReserve);
  }
}
