package dev.lockstep.fabric.rpc;

import dev.lockstep.fabric.follow.NodeSource;
import java.util.ArrayDeque;

/**
 * Reads a stream a little further than its reader has asked. One who asks for blocks one by one
 * would else wait for the network's thread each time, and fall ever further behind a group that
 * makes small ones. Holds {@value #MOST_BYTES} bytes and one message at most. Thread-safe.
 */
final class ReadAhead implements NodeSource.Stream, NodeSource.Listener {
  static final int MOST_MESSAGES = 64;
  static final int MOST_BYTES = 1 << 20;

  private final NodeSource.Stream source;
  private final NodeSource.Listener reader;
  private final ArrayDeque<byte[]> held = new ArrayDeque<>();
  private long heldBytes;
  private int wanted;
  private boolean asked;

  /** Why the stream has ended, until the reader is told. */
  private String end;

  private boolean ended;

  /**
   * @param source whose listener this is
   * @param reader is called with this object's monitor, and must not wait
   */
  ReadAhead(NodeSource.Stream source, NodeSource.Listener reader) {
    this.source = source;
    this.reader = reader;
  }

  @Override
  public synchronized void request(int messages) {
    wanted += messages;
    advance();
  }

  @Override
  public void cancel() {
    source.cancel();
  }

  @Override
  public synchronized void onMessage(byte[] message) {
    asked = false;
    held.add(message);
    heldBytes += message.length;
    advance();
  }

  @Override
  public synchronized void onEnd(String reason) {
    ended = true;
    end = reason;
    advance();
  }

  private void advance() {
    while (wanted > 0 && !held.isEmpty()) {
      wanted--;
      heldBytes -= held.peek().length;
      reader.onMessage(held.remove());
    }
    if (end != null && held.isEmpty()) {
      String reason = end;
      end = null;
      reader.onEnd(reason);
    }
    if (!ended && !asked && held.size() < MOST_MESSAGES && heldBytes < MOST_BYTES) {
      asked = true;
      source.request(1);
    }
  }
}
