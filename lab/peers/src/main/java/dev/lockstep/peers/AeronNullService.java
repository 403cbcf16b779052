package dev.lockstep.peers;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * Answers a message by its first eight bytes, which number the call, and as many zeros as follow.
 */
final class AeronNullService implements ClusteredService {
  static final int NUMBER_BYTES = 8;

  private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
  private IdleStrategy idle;

  @Override
  public void onStart(Cluster cluster, Image snapshot) {
    idle = cluster.idleStrategy();
  }

  @Override
  public void onSessionMessage(
      ClientSession session,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    reply.putLong(0, buffer.getLong(offset));
    reply.setMemory(NUMBER_BYTES, length - NUMBER_BYTES, (byte) 0);
    idle.reset();
    while (session.offer(reply, 0, length) < 0 && !session.isClosing()) {
      idle.idle();
    }
  }

  @Override
  public void onSessionOpen(ClientSession session, long timestamp) {}

  @Override
  public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

  @Override
  public void onTimerEvent(long correlation, long timestamp) {}

  @Override
  public void onTakeSnapshot(ExclusivePublication snapshot) {}

  @Override
  public void onRoleChange(Cluster.Role role) {}

  @Override
  public void onTerminate(Cluster cluster) {}
}
