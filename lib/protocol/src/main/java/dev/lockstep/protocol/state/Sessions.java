package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.bytes.ReplicatedPart;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The sessions of all clients as of the last delivered instance (RULES 9 to 11). Changes at
 * delivery only, and only by what the delivered batches say.
 *
 * <p>Bounds: at most {@code limits.sessions} live sessions, {@code limits.sessionsPerClient} of one
 * identity, with the digests of {@code limits.sessionWindow} requests each, and fewer when there
 * are many ({@link LiveSessions}); and as many OPENs that are remembered until their deadline, in
 * total and for one identity. When nine tenths of either are taken, an identity that has {@value
 * #FEW} gets no more. A session that the OPEN closes makes room for it, or else an idle one does.
 * Under earlier rules a live session is never evicted. An OPEN without room is REFUSED.
 */
public final class Sessions implements ReplicatedPart {
  /** What an identity may have when room is scarce. */
  static final int FEW = 16;

  /**
   * An identity's session gives way to another of its own after so long, by the sessions' clock.
   */
  static final long IDLE_MICROS = 5_000_000;

  private final Limits limits;
  private final DeliveryRule rule;

  /** The rules of the last delivered instance, for the limits on sessions. */
  private DeliveryRule limiting;

  private final LiveSessions sessions;
  private final Opens<Long> opens = new Opens<>(Long::longValue);
  private long lastInstance;
  private final GroupTime time;

  /** The clock by which sessions expire: ordered time without its leaps (RULES 9, F12). */
  private long sessionTimeMicros;

  /** Not replicated state. */
  private long shortages;

  private final Map<Request.Kind, SystemOperation> operations = new EnumMap<>(Request.Kind.class);

  /** Who may have nothing ordered. */
  public interface Revocations {
    boolean isRevoked(ClientId client, long instance);
  }

  private Revocations revocations = (client, instance) -> false;

  public Sessions(Limits limits, DeliveryRule rule) {
    if (limits.batchRequests() > SessionId.REFERENCES_MAX) {
      throw new IllegalArgumentException(
          "batchRequests is "
              + limits.batchRequests()
              + " but session ids have room for "
              + SessionId.REFERENCES_MAX);
    }
    this.limits = limits;
    this.rule = rule;
    time = new GroupTime(rule);
    sessions = new LiveSessions();
    limitBy(rule);
  }

  private void limitBy(DeliveryRule inForce) {
    limiting = inForce;
    sessions.setRoom(
        limits.sessions(),
        inForce.rememberedPerSession(LiveSessions.REMEMBERED, limits.sessionWindow()));
  }

  /** Requests of this kind are executed by the protocol itself, in this way. */
  public void on(Request.Kind kind, SystemOperation operation) {
    operations.put(kind, operation);
  }

  /**
   * Whoever is revoked at an instance loses the sessions that he uses there, and gets no others.
   */
  public void refuse(Revocations those) {
    revocations = those;
  }

  // ---- delivery -----------------------------------------------------------------------------

  /**
   * Applies the next batch: first time advances, idle sessions expire and old OPENs are forgotten,
   * then the references take effect in their order.
   *
   * @param bodies of its references, in their order; delivery needs them all
   */
  public Effects deliver(Batch batch, List<Request> bodies) {
    if (batch.instance() != lastInstance + 1) {
      throw new IllegalStateException(
          "instance " + batch.instance() + " cannot be delivered after " + lastInstance);
    }
    List<Reference> references = batch.references();
    if (bodies.size() != references.size()) {
      throw new IllegalArgumentException(
          bodies.size() + " bodies for " + references.size() + " references");
    }
    List<Long> ended = new ArrayList<>();
    advanceTime(batch, ended);
    List<Effects.Effect> effects = new ArrayList<>(references.size());
    for (int i = 0; i < references.size(); i++) {
      effects.add(apply(i, references.get(i), bodies.get(i), batch.header(), ended));
    }
    return new Effects(lastInstance, time.micros(), effects, ended, sessions.trim());
  }

  private void advanceTime(Batch batch, List<Long> ended) {
    View view = time.viewAt(batch.instance());
    limitBy(view == null ? rule : rule.in(view));
    long before = time.micros();
    time.advance(batch.instance(), batch.header().timestampMicros());
    sessionTimeMicros += rule.sessionTimeStep(before, time.micros());
    lastInstance = batch.instance();
    ended.addAll(sessions.expire(sessionTimeMicros - limits.sessionTimeoutMicros()));
    opens.forget(time.micros(), limits.openBoundMicros(), session -> {});
  }

  private Effects.Effect apply(
      int index, Reference reference, Request body, Batch.Header header, List<Long> ended) {
    // Correct voters let neither of these pass; but what was decided must have one meaning
    // everywhere, even when it should not have been decided.
    if (!body.reference().equals(reference) || isMalformed(body)) {
      return Effects.Effect.of(index, reference, Verdict.REFUSED);
    }
    if (revocations.isRevoked(reference.client(), lastInstance)) {
      LiveSession session = ownSession(reference);
      if (session != null) {
        sessions.remove(session);
        ended.add(session.id);
      }
      return Effects.Effect.of(index, reference, Verdict.REFUSED);
    }
    if (body.kind() == Request.Kind.OPEN) {
      OpenSession open = OpenSession.decodeOrNull(body.operation());
      return isUnderstood(open)
          ? applyOpen(index, reference, open, ended)
          : Effects.Effect.of(index, reference, Verdict.REFUSED);
    }
    LiveSession own = ownSession(reference);
    Verdict verdict = applyOrdered(own, reference);
    if (verdict != Verdict.EXECUTE) {
      return Effects.Effect.of(index, reference, verdict);
    } else if (body.kind() == Request.Kind.ORDERED) {
      return Effects.Effect.execute(index, reference, own.endorsement);
    }
    if (body.kind() == Request.Kind.CLOSE) {
      sessions.remove(sessions.get(reference.session()));
      ended.add(reference.session());
      return Effects.Effect.of(index, reference, Verdict.CLOSED);
    }
    SystemOperation operation = operations.getOrDefault(body.kind(), SystemOperation.NOTHING);
    Bytes result = operation.execute(body, header, time.micros());
    return Effects.Effect.done(index, reference, result);
  }

  /** Under earlier rules, an OPEN with an endorsement is malformed. */
  private boolean isUnderstood(OpenSession open) {
    View view = time.viewAt(lastInstance);
    return open.endorsement().length() == 0
        || (view != null && GroupRule.ORGANISATIONS.holdsIn(view));
  }

  private Verdict applyOrdered(LiveSession session, Reference reference) {
    if (session == null) {
      return Verdict.EXPIRED;
    }
    long sequence = reference.sequence();
    if (rule.isDuplicate(session.executed.last(), sequence)) {
      return session.isConflict(reference) ? Verdict.CONFLICT : Verdict.DUPLICATE;
    }
    if (!rule.isNext(session.executed.last(), sequence)) {
      return Verdict.OUT_OF_TURN;
    }
    sessions.execute(session, sequence, reference.digest(), sessionTimeMicros);
    return Verdict.EXECUTE;
  }

  private Effects.Effect applyOpen(
      int index, Reference reference, OpenSession open, List<Long> ended) {
    if (isPastDeadline(open)) {
      return Effects.Effect.of(index, reference, Verdict.EXPIRED);
    }
    // Not past its deadline, so the difference is not negative and cannot overflow.
    if (open.deadlineMicros() - time.micros() > limits.openBoundMicros()) {
      return Effects.Effect.of(index, reference, Verdict.REFUSED);
    }
    ClientId client = reference.client();
    Long known = opens.get(client, open.nonce());
    if (known != null) {
      // The session may be over by now; the client learns that from EXPIRED when it uses it.
      opens.extend(client, open.nonce(), open.deadlineMicros());
      LiveSession session = sessions.get(known);
      if (session != null) {
        sessions.refresh(session, sessionTimeMicros);
      }
      return new Effects.Effect(index, reference, Verdict.OPENED, known, 0, -1, open, null);
    }
    LiveSession closing = sessions.get(open.closes());
    if (closing != null && !closing.client.equals(client)) {
      closing = null;
    }
    if (!makeRoom(client, closing != null, ended)) {
      shortages++;
      return Effects.Effect.of(index, reference, Verdict.REFUSED);
    }
    long closed = 0;
    long closedLastExecuted = -1;
    if (closing != null) {
      closed = closing.id;
      closedLastExecuted = closing.executed.last();
      sessions.remove(closing);
      ended.add(closed);
    }
    long id = SessionId.of(lastInstance, index);
    sessions.add(
        new LiveSession(
            id,
            client,
            open.endorsement(),
            sessionTimeMicros,
            new Recent<>(limits.sessionWindow())));
    opens.add(client, open.nonce(), open.deadlineMicros(), id);
    opens.keepAtMost(limits.sessions(), session -> {});
    return new Effects.Effect(
        index, reference, Verdict.OPENED, id, closed, closedLastExecuted, open, null);
  }

  /** Whether the client may have another session. That may end an idle one. */
  private boolean makeRoom(ClientId client, boolean closesOne, List<Long> ended) {
    View view = time.viewAt(lastInstance);
    boolean evicts = view != null && rule.endsIdleSessions(view);
    if (!isWithinShare(opens.count(), opens.count(client))
        || (!evicts && opens.count() >= limits.sessions())) {
      return false;
    }
    boolean isWithinShare = isWithinShare(sessions.count(), sessions.count(client));
    // Who closes one for it makes nothing scarcer.
    if (closesOne || (isWithinShare && sessions.count() < limits.sessions())) {
      return true;
    }
    LiveSession idle =
        isWithinShare ? sessions.longestIdleOrNull() : sessions.longestIdleOrNull(client);
    if (!evicts || (!isWithinShare && sessionTimeMicros - idle.activityMicros() < IDLE_MICROS)) {
      return false;
    }
    shortages++;
    sessions.remove(idle);
    ended.add(idle.id);
    return true;
  }

  /** The last tenth is for those who have few: else some who open many would shut out the rest. */
  private boolean isWithinShare(int total, int own) {
    boolean crowded = limiting.isCrowded(total, limits.sessions());
    return own < limits.sessionsPerClient() && (!crowded || own < FEW);
  }

  // ---- questions ----------------------------------------------------------------------------

  /** How many OPENs this object has refused for lack of room, or has ended a session for. */
  public long shortages() {
    return shortages;
  }

  /** What the request is at the delivered state. */
  public Standing standing(Request request) {
    if (isMalformed(request)) {
      return Standing.VOID;
    }
    if (request.kind() != Request.Kind.OPEN) {
      return standing(request.reference());
    }
    OpenSession open = OpenSession.decodeOrNull(request.operation());
    if (isPastDeadline(open)) {
      return Standing.VOID;
    }
    // With a later deadline it must be ordered again, or it would outlive what is remembered of it.
    return opens.covers(request.client(), open.nonce(), open.deadlineMicros())
        ? Standing.DELIVERED
        : Standing.NEXT;
  }

  /**
   * The same without the body, for requests in sessions. Of an OPEN (session 0) only the body knows
   * more than that it may be new.
   */
  public Standing standing(Reference reference) {
    if (reference.session() == 0) {
      return Standing.NEXT;
    }
    if (reference.sequence() < 1) {
      return Standing.VOID;
    }
    LiveSession session = ownSession(reference);
    if (session == null) {
      return isToCome(reference.session()) ? Standing.LATER : Standing.VOID;
    }
    if (rule.isDuplicate(session.executed.last(), reference.sequence())) {
      return session.isConflict(reference) ? Standing.SUPERSEDED : Standing.DELIVERED;
    }
    return rule.isNext(session.executed.last(), reference.sequence())
        ? Standing.NEXT
        : Standing.LATER;
  }

  /** Whether the session may yet be opened: else it is live, is over, or never was. */
  private boolean isToCome(long session) {
    return SessionId.instance(session) > lastInstance;
  }

  /**
   * Last sequence executed in the session, 0 before the first; -1 unless it is live and the
   * client's.
   */
  public long lastExecuted(ClientId client, long session) {
    LiveSession known = sessions.get(session);
    return known == null || !known.client.equals(client) ? -1 : known.executed.last();
  }

  /** What the OPEN of a live session has presented. */
  Bytes endorsementOf(long session) {
    return sessions.get(session).endorsement;
  }

  /** The clocks after a batch that follows these, or the delivered state; null if ahead. */
  Lookahead.Time timeAfterOrNull(Lookahead.Time beforeOrNull, long instance, long proposed) {
    Lookahead.Time before =
        beforeOrNull == null ? new Lookahead.Time(time.micros(), sessionTimeMicros) : beforeOrNull;
    long pace = beforeOrNull == null ? time.pace() : 0;
    GroupTime.Reading after =
        time.after(new GroupTime.Reading(before.timeMicros(), pace), instance, proposed);
    long step = rule.sessionTimeStep(before.timeMicros(), after.micros());
    return after.pace() != 0
        ? null
        : new Lookahead.Time(after.micros(), before.sessionTimeMicros() + step);
  }

  /** As {@link #lastExecuted}, but -1 too if the session may expire or be revoked by then. */
  long lastExecutedIfLive(Reference reference, long instance, Lookahead.Time then) {
    LiveSession session = ownSession(reference);
    boolean lives =
        session != null
            && session.activityMicros() > then.sessionTimeMicros() - limits.sessionTimeoutMicros()
            && !revocations.isRevoked(reference.client(), instance);
    return lives ? session.executed.last() : -1;
  }

  /** The group's time, which advances with each delivery. */
  public GroupTime time() {
    return time;
  }

  /** Ordered time of the last delivered instance. */
  public long timeMicros() {
    return time.micros();
  }

  /** The same of a {@link #snapshot}. */
  public static long timeMicros(Bytes snapshot) throws DecodeException {
    Decoder in = new Decoder(snapshot.array(), CodecLimits.DEFAULTS);
    checkVersion(in);
    in.i64();
    return in.i64();
  }

  private static int checkVersion(Decoder in) throws DecodeException {
    int version = in.u8();
    if (version != VERSION && version != ENDORSED_VERSION) {
      throw in.refuse(
          "unknown version of a session table: "
              + version
              + ", not "
              + VERSION
              + " or "
              + ENDORSED_VERSION);
    }
    return version;
  }

  /** The last delivered instance, 0 before the first. */
  @Override
  public long lastInstance() {
    return lastInstance;
  }

  /**
   * Hash of everything that can influence a later effect. Costs a digest per session and per
   * remembered OPEN, and the digests of those sessions that changed since the last call: meant for
   * checks and checkpoints, not for every batch of a large group. A sum that could be kept up to
   * date in constant time would not withstand an adversary who chooses what is summed.
   */
  public Digest hash() {
    Encoder out = new Encoder(64 + sessions.count() * Digest.BYTES).label("LOCKSTEP-SESSIONS");
    out.i64(lastInstance).i64(time.micros()).i64(time.pace()).i64(sessionTimeMicros);
    out.i32(sessions.count());
    sessions.all().forEach(session -> out.digest(session.summary()));
    out.i32(opens.count());
    for (Opens.Entry<Long> entry : opens.entries()) {
      ClientId client = entry.key().client();
      out.i64(client.high()).i64(client.low()).i64(entry.key().nonce());
      out.i64(entry.deadlineMicros()).i64(entry.value());
    }
    return out.hash();
  }

  // ---- checkpoints --------------------------------------------------------------------------

  private static final int VERSION = 2;

  /** Each session has an endorsement after its client. Written if any is not empty. */
  private static final int ENDORSED_VERSION = 3;

  private boolean hasEndorsements() {
    for (LiveSession session : sessions.all()) {
      if (session.endorsement.length() > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Equal where the state is, and the other way round.
   *
   * <pre>
   * u8 version, i64 lastInstance, i64 timeMicros, i64 paceMicros, i64 sessionTimeMicros,
   * session*  i64 id, client, i64 activityMicros, i64 last, digest*   in the order of expiry
   * open*     client, i64 nonce, i64 deadlineMicros, i64 session      in the order of deadlines
   * </pre>
   */
  @Override
  public Bytes snapshot() {
    boolean isEndorsed = hasEndorsements();
    Encoder out =
        new Encoder(64 + sessions.count() * 128).u8(isEndorsed ? ENDORSED_VERSION : VERSION);
    out.i64(lastInstance).i64(time.micros()).i64(time.pace()).i64(sessionTimeMicros);
    out.i32(sessions.count());
    sessions.all().forEach(session -> session.encodeTo(out, isEndorsed));
    out.i32(opens.count());
    for (Opens.Entry<Long> entry : opens.entries()) {
      out.i64(entry.key().client().high()).i64(entry.key().client().low());
      out.i64(entry.key().nonce()).i64(entry.deadlineMicros()).i64(entry.value());
    }
    return new Bytes(out.toByteArray());
  }

  @Override
  public Sessions blank() {
    return new Sessions(limits, rule);
  }

  /** What the reply cache of the same instance must have too. */
  @Override
  public Digest spineOrNull() {
    Encoder out = new Encoder(4096).i64(time.micros());
    List<LiveSession> byId = new ArrayList<>(sessions.count());
    sessions.all().forEach(byId::add);
    byId.sort(Comparator.comparingLong(session -> session.id));
    byId.forEach(session -> session.putSpine(out));
    for (Opens.Entry<Long> entry : opens.entries()) {
      out.i64(entry.key().client().high()).i64(entry.key().client().low());
      out.i64(entry.key().nonce()).i64(entry.deadlineMicros()).i64(entry.value());
    }
    return out.hash();
  }

  @Override
  public void restore(Bytes snapshot) throws DecodeException {
    sessions.clear();
    opens.clear();
    Decoder in = new Decoder(snapshot.array(), CodecLimits.DEFAULTS);
    boolean isEndorsed = checkVersion(in) == ENDORSED_VERSION;
    lastInstance = in.i64();
    time.set(lastInstance, new GroupTime.Reading(in.i64(), in.i64()));
    sessionTimeMicros = in.i64();
    if (lastInstance < 0) {
      throw in.refuse("instance " + lastInstance);
    }
    long before = Long.MIN_VALUE;
    for (LiveSession session :
        in.list(
            limits.sessions(),
            LiveSession.BYTES_LEAST,
            "sessions",
            each -> LiveSession.decode(each, limits.sessionWindow(), isEndorsed))) {
      if (session.activityMicros() < before
          || session.activityMicros() > sessionTimeMicros
          || sessions.get(session.id) != null
          || sessions.count(session.client) == limits.sessionsPerClient()) {
        throw in.refuse("session " + session.id + " cannot stand where it does");
      }
      before = session.activityMicros();
      sessions.add(session);
    }
    if (isEndorsed != hasEndorsements()) {
      throw in.refuse("a session table in a later version than it needs");
    }
    limitBy(rule); // the state may be from before a switch
    if (sessions.isOverfull()) {
      throw in.refuse("too many requests are remembered");
    }
    Opens.Entry<Long> last = null;
    for (Opens.Entry<Long> open : in.list(limits.sessions(), OPEN_BYTES, "opens", this::open)) {
      Opens.Key key = open.key();
      if ((last != null && opens.compare(last, open) >= 0)
          || opens.get(key.client(), key.nonce()) != null) {
        throw in.refuse("an OPEN of " + key.client() + " is out of order");
      }
      opens.add(key.client(), key.nonce(), open.deadlineMicros(), open.value());
      last = open;
    }
    in.end();
  }

  private static final int OPEN_BYTES = 16 + 8 + 8 + 8;

  private Opens.Entry<Long> open(Decoder in) throws DecodeException {
    Opens.Key key = new Opens.Key(new ClientId(in.i64(), in.i64()), in.i64());
    return new Opens.Entry<>(key, in.i64(), in.i64());
  }

  /** Whether the request is REFUSED whatever the state. */
  static boolean isMalformed(Request request) {
    return switch (request.kind()) {
      case OPEN ->
          request.session() != 0
              || request.sequence() != 0
              || OpenSession.decodeOrNull(request.operation()) == null;
      case ORDERED, RECONFIGURE -> request.session() == 0 || request.sequence() < 1;
      case CLOSE ->
          request.session() == 0 || request.sequence() < 1 || request.operation().length() != 0;
      case UNORDERED -> true;
    };
  }

  private boolean isPastDeadline(OpenSession open) {
    return open.deadlineMicros() < time.micros();
  }

  /** The live session of the reference if it belongs to its client, else null. */
  private LiveSession ownSession(Reference reference) {
    LiveSession session = sessions.get(reference.session());
    return session != null && session.client.equals(reference.client()) ? session : null;
  }
}
