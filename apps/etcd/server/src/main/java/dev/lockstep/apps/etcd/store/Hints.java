package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.lockstep.api.Need;
import dev.lockstep.api.Replier;
import dev.lockstep.api.RestrictedPush;
import dev.lockstep.apps.etcd.proto.ChangedKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The pushes after one batch. Each has the new revision, as 8 bytes. From rules version 2 on the
 * changed keys follow, unless they are too many, so that a gateway need not read for other keys.
 * Under an access policy, only a gateway that may read all keys gets them.
 */
@NullMarked
final class Hints {
  private static final int MAX_KEY_BYTES = 64 << 10;

  /** For all subscribers together. */
  private static final int MAX_TOTAL_BYTES = 4 << 20;

  private static final int KEY_OVERHEAD = 4;

  private final StoreState state;
  private final long from;
  private final List<byte[]> keys = new ArrayList<>();
  private long room;

  private Hints(StoreState state, long from) {
    this.state = state;
    this.from = from;
    room = Math.min(MAX_KEY_BYTES, MAX_TOTAL_BYTES / state.subscribers.size());
  }

  /** {@code from} is the first revision of the batch. */
  static void push(StoreState state, long from, boolean hasPolicy, Replier.Outbox outbox) {
    if (state.subscribers.isEmpty()) {
      return;
    }
    Hints hints = new Hints(state, from);
    boolean hasKeys = !state.hasFirstRules() && from >= state.keys.floor() && hints.collect();
    byte[] revision = ByteBuffer.allocate(Long.BYTES).putLong(state.keys.revision()).array();
    if (hasPolicy && hasKeys) {
      byte[] push = RestrictedPush.wrap(hints.with(revision, any -> true), revision.length);
      state.subscribers.keySet().forEach(gateway -> outbox.push(gateway, push));
      return;
    }
    Map<Rights, byte[]> made = new HashMap<>();
    for (UUID gateway : state.subscribers.keySet()) {
      outbox.push(
          gateway,
          hasKeys
              ? made.computeIfAbsent(
                  state.rules.of(gateway), rights -> hints.with(revision, rights))
              : revision);
    }
  }

  private boolean collect() {
    state.keys.scanEvents(
        from,
        0,
        version -> {
          keys.add(version.key);
          room -= version.key.length + KEY_OVERHEAD;
          return room >= 0;
        });
    return room >= 0;
  }

  private byte[] with(byte[] revision, Predicate<Need> rights) {
    ChangedKeys.Builder changed =
        ChangedKeys.newBuilder()
            .setFromRevision(from)
            .setPolicySerial(state.rules.policy().getSerial());
    for (byte[] key : keys) {
      if (rights.test(Need.key(Need.READ, key))) {
        changed.addKeys(UnsafeByteOperations.unsafeWrap(key));
      }
    }
    return ByteString.copyFrom(revision).concat(changed.build().toByteString()).toByteArray();
  }
}
