package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ServiceResult;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The recent results of ordered reads, which are in no checkpoint (RULES 11). Each answers one
 * repetition. After that this replica says what one that lacks it says, so a client always ends
 * with a quorum, and reads again.
 */
@NullMarked
final class LocalResults {
  private final long mostBytes;

  /** The results by their requests' digests, the oldest first. */
  private final Map<Digest, ServiceResult> results = new LinkedHashMap<>();

  private long bytes;

  LocalResults(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  void add(Digest request, ServiceResult result) {
    results.put(request, result);
    bytes += cost(result);
    for (Iterator<ServiceResult> oldest = results.values().iterator(); bytes > mostBytes; ) {
      bytes -= cost(oldest.next());
      oldest.remove();
    }
  }

  @Nullable ServiceResult take(Digest request) {
    ServiceResult result = results.remove(request);
    bytes -= result == null ? 0 : cost(result);
    return result;
  }

  void clear() {
    results.clear();
    bytes = 0;
  }

  private static long cost(ServiceResult result) {
    return 2L * ReplyCache.OVERHEAD_BYTES + result.bytes().length();
  }
}
