package dev.lockstep.network;

import dev.lockstep.protocol.message.ClientId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds the memory of all requests that have not arrived whole. Beyond the bound, the client that
 * holds most loses its newest ones, so that the others can finish. Safe for any thread.
 */
@NullMarked
final class PartialRequests {
  private static final long MAX_BYTES = 128 << 20;

  private final long maxBytes;
  private final Map<ClientId, Long> byClient = new HashMap<>();
  private final Map<Account, Integer> oldestFirst = new LinkedHashMap<>();
  private long total;

  PartialRequests(int frameBytes) {
    maxBytes = Math.max(4L * frameBytes, Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 8));
  }

  /** What one connection holds. */
  final class Account {
    private final ClientId client;
    private final Runnable close;
    private int reported;
    private boolean evicted;

    /** The connection is closed from any thread. */
    Account(ClientId client, Runnable close) {
      this.client = client;
      this.close = close;
    }

    /** On the connection's loop. */
    void holds(int bytes) {
      int counted = bytes > FrameReader.SHORT_BYTES ? bytes : 0;
      if (counted != reported) {
        reported = counted;
        update(this, counted).forEach(each -> each.close.run());
      }
    }
  }

  private synchronized List<Account> update(Account account, int bytes) {
    set(account, account.evicted ? 0 : bytes);
    List<Account> evicted = new ArrayList<>();
    while (total > maxBytes) {
      ClientId largest =
          Collections.max(byClient.entrySet(), Map.Entry.comparingByValue()).getKey();
      Account newest =
          oldestFirst.keySet().stream()
              .filter(each -> each.client.equals(largest))
              .reduce((older, newer) -> newer)
              .orElseThrow();
      newest.evicted = true;
      set(newest, 0);
      evicted.add(newest);
    }
    return evicted;
  }

  private void set(Account account, int bytes) {
    Integer before = bytes == 0 ? oldestFirst.remove(account) : oldestFirst.put(account, bytes);
    long more = (long) bytes - (before == null ? 0 : before);
    total += more;
    if (byClient.merge(account.client, more, Long::sum) == 0) {
      byClient.remove(account.client);
    }
  }
}
