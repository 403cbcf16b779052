package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.ClientConnection;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.replica.runtime.TestLoop;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's connection that notes what is done with it, and fails if another loop than its own
 * does it.
 */
public final class FakeConnection implements ClientConnection {
  private final ClientId client;
  private EventLoop loop;
  private Object attachment;

  /** What it was sent, in order. */
  public final List<byte[]> sent = new ArrayList<>();

  /** What of that has left. */
  public int flushed;

  boolean isRead = true;
  boolean isWritable = true;
  boolean isClosed;

  public FakeConnection(ClientId client, EventLoop loop) {
    this.client = client;
    this.loop = loop;
  }

  @Override
  public ClientId client() {
    return client;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  void moveTo(EventLoop other) {
    loop = other;
  }

  private void confined() {
    assertThat(TestLoop.isElsewhere(loop)).as("another loop uses the connection").isFalse();
  }

  @Override
  public boolean isWritable() {
    confined();
    return isWritable;
  }

  @Override
  public void send(byte[] message) {
    confined();
    sent.add(message);
  }

  @Override
  public void flush() {
    confined();
    flushed = sent.size();
  }

  @Override
  public void setAutoRead(boolean on) {
    confined();
    isRead = on;
  }

  @Override
  public void close() {
    confined();
    isClosed = true;
  }

  @Override
  public Object attachment() {
    return attachment;
  }

  @Override
  public void attach(Object newAttachment) {
    attachment = newAttachment;
  }
}
