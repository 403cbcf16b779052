package dev.lockstep.replica;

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

/** Collects the pushes of one batch. */
@NullMarked
final class BatchOutbox implements Replier.Outbox {
  private final List<ClientPush> pushes = new ArrayList<>();
  private final Map<UUID, Integer> counts = new HashMap<>();
  private long instance;
  private int position;

  void begin(MessageContext next) {
    instance = next.instance();
    position = next.position();
    counts.clear();
  }

  @Override
  public void push(UUID client, byte @Nullable [] message) {
    int index = counts.merge(client, 1, Integer::sum) - 1;
    pushes.add(
        new ClientPush(
            new ClientId(client.getMostSignificantBits(), client.getLeastSignificantBits()),
            new Message.Push(
                instance, position, index, message == null ? Bytes.EMPTY : new Bytes(message))));
  }

  List<ClientPush> pushes() {
    return pushes;
  }
}
