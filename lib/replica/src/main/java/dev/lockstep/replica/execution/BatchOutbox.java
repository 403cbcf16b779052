package dev.lockstep.replica.execution;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.ClientPush;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects the pushes of one batch. Those beyond a number of bytes are skipped. */
@NullMarked
final class BatchOutbox implements Replier.Outbox {
  /** A small reply cache is no reason to skip pushes. */
  private static final int LEAST_ROOM = 16 << 20;

  private final List<ClientPush> pushes = new ArrayList<>();
  private final Map<UUID, Integer> counts = new HashMap<>();
  private long room;
  private long skipped;

  /** The message of the last push that was kept. Sending it to many clients takes its room once. */
  private byte @Nullable [] last;

  private long instance;
  private int position;

  BatchOutbox(int mostBytes) {
    room = Math.max(LEAST_ROOM, mostBytes);
  }

  void begin(MessageContext next) {
    instance = next.instance();
    position = next.position();
    counts.clear();
  }

  @Override
  public void push(UUID client, byte @Nullable [] message) {
    int index = counts.merge(client, 1, Integer::sum) - 1;
    ClientPush push =
        new ClientPush(
            new ClientId(client.getMostSignificantBits(), client.getLeastSignificantBits()),
            new Message.Push(
                instance, position, index, message == null ? Bytes.EMPTY : new Bytes(message)));
    int bytes = message == null || message == last ? 0 : message.length;
    if (bytes > room) {
      skipped += EffectDigests.checksum(push);
    } else {
      room -= bytes;
      last = message;
      pushes.add(push);
    }
  }

  /** The sum of the checksums of the pushes that were skipped; 0 if none was. */
  long skipped() {
    return skipped;
  }

  List<ClientPush> pushes() {
    return pushes;
  }
}
