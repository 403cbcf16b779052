package dev.lockstep.simulator.check;

import dev.lockstep.histories.KvModel;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message.Push;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * PUSH: a correct client accepts, and a correct replica sends, only pushes that the common log
 * produces. The reference pushes the result of each write to a register of correct clients once: to
 * the first client if the register is even, else to the second.
 */
@NullMarked
public final class PushChecker implements Observer {
  private record Addressed(ClientId client, Push push) {}

  private record Claim(String who, Addressed what) {}

  private final KvModel service = new KvModel();
  private final Set<Addressed> genuine = new HashSet<>();

  /**
   * Pushes of instances that the log has not reached. A replica may deliver an instance before its
   * state is proved, which is not reported, and execute it afterwards.
   */
  private final List<Claim> early = new ArrayList<>();

  /** Of the common log. */
  private long length;

  /** No correct replica has delivered more than this. */
  private long highest;

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Delivered seen) {
      delivered(seen.delivery());
    } else if (sighting instanceof Sighting.Proved seen) {
      highest = Math.max(highest, seen.instance() + 1);
    } else if (sighting instanceof Sighting.Replied seen && seen.message() instanceof Push push) {
      check(new Claim("replica " + seen.replica() + " sends", new Addressed(seen.client(), push)));
    } else if (sighting instanceof Sighting.Pushed seen) {
      check(new Claim("a client accepts", new Addressed(seen.client(), seen.push())));
    }
  }

  private void delivered(Delivery delivery) {
    highest = Math.max(highest, delivery.instance());
    if (delivery.instance() != length + 1) {
      return;
    }
    length++;
    int bundled = 0;
    for (Delivery.Command command : delivery.commands()) {
      int position = command.index() + bundled;
      bundled += command.request().commands() - 1;
      for (byte[] encoded : Bundle.commands(command.request())) {
        execute(new Bytes(encoded), position++);
      }
    }
    List<Claim> waiting = List.copyOf(early);
    early.clear();
    waiting.forEach(this::check);
  }

  private void execute(Bytes encoded, int position) {
    ClientId client = receiverOrNull(encoded);
    if (client != null) {
      genuine.add(new Addressed(client, new Push(length, position, 0, service.execute(encoded))));
    }
  }

  /** The client to which the result of the operation is pushed, if any. */
  static @Nullable ClientId receiverOrNull(Bytes encoded) {
    KvOperation operation = KvOperation.decodeOrNull(encoded);
    boolean pushes =
        operation != null
            && !operation.isRead()
            && operation.key() < KvOperation.FIRST_BYZANTINE_KEY;
    return pushes ? new ClientId(0, operation.key() % 2 == 0 ? 1 : 2) : null;
  }

  private void check(Claim claim) {
    Push push = claim.what().push();
    if (push.instance() > length && push.instance() <= highest) {
      early.add(claim);
    } else if (!genuine.contains(claim.what())) {
      throw new Violation(
          "PUSH",
          claim.who()
              + " "
              + push
              + " for "
              + claim.what().client()
              + ", but the log of "
              + length
              + " instances has no such push");
    }
  }
}
