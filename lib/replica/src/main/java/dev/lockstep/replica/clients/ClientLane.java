package dev.lockstep.replica.clients;

import dev.lockstep.network.ClientConnection;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.runtime.ReplicaCounters;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * One client loop: what its connections bring in a turn goes to the protocol loop in one bundle,
 * and what they are answered comes in one. Decides which of them are read: none while too many
 * requests wait, none that is over its budget, none that does not read its replies, none whose long
 * request must wait. On its loop.
 */
public final class ClientLane {
  /**
   * Something to send.
   *
   * @param message null if the frame goes alone
   * @param frameOrNull goes before the message, such as the notice of which commands threw
   */
  record Outgoing(ClientConnection connection, Message.ToClient message, byte[] frameOrNull) {
    Outgoing(ClientConnection connection, Message.ToClient message) {
      this(connection, message, null);
    }

    private int resultBytes() {
      Message.ToClient plain = message instanceof LeasedReply leased ? leased.reply() : message;
      return plain instanceof Message.Reply reply && reply.result() != null
          ? reply.result().length()
          : 0;
    }

    /** With the digest in place of a long result, for which the client then asks again. */
    private Outgoing shortened() {
      if (resultBytes() <= SHORT_BYTES || DirectQuery.isAnswer(message)) {
        return this;
      }
      Message.Reply reply =
          message instanceof LeasedReply leased ? leased.reply() : (Message.Reply) message;
      return new Outgoing(connection, reply.asDigest(), frameOrNull);
    }
  }

  /** While results of so many bytes wait for the loop, it is given only short ones. */
  private static final long QUEUED_BYTES = 32 << 20;

  private static final int SHORT_BYTES = 4 << 10;

  private static final long RESUME_MILLIS = 1;

  /** A connection may ask for views once in this time, and so many times in a burst. */
  private static final long QUESTION_NANOS = 250_000_000;

  private static final int QUESTION_BURST = 8;

  private final EventLoop loop;
  private final boolean isProtocolLoop;
  private final RequestHandover handover;
  private final ReplicaCounters counters;
  private final Penalties<ClientConnection> penalties;
  private final LongRequests longRequests;
  private final Set<ClientConnection> connections = new LinkedHashSet<>();

  /** Those that let too many replies pile up. */
  private final Set<ClientConnection> unreadable = new HashSet<>();

  /** When the questions of each connection that has asked any are paid off. */
  private final Map<ClientConnection, Long> questionsPaidAt = new HashMap<>();

  private final LongSupplier clock;
  private final BiConsumer<ClientConnection, byte[]> intake;
  private final AtomicLong queuedBytes = new AtomicLong();

  /** What was brought in this turn. */
  private List<Incoming> requests = new ArrayList<>();

  private List<Runnable> errands = new ArrayList<>();

  /** The end of this turn is in the loop's queue. */
  private boolean scheduled;

  /** Nobody is read, because the protocol is behind. */
  private boolean paused;

  /**
   * @param clock in nanoseconds
   * @param intake judges a message of a connection
   */
  public ClientLane(
      EventLoop loop,
      RequestHandover handover,
      ReplicaCounters counters,
      LongSupplier clock,
      BiConsumer<ClientConnection, byte[]> intake) {
    this.loop = loop;
    isProtocolLoop = handover.isTo(loop);
    this.handover = handover;
    this.counters = counters;
    penalties = new Penalties<>(clock);
    longRequests = new LongRequests(loop, handover, counters, this::review, clock);
    this.clock = clock;
    this.intake = intake;
  }

  public void add(ClientConnection connection) {
    connections.add(connection);
    if (paused) {
      review(connection);
    }
  }

  void remove(ClientConnection connection) {
    connections.remove(connection);
    penalties.forget(connection);
    longRequests.forget(connection);
    questionsPaidAt.remove(connection);
    unreadable.remove(connection);
  }

  /** A message of the connection arrived, whatever it is. */
  void onMessage(ClientConnection connection) {
    hold(connection, penalties.onMessage(connection));
  }

  void onLongMessage(ClientConnection connection, int bytes) {
    longRequests.onBegun(connection, bytes);
  }

  /** The client sent more than it may, or what makes no sense: it is not even read for a while. */
  void penalize(ClientConnection connection) {
    hold(connection, penalties.penalize(connection));
  }

  /** The client asks for views. An answer can be long, and a correct client needs few. */
  void onQuestion(ClientConnection connection) {
    long now = clock.getAsLong();
    long owed = Math.max(0, questionsPaidAt.getOrDefault(connection, now) - now);
    if (owed >= QUESTION_BURST * QUESTION_NANOS) {
      penalize(connection);
    } else {
      questionsPaidAt.put(connection, now + owed + QUESTION_NANOS);
    }
  }

  private void hold(ClientConnection connection, long pauseNanos) {
    if (pauseNanos > 0) {
      counters.clientHeld();
      review(connection);
      loop.schedule(() -> release(connection), pauseNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void release(ClientConnection connection) {
    if (connections.contains(connection)) { // else it may be another loop's by now
      penalties.release(connection);
      review(connection);
    }
  }

  /** A client that does not read its replies sends no more requests until it does. */
  void onWritable(ClientConnection connection) {
    unreadable.remove(connection);
    review(connection);
  }

  private void review(ClientConnection connection) {
    connection.setAutoRead(
        !paused
            && !penalties.isHeld(connection)
            && !unreadable.contains(connection)
            && !longRequests.isWaiting(connection));
  }

  /** A request of the connection has come through a contact. Any thread. */
  void receive(ClientConnection connection, Message.ClientRequest message) {
    loop.execute(() -> {
      if (connections.contains(connection)) {
        intake.accept(connection, Codec.encode(message));
      }
    });
  }

  /** Takes a request; it goes over at the end of the turn. */
  void take(Incoming incoming) {
    requests.add(incoming);
    endTurnSoon();
  }

  /** The same with other work for the protocol loop, which is done before the turn's requests. */
  void take(Runnable errand) {
    errands.add(errand);
    endTurnSoon();
  }

  private void endTurnSoon() {
    if (!scheduled) {
      scheduled = true;
      long began = clock.getAsLong();
      loop.execute(() -> endOfTurn(began));
    }
  }

  private void endOfTurn(long began) {
    scheduled = false;
    List<Incoming> bundle = requests;
    requests = new ArrayList<>(Math.max(16, bundle.size()));
    List<Runnable> first = errands;
    errands = new ArrayList<>();
    boolean tooMany = handover.hand(first, bundle, () -> clock.getAsLong() - began);
    if (tooMany && !paused) {
      paused = true;
      counters.clientsPaused();
      connections.forEach(this::review);
    }
    if (paused) {
      loop.schedule(this::resume, RESUME_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void resume() {
    if (!handover.hasRoom()) {
      loop.schedule(this::resume, RESUME_MILLIS, TimeUnit.MILLISECONDS);
    } else if (paused) {
      paused = false;
      connections.forEach(this::review);
    }
  }

  /**
   * Sends a bundle of replies. From the protocol loop; at once if that is this one, so that none
   * waits in its queue for a connection that leaves meanwhile.
   */
  void post(List<Outgoing> bundle) {
    if (isProtocolLoop) {
      write(bundle);
      return;
    }
    List<Outgoing> queued =
        queuedBytes.get() < QUEUED_BYTES
            ? bundle
            : bundle.stream().map(Outgoing::shortened).toList();
    long bytes = queued.stream().mapToLong(Outgoing::resultBytes).sum();
    queuedBytes.addAndGet(bytes);
    loop.execute(() -> {
      write(queued);
      queuedBytes.addAndGet(-bytes);
    });
  }

  private void write(List<Outgoing> bundle) {
    Set<ClientConnection> touched = new LinkedHashSet<>();
    ClientConnection last = null;
    for (Outgoing outgoing : bundle) {
      ClientConnection connection = outgoing.connection;
      if (connection != last) {
        if (!connections.contains(connection)) {
          continue; // gone meanwhile; what is noted of it now would stay for ever
        }
        touched.add(connection);
        last = connection;
      }
      if (outgoing.frameOrNull != null) {
        connection.send(outgoing.frameOrNull);
      }
      if (outgoing.message != null) {
        connection.send(Codec.encode(outgoing.message));
      }
      if (outgoing.message instanceof Message.Reply reply && isForWantOfRoom(reply.outcome())) {
        penalize(connection);
      }
    }
    for (ClientConnection connection : touched) {
      connection.flush();
      if (!connection.isWritable() && unreadable.add(connection)) {
        counters.clientUnread();
        review(connection);
      }
    }
  }

  /** Its requests are too many (BUSY), or its sessions (REFUSED). */
  private static boolean isForWantOfRoom(Outcome outcome) {
    return outcome == Outcome.BUSY || outcome == Outcome.REFUSED;
  }
}
