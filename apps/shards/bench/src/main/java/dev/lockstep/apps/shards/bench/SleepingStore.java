package dev.lockstep.apps.shards.bench;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.shards.KeyRange;
import dev.lockstep.apps.shards.KeyValuePartitions;
import dev.lockstep.apps.shards.Partitionable;
import dev.lockstep.services.kv.KeyValueService;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@code kv} service with 1 ms of sleep per command, which stands for work that needs no shared
 * core.
 */
@NullMarked
final class SleepingStore implements Partitionable {
  private final Partitionable store = new KeyValuePartitions(new KeyValueService());

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
    return store.executeOrdered(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return store.executeUnordered(command, context);
  }

  @Override
  public String format() {
    return store.format();
  }

  @Override
  public @Nullable KeyRange keysOf(byte[] command) {
    return store.keysOf(command);
  }

  @Override
  public Export exportRange(KeyRange range, int maxBytes) {
    return store.exportRange(range, maxBytes);
  }

  @Override
  public void importRange(KeyRange range, byte[] data) {
    store.importRange(range, data);
  }

  @Override
  public void removeRange(KeyRange range) {
    store.removeRange(range);
  }

  @Override
  public long bytesIn(KeyRange range) {
    return store.bytesIn(range);
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    store.restore(in);
  }
}
