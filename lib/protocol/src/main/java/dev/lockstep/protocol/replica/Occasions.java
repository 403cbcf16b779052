package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.port.Group;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Life;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.view.View;

/** Who hears of which event in the life of a replica. */
final class Occasions {
  private Occasions() {}

  /**
   * Who hears of what, in this order. The slots are in order before anybody asks for what they
   * lack; a transfer that deliveries have overtaken ends before a word about votes is said.
   */
  static void listen(Assembly parts, Group group) {
    Life life = parts.life;
    life.add((DeliveryListener) parts.membership);
    life.add((DeliveryListener) parts.proposer);
    life.add(parts.deliverer);
    life.add((DeliveryListener) parts.deferred);
    life.add(parts.startup);
    life.add(parts.recovery);
    life.add(parts.reads);
    life.add((DeliveryListener) parts.readBarrier);
    life.add(parts.pushes);
    life.add((DeliveryListener) parts.status);
    life.add(parts.fetcher);
    life.add(parts.checkpoints);
    life.add(parts.transfer);
    life.add(parts.stops);
    life.add((DeliveryListener) parts.testimony);
    life.add(parts.syncFollower);
    life.add((DeliveryListener) parts.syncLeader);
    life.add(parts.certifier);
    life.add((RegencyListener) parts.voter);
    life.add((RegencyListener) parts.deferred);
    life.add((RegencyListener) parts.proposer);
    life.add(parts.decisions);
    life.add(parts.leaderWatch);
    life.add((RegencyListener) parts.readBarrier);
    life.add((RegencyListener) parts.status);
    life.add((RegencyListener) parts.testimony);
    life.add((RegencyListener) parts.syncLeader);
    life.add(parts.pool);
    life.add((ViewListener) parts.membership);
    life.add(parts.replies);
    life.add(
        new ViewListener() {
          @Override
          public void onKnown(View view) {
            group.follow(view);
          }

          @Override
          public void onCertified(View view) {
            parts.work.touchAll(); // votes may have waited for it
          }
        });
  }
}
