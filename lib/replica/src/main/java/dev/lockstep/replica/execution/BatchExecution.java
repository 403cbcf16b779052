package dev.lockstep.replica.execution;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.CallKind;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ForbiddenException;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.config.Grants;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.delivery.BatchResults;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.replica.access.AccessGuard;
import dev.lockstep.replica.execution.ServiceWork.Executed;
import dev.lockstep.replica.runtime.Latencies;
import dev.lockstep.storage.CommandMarker;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * One delivered batch on its way through the service: its commands unpacked and executed, the
 * results of each request joined and hashed. It can be put aside after any command, for another
 * thread to finish. Not thread-safe.
 */
public final class BatchExecution {
  private final List<Delivery.Command> requests;
  private final MessageContext.BatchContext batch;
  private final Executable service;
  private final Replier replier;
  private final int resultBytes;
  private final ServiceFailures failures;
  private final AtomicReference<MessageContext> running;
  private final BatchOutbox outbox;
  private final DeliveryRule rule;
  private final KeyTable keys;
  private final AccessGuard guard;
  private final ThrownCommands thrown;
  private final CommandMarker marker;
  private final Latencies times;
  private final LongSupplier clock;
  private final long beganAt;

  /** Class names of what the commands of the current request threw, by their index in it. */
  private final Map<Integer, String> threw = new HashMap<>();

  /** The same of a service that takes all commands together; null if it returned. */
  private String allThrew;

  /** A read has failed that other replicas may have answered. */
  private boolean repliesMayDiffer;

  /** Whether a command of the current request was a read that may fail on this replica alone. */
  private boolean hasRead;

  /** One for each request that is done. */
  private final BatchResults results;

  /** How many more commands than requests were unpacked. */
  private int bundled;

  // What was unpacked last; the replies of a service that takes all commands together are its own
  // until the replier has had them.
  private byte[][] commands = {};
  private MessageContext[] contexts;
  private CallEnvelope[] envelopes;
  private byte[][] replies;

  /** Of a service that takes all commands together; null for a command without a key. */
  private KeyTable.Claim[] claims;

  /** Of these, the first command of the request that is next to be done, and the next command. */
  private int first;

  private int next;

  /** What the replies so far have left of the room in the current request's result. */
  private int requestRoom;

  /**
   * @param replier may be null
   * @param resultBytes of the longest result that can be sent
   * @param running holds the context of the command that the service is executing
   */
  BatchExecution(
      Delivery delivery,
      MessageContext.BatchContext batch,
      Executable service,
      Replier replier,
      BatchOutbox outbox,
      DeliveryRule rule,
      KeyTable keys,
      AccessGuard guard,
      int resultBytes,
      ServiceFailures failures,
      AtomicReference<MessageContext> running,
      ThrownCommands thrown,
      CommandMarker marker,
      Latencies times,
      LongSupplier clock) {
    this.clock = clock;
    beganAt = clock.getAsLong();
    this.times = times;
    this.marker = marker;
    this.thrown = thrown;
    requests = delivery.commands();
    this.batch = batch;
    this.service = service;
    this.replier = replier;
    this.resultBytes = resultBytes;
    this.failures = failures;
    this.running = running;
    this.outbox = outbox;
    this.rule = rule;
    this.keys = keys;
    this.guard = guard;
    results = new BatchResults(delivery, resultBytes);
  }

  static MessageContext.BatchContext contextOf(Delivery delivery) {
    return new MessageContext.BatchContext(
        delivery.instance(),
        delivery.regency(),
        delivery.leader(),
        delivery.timestampMicros(),
        delivery.nonceSeed().a(),
        delivery.view() == null ? 1 : delivery.view().serviceVersion(),
        delivery.view() == null ? 1 : delivery.view().rulesVersion(),
        0,
        delivery.nonceSeed().b());
  }

  /** Does all that is left. */
  Executed finish() {
    advance(Long.MAX_VALUE);
    times.onExecuted(clock.getAsLong() - beganAt);
    return new Executed(
        batch.instance(), results.all(), outbox.pushes(), outbox.skipped(), repliesMayDiffer);
  }

  /**
   * Goes on until all is done, or replies were more than so many bytes.
   *
   * @return what is left of these; less than 0 if there is more to do
   */
  long advance(long replyBytes) {
    long room = replyBytes;
    while (results.size() < requests.size()) {
      if (first == commands.length) {
        unpack();
        if (service instanceof BatchExecutable all) {
          executeTogether(all);
          continue;
        }
      }
      Request request = requests.get(results.size()).request();
      marker.enter(contexts[first], 1);
      for (int end = first + request.commands(); next < end; ) {
        marker.advanceTo(contexts[next].position());
        room -= answerNext();
        if (room < 0) {
          marker.leave();
          return room;
        }
      }
    }
    marker.leave();
    return room;
  }

  /**
   * Makes the next command's reply, and after a request's last one its result. Returns its length.
   */
  private int answerNext() {
    Delivery.Command current = requests.get(results.size());
    Request request = current.request();
    if (next == first) {
      requestRoom = Bundle.roomForResults(request, resultBytes);
    }
    byte[] reply = reply(next);
    byte[] kept = Bundle.within(reply, requestRoom);
    requestRoom -= kept == null ? 0 : kept.length;
    replies[next++] = kept;
    if (next == first + request.commands()) {
      ServiceResult result =
          !request.isBundle() && reply == Bundle.LEFT_OUT
              ? ServiceResult.NONE
              : hashed(Bundle.result(request, replies, first, resultBytes));
      results.add(hasRead && rule.keepsReadsLocal(batch.rulesVersion()) ? result.local() : result);
      hasRead = false;
      thrown.record(current.client(), request, threw);
      threw.clear();
      Arrays.fill(replies, first, next, null); // long results are not to be held twice
      first = next;
    }
    return reply == null ? 0 : reply.length;
  }

  /** Request by request if the service allows: what is unpacked stays in the processor's cache. */
  private void unpack() {
    int from = results.size();
    List<Delivery.Command> some =
        service instanceof BatchExecutable ? requests : requests.subList(from, from + 1);
    int size = 0;
    for (Delivery.Command each : some) {
      size += each.request().commands();
    }
    commands = new byte[size][];
    contexts = new MessageContext[size];
    envelopes = new CallEnvelope[size];
    int count = 0;
    for (Delivery.Command each : some) {
      UUID client = uuid(each.client());
      Grants grants = guard.of(each);
      int position = each.index() + bundled;
      for (byte[] command : Bundle.commands(each.request())) {
        CallEnvelope envelope = grants == null ? null : CallEnvelope.of(command);
        Grants caller = envelope == null ? grants : grants.forUser(envelope.user());
        commands[count] = command;
        envelopes[count] = envelope;
        contexts[count++] =
            new MessageContext(batch, client, each.session(), each.sequence(), position++, caller);
      }
      bundled += each.request().commands() - 1;
    }
    replies = new byte[size][];
    first = 0;
    next = 0;
  }

  /** Null if the service's result is the reply. A refused command uses up no key. */
  private KeyTable.Claim claim(int i) {
    byte[] sent = commands[i];
    if (contexts[i].permissionsOrNull() instanceof Grants caller) {
      commands[i] = envelopes[i] == null ? KeyedCommand.command(sent) : envelopes[i].command();
      KeyTable.Claim answered = answerOfHost(i, caller);
      return answered != null
          ? answered
          : keys.claim(contexts[i].client(), contexts[i].session(), sent);
    }
    KeyTable.Claim claim = keys.claim(contexts[i].client(), contexts[i].session(), sent);
    if (claim != null) {
      commands[i] = KeyedCommand.command(sent);
    }
    return claim;
  }

  /** Null for a command that the service is to execute. */
  private KeyTable.Claim answerOfHost(int i, Grants caller) {
    CallEnvelope.Purpose purpose =
        envelopes[i] == null ? CallEnvelope.Purpose.CALL : envelopes[i].purpose();
    if (purpose == CallEnvelope.Purpose.GOVERNANCE) {
      byte[] reply = guard.govern(caller, commands[i]);
      return new KeyTable.Claim(false, (result, hasThrown) -> reply);
    }
    String refusal = refusal(i, caller, CallKind.ORDERED);
    if (refusal != null && purpose == CallEnvelope.Purpose.READ) {
      refusal = refusal(i, caller, CallKind.UNORDERED);
      if (refusal == null) {
        return readInOrder(i, caller);
      }
    }
    byte[] reply = refusal == null ? null : ForbiddenException.reply(refusal);
    return reply == null ? null : new KeyTable.Claim(false, (result, hasThrown) -> reply);
  }

  private String refusal(int i, Grants caller, CallKind kind) {
    return guard.refusal(caller, batch.timestampMicros(), commands[i], kind);
  }

  /** The service takes each ordered command for a write, so this caller's read stays unordered. */
  private KeyTable.Claim readInOrder(int i, Grants caller) {
    MessageContext read = contexts[i].sameRead(caller);
    Throwable[] failure = {null};
    running.setRelease(read);
    byte[] reply = ReadExecution.read(service, commands[i], read, e -> failure[0] = e);
    running.setRelease(null);
    return new KeyTable.Claim(
        false,
        (result, hasThrown) -> {
          hasRead = true;
          if (failure[0] == null) {
            return reply;
          }
          failures.onReadException(read, failure[0]);
          repliesMayDiffer |= ServiceFailures.mayBeLocal(failure[0]);
          threw.put(i - first, failure[0].getClass().getName());
          return Bundle.LEFT_OUT;
        });
  }

  private byte[] reply(int i) {
    KeyTable.Claim claim = claims == null ? claim(i) : claims[i];
    byte[] own = claim == null || claim.isFirst() ? serviceReply(i, claim != null) : null;
    boolean hasThrown = threw.containsKey(i - first);
    byte[] reply =
        claim == null
            ? (ReadExecution.isForged(own, contexts[i]) ? Bundle.LEFT_OUT : own)
            : claim.reply().apply(own == null ? new byte[0] : own, hasThrown);
    return hasThrown && (own == null || own.length == 0) && thrown.leavesNoResult(contexts[i])
        ? Bundle.LEFT_OUT
        : reply;
  }

  private byte[] serviceReply(int i, boolean isKeyed) {
    if (allThrew != null) {
      threw.put(i - first, allThrew);
    }
    byte[] result =
        service instanceof SingleExecutable single ? execute(single, i, isKeyed) : replies[i];
    Throwable caught = contexts[i].thrownOrNull();
    if (caught != null) {
      failures.onException(contexts[i], caught);
      threw.put(i - first, caught.getClass().getName());
    }
    failures.onTimers(contexts[i]);
    return replied(commands[i], contexts[i], result);
  }

  /** The reply to a command with a key becomes state, even if the command is a read. */
  private byte[] execute(SingleExecutable single, int i, boolean isKeyed) {
    running.setRelease(contexts[i]);
    try {
      return single.executeOrdered(commands[i], contexts[i]);
    } catch (Throwable e) {
      if (contexts[i].isRead() && !isKeyed) {
        failures.onReadException(contexts[i], e);
        repliesMayDiffer |= ServiceFailures.mayBeLocal(e);
      } else {
        failures.onException(contexts[i], e);
      }
      threw.put(i - first, e.getClass().getName());
      return null;
    } finally {
      hasRead |= contexts[i].isRead() && !isKeyed;
      running.setRelease(null);
    }
  }

  /** Answers all commands, however many replies the service gives. */
  private void executeTogether(BatchExecutable all) {
    claims = new KeyTable.Claim[commands.length];
    Arrays.setAll(claims, this::claim);
    int[] fresh = IntStream.range(0, commands.length).filter(this::isFresh).toArray();
    if (fresh.length > 0) {
      marker.enter(contexts[fresh[0]], fresh.length);
      try {
        all.executeOrdered(
            IntStream.of(fresh).mapToObj(i -> commands[i]).toArray(byte[][]::new),
            IntStream.of(fresh).mapToObj(i -> contexts[i]).toList(),
            this::onReply);
      } catch (Throwable e) {
        failures.onException(contexts[fresh[0]], e);
        allThrew = e.getClass().getName();
      }
    }
    while (next < commands.length) {
      answerNext();
    }
  }

  private boolean isFresh(int i) {
    return claims[i] == null || claims[i].isFirst();
  }

  /** A service that takes all commands together has answered the next one that it was given. */
  private void onReply(byte[] reply) {
    while (next < commands.length && !isFresh(next)) {
      answerNext();
    }
    if (next < commands.length) {
      replies[next] = reply;
      answerNext();
    }
  }

  private byte[] replied(byte[] command, MessageContext context, byte[] result) {
    if (replier == null) {
      return result;
    }
    outbox.begin(context);
    try {
      return replier.reply(context, command, result, outbox);
    } catch (Throwable e) {
      failures.onException(context, e);
      return result;
    }
  }

  /** Hashed here, so that a large result costs the service's thread and not the protocol. */
  static ServiceResult hashed(Bytes result) {
    return result.length() == 0 ? ServiceResult.EMPTY : ServiceResult.of(result);
  }

  public static UUID uuid(ClientId client) {
    return new UUID(client.high(), client.low());
  }
}
