package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;

/**
 * A client's request. Its digest covers everything but the signature, and the signature covers the
 * digest, so bodies and signatures are not part of the values that are agreed on (RULES 5).
 *
 * <p>An {@code OPEN} has session 0 and sequence 0; its operation is an encoded {@link OpenSession}.
 * The digest is computed when somebody first asks for it: of the bodies that peers send along, a
 * replica has most already.
 *
 * <p>The operation of a call is one command for the service, or a {@link Bundle} of them.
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

  /** Added to the number of its kind where a bundle is written or hashed. */
  static final int BUNDLE_BIT = 0x80;

  private final Kind kind;
  private final Bytes operation;
  private final int commands;
  private final Bytes signature;
  private final ClientId client;
  private final long session;
  private final long sequence;

  /** Null until it is asked for. Immutable, so threads that race for it find the same. */
  private Reference reference;

  public Request(
      Kind kind, ClientId client, long session, long sequence, Bytes operation, Bytes signature) {
    this(kind, client, session, sequence, operation, 1, signature);
  }

  /**
   * @param commands 1, or how many there are in the operation, which is a {@link Bundle} then
   */
  public Request(
      Kind kind,
      ClientId client,
      long session,
      long sequence,
      Bytes operation,
      int commands,
      Bytes signature) {
    this.kind = kind;
    this.commands = commands;
    this.operation = operation;
    this.signature = signature;
    this.client = client;
    this.session = session;
    this.sequence = sequence;
  }

  private Digest hash() {
    return new Encoder(64)
        .label("LOCKSTEP-REQUEST")
        .u8(kindByte())
        .i64(client.high())
        .i64(client.low())
        .i64(session)
        .i64(sequence)
        .hashWith(operation);
  }

  int kindByte() {
    return kind.ordinal() | (isBundle() ? BUNDLE_BIT : 0);
  }

  public Kind kind() {
    return kind;
  }

  /** For how many it counts in batches and budgets: 1, but for a bundle. */
  public int commands() {
    return commands;
  }

  /** The same of several. */
  public static int commands(List<Request> requests) {
    int commands = 0;
    for (Request request : requests) {
      commands += request.commands;
    }
    return commands;
  }

  /** Whether its operation is a {@link Bundle}. */
  public boolean isBundle() {
    return commands > 1;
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
    Request signed =
        new Request(kind, client, session, sequence, operation, commands, newSignature);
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
