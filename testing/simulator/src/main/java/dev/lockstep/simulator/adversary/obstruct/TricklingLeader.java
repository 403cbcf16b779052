package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.adversary.AdversaryContext;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Orders only the oldest request, once in just under a timeout. */
@NullMarked
public final class TricklingLeader extends Obstructer {
  private final Map<Digest, Message.ClientRequest> kept = new LinkedHashMap<>();
  private long nextAt;

  public TricklingLeader(String name) {
    super(name);
  }

  @Override
  public boolean onClientRequest(AdversaryContext context, Message.ClientRequest request) {
    if (!obstructs(context) || request.request().kind() == Request.Kind.UNORDERED) {
      return true;
    }
    kept.putIfAbsent(request.request().digest(), request);
    return false;
  }

  @Override
  public boolean onReceive(AdversaryContext context, int from, Message.ReplicaMessage message) {
    return !obstructs(context) || !relays(message);
  }

  @Override
  public void onTimer(AdversaryContext context) {
    Iterator<Message.ClientRequest> oldest = kept.values().iterator();
    while (oldest.hasNext() && (!obstructs(context) || context.nowMicros() >= nextAt)) {
      context.tellCore(oldest.next());
      oldest.remove();
      nextAt = context.nowMicros() + percent(context, 60 + pick(30, 1));
    }
  }
}
