package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.VaryingReplies;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.storage.Checksums;
import dev.lockstep.storage.EffectDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes the digest of each batch, and passes it on once the batch is final. On the executing
 * thread.
 */
@NullMarked
public final class EffectDigests {
  private final @Nullable StoredState stored;
  private final boolean repliesVary;
  private final Consumer<EffectDigest> onFinal;
  private final Deque<EffectDigest> undelivered = new ArrayDeque<>();
  private long batch;
  private BiConsumer<EffectDigest, Boolean> onState = (digest, isLast) -> {};
  private @Nullable OwnCheckpoint checkpoint;

  /** Null unless the service has exactly the verified state after this instance. */
  private @Nullable EffectDigest settled;

  public EffectDigests(
      Executable service, @Nullable StoredState stored, Consumer<EffectDigest> onFinal) {
    this.stored = stored;
    this.onFinal = onFinal;
    repliesVary = service instanceof VaryingReplies;
  }

  /** See {@link EffectCheck#onState}. */
  public EffectDigests withStates(BiConsumer<EffectDigest, Boolean> listener) {
    onState = listener;
    return this;
  }

  /** A service need not support a second snapshot while this one is written. */
  void onCheckpoint(OwnCheckpoint taking) {
    checkpoint = taking;
  }

  /** The state is being replaced. */
  void onInstall() {
    settled = null;
  }

  void onStop() {
    offerState(settled, true);
  }

  private void offerState(@Nullable EffectDigest digest, boolean isLast) {
    if (digest != null && (checkpoint == null || checkpoint.hasClosedSnapshot())) {
      onState.accept(digest, isLast);
    }
  }

  void begin(Delivery delivery) {
    settled = null;
    batch = Checksums.add(delivery.timestampMicros(), delivery.nonceSeed().a());
    takeWrites(); // those of the service's constructor or its restore belong to no instance
  }

  /** The batch that began last is executed, perhaps tentatively. Returns its argument. */
  ServiceWork.Executed end(ServiceWork.Executed executed) {
    long replies = Checksums.START;
    for (ServiceResult result : executed.results()) {
      replies = Checksums.add(replies, result.digest().a());
    }
    undelivered.add(
        new EffectDigest(
            executed.instance(),
            batch,
            repliesVary || executed.repliesMayDiffer() ? EffectDigest.VARYING : replies,
            checksum(executed.pushes()) + executed.skippedPushes(),
            takeWrites(),
            stored == null ? EffectDigest.Store.NONE : stored.place()));
    return executed;
  }

  /** A plain sum, because no client can see the order among the pushes to different clients. */
  private static long checksum(List<ClientPush> pushes) {
    long sum = 0;
    for (ClientPush push : pushes) {
      sum += checksum(push);
    }
    return sum;
  }

  static long checksum(ClientPush push) {
    long one = Checksums.add(Checksums.START, push.message().payload().array());
    one = Checksums.add(Checksums.add(one, push.client().high()), push.client().low());
    return Checksums.add(Checksums.add(one, push.message().position()), push.message().index());
  }

  private long takeWrites() {
    return stored == null ? Checksums.START : stored.store().takeChecksum();
  }

  /** The oldest executed batch is delivered. On an unverified state its effects may be forged. */
  void deliver(boolean verified) {
    EffectDigest digest = undelivered.remove();
    if (verified) {
      onFinal.accept(digest);
      if (undelivered.isEmpty()) {
        offerState(digest, false);
        settled = digest;
      }
    }
  }

  /** This instance and all later ones are undone. */
  void rollBack(long instance) {
    undelivered.removeIf(digest -> digest.instance() >= instance);
  }
}
