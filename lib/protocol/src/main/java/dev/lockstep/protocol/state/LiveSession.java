package dev.lockstep.protocol.state;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.message.Reference;
import java.util.List;

/** A session that was opened and is not over: whose it is, and what was executed in it. */
final class LiveSession {
  /** Fewest bytes that {@link #encodeTo} writes. */
  static final int BYTES_LEAST = 8 + 16 + 8 + 8 + 4;

  final long id;
  final ClientId client;

  /** What its OPEN presented. */
  final Bytes endorsement;

  /** Digests of the last requests, by sequence. */
  final Recent<Digest> executed;

  /** Among all, and among those of which more than the last request is remembered. */
  final Line.Place<LiveSession> place = new Line.Place<>(this);

  final Line.Place<LiveSession> placeWithMore = new Line.Place<>(this);

  /** Among those of its client. */
  final Line.Place<LiveSession> placeOfClient = new Line.Place<>(this);

  /** When something of it was delivered last, in session time. */
  private long activityMicros;

  /** Of everything above, or null when it must be computed again. */
  private Digest summary;

  LiveSession(
      long id, ClientId client, Bytes endorsement, long activityMicros, Recent<Digest> executed) {
    this.endorsement = endorsement;
    this.id = id;
    this.client = client;
    this.activityMicros = activityMicros;
    this.executed = executed;
  }

  long activityMicros() {
    return activityMicros;
  }

  /** Something of it is delivered: it changes, and is not idle. */
  void touch(long nowMicros) {
    activityMicros = nowMicros;
    summary = null;
  }

  /** Of its requests only the last one is remembered from here on. */
  void keepLast() {
    executed.keepLast(digest -> {});
    summary = null;
  }

  /** Whether another request was executed at the place of this one, as far as is known. */
  boolean isConflict(Reference reference) {
    Digest known = executed.get(reference.sequence());
    return known != null && !known.equals(reference.digest());
  }

  Digest summary() {
    if (summary == null) {
      Encoder out = new Encoder(64);
      out.i64(id).i64(client.high()).i64(client.low()).i64(activityMicros);
      out.i64(executed.first()).i64(executed.last());
      putDigests(out);
      summary = out.raw(endorsement.array()).hash();
    }
    return summary;
  }

  /** What the reply cache of the same instance must know of it too. */
  void putSpine(Encoder out) {
    out.i64(id).i64(client.high()).i64(client.low());
    out.i64(executed.first()).i64(executed.last());
    putDigests(out);
  }

  /**
   * {@code i64 id, client, bytes endorsement if asked for, i64 activityMicros, i64 last, digest*}.
   */
  void encodeTo(Encoder out, boolean withEndorsement) {
    out.i64(id).i64(client.high()).i64(client.low());
    if (withEndorsement) {
      out.bytes(endorsement);
    }
    out.i64(activityMicros).i64(executed.last());
    out.i32((int) (executed.last() - executed.first() + 1));
    putDigests(out);
  }

  private void putDigests(Encoder out) {
    for (long sequence = executed.first(); sequence <= executed.last(); sequence++) {
      out.digest(executed.get(sequence));
    }
  }

  /**
   * @param window requests of which the digests are kept
   */
  static LiveSession decode(Decoder in, int window, boolean withEndorsement)
      throws DecodeException {
    long id = in.i64();
    ClientId client = new ClientId(in.i64(), in.i64());
    Bytes endorsement =
        withEndorsement ? in.bytes(Endorsement.BYTES, "an endorsement") : Bytes.EMPTY;
    long activity = in.i64();
    long last = in.i64();
    List<Digest> digests = in.list(window, Digest.BYTES, "digests", Decoder::digest);
    if (last < digests.size()) {
      throw in.refuse(digests.size() + " digests up to sequence " + last);
    }
    return new LiveSession(id, client, endorsement, activity, Recent.of(window, last, digests));
  }
}
