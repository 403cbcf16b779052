package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.util.List;

/**
 * The value of an instance: a header and references to requests (RULES 5).
 *
 * <p>Equality is equality of the digest, which covers everything.
 */
public final class Batch {
  /**
   * @param view id of the view in force at the instance
   * @param instance position in the total order, from 1
   * @param timestampMicros proposed time; delivery makes it strictly increase (RULES 7)
   * @param nonceSeed seed of the nonces that services see
   * @param proposedInRegency regency of the leader that made the batch; kept when a bound value is
   *     proposed again
   * @param ancestor header digest of the instance {@code instance - W}, or zero
   */
  public record Header(
      int view,
      long instance,
      long timestampMicros,
      Digest nonceSeed,
      long proposedInRegency,
      Digest ancestor) {
    /** The seed that services see in this view. A NOOP has none, but its timers need one. */
    public Digest seedIn(View ordering) {
      return nonceSeed.equals(Digest.ZERO) && GroupRule.SEEDED_NOOPS.holdsIn(ordering)
          ? new Encoder(64).label("LOCKSTEP-NOOP-SEED").digest(ancestor).hash()
          : nonceSeed;
    }
  }

  private final Header header;
  private final List<Reference> references;
  private final Digest digest;

  /** In place of a time, in a {@link #noop}. */
  public static final long NOOP_MICROS = 0;

  private static final String LABEL = "LOCKSTEP-BATCH";

  public Batch(Header header, List<Reference> references) {
    this.header = header;
    this.references = List.copyOf(references);
    Encoder out = new Encoder(128 + references.size() * Reference.BYTES).label(LABEL);
    encodeTo(out);
    this.digest = out.hash();
  }

  private Batch(Header header, List<Reference> references, Digest digest) {
    this.header = header;
    this.references = List.copyOf(references);
    this.digest = digest;
  }

  /** Reads what {@link #encodeTo} wrote. */
  static Batch decode(Decoder in) throws DecodeException {
    int start = in.position();
    Header header = new Header(in.i32(), in.i64(), in.i64(), in.digest(), in.i64(), in.digest());
    List<Reference> references = Elements.references(in, in.limits().batchRequests());
    return new Batch(header, references, in.hashOfRead(new Encoder(32).label(LABEL), start));
  }

  /** The one empty batch that fills a hole below a bound instance (RULES 19). */
  public static Batch noop(int view, long instance, Digest ancestor) {
    return new Batch(new Header(view, instance, NOOP_MICROS, Digest.ZERO, 0, ancestor), List.of());
  }

  /** Canonical bytes, the input of the digest. */
  public void encodeTo(Encoder out) {
    out.i32(header.view)
        .i64(header.instance)
        .i64(header.timestampMicros)
        .digest(header.nonceSeed)
        .i64(header.proposedInRegency)
        .digest(header.ancestor);
    Elements.putReferences(out, references);
  }

  public Header header() {
    return header;
  }

  public long instance() {
    return header.instance;
  }

  public List<Reference> references() {
    return references;
  }

  public Digest digest() {
    return digest;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Batch that && digest.equals(that.digest);
  }

  @Override
  public int hashCode() {
    return digest.hashCode();
  }

  @Override
  public String toString() {
    return "batch " + digest + " at " + header.instance + " of " + references.size();
  }
}
