package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;

/**
 * A client's request. Its digest covers everything but the signature, and the signature covers the
 * digest, so bodies and signatures are not part of the values that are agreed on (RULES 5).
 *
 * <p>An {@code OPEN} has session 0 and sequence 0; its operation is an encoded {@link OpenSession}.
 * The digest is computed when somebody first asks for it: of the bodies that peers send along, a
 * replica has most already.
 */
public final class Request {
  /** What is asked for. {@code UNORDERED} requests never take part in the order. */
  public enum Kind {
    OPEN,
    ORDERED,
    UNORDERED,
    /** Ends its session when its turn has come; without an operation. */
    CLOSE,
    /** Changes the view; executed by the protocol itself. */
    RECONFIGURE;

    /** Whether it carries an operation of the application. */
    public boolean isCall() {
      return this == ORDERED || this == UNORDERED;
    }
  }

  /** What it costs to hold a request, besides its body. */
  public static final int HOLDING_BYTES = 128;

  private final Kind kind;
  private final Bytes operation;
  private final Bytes signature;
  private final ClientId client;
  private final long session;
  private final long sequence;

  /** Null until it is asked for. Immutable, so threads that race for it find the same. */
  private Reference reference;

  public Request(
      Kind kind, ClientId client, long session, long sequence, Bytes operation, Bytes signature) {
    this.kind = kind;
    this.operation = operation;
    this.signature = signature;
    this.client = client;
    this.session = session;
    this.sequence = sequence;
  }

  private Digest hash() {
    return new Encoder(64)
        .label("LOCKSTEP-REQUEST")
        .u8(kind.ordinal())
        .i64(client.high())
        .i64(client.low())
        .i64(session)
        .i64(sequence)
        .hashWith(operation);
  }

  public Kind kind() {
    return kind;
  }

  public ClientId client() {
    return client;
  }

  public long session() {
    return session;
  }

  public long sequence() {
    return sequence;
  }

  public Bytes operation() {
    return operation;
  }

  /** Empty when the view does not ask for client signatures. */
  public Bytes signature() {
    return signature;
  }

  public Digest digest() {
    return reference().digest();
  }

  public Reference reference() {
    Reference known = reference;
    if (known == null) {
      known = new Reference(client, session, sequence, hash());
      reference = known;
    }
    return known;
  }

  /** What it costs to hold, for budgets: body plus a fixed overhead. */
  public int weight() {
    return operation.length() + signature.length() + HOLDING_BYTES;
  }

  /** Whether it is no longer than its name: then it is sent to replicas that may have it. */
  public boolean isShort() {
    return operation.length() <= Reference.BYTES;
  }

  public Request withSignature(Bytes newSignature) {
    Request signed = new Request(kind, client, session, sequence, operation, newSignature);
    signed.reference = reference;
    return signed;
  }

  /**
   * The same request as services see it: valid signatures may differ between replicas (RULES 8).
   */
  public Request unsigned() {
    return signature.length() == 0 ? this : withSignature(Bytes.EMPTY);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Request that
        && reference().equals(that.reference())
        && signature.equals(that.signature);
  }

  @Override
  public int hashCode() {
    return digest().hashCode();
  }

  @Override
  public String toString() {
    return kind + "[" + client() + " s" + session() + " #" + sequence() + " " + digest() + "]";
  }

  /**
   * Whether a correct client could have sent it, which says that it has the answers to everything
   * up to a sequence: it has so many operations of a session under way at most, counted from the
   * first that is not answered (RULES 11).
   */
  public boolean isWithin(int sessionWindow, long answered) {
    return kind != Kind.ORDERED || sequence - sessionWindow <= answered;
  }

  /**
   * Whether a correct client could have made it, whatever the state.
   *
   * @param mostBytes most bytes of an operation
   */
  public boolean isWellFormed(int mostBytes) {
    boolean open = kind == Kind.OPEN;
    return operation().length() <= mostBytes
        && session() >= 0
        && sequence() >= 0
        && (kind == Kind.UNORDERED || open == (session() == 0))
        && (!open || sequence() == 0);
  }
}
