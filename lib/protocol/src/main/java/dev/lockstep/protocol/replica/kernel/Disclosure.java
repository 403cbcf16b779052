package dev.lockstep.protocol.replica.kernel;

import dev.lockstep.protocol.message.EffectList;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.ViewHistory;
import org.jspecify.annotations.NullMarked;

/**
 * What a replica that leaves the group may still be told (RULES 34): everything about the instances
 * of its views, which it may need in order to certify the next one, and that it was removed. It
 * gets no request, value or state of a later time.
 */
@NullMarked
final class Disclosure {
  private Disclosure() {}

  static boolean isAllowed(ViewHistory views, int peer, Message.ReplicaMessage message) {
    if (!views.hasLeavers()) {
      return true;
    }
    return isAboutOpenWork(message)
        ? !views.isRemoved(peer)
        : instanceOf(message) <= views.lastInstanceOf(peer);
  }

  /** Whether it carries requests or votes of no particular instance. */
  private static boolean isAboutOpenWork(Message.ReplicaMessage message) {
    return message instanceof Message.Forwarded
        || message instanceof Message.Vouched
        || message instanceof Message.RequestBodies
        || message instanceof Message.StopData
        || message instanceof Message.Sync;
  }

  /** The instance whose content it carries; 0 for questions and reports of progress. */
  private static long instanceOf(Message.ReplicaMessage message) {
    if (message instanceof Message.InstanceMessage vote) {
      return vote.instance();
    } else if (message instanceof Message.Decision decision) {
      return decision.batch().instance();
    } else if (message instanceof Message.Value value) {
      return value.batch().instance();
    } else if (message instanceof EffectList list) {
      return list.first() + list.size() - 1;
    } else if (message instanceof Message.Missing missing) {
      return missing.instance();
    } else if (message instanceof Message.ManifestOf manifest) {
      return manifest.manifest().instance();
    } else if (message instanceof Message.Piece piece && piece.bytes().length() > 0) {
      return piece.instance();
    }
    return 0;
  }
}
