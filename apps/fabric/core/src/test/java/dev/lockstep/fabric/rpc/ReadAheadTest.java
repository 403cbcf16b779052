package dev.lockstep.fabric.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.follow.NodeSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays both the node and the reader. */
class ReadAheadTest implements NodeSource.Stream, NodeSource.Listener {
  private final ReadAhead ahead = new ReadAhead(this, this);
  private final List<Object> heard = new ArrayList<>();
  private int asked;

  @Override
  public void request(int messages) {
    asked += messages;
  }

  @Override
  public void cancel() {
    asked = 0;
  }

  @Override
  public void onMessage(byte[] message) {
    heard.add(message.length);
  }

  @Override
  public void onEnd(String reason) {
    heard.add(reason);
  }

  /** Returns how many were asked for. */
  private int flood(int bytes) {
    int sent = 0;
    for (; asked > 0 && sent < 1000; sent++) {
      asked--;
      ahead.onMessage(new byte[bytes]);
    }
    return sent;
  }

  @Test
  void holdsSoManyMessages() {
    ahead.request(1);
    assertThat(flood(0)).isEqualTo(1 + ReadAhead.MOST_MESSAGES);
    assertThat(heard).hasSize(1);
    ahead.request(2);
    assertThat(heard).hasSize(3);
    assertThat(flood(0)).isEqualTo(2);
  }

  @Test
  void holdsSoManyBytes() {
    ahead.request(1);
    assertThat(flood(ReadAhead.MOST_BYTES / 2)).isEqualTo(3);
    ahead.request(1);
    assertThat(flood(ReadAhead.MOST_BYTES)).isEqualTo(1);
  }

  @Test
  void theEndComesOnceAndAfterAllMessages() {
    ahead.request(1);
    ahead.onMessage(new byte[1]);
    ahead.onMessage(new byte[2]);
    ahead.onEnd("over");
    assertThat(heard).containsExactly(1);
    ahead.request(1);
    ahead.request(1);
    assertThat(heard).containsExactly(1, 2, "over");
  }
}
