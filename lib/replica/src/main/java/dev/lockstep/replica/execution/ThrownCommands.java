package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.StoredValues;
import dev.lockstep.network.wire.ExceptionNotice;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.replica.ServiceReplica;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The notices of recent requests whose commands threw, to be sent with each reply to them. Local to
 * this replica and bounded, in total and per client. Any thread.
 */
@NullMarked
public final class ThrownCommands {
  /** As many requests as a client has in flight at most, by default. */
  static final int MAX_PER_CLIENT = 4096;

  static final int MAX_TOTAL = 4 * MAX_PER_CLIENT;

  /** The client that was least recently answered or recorded comes first. */
  private final Map<ClientId, Map<Digest, byte[]>> notices = new LinkedHashMap<>(16, 0.75f, true);

  private volatile int total;
  private boolean verified = true;
  private boolean emptyMeansFailure;

  /**
   * A request was executed, perhaps a read for the second time.
   *
   * @param thrown class names by the index of the command; empty if none threw
   */
  void record(ClientId client, Request request, Map<Integer, String> thrown) {
    if (!thrown.isEmpty()) {
      add(client, request.digest(), new ExceptionNotice(request.digest(), thrown).encode());
    } else if (total > 0) {
      remove(client, request);
    }
  }

  private synchronized void add(ClientId client, Digest request, byte[] notice) {
    if (!verified) {
      return;
    }
    Map<Digest, byte[]> own = notices.computeIfAbsent(client, any -> new LinkedHashMap<>());
    if (own.put(request, notice) == null) {
      total = total + 1;
    }
    if (own.size() > MAX_PER_CLIENT) {
      removeOldest(client, own);
    } else if (total > MAX_TOTAL) {
      Map.Entry<ClientId, Map<Digest, byte[]>> idle = notices.entrySet().iterator().next();
      removeOldest(idle.getKey(), idle.getValue());
    }
  }

  private void removeOldest(ClientId client, Map<Digest, byte[]> own) {
    remove(client, own, own.keySet().iterator().next());
  }

  private synchronized void remove(ClientId client, Request request) {
    Map<Digest, byte[]> own = notices.get(client);
    if (own != null) {
      remove(client, own, request.digest());
    }
  }

  private void remove(ClientId client, Map<Digest, byte[]> own, Digest request) {
    if (own.remove(request) != null) {
      total = total - 1;
    }
    if (own.isEmpty()) {
      notices.remove(client);
    }
  }

  /** Names the service, without any decorator. Before the start. */
  public void setService(Executable service) {
    emptyMeansFailure = ServiceReplica.innermost(service) instanceof StoredValues;
  }

  /**
   * Whether a command that threw gets no result instead of an empty one, which could pass for a
   * success: no checkpoint holds the notices. A typed service's own results are never empty.
   */
  boolean leavesNoResult(MessageContext context) {
    return !emptyMeansFailure && ExecutionRule.NO_RESULT_AFTER_EXCEPTION.holdsIn(context);
  }

  /** The frame that precedes a reply to this request, or null. */
  public byte @Nullable [] noticeOf(ClientId client, Digest request) {
    if (total == 0) {
      return null;
    }
    synchronized (this) {
      Map<Digest, byte[]> own = notices.get(client);
      return own == null ? null : own.get(request);
    }
  }

  /** Nothing is recorded on transferred state until it is verified, because it may be forged. */
  synchronized void setVerified(boolean isVerified) {
    verified = isVerified;
  }

  /** Whether the service's state is verified, as the service's thread sees it. */
  synchronized boolean isVerified() {
    return verified;
  }
}
