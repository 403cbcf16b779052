package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The replies that are held for duplicates (RULES 11), as of the last executed instance. Execution
 * may trail delivery, so this knows by itself which sessions there are and what they executed.
 *
 * <p>Bounds. Results are held up to {@code limits.replyCacheBytes}, each counted with {@link
 * #OVERHEAD_BYTES}; beyond that the oldest go first, by position in the order. A result that is
 * evicted leaves its digest, so that CONFLICT and FORGOTTEN are still told apart; of how many
 * requests, {@link LiveSessions} bounds. The reply to an OPEN has a fixed part, bounded by the
 * number of remembered OPENs (see {@link Sessions}), and the replies of the session that it closed:
 * those are counted and evicted like a result, and afterwards the OPEN is answered as if none had
 * been held.
 */
public final class ReplyCache implements ReplicatedPart {
  /** What a held reply costs beside its result: objects and references, roughly. */
  public static final int OVERHEAD_BYTES = 128;

  /** Results of reads may take this part of the limit in addition. */
  private static final int LOCAL_PART = 4;

  private record Session(long id, ClientId client, Recent<HeldReply> replies) {}

  /**
   * @param full the reply with what closing returned, or null if it closed no session
   */
  private record Opened(long session, long closedLastExecuted, long instance, HeldReply full) {}

  private final Limits limits;
  private final SessionMap<Session> sessions = new SessionMap<>();
  private final Opens<Opened> opens = new Opens<>(Opened::session);

  /** Everything that is held, in the order of positions. */
  private final Line<HeldReply> byPosition = new Line<>();

  /** Results of the current batch that came without their bytes; they count until its end. */
  private final List<HeldReply> dropped = new ArrayList<>();

  private final LocalResults local;

  private long heldBytes;
  private long lastInstance;
  private long timeMicros;

  public ReplyCache(Limits limits) {
    this.limits = limits;
    local = new LocalResults(limits.replyCacheBytes() / LOCAL_PART);
  }

  // ---- execution ----------------------------------------------------------------------------

  /**
   * The service executed the next batch.
   *
   * @param viewId the view of the instance (RULES 31)
   * @param effects what its delivery did
   * @param results the service's, one for each EXECUTE in order
   * @return an answer for every effect but OUT_OF_TURN, in order
   */
  public List<Answer> executed(int viewId, Effects effects, List<ServiceResult> results) {
    if (effects.instance() != lastInstance + 1) {
      throw new IllegalStateException(
          "instance " + effects.instance() + " cannot be executed after " + lastInstance);
    }
    int wanted = effects.count(Verdict.EXECUTE);
    if (results.size() != wanted) {
      throw new IllegalArgumentException(
          results.size() + " results were given for " + wanted + " executed requests");
    }
    lastInstance = effects.instance();
    timeMicros = effects.timeMicros();
    opens.forget(timeMicros, limits.openBoundMicros(), opened -> release(opened.full));
    Iterator<ServiceResult> nextResult = results.iterator();
    List<Answer> answers = new ArrayList<>(effects.effects().size());
    for (Effects.Effect effect : effects.effects()) {
      Reference reference = effect.reference();
      Message.Reply reply =
          switch (effect.verdict()) {
            case EXECUTE -> execute(viewId, reference, nextResult.next());
            case DONE -> execute(viewId, reference, ServiceResult.of(effect.result()));
            case OPENED -> opened(viewId, effect);
            case CLOSED -> empty(viewId, reference, Outcome.EXECUTED);
            case DUPLICATE -> duplicate(viewId, reference);
            case CONFLICT -> empty(viewId, reference, Outcome.CONFLICT);
            case EXPIRED -> empty(viewId, reference, Outcome.EXPIRED);
            case REFUSED -> empty(viewId, reference, Outcome.REFUSED);
            case OUT_OF_TURN -> null;
          };
      if (reply != null) {
        answers.add(new Answer(reference.client(), reply));
      }
    }
    dropped.forEach(this::release);
    dropped.clear();
    effects.ended().forEach(this::end);
    effects.trimmed().forEach(id -> sessions.get(id).replies.keepLast(this::release));
    return answers;
  }

  private Message.Reply execute(int viewId, Reference reference, ServiceResult result) {
    if (result.isLocal()) {
      Message.Reply forgotten = execute(viewId, reference, ServiceResult.NONE);
      if (result.isDropped() || !limits.isSendable(result.bytes())) {
        return forgotten;
      }
      local.add(reference.digest(), result);
      return reply(
          viewId, reference, Outcome.EXECUTED, result.digest(), result.bytes(), lastInstance);
    }
    HeldReply held =
        new HeldReply(reference.digest(), lastInstance, result.digest(), result.bytes());
    if (result.isDropped()) {
      held.droppedBytes = result.droppedBytes();
      dropped.add(held);
    }
    Message.Reply reply =
        !result.isDropped() && limits.isSendable(result.bytes())
            ? reply(viewId, reference, Outcome.EXECUTED, held)
            : empty(viewId, reference, Outcome.FORGOTTEN);
    sessions.get(reference.session()).replies.add(reference.sequence(), held, this::release);
    hold(held);
    return reply;
  }

  private Message.Reply opened(int viewId, Effects.Effect effect) {
    Reference reference = effect.reference();
    OpenSession open = effect.open();
    Opened known = opens.get(reference.client(), open.nonce());
    if (known != null) {
      opens.extend(reference.client(), open.nonce(), open.deadlineMicros());
      return reply(viewId, reference, known);
    }
    HeldReply full = null;
    if (effect.closed() != 0) {
      Bytes result =
          openedResult(
              effect.session(), effect.closedLastExecuted(), sessions.get(effect.closed()).replies);
      full =
          new HeldReply(
              reference.digest(), lastInstance, ResultDigest.of(Outcome.OPENED, result), result);
    }
    Opened fresh = new Opened(effect.session(), effect.closedLastExecuted(), lastInstance, full);
    Message.Reply reply = reply(viewId, reference, fresh);
    opens.add(reference.client(), open.nonce(), open.deadlineMicros(), fresh);
    opens.keepAtMost(limits.sessions(), oldest -> release(oldest.full));
    Recent<HeldReply> replies = new Recent<>(limits.sessionWindow());
    sessions.put(effect.session(), new Session(effect.session(), reference.client(), replies));
    if (full != null) {
      // Now rather than with the other ended sessions: from here on this batch finds the session
      // EXPIRED, and what it held shall not be counted twice and drive out the replies of others.
      end(effect.closed());
      hold(full);
    }
    return reply;
  }

  private void end(long id) {
    Session session = sessions.remove(id);
    if (session != null) {
      Recent<HeldReply> replies = session.replies;
      for (long sequence = replies.first(); sequence <= replies.last(); sequence++) {
        release(replies.get(sequence));
      }
    }
  }

  private void hold(HeldReply held) {
    if (cost(held) > limits.replyCacheBytes()) {
      held.result = null; // it would drive out all others, and itself
      return;
    }
    byPosition.add(held.place);
    heldBytes += cost(held);
    while (heldBytes > limits.replyCacheBytes()) {
      HeldReply evicted = byPosition.firstOrNull();
      byPosition.remove(evicted.place);
      heldBytes -= cost(evicted);
      evicted.result = null;
    }
  }

  private void release(HeldReply held) {
    if (held != null && byPosition.remove(held.place)) {
      heldBytes -= cost(held);
      held.result = null;
    }
  }

  private static long cost(HeldReply held) {
    return (long) OVERHEAD_BYTES + held.result.length() + held.droppedBytes;
  }

  // ---- answers ------------------------------------------------------------------------------

  /**
   * The answer to a request that is sent again, from what was executed here.
   *
   * @param viewId the view in which this replica answers clients now (RULES 31, 35)
   * @param request any but an unordered one
   * @return null if nothing is known: it is not executed here yet
   */
  public Message.Reply answer(int viewId, Request request) {
    Reference reference = request.reference();
    if (Sessions.isMalformed(request)) {
      return empty(viewId, reference, Outcome.REFUSED);
    }
    if (request.kind() == Request.Kind.OPEN) {
      OpenSession open = OpenSession.decodeOrNull(request.operation());
      if (open.deadlineMicros() < timeMicros) {
        return empty(viewId, reference, Outcome.EXPIRED);
      }
      return opens.covers(reference.client(), open.nonce(), open.deadlineMicros())
          ? reply(viewId, reference, opens.get(reference.client(), open.nonce()))
          : null;
    }
    return answer(viewId, reference);
  }

  /** The same without the body, for requests in sessions. */
  public Message.Reply answer(int viewId, Reference reference) {
    if (reference.sequence() < 1) {
      return empty(viewId, reference, Outcome.REFUSED);
    }
    Session session = sessions.get(reference.session());
    if (session == null || !session.client.equals(reference.client())) {
      boolean toCome = session == null && SessionId.instance(reference.session()) > lastInstance;
      return toCome ? null : empty(viewId, reference, Outcome.EXPIRED);
    }
    return reference.sequence() > session.replies.last() ? null : duplicate(viewId, reference);
  }

  /** The answer to a request whose sequence was executed in a live session of its client. */
  private Message.Reply duplicate(int viewId, Reference reference) {
    HeldReply held = sessions.get(reference.session()).replies.get(reference.sequence());
    if (held == null) {
      return empty(viewId, reference, Outcome.FORGOTTEN);
    }
    if (!held.request.equals(reference.digest())) {
      return empty(viewId, reference, Outcome.CONFLICT);
    }
    if (held.hasResult()) {
      return reply(viewId, reference, Outcome.EXECUTED, held);
    }
    ServiceResult read = local.take(reference.digest());
    return read == null
        ? empty(viewId, reference, Outcome.FORGOTTEN)
        : reply(viewId, reference, Outcome.EXECUTED, read.digest(), read.bytes(), held.instance);
  }

  private static Message.Reply reply(int viewId, Reference reference, Opened opened) {
    if (opened.full != null && opened.full.result != null) {
      return reply(viewId, reference, Outcome.OPENED, opened.full);
    }
    Bytes result = openedResult(opened.session, opened.closedLastExecuted, new Recent<>(1));
    Digest digest = ResultDigest.of(Outcome.OPENED, result);
    return reply(viewId, reference, Outcome.OPENED, digest, result, opened.instance);
  }

  private static Message.Reply reply(
      int viewId, Reference reference, Outcome outcome, HeldReply held) {
    return reply(viewId, reference, outcome, held.resultDigest, held.result, held.instance);
  }

  /** An answer without a result, but for the group's time beside that to an OPEN (RULES 9). */
  private Message.Reply empty(int viewId, Reference reference, Outcome outcome) {
    Digest digest = ResultDigest.of(outcome, Bytes.EMPTY);
    Bytes beside = reference.session() == 0 ? OpenSession.time(timeMicros) : Bytes.EMPTY;
    return reply(viewId, reference, outcome, digest, beside, lastInstance);
  }

  private static Message.Reply reply(
      int viewId,
      Reference reference,
      Outcome outcome,
      Digest resultDigest,
      Bytes result,
      long instance) {
    return new Message.Reply(
        viewId,
        reference.session(),
        reference.sequence(),
        reference.digest(),
        outcome,
        resultDigest,
        result,
        instance);
  }

  /** The result of an OPEN: its session, then what closing the older one returned (RULES 9). */
  private static Bytes openedResult(
      long session, long closedLastExecuted, Recent<HeldReply> replies) {
    List<OpenedResult.Held> held = new ArrayList<>();
    for (long sequence = replies.first(); sequence <= replies.last(); sequence++) {
      HeldReply reply = replies.get(sequence);
      if (reply.hasResult()) {
        held.add(new OpenedResult.Held(sequence, reply.request, Outcome.EXECUTED, reply.result));
      }
    }
    return new OpenedResult(session, closedLastExecuted, held).encode();
  }

  // ---- checkpoints --------------------------------------------------------------------------

  private static final int VERSION = 1;
  private static final int HELD_BYTES = Digest.BYTES + 8 + Digest.BYTES;
  private static final int SESSION_LEAST = 8 + 16 + 8 + 4;
  private static final int OPEN_LEAST = 16 + 8 + 8 + 8 + 8 + 8 + 1;

  /**
   * Equal where the state is, and the other way round.
   *
   * <pre>
   * held      digest request, i64 instance, digest result
   * u8 version, i64 lastInstance, i64 timeMicros,
   * session*  i64 id, client, i64 last, held*                              ascending
   * open*     client, i64 nonce, i64 deadlineMicros, i64 session,
   *           i64 closedLastExecuted, i64 instance, held?                  in the order of deadlines
   * result*   i32 number among all held above, bytes                       oldest first
   * </pre>
   */
  @Override
  public Bytes snapshot() {
    return fix().get();
  }

  @Override
  public Supplier<Bytes> fix() {
    Encoder out = new Encoder(4096).u8(VERSION);
    Map<HeldReply, Integer> numbers = new IdentityHashMap<>();
    out.i64(lastInstance).i64(timeMicros).i32(sessions.size());
    for (Session session : ascending()) {
      Recent<HeldReply> replies = session.replies;
      out.i64(session.id).i64(session.client.high()).i64(session.client.low());
      out.i64(replies.last());
      out.i32((int) (replies.last() - replies.first() + 1));
      for (long sequence = replies.first(); sequence <= replies.last(); sequence++) {
        put(replies.get(sequence), out, numbers);
      }
    }
    out.i32(opens.count());
    for (Opens.Entry<Opened> entry : opens.entries()) {
      ClientId client = entry.key().client();
      Opened opened = entry.value();
      out.i64(client.high()).i64(client.low()).i64(entry.key().nonce());
      out.i64(entry.deadlineMicros()).i64(opened.session).i64(opened.closedLastExecuted);
      out.i64(opened.instance).flag(opened.full != null);
      if (opened.full != null) {
        put(opened.full, out, numbers);
      }
    }
    int[] order = new int[byPosition.size()];
    List<Bytes> results = new ArrayList<>(order.length);
    for (HeldReply held : byPosition) {
      order[results.size()] = numbers.get(held);
      results.add(held.result);
    }
    int bytes = (int) heldBytes - order.length * (OVERHEAD_BYTES - 8);
    return () -> {
      out.i32(order.length).expect(bytes);
      for (int i = 0; i < order.length; i++) {
        out.i32(order[i]).bytes(results.get(i));
      }
      return new Bytes(out.toByteArray());
    };
  }

  private List<Session> ascending() {
    return sessions.values().stream().sorted(Comparator.comparingLong(Session::id)).toList();
  }

  private static void put(HeldReply held, Encoder out, Map<HeldReply, Integer> numbers) {
    out.digest(held.request).i64(held.instance).digest(held.resultDigest);
    numbers.put(held, numbers.size());
  }

  @Override
  public ReplyCache blank() {
    return new ReplyCache(limits);
  }

  /**
   * What the session table of the same instance must have too: sessions with the requests that are
   * remembered, OPENs, time. Tables that differ here were not made by the same deliveries, and the
   * next request would find one of them without its session.
   */
  @Override
  public Digest spineOrNull() {
    Encoder out = new Encoder(4096).i64(timeMicros);
    for (Session session : ascending()) {
      Recent<HeldReply> replies = session.replies;
      out.i64(session.id).i64(session.client.high()).i64(session.client.low());
      out.i64(replies.first()).i64(replies.last());
      for (long sequence = replies.first(); sequence <= replies.last(); sequence++) {
        out.digest(replies.get(sequence).request);
      }
    }
    for (Opens.Entry<Opened> entry : opens.entries()) {
      out.i64(entry.key().client().high()).i64(entry.key().client().low());
      out.i64(entry.key().nonce()).i64(entry.deadlineMicros()).i64(entry.value().session);
    }
    return out.hash();
  }

  @Override
  public void restore(Bytes snapshot) throws DecodeException {
    sessions.clear();
    opens.clear();
    byPosition.clear();
    local.clear();
    heldBytes = 0;
    Decoder in = new Decoder(snapshot.array(), CodecLimits.DEFAULTS);
    if (in.u8() != VERSION) {
      throw in.refuse("unknown version of a reply cache");
    }
    lastInstance = in.i64();
    timeMicros = in.i64();
    List<HeldReply> all = new ArrayList<>();
    long[] before = {Long.MIN_VALUE};
    in.list(limits.sessions(), SESSION_LEAST, "sessions", each -> session(each, all, before));
    List<Opens.Entry<Opened>> entries =
        in.list(limits.sessions(), OPEN_LEAST, "opens", each -> open(each, all));
    for (int i = 0; i < entries.size(); i++) {
      Opens.Entry<Opened> open = entries.get(i);
      Opens.Key key = open.key();
      if ((i > 0 && opens.compare(entries.get(i - 1), open) >= 0)
          || opens.get(key.client(), key.nonce()) != null) {
        throw in.refuse("an OPEN of " + key.client() + " is out of order");
      }
      opens.add(key.client(), key.nonce(), open.deadlineMicros(), open.value());
    }
    in.list(all.size(), 8, "results", each -> result(each, all));
    in.end();
  }

  private Void session(Decoder in, List<HeldReply> all, long[] before) throws DecodeException {
    long id = in.i64();
    ClientId client = new ClientId(in.i64(), in.i64());
    long last = in.i64();
    List<HeldReply> replies =
        in.list(limits.sessionWindow(), HELD_BYTES, "replies", each -> held(each, all));
    if (id <= before[0] || last < replies.size()) {
      throw in.refuse("session " + id + " with " + replies.size() + " replies up to " + last);
    }
    before[0] = id;
    sessions.put(id, new Session(id, client, Recent.of(limits.sessionWindow(), last, replies)));
    return null;
  }

  private static HeldReply held(Decoder in, List<HeldReply> all) throws DecodeException {
    HeldReply held = new HeldReply(in.digest(), in.i64(), in.digest(), null);
    all.add(held);
    return held;
  }

  private static Opens.Entry<Opened> open(Decoder in, List<HeldReply> all) throws DecodeException {
    Opens.Key key = new Opens.Key(new ClientId(in.i64(), in.i64()), in.i64());
    long deadline = in.i64();
    Opened opened = new Opened(in.i64(), in.i64(), in.i64(), in.flag() ? held(in, all) : null);
    return new Opens.Entry<>(key, deadline, opened);
  }

  private Void result(Decoder in, List<HeldReply> all) throws DecodeException {
    int number = in.i32();
    Bytes result = in.bytes(Math.max(1, limits.replyCacheBytes()), "result");
    if (number < 0 || number >= all.size() || all.get(number).result != null) {
      throw in.refuse("result of " + number + " of " + all.size());
    }
    HeldReply held = all.get(number);
    held.result = result;
    byPosition.add(held.place);
    heldBytes += cost(held);
    if (heldBytes > limits.replyCacheBytes()) {
      throw in.refuse(heldBytes + " bytes of results");
    }
    return null;
  }

  // ---- checks -------------------------------------------------------------------------------

  /** The last executed instance, 0 before the first. */
  @Override
  public long lastInstance() {
    return lastInstance;
  }

  /** What is held, in bytes; never above {@code limits.replyCacheBytes}. */
  public long heldBytes() {
    return heldBytes;
  }
}
