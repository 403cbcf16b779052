package dev.lockstep.grpc;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.Entrance;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one call holds of its {@link Intake}. A message counts with all its copies from its
 * announcement until the service has it, and then once, until the service asks for the next. The
 * service counts the copies that it makes. Thread-safe.
 */
@NullMarked
public final class Arrival {
  /** How long a refused call has to send its last answers, and its client to read them. */
  public static final long REFUSAL_MILLIS = 5000;

  private static final Context.Key<Arrival> CURRENT = Context.key("arrival");

  /** Roughly the objects around a message, so that empty ones count too. */
  private static final int MESSAGE_OVERHEAD = 256;

  private static final class Message {
    final Capacity.Claim claim;
    long bytes = MESSAGE_OVERHEAD;

    Message(Capacity.Claim claim) {
      this.claim = claim;
    }
  }

  private final Intake intake;
  private final Object identity;
  private final Runnable drop;
  private final Capacity.Claim place;
  private final CompletableFuture<Void> refusal = new CompletableFuture<>();
  private volatile @Nullable Runnable ownWords;

  // Guarded by this.
  private final ArrayDeque<Message> whole = new ArrayDeque<>(2);
  private final List<Message> taken = new ArrayList<>();
  private @Nullable Message partial;
  private boolean isRefused;
  private boolean isExecuting;
  private boolean isClosed;

  /**
   * A call whose headers have arrived. It is refused if its connection or it finds no place.
   *
   * @param loop the thread of its transport
   */
  public Arrival(
      Intake intake, Entrance.Ticket connection, Object identity, String method, Executor loop) {
    this.intake = intake;
    this.identity = identity;
    drop = () -> loop.execute(this::refuse);
    place = intake.places().apply(method).claim(identity, drop);
    if (!connection.admit(identity) || !place.resize(1)) {
      refuse();
    }
  }

  /** The arrival in a call's context. Null in a server without an intake. */
  public static @Nullable Arrival of(Context context) {
    return CURRENT.get(context);
  }

  public Context addTo(Context context) {
    return context.withValue(CURRENT, this);
  }

  public Object identity() {
    return identity;
  }

  /** Lets the service end the call if it is refused. Call it while the call is being started. */
  public void onRefusal(Runnable action) {
    ownWords = action;
  }

  /** The transport must then discard what arrives, and reset the call if it does not end soon. */
  public void whenRefused(Runnable action) {
    refusal.thenRun(action);
  }

  public synchronized boolean isRefused() {
    return isRefused;
  }

  /** Refuses the call after all, because its client is too slow. It takes no lock. */
  public void giveWay() {
    drop.run();
  }

  /** Makes room for further bytes of the message that is arriving, or refuses the call. */
  public boolean expect(long bytes) {
    synchronized (this) {
      if (isRefused || isClosed) {
        return false;
      } else if (partial == null) {
        partial = new Message(intake.memory().claim(identity, drop));
      }
      partial.bytes += bytes;
      if (partial.claim.resize(partial.bytes * intake.copies())) {
        partial.claim.awaitCaller(true);
        return true;
      }
    }
    refuse();
    return false;
  }

  /** The message that was expected has arrived. */
  public synchronized void complete() {
    if (partial != null) {
      whole.add(partial);
      partial = null;
    }
  }

  /** A refusal says that nothing was done, so a call that is being executed gets none. */
  private void refuse() {
    synchronized (this) {
      if (isExecuting || isClosed) {
        return;
      }
      isRefused = true;
    }
    refusal.complete(null);
  }

  /** Whether the service may have the next message. */
  private synchronized boolean take(boolean isOnlyOne) {
    if (isRefused) {
      return false;
    }
    isExecuting = isOnlyOne;
    place.awaitCaller(false);
    Message message = whole.poll();
    if (message != null) {
      message.claim.awaitCaller(false);
      message.claim.force(message.bytes);
      taken.add(message);
    }
    return true;
  }

  private synchronized void releaseTaken() {
    taken.forEach(message -> message.claim.close());
    taken.clear();
  }

  private synchronized void awaitReader() {
    isExecuting = false;
    place.awaitCaller(true);
  }

  /** The call has ended. */
  public synchronized void close() {
    isClosed = true;
    complete();
    taken.addAll(whole);
    whole.clear();
    releaseTaken();
    place.close();
  }

  <Q, R> ServerCall.Listener<Q> serve(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean isOnlyOne = call.getMethodDescriptor().getType().clientSendsOneMessage();
    place.awaitCaller(isOnlyOne);
    ServerCall<Q, R> closable =
        new ClosableCall<>(call) {
          @Override
          public void request(int count) {
            releaseTaken();
            super.request(count);
          }

          @Override
          public void close(Status status, Metadata trailers) {
            super.close(status, trailers);
            awaitReader();
          }
        };
    ServerCall.Listener<Q> service = next.startCall(closable, headers);
    Runnable words = ownWords;
    refusal.thenRunAsync(
        words != null ? words : () -> closable.close(intake.busy(), new Metadata()),
        intake.executor());
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
      @Override
      public void onMessage(Q message) {
        if (isOnlyOne ? !isRefused() : take(false)) {
          super.onMessage(message);
        }
      }

      /** gRPC hands a call's only message to the service at this point. */
      @Override
      public void onHalfClose() {
        if (isOnlyOne ? take(true) : !isRefused()) {
          super.onHalfClose();
        }
      }
    };
  }
}
