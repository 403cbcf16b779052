package dev.lockstep.fabric.frontend;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.protocol.bytes.Digest;
import java.util.LinkedHashMap;
import java.util.Map;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.ConfigEnvelope;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Payload;
import org.jspecify.annotations.NullMarked;

/**
 * The configuration updates that a channel applied lately. A client may send an update to all
 * frontends, and each answers SUCCESS once, whichever copy was ordered. A further copy is refused
 * as out of date, as Fabric does. Thread-safe.
 */
@NullMarked
final class AppliedUpdates {
  private static final int REMEMBERED = 256;

  /** Whether this frontend has answered SUCCESS, oldest first. */
  private final Map<Digest, Boolean> answered = new LinkedHashMap<>();

  /** The chain has reached a configuration block. */
  void onConfig(Block block) throws InvalidProtocolBufferException {
    Payload payload =
        Payload.parseFrom(Envelope.parseFrom(block.getData().getData(0)).getPayload());
    remember(ConfigEnvelope.parseFrom(payload.getData()).getLastUpdate(), false);
  }

  /** This frontend has had the update ordered. */
  void onAnswered(Envelope update) {
    remember(update, true);
  }

  /** Whether the update is applied and not yet answered here. It counts as answered afterwards. */
  boolean claim(Envelope update) {
    Digest digest = Digest.hash(update.toByteArray());
    synchronized (answered) {
      return answered.replace(digest, false, true);
    }
  }

  private void remember(Envelope update, boolean isAnswered) {
    Digest digest = Digest.hash(update.toByteArray());
    synchronized (answered) {
      answered.merge(digest, isAnswered, Boolean::logicalOr);
      if (answered.size() > REMEMBERED) {
        answered.remove(answered.keySet().iterator().next());
      }
    }
  }
}
