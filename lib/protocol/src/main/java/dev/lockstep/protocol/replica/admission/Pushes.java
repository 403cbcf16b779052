package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.message.SkippedPushes;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.port.Transport;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.rules.ProgressRule;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the service's pushes. They wait while the chain has not confirmed what this replica
 * replayed of past views (RULES 35). Clients are told when pushes are skipped, because none is
 * repeated.
 */
@NullMarked
public final class Pushes implements DeliveryListener {
  static final int MAX_HELD = 4096;
  static final long MAX_HELD_BYTES = 16 << 20;

  private final Voice voice;
  private final ProgressRule rule;
  private final Transport transport;
  private final ArrayDeque<ClientPush> held = new ArrayDeque<>();
  private long heldBytes;
  private boolean hasSkipped;

  public Pushes(Voice voice, ProgressRule rule, Transport transport) {
    this.rule = rule;
    this.voice = voice;
    this.transport = transport;
  }

  /** Sends or holds a push. One that comes from an unverified state is dropped. */
  public void push(ClientPush push) {
    if (voice.mayPush()) {
      release();
      transport.reply(push.client(), push.message());
    } else if (rule.holdsPush(voice.mayReply())) {
      hold(push);
    }
  }

  private void hold(ClientPush push) {
    int bytes = push.message().payload().length();
    if (held.size() < MAX_HELD && heldBytes + bytes <= MAX_HELD_BYTES) {
      held.add(push);
      heldBytes += bytes;
    } else {
      hasSkipped = true;
    }
  }

  private void release() {
    while (!held.isEmpty()) {
      ClientPush push = held.removeFirst();
      transport.reply(push.client(), push.message());
    }
    heldBytes = 0;
    if (hasSkipped) {
      hasSkipped = false;
      transport.replyToAll(SkippedPushes.NOTICE);
    }
  }

  @Override
  public void onDelivered() {
    if (voice.mayPush()) {
      release();
    }
  }

  /** No delivery can confirm the held pushes any more, and the state skips others. */
  @Override
  public void onAdopted(long instance) {
    held.clear();
    heldBytes = 0;
    hasSkipped = true;
  }

  @Override
  public void onProved() {
    onDelivered();
  }
}
