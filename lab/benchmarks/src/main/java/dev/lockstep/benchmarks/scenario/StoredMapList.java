package dev.lockstep.benchmarks.scenario;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import dev.lockstep.services.map.MapListService;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * The map of lists for {@link Torture} on a store. The store holds every ordered command, and a
 * restore executes them again, so an entry that the store loses shows in what clients read. Each
 * command also rewrites or deletes some ballast, so that segments are written and dropped all the
 * time.
 */
@NullMarked
public final class StoredMapList implements Service {
  private static final byte COMMAND = 0;
  private static final byte BALLAST = 1;
  private static final int BALLAST_KEYS = 3_000;
  private static final int BALLAST_BYTES = 8 << 10;
  private static final int WRITES_PER_DELETION = 7;

  /** The map ignores its context. */
  private static final MessageContext REPLAY =
      new MessageContext(new MessageContext.BatchContext(0, 0, 0, 0, 0), new UUID(0, 0), 0, 0, 0);

  private final SortedStore store;
  private MapListService map = new MapListService();
  private long commands;

  /** Called by a replica. */
  public StoredMapList(ServiceHost host) {
    store = host.store();
  }

  private static byte[] key(byte kind, long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
  }

  @Override
  public byte[] executeOrdered(byte[] command, MessageContext context) {
    SplittableRandom random = new SplittableRandom(commands);
    store.put(key(COMMAND, commands++), command);
    byte[] ballastKey = key(BALLAST, random.nextInt(BALLAST_KEYS));
    if (random.nextInt(WRITES_PER_DELETION) == 0) {
      store.delete(ballastKey);
    } else {
      byte[] ballast = new byte[BALLAST_BYTES];
      random.nextBytes(ballast);
      store.put(ballastKey, ballast);
    }
    return map.executeOrdered(command, context);
  }

  @Override
  public byte[] executeUnordered(byte[] command, MessageContext context) {
    return map.executeUnordered(command, context);
  }

  @Override
  public Snapshot snapshot() {
    return out -> {};
  }

  @Override
  public void restore(InputStream in) {
    map = new MapListService();
    commands = 0;
    store.scan(
        null,
        new byte[] {BALLAST},
        (key, command) -> {
          map.executeOrdered(command, REPLAY);
          commands++;
          return true;
        });
  }
}
