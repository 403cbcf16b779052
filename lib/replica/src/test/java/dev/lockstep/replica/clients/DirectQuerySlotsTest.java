package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import org.junit.jupiter.api.Test;

class DirectQuerySlotsTest {
  private static final ClientId PEER = new ClientId(0, 2);
  private static final ClientId NEWCOMER = new ClientId(2, 0);
  private static final int LONG = DirectQuerySlots.SHORT_BYTES + 1;

  private final DirectQuerySlots slots = new DirectQuerySlots();

  private int takeAll(ClientId client, int queryBytes) {
    int taken = 0;
    while (slots.take(client, queryBytes)) {
      taken++;
    }
    return taken;
  }

  @Test
  void clientsThatHoldAllSlotsDoNotShutOutPeersOrOtherClients() {
    for (int i = 0; i < 32; i++) {
      assertThat(takeAll(new ClientId(1, i), 0)).isEqualTo(16);
    }
    assertThat(takeAll(PEER, LONG)).isEqualTo(16);
    assertThat(takeAll(NEWCOMER, LONG)).isZero();
    assertThat(takeAll(NEWCOMER, DirectQuerySlots.SHORT_BYTES)).isOne();

    slots.release(PEER);
    slots.release(NEWCOMER);
    assertThat(takeAll(NEWCOMER, LONG)).isZero();
    slots.release(new ClientId(1, 0));
    assertThat(takeAll(NEWCOMER, LONG)).isOne();
  }
}
