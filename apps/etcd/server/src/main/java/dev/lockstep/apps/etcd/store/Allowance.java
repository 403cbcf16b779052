package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.KeyValue;
import org.jspecify.annotations.NullMarked;

/** Bounds the keys that one command visits and the bytes that it returns. */
@NullMarked
final class Allowance {
  static final int MAX_KEYS = 100_000;

  static final int MAX_BYTES = 16 << 20;
  private static final int BYTES_PER_KEY = 128;
  private static final int PASSES = 8;

  /** Once a batch has cost this much, only small commands pass. The others can be sent again. */
  private static final long BATCH_BYTES = 48 << 20;

  /** The same for one client. With its last command, it still stays below the batch's limit. */
  private static final long CLIENT_BYTES = 16 << 20;

  private static final int SMALL_KEYS = 64;
  private static final int SMALL_BYTES = 4 << 10;

  private final boolean isSmall;
  private long keys;
  private long bytes;

  /** Keys that cannot be visited in pages have a limit of their own, unless this is 0. */
  private long bulkLimit;

  private long bulkKeys;
  private long earlierAttempts;

  /** The full allowance. */
  Allowance() {
    this(0, 0);
  }

  /** The arguments are the {@link #cost} of the earlier commands of the batch. */
  Allowance(long spentByAll, long spentByClient) {
    isSmall = spentByAll > BATCH_BYTES || spentByClient > CLIENT_BYTES;
  }

  void visit(long count) {
    require(keys + count <= (isSmall ? SMALL_KEYS : MAX_KEYS));
    keys += count;
  }

  /** Lets the command go through a store of this many keys and leases several times. */
  Allowance scaleTo(long entries) {
    bulkLimit = isSmall ? 0 : MAX_KEYS + PASSES * entries;
    return this;
  }

  /** Counts keys that must be visited at once, as for a deletion or a compare. */
  void visitInBulk(long count) {
    if (bulkLimit == 0) {
      visit(count);
    } else {
      require(bulkKeys + count <= bulkLimit);
      bulkKeys += count;
    }
  }

  /** The command starts again. What it has done so far still counts towards its cost. */
  void restart() {
    earlierAttempts = cost();
    keys = 0;
    bulkKeys = 0;
    bytes = 0;
  }

  /** Counts a record that goes into the reply. */
  KeyValue send(Version version, boolean withValue) {
    KeyValue message = version.toMessage(withValue);
    send(message.getSerializedSize());
    return message;
  }

  void send(long count) {
    require(bytes + count <= (isSmall ? SMALL_BYTES : MAX_BYTES));
    bytes += count;
  }

  private void require(boolean fits) {
    (isSmall ? EtcdError.TOO_MANY_REQUESTS : EtcdError.TOO_LARGE).unless(fits);
  }

  long bytes() {
    return bytes;
  }

  long cost() {
    return earlierAttempts + bytes + (keys + bulkKeys) * BYTES_PER_KEY;
  }
}
