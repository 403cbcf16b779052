package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.node.ParsedEnvelope;
import dev.lockstep.protocol.bytes.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Status;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Has one frontend submit a transaction that a gateway sends to all. The digest picks that
 * frontend. The others answer SUCCESS when they see the transaction ordered, and submit it
 * themselves if that takes too long. So a frontend that is down or faulty can delay a transaction
 * by {@link #MAX_UNIT_NANOS} twice, and cannot suppress it.
 *
 * <p>Only the first envelope of a stream on a BFT channel waits, because that is how gateways send.
 * Thread-safe.
 */
@NullMarked
final class CopyFilter {
  static final long MAX_UNIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MIN_UNIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long SWEEP_MILLIS = 10;

  /** After so many misses in a row, a frontend is passed over for {@link #SKIP_NANOS}. */
  private static final int MISSES = 3;

  private static final long SKIP_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Function<String, @Nullable ChannelConfig> channels;
  private final KnownEnvelopes known;
  private final Supplier<Seats> seats;
  private final Function<ByteString, CompletableFuture<Verdict>> orders;
  private final ScheduledExecutorService timer;
  private final LongSupplier nanos;

  // Guarded by this.
  private final Map<Digest, Waiting> waiting = new HashMap<>();
  private final Map<Integer, Misses> misses = new HashMap<>();
  private boolean sweeps;

  /** How long this frontend's own submissions take, smoothed; negative before the first. */
  private long latencyNanos = -1;

  /**
   * The nodes whose frontends share the work.
   *
   * @param members their ids, ascending
   * @param own the position of this frontend's node; negative if it has none
   */
  record Seats(List<Integer> members, int own) {
    /** A frontend belongs to the member whose identity it has. */
    static Seats of(NodeSet nodes, ByteString identity) {
      List<Integer> members = nodes.members().stream().sorted().toList();
      for (NodeIdentity node : nodes.signers()) {
        if (node.keys().containsKey(identity) && members.contains(node.node())) {
          return new Seats(members, members.indexOf(node.node()));
        }
      }
      return new Seats(members, -1);
    }
  }

  private record Misses(int count, long lastNanos) {}

  CopyFilter(
      Function<String, @Nullable ChannelConfig> channels,
      KnownEnvelopes known,
      Supplier<Seats> seats,
      Function<ByteString, CompletableFuture<Verdict>> orders,
      ScheduledExecutorService timer,
      LongSupplier nanos) {
    this.channels = channels;
    this.known = known;
    this.seats = seats;
    this.orders = orders;
    this.timer = timer;
    this.nanos = nanos;
    known.watch(this::onOrdered);
  }

  /** Takes the envelopes of one stream, one at a time, and has them ordered in that sequence. */
  Function<ByteString, CompletableFuture<Verdict>> openStream() {
    return new Function<>() {
      private boolean begun;
      private @Nullable Waiting first;

      @Override
      public CompletableFuture<Verdict> apply(ByteString envelope) {
        if (begun) {
          if (first != null) {
            first.submit(false);
            first = null;
          }
          return orders.apply(envelope);
        }
        begun = true;
        ParsedEnvelope parsed = messageOrNull(envelope);
        ChannelConfig config = parsed == null ? null : channels.apply(parsed.channel());
        if (parsed == null || config == null || config.kind() != ConsensusKind.BFT) {
          return orders.apply(envelope);
        }
        first = take(envelope, parsed.digest(), config);
        return first.verdict;
      }
    };
  }

  private static @Nullable ParsedEnvelope messageOrNull(ByteString envelope) {
    try {
      ParsedEnvelope parsed = ParsedEnvelope.of(envelope.toByteArray());
      return parsed.isMessage() ? parsed : null;
    } catch (RefusedException e) {
      return null; // it gets its refusal in Fabric's words later
    }
  }

  private Waiting take(ByteString envelope, Digest digest, ChannelConfig config) {
    // A frontend without a node sees a transaction only in its block.
    long blockNanos =
        known.hasNode()
            ? 0
            : TimeUnit.MICROSECONDS.toNanos(config.batchTimeoutMicros(RulesVersion.CURRENT));
    boolean mayWait = !config.isInMaintenance() && blockNanos < MAX_UNIT_NANOS;
    Waiting copy;
    synchronized (this) {
      Waiting earlier = waiting.get(digest);
      if (earlier != null) {
        return earlier;
      }
      long now = nanos.getAsLong();
      List<Integer> ahead = mayWait ? ahead(digest, now) : List.of();
      long unit =
          latencyNanos < 0
              ? MAX_UNIT_NANOS
              : Math.min(MAX_UNIT_NANOS, MIN_UNIT_NANOS + 3 * latencyNanos + blockNanos);
      copy = new Waiting(envelope, digest, ahead, now + Math.min(2, ahead.size()) * unit);
      if (known.isOrdered(digest)) {
        copy.verdict.complete(Verdict.ORDERED);
        return copy;
      }
      if (!ahead.isEmpty()) {
        waiting.put(digest, copy);
        sweepSoon();
        return copy;
      }
    }
    copy.submit(false);
    return copy;
  }

  /** The frontends that are to submit it before this one, without those that lately did not. */
  private List<Integer> ahead(Digest digest, long now) {
    Seats all = seats.get();
    int count = all.members.size();
    List<Integer> ahead = new ArrayList<>();
    for (int seat = Math.floorMod(digest.a(), count);
        all.own >= 0 && seat != all.own;
        seat = (seat + 1) % count) {
      Misses missed = misses.get(all.members.get(seat));
      if (missed == null || missed.count < MISSES || now - missed.lastNanos > SKIP_NANOS) {
        ahead.add(all.members.get(seat));
      }
    }
    return ahead;
  }

  private void onOrdered(Digest digest) {
    Waiting copy;
    synchronized (this) {
      copy = waiting.remove(digest);
      if (copy == null) {
        return;
      }
      misses.remove(copy.ahead.get(0));
    }
    copy.verdict.complete(Verdict.ORDERED);
  }

  private void sweepSoon() {
    if (!sweeps && !waiting.isEmpty()) {
      sweeps = true;
      timer.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void sweep() {
    List<Waiting> late;
    synchronized (this) {
      long now = nanos.getAsLong();
      late = waiting.values().stream().filter(each -> now - each.dueNanos >= 0).toList();
      sweeps = false;
      sweepSoon();
    }
    late.forEach(each -> each.submit(true));
  }

  private synchronized void onSubmitted(long sinceNanos, List<Integer> missed) {
    long now = nanos.getAsLong();
    long took = now - sinceNanos;
    latencyNanos = latencyNanos < 0 ? took : latencyNanos + (took - latencyNanos) / 8;
    for (int node : missed) {
      Misses before = misses.get(node);
      misses.put(node, new Misses(before == null ? 1 : Math.min(MISSES, before.count + 1), now));
    }
  }

  /** An envelope that this frontend has not checked yet. */
  private final class Waiting {
    private final ByteString envelope;
    private final Digest digest;
    private final List<Integer> ahead;
    private final long dueNanos;
    private final CompletableFuture<Verdict> verdict = new CompletableFuture<>();

    /** Guarded by this. */
    private boolean submitted;

    Waiting(ByteString envelope, Digest digest, List<Integer> ahead, long dueNanos) {
      this.envelope = envelope;
      this.digest = digest;
      this.ahead = ahead;
      this.dueNanos = dueNanos;
    }

    /** When this returns, no later envelope can overtake this one. */
    synchronized void submit(boolean isLate) {
      if (submitted || verdict.isDone()) {
        return;
      }
      submitted = true;
      synchronized (CopyFilter.this) {
        waiting.remove(digest, this);
      }
      long since = nanos.getAsLong();
      orders
          .apply(envelope)
          .thenAccept(answer -> {
            // Nobody was to submit an envelope that is refused.
            if (answer.status() == Status.SUCCESS) {
              onSubmitted(since, isLate ? ahead : List.of());
            }
            verdict.complete(answer);
          });
    }
  }
}
