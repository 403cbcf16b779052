package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Reference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Greylists clients, and finds the vouches that a leader needs for their requests (RULES 13). */
@NullMarked
public final class Greylisting {
  /** Requests of a client that floods for which vouches are asked at a time. */
  static final int FLOODER_VOUCHES = 64;

  private final boolean signed;
  private final Greylist greylist;
  private final Vouches vouches;
  private final PendingRequests pending;

  /** Which of the greylisted clients came first when vouches were asked for last. */
  private int firstVouched;

  Greylisting(boolean signed, Greylist greylist, Vouches vouches, PendingRequests pending) {
    this.signed = signed;
    this.greylist = greylist;
    this.vouches = vouches;
    this.pending = pending;
  }

  /**
   * A member lacks an authentic copy of a proposed request for longer than a request timeout.
   * Returns true when enough members say so that the client was greylisted now. A leader that
   * invents requests can have an honest client greylisted; that costs the client a round trip,
   * because the replicas that have its requests vouch for them.
   */
  public boolean complain(Reference reference, int replica) {
    return !signed && greylist.complain(reference, replica);
  }

  /** A proposal waited so long for a client. Returns true if that client was greylisted now. */
  public boolean heldUp(ClientId client, long micros, long nowMicros) {
    return greylist.heldUp(client, micros, nowMicros);
  }

  /** Whether the others probably lack what the client has given to this replica (RULES 13). */
  public boolean isGreylisted(ClientId client, long nowMicros) {
    return greylist.contains(client, nowMicros);
  }

  /** Whether requests of greylisted clients came, for which no vouches were asked yet. */
  public boolean hasUnasked() {
    return vouches.hasUnasked();
  }

  /** Those requests, a batch of them at most; none of a client that floods. */
  public List<Digest> takeUnasked() {
    return vouches.takeUnasked();
  }

  /** Whether a client was ever greylisted, so that vouches may be lacking. */
  public boolean hasGreylisted() {
    return !greylist.isEmpty();
  }

  /**
   * Pending requests of greylisted clients for which vouches are to be asked; a part of each. One
   * that floods gets few, and so is served slowly. One that lacks them for long stays greylisted.
   */
  public List<Digest> lackingVouches(int atMost, long nowMicros, long reachMicros) {
    List<ClientId> clients = new ArrayList<>(greylist.clients(nowMicros));
    if (clients.size() > atMost) {
      // There is no room for all, and the first may always lack something.
      firstVouched = (firstVouched + atMost) % clients.size();
      Collections.rotate(clients, -firstVouched);
    }
    List<Digest> lacking = new ArrayList<>();
    for (ClientId client : clients) {
      // Vouches cannot be here sooner than the reach.
      if (waitsLongForVouches(client, nowMicros - reachMicros)) {
        greylist.prolong(client, nowMicros);
      }
      int most = greylist.isFlooding(client, nowMicros) ? FLOODER_VOUCHES : atMost;
      int part = Math.max(1, Math.min(most, atMost / clients.size()));
      lacking.addAll(lackingVouches(client, Math.min(part, atMost - lacking.size())));
    }
    return lacking;
  }

  private boolean waitsLongForVouches(ClientId client, long nowMicros) {
    ClientQueue queue = pending.queueOrNull(client);
    PooledRequest first = queue == null ? null : queue.firstReadyOrNull();
    return first != null
        && !vouches.mayStop(first)
        && nowMicros - first.readySinceMicros > Greylist.HELD_UP_MICROS;
  }

  /**
   * Requests of the client that lack vouches, in the order in which they would be proposed; so many
   * at most.
   */
  private List<Digest> lackingVouches(ClientId client, int most) {
    List<Digest> lacking = new ArrayList<>();
    ClientQueue queue = pending.queueOrNull(client);
    if (queue == null) {
      return lacking;
    }
    BooleanSupplier enough = () -> lacking.size() >= most;
    Consumer<PooledRequest> add =
        request -> {
          if (!enough.getAsBoolean() && !vouches.mayStop(request)) {
            lacking.add(request.digest());
          }
        };
    for (PooledRequest ready : queue.ready) {
      if (enough.getAsBoolean()) {
        break;
      } else if (ready.lane == null) {
        add.accept(ready);
      } else if (ready == ready.lane.at(ready.request.sequence())) {
        ready.lane.forEachFrom(ready.request.sequence(), enough, add);
      }
    }
    return lacking;
  }
}
