package dev.lockstep.network;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the connections of each client and of all, and shares them fairly. A seat is taken when a
 * hello is accepted, and given back when the connection ends. Safe for any thread.
 *
 * <p>When all are taken, a newcomer gets the seat of one who has more: of the party that has the
 * most, or else of the client that has the most in its own party. The two must differ by more than
 * one, or they would take a seat from each other for ever.
 */
@NullMarked
final class Seats {
  private static final Set<String> OPERATORS =
      Set.of(Access.ADMIN, Access.MONITOR, Organisation.OWNER);

  /** The clients of one organisation. Its operators stand apart, so that they always get in. */
  record Party(String organisation, boolean operates) {
    static Party of(@Nullable Endorsement claims, Trust trust) {
      return claims == null
          ? new Party("", false)
          : new Party(
              trust.organisationOf(claims), !Collections.disjoint(claims.roles(), OPERATORS));
    }
  }

  private static final class Share {
    final Set<Holder> holders = new HashSet<>();
    int seats;
  }

  private static final class Holder {
    final ClientId client;
    final Party party;

    /** What ends each connection that is in use, the oldest first. */
    final Deque<Runnable> ends = new ArrayDeque<>(2);

    int seats;

    Holder(ClientId client, Party party) {
      this.client = client;
      this.party = party;
    }
  }

  private final NetworkLimits limits;
  private final NetworkCounters counters;
  private final Map<ClientId, Holder> holders = new HashMap<>();
  private final Map<Party, Share> shares = new HashMap<>();
  private volatile int taken;

  Seats(NetworkLimits limits, NetworkCounters counters) {
    this.limits = limits;
    this.counters = counters;
  }

  int taken() {
    return taken;
  }

  /** Whether the client gets a seat. That may end another connection. */
  synchronized boolean take(ClientId client, Party party) {
    Holder holder = holders.getOrDefault(client, new Holder(client, party));
    if (holder.seats >= limits.connectionsPerClient()) {
      counters.count(Event.CLIENT_CONNECTIONS_FULL);
      return false;
    }
    if (taken >= limits.connections()) {
      counters.count(Event.CONNECTIONS_FULL);
      Optional<Holder> richer = richerThan(holder);
      if (richer.isEmpty()) {
        return false;
      }
      richer.get().ends.removeLast().run();
      count(richer.get(), -1);
    }
    count(holder, 1);
    return true;
  }

  private Optional<Holder> richerThan(Holder newcomer) {
    Share own = shares.getOrDefault(newcomer.party, new Share());
    Share largest = Collections.max(shares.values(), Comparator.comparingInt(each -> each.seats));
    boolean isOfAnother = largest.seats > own.seats + 1;
    return (isOfAnother ? largest : own)
        .holders.stream()
            .filter(each -> !each.ends.isEmpty())
            .max(Comparator.comparingInt(each -> each.seats))
            .filter(each -> isOfAnother || each.seats > newcomer.seats + 1);
  }

  private void count(Holder holder, int more) {
    Share share = shares.computeIfAbsent(holder.party, any -> new Share());
    holder.seats += more;
    share.seats += more;
    taken = taken + more;
    if (holder.seats > 0) {
      holders.put(holder.client, holder);
      share.holders.add(holder);
    } else {
      holders.remove(holder.client);
      share.holders.remove(holder);
    }
    if (share.seats == 0) {
      shares.remove(holder.party);
    }
  }

  /** The connection of a seat is in use. This ends it from any thread, without blocking. */
  synchronized void sit(ClientId client, Runnable end) {
    Objects.requireNonNull(holders.get(client)).ends.add(end);
  }

  /** A connection that was in use has ended. Its seat may be another's already. */
  synchronized void leave(ClientId client, Runnable end) {
    Holder holder = holders.get(client);
    if (holder != null && holder.ends.remove(end)) {
      count(holder, -1);
    }
  }

  /** A connection has ended before it was in use. */
  synchronized void giveBack(ClientId client) {
    count(Objects.requireNonNull(holders.get(client)), -1);
  }
}
