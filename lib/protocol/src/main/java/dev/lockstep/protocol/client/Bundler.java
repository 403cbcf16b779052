package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.ClientResult.Status;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Stands before a {@link Client}, and sends the calls that wait at the end of a turn as few
 * requests (RULES 40): to hash, hold, order and answer a request costs twenty times as much as
 * another command in it. No call waits for company.
 *
 * <pre>
 * add -> waits in its lane -> window and room: in a request, lanes in turn -> ends with its result
 *             ^                                      |
 *             +---- known never to be executed ------+    of a bundle that was refused: one by one
 * </pre>
 *
 * <p>All lanes share one session. One that could hold up the others gets its own, once nothing of
 * it is under way in the shared one: when a call of it was refused, which ends a session, or has a
 * comparator, which may never find a quorum.
 *
 * <p>The client is given only what it sends at once, so what waits here was never sent. Not
 * thread-safe.
 */
public final class Bundler {
  /** Most bytes of a bundle: with more, nothing is saved any more. */
  private static final int BYTES_MOST = 64 << 10;

  /** Calls that are looked through for each microsecond until it may be done again. */
  private static final int LOOKED_AT_PER_MICRO = 4;

  /** A request that the client has, in the session of this handle. */
  private record Sent(long handle, List<Invocation> calls) {}

  private final Client client;
  private final RequestSender sender;
  private final LongConsumer needsSession;
  private final Carrier shared;
  private final BundleSize orderedSize;
  private final BundleSize readSize;

  /** Those with calls that wait, in the order in which they are served. */
  private final ArrayDeque<Waiting> line = new ArrayDeque<>();

  /** By the number under which the client has each. */
  private final Map<Long, Sent> sent = new LinkedHashMap<>();

  private long nextCall;
  private long nextRequest;

  /** No call's time is over before this, but for {@link #LOOKED_AT_PER_MICRO}. */
  private long expiresAt = Long.MAX_VALUE;

  /**
   * @param client whose host passes {@link ClientActions#completed} on to {@link #onCompleted}, and
   *     makes no calls of its own
   * @param sharedHandle of the session that lanes share
   * @param needsSession told, outside of the client's events, of a handle for which calls wait: the
   *     host opens its session if there is none
   */
  public Bundler(Client client, long sharedHandle, LongConsumer needsSession) {
    this.client = client;
    this.needsSession = needsSession;
    sender = client.sender();
    shared = new Carrier(sharedHandle);
    orderedSize = new BundleSize(Bundle.MOST, limits());
    readSize = new BundleSize(Bundle.MOST_READS, limits());
  }

  private Limits limits() {
    return sender.view().limits();
  }

  // ---- calls that wait

  /** Takes a call, to be sent at an {@linkplain #endTurn end of a turn}; it may end at once. */
  public void add(Invocation call) {
    call.number = nextCall++;
    call.lane.unended++;
    if (call.command.length > limits().requestBytes()) {
      call.end(Status.REFUSED, null);
      return;
    }
    if (call.isSpecial() && !call.isRead()) {
      separate(call.lane);
    }
    expiresAt = Math.min(expiresAt, call.deadlineMicros);
    enqueue(call);
  }

  private void enqueue(Invocation call) {
    if (call.isRead()) {
      Carrier.Reads reads = carrierOf(call.lane).reads;
      reads.calls.add(call);
      enqueue(reads);
    } else {
      call.lane.waiting.add(call);
      enqueue(call.lane);
    }
  }

  private Carrier carrierOf(Lane lane) {
    return lane.own == null ? shared : lane.own;
  }

  private void enqueue(Lane lane) {
    Carrier carrier = carrierOf(lane);
    if (!lane.inLine) {
      lane.inLine = true;
      carrier.lanes.add(lane);
    }
    enqueue(carrier);
  }

  private void enqueue(Waiting waiting) {
    if (!waiting.inLine) {
      waiting.inLine = true;
      line.add(waiting);
    }
  }

  private void separate(Lane lane) {
    if (lane.own == null) {
      lane.own = new Carrier(lane.handle);
      if (lane.inLine) {
        lane.inLine = false;
        shared.lanes.remove(lane);
        enqueue(lane);
      }
    }
  }

  /** Of the session in which it is ordered, a read if it comes to that. */
  private long handleOf(Invocation call) {
    return call.lane.own != null || call.isSpecial() ? call.lane.handle : shared.handle;
  }

  // ---- sending

  /** Ends calls whose time is over and sends what can be sent. Before {@link Client#endTurn}. */
  public void endTurn() {
    if (sender.now() >= expiresAt) {
      expire();
    }
    for (int blocked = 0; blocked < line.size(); ) {
      Waiting waiting = line.peek();
      Carrier carrier = waiting.carrier();
      Invocation first = waiting.firstOrNull();
      if (first != null) {
        needsSession.accept(handleOf(first));
        client.renewIfIdle(handleOf(first), first.oldestSessionMicros());
      }
      if (first == null) {
        line.remove().inLine = false;
      } else if (first.ended) {
        continue; // there is no session for it
      } else if (first.isRead()
          ? readsOvertake(carrier)
          : !hasWindow(carrier, first.lane) || awaitsRenewal(first)) {
        line.add(line.remove());
        blocked++;
      } else if (client.hasRoom(first.command.length)) {
        send(waiting, first);
        line.add(line.remove());
        blocked = 0;
      } else {
        return; // it stays first, or short calls would keep a long one out for ever
      }
    }
  }

  /** When {@link #endTurn} wants to be called again, or {@link Long#MAX_VALUE}. */
  public long nextDeadline() {
    return line.isEmpty() && sent.isEmpty() ? Long.MAX_VALUE : expiresAt;
  }

  private boolean hasWindow(Carrier carrier, Lane lane) {
    return client.hasWindow(carrier.handle)
        && (carrier == shared || client.oldestCall(shared.handle) > lane.lastShared);
  }

  /**
   * A read that must be ordered takes the next place in the window that becomes free. So no more
   * reads leave while one took the last place and ordered calls wait for theirs.
   */
  private boolean readsOvertake(Carrier carrier) {
    if (carrier.firstOrNull() == null || client.hasWindow(carrier.handle)) {
      return false;
    }
    Sent newest = sent.get(client.newestCall(carrier.handle));
    return newest != null && newest.calls.get(0).isRead();
  }

  private void send(Waiting waiting, Invocation first) {
    long id = nextRequest++;
    long handle = handleOf(first);
    int most = Math.min(sizeOf(first).calls(), sender.commandsRoom());
    long room = Math.min(Math.min(BYTES_MOST, limits().requestBytes()), sender.bytesRoom());
    List<Invocation> calls = new ArrayList<>();
    sent.put(id, new Sent(handle, calls));
    long deadline = Long.MIN_VALUE;
    Invocation next = first;
    do {
      calls.add(next);
      room -= Bundle.OVERHEAD_BYTES + next.command.length;
      deadline = Math.max(deadline, next.deadlineMicros);
      if (waiting == shared) {
        next.lane.lastShared = id;
      }
      waiting.removeFirst();
      next = waiting.firstOrNull();
    } while (next != null
        && calls.size() < most
        && Bundle.OVERHEAD_BYTES + next.command.length <= room
        && isSociable(first)
        && isSociable(next)
        && handleOf(next) == handle
        && !awaitsRenewal(next));
    client.call(handle, first.isRead(), asOne(id, calls, deadline));
  }

  /** Its session is renewed once the requests that are under way in it have their answers. */
  private boolean awaitsRenewal(Invocation call) {
    return client.isOlder(handleOf(call), call.oldestSessionMicros());
  }

  private static boolean isSociable(Invocation call) {
    return !call.alone && !call.isSpecial();
  }

  private BundleSize sizeOf(Invocation call) {
    return call.isRead() ? readSize : orderedSize;
  }

  private static Pending.Call asOne(long id, List<Invocation> calls, long deadline) {
    Invocation first = calls.get(0);
    byte[][] commands = new byte[calls.size()][];
    for (int i = 0; i < commands.length; i++) {
      commands[i] = calls.get(i).command;
    }
    return new Pending.Call(
        id,
        first.isRead() ? Request.Kind.ORDERED : first.kind,
        commands.length == 1 ? new Bytes(first.command) : Bundle.of(commands),
        commands.length,
        first.comparator,
        first.extractor,
        deadline);
  }

  // ---- ends

  /** The first call of a request that is under way, for {@link ClientActions#replied}. */
  public Invocation firstOf(long request) {
    return sent.get(request).calls.get(0);
  }

  /** The calls of a request that is under way, in the order of their commands. */
  public List<Invocation> callsOf(long request) {
    return List.copyOf(sent.get(request).calls);
  }

  /** See {@link ClientActions#completed}. */
  public void onCompleted(long request, ClientResult result) {
    Sent done = sent.get(request);
    List<Invocation> calls = done.calls;
    Status status = result.status();
    if (status == Status.EXECUTED) {
      onExecuted(calls, result.value());
    } else if (status == Status.REFUSED && calls.size() > 1) {
      calls.forEach(call -> call.alone = true);
      again(calls);
    } else if (status == Status.NOT_EXECUTED && client.sessionOf(done.handle) != 0) {
      again(calls); // fenced with another one that was refused
    } else if (result.isWorthReadingAgain()) {
      readSize.onForgotten();
      again(calls);
    } else {
      onFailed(calls, status);
    }
    sent.remove(request);
  }

  private void onFailed(List<Invocation> calls, Status status) {
    calls.forEach(call -> call.end(status, null));
    if (status == Status.REFUSED) {
      separate(calls.get(0).lane);
    } else if (status == Status.FORGOTTEN) {
      sizeOf(calls.get(0)).onForgotten();
    } else if (status == Status.LOST) {
      // Also what waits for a session of its own must not be executed without them.
      calls.forEach(call -> end(call.lane.waiting, any -> true));
    }
  }

  private void onExecuted(List<Invocation> calls, Bytes value) {
    Invocation first = calls.get(0);
    byte[][] results =
        calls.size() == 1 ? new byte[][] {value.array()} : Bundle.results(value, calls.size());
    sizeOf(first).onResults(Math.max(1, results.length), value.length());
    List<Invocation> unanswered = new ArrayList<>(0);
    for (int i = 0; i < calls.size(); i++) {
      Invocation call = calls.get(i);
      if (i < results.length && results[i] != null) {
        call.end(Status.EXECUTED, results[i]);
      } else if (call.isRead()) {
        call.alone = i < results.length;
        unanswered.add(call);
      } else {
        call.end(Status.FORGOTTEN, null);
      }
    }
    again(unanswered);
  }

  /** Calls that had no effect and will have none wait once more, before those made after them. */
  private void again(List<Invocation> calls) {
    Set<ArrayDeque<Invocation>> queues = new LinkedHashSet<>();
    for (Invocation call : calls) {
      if (call.deadlineMicros <= sender.now()) {
        call.end(Status.NOT_EXECUTED, null);
      } else if (!call.ended) {
        enqueue(call);
        queues.add(call.isRead() ? carrierOf(call.lane).reads.calls : call.lane.waiting);
      }
    }
    for (ArrayDeque<Invocation> queue : queues) {
      List<Invocation> all = new ArrayList<>(queue);
      all.sort(Comparator.comparingLong(call -> call.number));
      queue.clear();
      queue.addAll(all);
    }
  }

  /**
   * The handle has no session any more, or got none. What waited behind calls that ended with it
   * must not be executed without them.
   */
  public void onSessionOver(long handle) {
    endWaiting(call -> !call.isRead() && handleOf(call) == handle);
  }

  /**
   * Ends the calls of a lane: with NOT_EXECUTED those that wait, with MAY_EXECUTE the others. Its
   * own session, if it has one, is for the host to close.
   */
  public void close(Lane lane) {
    end(lane.waiting, call -> true);
    if (lane.unended > 0) {
      end(shared.reads.calls, call -> call.lane == lane);
      if (lane.own != null) {
        end(lane.own.reads.calls, call -> true);
      }
      endSent(call -> call.lane == lane);
    }
  }

  /** The same of all lanes. */
  public void close() {
    endWaiting(call -> true);
    endSent(call -> true);
  }

  private void expire() {
    long now = sender.now();
    long[] next = {Long.MAX_VALUE};
    int[] seen = {0};
    Predicate<Invocation> isOver =
        call -> {
          seen[0]++;
          next[0] = call.deadlineMicros > now ? Math.min(next[0], call.deadlineMicros) : next[0];
          return call.deadlineMicros <= now;
        };
    endWaiting(isOver);
    endSent(isOver);
    expiresAt = Math.max(next[0], now + seen[0] / LOOKED_AT_PER_MICRO);
  }

  private void endWaiting(Predicate<Invocation> which) {
    for (Waiting waiting : line) {
      if (waiting instanceof Carrier.Reads reads) {
        end(reads.calls, which);
      } else {
        waiting.carrier().lanes.forEach(lane -> end(lane.waiting, which));
      }
    }
  }

  private static void end(ArrayDeque<Invocation> waiting, Predicate<Invocation> which) {
    for (int left = waiting.size(); left > 0; left--) {
      Invocation call = waiting.remove();
      if (which.test(call)) {
        call.end(Status.NOT_EXECUTED, null);
      } else {
        waiting.add(call);
      }
    }
  }

  private void endSent(Predicate<Invocation> which) {
    for (Sent each : sent.values()) {
      for (Invocation call : each.calls) {
        if (!call.ended && which.test(call)) {
          call.end(call.isRead() ? Status.NOT_EXECUTED : Status.MAY_EXECUTE, null);
        }
      }
    }
  }
}
