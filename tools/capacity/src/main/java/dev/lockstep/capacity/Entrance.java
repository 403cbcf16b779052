package dev.lockstep.capacity;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the connections of a server. A connection is a stranger until its caller has an identity.
 * Strangers displace each other, and never a connection that is admitted. Thread-safe.
 */
@NullMarked
public final class Entrance {
  private final Capacity strangers;
  private final Capacity connections;

  /** Allows this many admitted connections, and as many unauthenticated ones. */
  public Entrance(long most) {
    strangers = new Capacity("strangers", most);
    connections = new Capacity("connections", most);
  }

  public List<Capacity> capacities() {
    return List.of(strangers, connections);
  }

  /** Takes a new connection. The action closes it, and must not block. */
  public Ticket arrive(Object address, Runnable disconnect) {
    Capacity.Claim stranger = strangers.claim(address, disconnect);
    stranger.displace(1);
    return new Ticket(stranger);
  }

  /** The place of one connection. Close it with the connection. */
  public final class Ticket implements AutoCloseable {
    private final Capacity.Claim stranger;
    private Capacity.@Nullable Claim admitted;
    private boolean isClosed;

    private Ticket(Capacity.Claim stranger) {
      this.stranger = stranger;
    }

    /** Whether its calls may be served. It counts for the first identity that finds room. */
    public synchronized boolean admit(Object identity) {
      if (admitted == null && !isClosed) {
        Capacity.Claim claim = connections.claim(identity);
        if (claim.resize(1)) {
          admitted = claim;
          stranger.close();
        }
      }
      return admitted != null;
    }

    @Override
    public synchronized void close() {
      isClosed = true;
      stranger.close();
      if (admitted != null) {
        admitted.close();
      }
    }
  }
}
