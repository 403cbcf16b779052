package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.state.Members;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checksums of this replica's database at recent positions of the order, which it compares with
 * those of its peers. They only inform operators: no decision depends on them. Safe for any number
 * of threads.
 */
@NullMarked
public final class Fingerprints {
  private static final Logger LOG = LoggerFactory.getLogger(Fingerprints.class);
  private static final int KEPT = 32;
  private static final int KEPT_EVERY = 1024;
  private static final int BYTES = 1 + 2 * Long.BYTES;
  private static final long PERIOD_MILLIS = 2_000;

  /**
   * What a checksum covers.
   *
   * @param whole all tables; else the verdicts on all commits
   */
  private record Key(boolean whole, long position) {}

  /** Oldest first. */
  private final Map<Key, Long> kept = new LinkedHashMap<>();

  private Map<Key, Long> latest = Map.of();

  /** The last positions at which more than f peers differed, and at which all tables were equal. */
  private long differed;

  private long agreed;

  /** A command was executed. Some checksums are kept, for peers that are elsewhere. */
  public synchronized void onExecuted(long position, long checksum) {
    latest = Map.of(new Key(false, position), checksum);
    if (position % KEPT_EVERY == 0) {
      keep(new Key(false, position), checksum);
    }
  }

  /** All tables were digested. */
  synchronized void onVerified(long position, long checksum) {
    keep(new Key(true, position), checksum);
  }

  private void keep(Key key, long checksum) {
    kept.put(key, checksum);
    if (kept.size() > KEPT) {
      kept.remove(kept.keySet().iterator().next());
    }
  }

  /** The database is replaced. */
  public synchronized void forget() {
    kept.clear();
    latest = Map.of();
    differed = 0;
    agreed = 0;
  }

  /** Whether the database differs from that of a correct replica, as far as is known. */
  public synchronized boolean differ() {
    return differed > agreed;
  }

  private Map<Key, Long> all() {
    Map<Key, Long> all = new HashMap<>(kept);
    all.putAll(latest);
    return all;
  }

  public synchronized byte[] encode() {
    ByteWriter out = new ByteWriter();
    all().forEach((key, checksum) -> out.flag(key.whole).i64(key.position).i64(checksum));
    return out.toByteArray();
  }

  /** Compares them with what peers have {@linkplain #encode encoded}, which may be anything. */
  synchronized void compare(List<byte[]> answers, int faults) {
    List<Map<Key, Long>> peers = answers.stream().map(Fingerprints::decode).toList();
    all()
        .forEach((key, own) -> {
          List<Long> theirs =
              peers.stream().map(each -> each.get(key)).filter(Objects::nonNull).toList();
          int equal = Collections.frequency(theirs, own);
          if (theirs.size() - equal > faults) {
            differed = Math.max(differed, key.position);
          } else if (key.whole && equal > faults) {
            agreed = Math.max(agreed, key.position);
          }
        });
  }

  private static Map<Key, Long> decode(byte[] answer) {
    Map<Key, Long> checksums = new HashMap<>();
    for (ByteBuffer in = ByteBuffer.wrap(answer);
        in.remaining() >= BYTES && in.position() <= KEPT * BYTES; ) {
      checksums.put(new Key(in.get() != 0, in.getLong()), in.getLong());
    }
    return checksums;
  }

  /** Asks the peers again and again, until the thread is interrupted. */
  public void watch(ServiceHost host, BooleanSupplier mayAsk, Supplier<Members> group) {
    try {
      while (true) {
        Members members = group.get();
        List<CompletableFuture<byte[]>> asked =
            mayAsk.getAsBoolean()
                ? host.peers().stream()
                    .filter(members.keys()::containsKey)
                    .map(peer ->
                        host.askPeer(peer, new byte[0]).exceptionally(silent -> new byte[0]))
                    .toList()
                : List.of();
        Thread.sleep(PERIOD_MILLIS);
        boolean before = differ();
        compare(asked.stream().map(each -> each.getNow(new byte[0])).toList(), members.faults());
        if (differ() && !before) {
          LOG.error("replica {}: {}", host.replica(), SqlReplica.DIFFERS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
