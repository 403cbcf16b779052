package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Elements;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.state.Sessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The protocol's part of a checkpoint. Its bytes:
 *
 * <pre>
 * state  u8 version, i64 instance, digest* headers, then bytes for each part
 * head   bytes state, certificate*
 * </pre>
 *
 * The state is the same at all correct replicas; certificates are not, and prove themselves.
 *
 * @param headers header digests of the last W instances, ascending (RULES 5, 26)
 * @param certificates of the same instances
 * @param parts the snapshots of the parts of {@link ReplicatedState}, in its order
 */
public record CheckpointHead(
    long instance, List<Digest> headers, List<Certificate> certificates, List<Bytes> parts) {
  private static final int VERSION = 1;

  /** Most bytes of a state. */
  public static final int STATE_BYTES = 1 << 30;

  /** Most parts that are read: bytes of others must not become a list without end. */
  private static final int PARTS = 16;

  /** Where an encoded head has its state: behind the length of it. */
  private static final int STATE_AT = Integer.BYTES;

  public Bytes state() {
    return new Bytes(putState(new Encoder(stateBytes())).toByteArray());
  }

  private int stateBytes() {
    return 1
        + 8
        + 4
        + Digest.BYTES * headers.size()
        + parts.stream().mapToInt(part -> 4 + part.length()).sum();
  }

  private Encoder putState(Encoder out) {
    out.u8(VERSION).i64(instance).i32(headers.size());
    headers.forEach(out::digest);
    parts.forEach(out::bytes);
    return out;
  }

  /**
   * Its state and certificates as they are stored. Held replies are many megabytes: copied once.
   */
  public Bytes encode() {
    Encoder out = putState(encoder(stateBytes(), certificates).i32(stateBytes()));
    Elements.putCertificates(out, certificates);
    return new Bytes(out.toByteArray());
  }

  private static Encoder encoder(int stateBytes, List<Certificate> certificates) {
    return new Encoder(
        STATE_AT + stateBytes + 4 + certificates.stream().mapToInt(Elements::size).sum());
  }

  public static Bytes encode(Bytes state, List<Certificate> certificates) {
    Encoder out = encoder(state.length(), certificates).bytes(state);
    Elements.putCertificates(out, certificates);
    return new Bytes(out.toByteArray());
  }

  /** The state within the bytes of a head. */
  public static Bytes state(Bytes head) throws DecodeException {
    return new Decoder(head.array(), CodecLimits.DEFAULTS).bytes(STATE_BYTES, "state");
  }

  /**
   * Ordered time of the instance of a head, in microseconds since 1970: it is in the sessions, the
   * first of the parts.
   *
   * @throws DecodeException if it is no head
   */
  public static long timeMicros(Bytes head) throws DecodeException {
    Decoder in = new Decoder(state(head).array(), CodecLimits.DEFAULTS);
    in.u8();
    in.i64();
    in.list(CodecLimits.DEFAULTS.window(), Digest.BYTES, "headers", Decoder::digest);
    return Sessions.timeMicros(in.bytes(STATE_BYTES, "sessions"));
  }

  public static CheckpointHead decode(Bytes head, CodecLimits limits) throws DecodeException {
    Decoder in = new Decoder(head.array(), limits);
    Bytes state = in.bytes(STATE_BYTES, "state");
    List<Certificate> certificates = Elements.certificates(in, limits.window());
    in.end();
    return decode(state, certificates, limits);
  }

  /**
   * Puts the parts together; they belong together by their digests.
   *
   * @throws DecodeException if the bytes are no state, or headers and certificates do not fit
   */
  public static CheckpointHead decode(
      Bytes state, List<Certificate> certificates, CodecLimits limits) throws DecodeException {
    Decoder in = new Decoder(state.array(), limits);
    if (in.u8() != VERSION) {
      throw in.refuse("unknown version of a checkpoint");
    }
    long instance = in.i64();
    List<Digest> headers = in.list(limits.window(), Digest.BYTES, "headers", Decoder::digest);
    List<Bytes> parts = new ArrayList<>();
    while (in.remaining() > 0 && parts.size() < PARTS) {
      parts.add(in.bytes(STATE_BYTES, "a part"));
    }
    in.end();
    CheckpointHead head = new CheckpointHead(instance, headers, certificates, parts);
    if (!head.isChained(limits.window())) {
      throw in.refuse("headers and certificates of instance " + instance + " do not fit");
    }
    return head;
  }

  private boolean isChained(int window) {
    if (instance < 1
        || headers.size() != Math.min(window, instance)
        || certificates.size() != headers.size()) {
      return false;
    }
    for (int i = 0; i < headers.size(); i++) {
      long t = instance - headers.size() + 1 + i;
      Certificate certificate = certificates.get(i);
      if (certificate.instance() != t) {
        return false;
      }
      // The first one's predecessor is not here; the hash of the state stands for it.
      if (i > 0 || t == 1) {
        Digest before = i > 0 ? headers.get(i - 1) : Digest.ZERO;
        if (!headers.get(i).equals(DecisionLog.header(t, before, certificate.digest()))) {
          return false;
        }
      }
    }
    return true;
  }

  /** The certificates of an encoded head; its state is neither read nor copied. */
  static List<Certificate> certificates(Bytes head, CodecLimits limits) throws DecodeException {
    Decoder in = new Decoder(head.array(), limits);
    in.skipBytes(STATE_BYTES, "state");
    return Elements.certificates(in, limits.window());
  }

  /** What a checkpoint consists of, with its state cut into pieces of so many bytes. */
  public static Manifest manifest(Checkpoint checkpoint, int pieceBytes) throws DecodeException {
    byte[] head = checkpoint.head().array();
    int bytes = new Decoder(head, CodecLimits.DEFAULTS).skipBytes(STATE_BYTES, "state");
    List<Digest> pieces = new ArrayList<>();
    for (int from = 0; from < bytes; from += pieceBytes) {
      pieces.add(Digest.hash(head, STATE_AT + from, Math.min(pieceBytes, bytes - from)));
    }
    return new Manifest(
        checkpoint.instance(), bytes, pieces, checkpoint.contentBytes(), checkpoint.pieces());
  }

  /**
   * The same of one whose head was encoded, or found good, by this replica. Any thread.
   *
   * @throws IllegalStateException if it is no head after all
   */
  public static Manifest manifestOfOwn(Checkpoint checkpoint, int pieceBytes) {
    try {
      return manifest(checkpoint, pieceBytes);
    } catch (DecodeException e) {
      throw new IllegalStateException(
          "the checkpoint at instance " + checkpoint.instance() + " has no head", e);
    }
  }

  /**
   * A piece of the state in an encoded head that has a {@link #manifest}; the last may be shorter.
   */
  public static Bytes piece(Bytes head, Manifest manifest, int index, int pieceBytes) {
    int from = index * pieceBytes;
    int length = Math.min(pieceBytes, manifest.stateBytes() - from);
    return new Bytes(Arrays.copyOfRange(head.array(), STATE_AT + from, STATE_AT + from + length));
  }
}
